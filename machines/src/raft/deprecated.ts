// Released names of `synod/machines/raft` that are not public. They keep working for existing programs.

export {
  /** @deprecated Internal. */
  applyCommand,
  /** @deprecated Internal. */
  type ClientReplies,
  /** @deprecated Internal. */
  type ClientRequests,
  /** @deprecated Internal. */
  firstStatePart,
  /** @deprecated Internal. */
  type RegisterClient,
  /** @deprecated Internal. */
  sizeOf,
} from '../_shared/replicated/index.ts';
export type {
  /** @deprecated Internal. */
  RaftDurableState,
  /** @deprecated Internal. */
  RaftDurableState as Durable,
} from './context.ts';
export type {
  /** @deprecated Internal. */
  LeadershipTransfer,
  /** @deprecated Internal. */
  RaftEvent,
} from './events.ts';
export {
  /** @deprecated Internal. */
  type FoundingState,
  /** @deprecated Internal. */
  foundingState,
} from './founding.ts';
export type {
  /** @deprecated Internal. */
  Log,
} from './log.ts';
export {
  /** @deprecated Internal. */
  raftMachine,
} from './machine.ts';
export type {
  /** @deprecated Internal. */
  Entry,
  /** @deprecated Internal. */
  RaftMessage,
  /** @deprecated Internal. */
  ReadRequest,
} from './messages.ts';
export type {
  /** @deprecated Internal. */
  AppliedEntry,
  /** @deprecated Internal. */
  RaftEmitted,
} from './rules.ts';
export {
  /** @deprecated Internal. */
  raftProperties,
} from './verify/properties.ts';
