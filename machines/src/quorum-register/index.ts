export type { StoreReply, StoreRequest, StoreValue } from '../_shared/store/messages.ts';
export type { CoordinatorContext, CoordinatorInput, QuorumSettings } from './context.ts';
export { coordinator } from './coordinator.ts';
export { type ReplicaContext, replica } from './replica.ts';
export { specification } from './verify/specification.ts';
