export type { StoreReply, StoreRequest, StoreValue } from '../_shared/store/messages.ts';
export type { CausalStoreContext, CausalStoreInput } from './context.ts';
export { causalStore } from './machine.ts';
export { specification } from './verify/specification.ts';
