// For Synod's other packages. This entry is not published.

export { builtInStartOf } from '../built-in-start.ts';
export { hasRules } from '../live/needs-actor.ts';
export { actionsAndInvokesOf } from '../supported.ts';
export type { ActorHost } from './actor-host.ts';
export { ArgumentSchemas } from './argument-schemas.ts';
export { chartShapeOf, checkShape, childMachinesOf, shapeCommand } from './check-shape.ts';
export { schemasOf } from './child-schemas.ts';
export { isHostedPromise, type PromiseStart } from './contained-logic.ts';
export { withDefaults, without as withoutPaths } from './context-parts.ts';
export { copyData } from './copy-data.ts';
export { StorageDecoder } from './decoder.ts';
export { deadlineEventsOf } from './delays.ts';
export { unexpired } from './dropped.ts';
export { type EncoderOptions, StorageEncoder } from './encoder.ts';
export { dropFinishedChildren } from './finished-children.ts';
export { CONTEXT_MISFIT, isLacking, withDefaultsOf } from './fit-context.ts';
export { eventDescriptorsOf, handlesEvent, unknownNames, warnOfUnknownNames } from './fit-names.ts';
export { describeStoredNaN } from './fit-numbers.ts';
export { migrateStateValue, stateIndexOf } from './fit-states.ts';
export { describeUnhandled } from './fit-timers.ts';
export { HostedActor } from './hosted-actor.ts';
export {
  DELIVER,
  hasEffects,
  type InternalActor,
  idPathOf,
  rejectPromise,
  resolvePromise,
  settleChild,
} from './internals.ts';
export {
  fromPersistedSnapshot,
  fromRow,
  type PersistedSnapshot,
  type PlainOrigin,
  type SnapshotContent,
  toPersistedSnapshot,
} from './json-snapshot.ts';
export {
  addKey,
  findKey,
  type HashedKeys,
  hashOfEntry,
  hashOfKey,
  KEY_ENTRY_LENGTH,
  type KeysRecord,
  readKeys,
  removeKey,
  withoutFingerprints,
} from './key-hashes.ts';
export type { MatchesShape } from './matches-shape.ts';
export {
  changesValues,
  checkVersions,
  conversionsOfEvent,
  convertsContext,
  convertsMessages,
  currentShapeOf,
  leafPathsOf,
  type MessageValues,
  MISSING_MIGRATION,
  type Migration,
  migratedEvent,
  migratedMessage,
  migratedStatePath,
  migratedValue,
  migrationsFrom,
  removedMigration,
  type Versions,
} from './migration.ts';
export { type EventOutcome, outcomeOfEvent, outcomeOfRefs, outcomeOfStep } from './outcome.ts';
export { declarationOf, entriesOf, formerFieldsOf, listsOtherFields, type Outline } from './outline.ts';
export { pureEngineFor } from './pure-engine.ts';
export { type ActorRecord, type DroppedFields, UnconvertedError } from './record.ts';
export { type RestoreResult, restoreActor } from './restore.ts';
export { RestoredLinks } from './restore-links.ts';
export {
  describeRemaining,
  describeUnrecovered,
  isNewWarning,
  warnOfAdditions,
  warnOfRestore,
} from './restore-warnings.ts';
export {
  backoffOf,
  checkWholeNumber,
  type InvalidOption,
  isRetryable,
  pauseAfterFailure,
  promiseNamesOf,
  type RetryPolicy,
  readRetryPolicies,
} from './retry-policy.ts';
export { type ActorTree, SaveMemory, saveActor, saveActorWithPaths } from './save.ts';
export type { HostedTimer } from './scheduler.ts';
export { finishedStatesOf } from './settle.ts';
export type { ChartShape, MachineShape, StateShape } from './shape.ts';
export { ACTOR, BUFFER, CHILD, ERASED, ERROR, hasEscape, RESERVED, SENDER, TEMPORAL } from './storable.ts';
export type { Successor } from './successor.ts';
export { traitsByKey, type ValueTraits } from './traits.ts';
export { type DeferredEffect, StepTransaction, type StepTrigger } from './transaction.ts';
export { inRealTime, withWallClock } from './wall-clock.ts';
