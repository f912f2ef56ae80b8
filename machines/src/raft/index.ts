export {
  type ClientReply,
  type ClientRequest,
  type RegisterClientReply,
  register,
  type StateMachine,
} from '../_shared/replicated/index.ts';
export type { RaftContext, RaftInput } from './context.ts';
export type { ChangeMembersReply, ReadReply } from './messages.ts';
export { raft } from './protocol.ts';
export type { RaftSettings } from './settings.ts';
export { protocol, specification } from './verify/specification.ts';
