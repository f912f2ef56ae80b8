export { type AppliedEntry, applyEntries, entryForRequest, notLeaderReply } from './answers.ts';
export { client, simulatedKvClients } from './client.ts';
export { type KeyValueCommand, type KeyValueResponse, keyValue, keyValueObject } from './key-value.ts';
export {
  type ClientReplies,
  type ClientReply,
  type ClientRequest,
  type ClientRequests,
  type CommandCheck,
  clientReplies,
  clientReply,
  clientRequest,
  clientRequests,
  command,
  commandCheck,
  countSchema,
  type Entry,
  entry,
  forwardedObject,
  type InternalEntry,
  noop,
  type RegisterClient,
  type RegisterClientReply,
  registerClient,
  registerClientReply,
  session,
} from './messages.ts';
export { register } from './register.ts';
export { sameStateAtSameIndex } from './same-state.ts';
export { type ApplyResult, EntryApplier, emptySessions, type ReplicatedState, type SessionRecord } from './sessions.ts';
export { sizeOf } from './size.ts';
export {
  firstStatePart,
  type ReplicatedStatePart,
  restoreReplicatedState,
  saveReplicatedState,
  snapshotPart,
} from './snapshots.ts';
export { applyCommand, type CommandChecker, type SnapshotCodec, type StateMachine } from './state-machine.ts';
