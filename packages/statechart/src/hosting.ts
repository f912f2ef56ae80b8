// For Synod's other packages. This entry is not published.

export { inRealTime, withWallClock } from './ambient/wall-clock.ts';
export { builtInStartOf } from './chart/built-in-start.ts';
export { hasRules } from './chart/needs-actor.ts';
export { actionsAndInvokesOf } from './chart/supported.ts';
export type { ActorHost } from './host/actor-host.ts';
export { ArgumentSchemas } from './host/argument-schemas.ts';
export { schemasOf } from './host/child-schemas.ts';
export { isHostedPromise, type PromiseStart } from './host/contained-logic.ts';
export { dropFinishedChildren } from './host/finished-children.ts';
export { HostedActor } from './host/hosted-actor.ts';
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
} from './host/key-hashes.ts';
export { type EventOutcome, outcomeOfEvent, outcomeOfRefs, outcomeOfStep } from './host/outcome.ts';
export {
  backoffOf,
  checkWholeNumber,
  type InvalidOption,
  isRetryable,
  pauseAfterFailure,
  promiseNamesOf,
  type RetryPolicy,
  readRetryPolicies,
} from './host/retry-policy.ts';
export { type ActorTree, SaveMemory, saveActor, saveActorWithPaths } from './host/save.ts';
export type { HostedTimer } from './host/scheduler.ts';
export type { Successor } from './host/successor.ts';
export { type DeferredEffect, StepTransaction, type StepTrigger } from './host/transaction.ts';
export { restoreActor } from './restore/restore.ts';
export type { RestoreResult } from './restore/result.ts';
export { finishedStatesOf } from './restore/settle.ts';
export {
  describeRemaining,
  describeUnrecovered,
  isNewWarning,
  warnOfAdditions,
  warnOfRestore,
} from './restore/warnings.ts';
export { pureEngineFor } from './step/pure-engine.ts';
export type { TreeActor } from './tree/actor.ts';
export {
  DELIVER,
  hasEffects,
  idPathOf,
  rejectPromise,
  resolvePromise,
  settleChild,
  startedAmong,
} from './tree/actors.ts';
export { deadlineEventsOf } from './tree/delays.ts';
export { withDefaults, without as withoutPaths } from './values/context-parts.ts';
export { copyData } from './values/copy-data.ts';
export { StorageDecoder } from './values/decoder.ts';
export { type EncoderOptions, StorageEncoder } from './values/encoder.ts';
export { RestoredLinks } from './values/links.ts';
export { describeStoredNaN } from './values/numbers.ts';
export { type ActorRecord, type DroppedFields, UnconvertedError } from './values/record.ts';
export { ACTOR, BUFFER, CHILD, ERASED, ERROR, hasEscape, RESERVED, SENDER, TEMPORAL } from './values/storable.ts';
export { traitsByKey, type ValueTraits } from './values/traits.ts';
export { chartShapeOf, checkShape, childMachinesOf, shapeCommand } from './versions/check-shape.ts';
export { unexpired } from './versions/dropped.ts';
export { CONTEXT_MISFIT, isLacking, withDefaultsOf } from './versions/fit-context.ts';
export { eventDescriptorsOf, handlesEvent, unknownNames, warnOfUnknownNames } from './versions/fit-names.ts';
export { migrateStateValue, stateIndexOf } from './versions/fit-states.ts';
export { describeUnhandled } from './versions/fit-timers.ts';
export {
  fromPersistedSnapshot,
  fromRow,
  type PersistedSnapshot,
  type PlainOrigin,
  type SnapshotContent,
  toPersistedSnapshot,
} from './versions/json-snapshot.ts';
export type { MatchesShape } from './versions/matches-shape.ts';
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
} from './versions/migration.ts';
export { declarationOf, entriesOf, formerFieldsOf, listsOtherFields, type Outline } from './versions/outline.ts';
export type { ChartShape, MachineShape, StateShape } from './versions/shape.ts';
