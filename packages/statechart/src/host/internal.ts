// For Synod's other packages. This entry is not published.

export { builtInStartOf } from '../built-in-start.ts';
export { isMadeOfRules } from '../live/needs-actor.ts';
export { defineHidden } from '../sender.ts';
export type { ActorHost } from './actor-host.ts';
export { compileHostedSteps } from './compiled-steps.ts';
export { isHostedPromise, type PromiseStart } from './contained-logic.ts';
export { without as withoutPaths } from './context-parts.ts';
export { StorageDecoder } from './decoder.ts';
export { deadlineEventsOf } from './delays.ts';
export { unexpired } from './dropped.ts';
export { type EncoderOptions, StorageEncoder } from './encoder.ts';
export { type EventReads, eventReadsOf } from './event-reads.ts';
export { dropFinishedChildren, type FinishedChildren, type FinishedChildrenPolicy } from './finished-children.ts';
export { eventDescriptorsOf, handlesEvent, unknownNames, warnOfUnknownNames } from './fit-names.ts';
export { migrateStateValue, stateIndexOf } from './fit-states.ts';
export { HostedActor } from './hosted-actor.ts';
export { DELIVER, hasEffects, idPathOf, rejectPromise, resolvePromise, settleChild } from './internals.ts';
export {
  changesValues,
  checkVersions,
  conversionsOfEvent,
  convertsContext,
  leafPathsOf,
  type MessageValues,
  MISSING_MIGRATION,
  type Migration,
  migratedEvent,
  migratedMessage,
  migratedStatePath,
  migratedValue,
  migrationsFrom,
  type Versions,
} from './migration.ts';
export { type EventOutcome, outcomeOfEvent } from './outcome.ts';
export { pureEngineFor } from './pure-engine.ts';
export type { ActorRecord, DroppedFields } from './record.ts';
export { type RestoreResult, restoreActor } from './restore.ts';
export {
  describeRemaining,
  describeUnhandled,
  describeUnrecovered,
  isNewWarning,
  warnOfAdditions,
  warnOfRestore,
} from './restore-warnings.ts';
export { type ActorTree, saveActor } from './save.ts';
export type { HostedTimer } from './scheduler.ts';
export { hasEscape, RESERVED } from './storable.ts';
export type { Successor } from './successor.ts';
export { traitsByKey, type ValueTraits } from './traits.ts';
export { StepTransaction, type StepTrigger } from './transaction.ts';
export { inRealTime, withWallClock } from './wall-clock.ts';
