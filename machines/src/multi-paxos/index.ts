export type { ReplicaSettings } from './context.ts';
export { multiPaxos } from './protocol.ts';
export { protocol, specification } from './verify/specification.ts';
