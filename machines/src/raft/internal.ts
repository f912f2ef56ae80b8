// For Synod's other packages. This entry is not published.

export {
  applyCommand,
  type ClientReplies,
  type ClientRequests,
  type CommandCheck,
  type CommandChecker,
  firstStatePart,
  type RegisterClient,
  sizeOf,
} from '../_shared/replicated/index.ts';
export { otherVotersIn } from './configuration.ts';
export type { RaftDurableState } from './context.ts';
export { hasMixedSchemas } from './extensions/checks.ts';
export { endsUnhashed, hashIn, owesHash } from './extensions/hashes.ts';
export {
  type FoundingState,
  foundingState,
  replayLog,
  successorState,
  survivingState,
  unusedIndex,
} from './founding.ts';
export {
  hasVote,
  isEmptyServer,
  isForeign,
  profileOf,
  profilesIn,
  requiredVersion,
  rivalOf,
  silentFounders,
  votersBelow,
} from './group.ts';
export { raftMachine } from './machine.ts';
export type { Entry, Profile, RaftMessage, ReadRequest } from './messages.ts';
export { haveOtherFounders, type ServerProfile } from './profile.ts';
export { awaitsPeers, isSuspended } from './recovery.ts';
export type { AppliedEntry, RaftEmitted } from './rules.ts';
export type { FinalSnapshot } from './snapshot.ts';
export { raftProperties } from './verify/properties.ts';
