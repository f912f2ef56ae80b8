export type {
  ClientReplies,
  ClientReply,
  ClientRequest,
  ClientRequests,
  RegisterClient,
  RegisterClientReply,
  StateMachine,
} from '../_shared/replicated/index.ts';
export { applyCommand, firstStatePart, register, sizeOf } from '../_shared/replicated/index.ts';
export type { RaftContext, RaftDurableState, RaftInput } from './context.ts';
export type * from './deprecated.ts';
export type { LeadershipTransfer, RaftEvent } from './events.ts';
export { type FoundingState, foundingState, survivingState } from './founding.ts';
export type { Log } from './log.ts';
export { raftMachine } from './machine.ts';
export type { ChangeMembersReply, Entry, RaftMessage, ReadReply, ReadRequest } from './messages.ts';
export { raft } from './protocol.ts';
export type { AppliedEntry, RaftEmitted } from './rules.ts';
export type { RaftSettings } from './settings.ts';
export { raftProperties } from './verify/properties.ts';
export { protocol, specification } from './verify/specification.ts';
