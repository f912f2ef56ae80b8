// For Synod's other packages. This entry is not published.

export {
  filterActorActions,
  hasActorOfXState6,
  hookActorConstructor,
  relayFunctionOf,
  wrapActorActions,
  wrapTreeSteps,
} from './actors/actor-hooks.ts';
export { IdleActionWatch } from './actors/idle-actions.ts';
export { effectOf, type RunningTimer, takenTransitionsOf, timersOf, transitionsOf } from './actors/inspection.ts';
export { observeSteps } from './actors/own-steps.ts';
export { adaptToCreateActor } from './actors/plain-actor.ts';
export * from './actors/player.ts';
export * from './actors/player-steps.ts';
export {
  ActorStandIn,
  hasBeenStopped,
  isIdle,
  isProcessingEvents,
  nameUnnamed,
  PARENT,
  PARENT_FIELD,
  ParentStandIn,
  parentOf,
  pathOf,
  StandIn,
  setParentStandIn,
} from './actors/stand-ins.ts';
export type { StoredActor, StoredTimer } from './actors/stored-actor.ts';
export { withExecutor } from './actors/with-executor.ts';
export { replaceClock } from './ambient/clock-patches.ts';
export { EndlessDraws, VirtualEnvironment } from './ambient/environment.ts';
export { VirtualTimers } from './ambient/virtual-timers.ts';
export { WatchedEnvironment } from './ambient/watched.ts';
export {
  inVirtualTime,
  isInStep,
  loadInVirtualTime,
  withPatchedGlobals,
  withRealEnvironment,
  withVirtualEnvironment,
} from './ambient/within.ts';
export { asAssign } from './authoring/as-assign.ts';
export { describeChangeInPlace, nameOfAction } from './authoring/changed-in-place.ts';
export { type SendEvent, toEmitEffect } from './authoring/effects.ts';
export { hostReadOf } from './authoring/host-reader.ts';
export { type Address, ENTITY_OUTBOX, isEmptyInput, type Message } from './authoring/message.ts';
export {
  type ActorPlace,
  addressOf,
  hostOf,
  type Self,
  seedOf,
  withPlace,
} from './authoring/place.ts';
export {
  describeReturnedAction,
  isReturnedAction,
  noteMadeMessage,
  noteUsedMessage,
  unusedMessageError,
} from './authoring/returned-action.ts';
export { type Effects, type RuleSet, rulesFor } from './authoring/rules.ts';
export { callerOf, receivedAt, senderOf, withCaller, withReceipt, withSender } from './authoring/sender.ts';
export { isSqlActor, sqlFunctionOf, withSqlFunction } from './authoring/sql-actor.ts';
export { markSystemActor, type SystemActorKind, systemActorKindOf } from './authoring/system-actor.ts';
export { AssertionError, assert } from './base/assert.ts';
export { checkOptions } from './base/check-options.ts';
export { processWide, recogniseAcrossCopies } from './base/copies.ts';
export { DATE_PROTOTYPE, isDate, isPlainDate } from './base/dates.ts';
export { describeError, isSynodError, SynodError, unlessThrown } from './base/errors.ts';
export { fingerprintOf, hashOfText, isOtherRequest, keyReusedError } from './base/fingerprint.ts';
export {
  adviceFor,
  misspeltName,
  type OptionCheck,
  type OptionLog,
  optionCheckWith,
  type Places,
  warnOfMisspeltKeys,
  warnOnce,
} from './base/option-names.ts';
export { packageOfStandIn, packageStandIn } from './base/package-stand-in.ts';
export { persistedSnapshotOf, restoredSnapshotOf } from './base/persisted.ts';
export { nextRandom, type RandomState, seedFrom } from './base/random.ts';
export {
  hasMetOtherRealm,
  isBytes,
  isError,
  isMap,
  isPlainObject,
  isPromise,
  isSet,
  localPrototypeOf,
} from './base/realms.ts';
export { replaceProperty } from './base/replace-property.ts';
export { describeIssues, fieldOfIssue } from './base/schema-issues.ts';
export {
  isTemporal,
  isTemporalType,
  millisecondsOf,
  type PointInTime,
  TEMPORAL_TYPES,
  type TemporalType,
  type TemporalValue,
  temporalFrom,
  temporalOn,
  temporalTypeOf,
} from './base/temporal.ts';
export { assign, emit, fromPromise, raise } from './base/xstate.ts';
export { activeStates } from './chart/active-states.ts';
export {
  type Chart,
  type ChartState,
  type ChartTransition,
  chartOf,
  guardName,
  guardsByTransition,
  implementationName,
  type TransitionRef,
  transitionRefs,
} from './chart/chart.ts';
export { guardConditions, guardNamesOf, usedGuardNamesOf } from './chart/conditions.ts';
export { machineClassOf } from './chart/dialect.ts';
export {
  evaluatorsOn,
  type MachineEvaluator,
} from './chart/evaluators.ts';
export {
  assignmentOf,
  contextFactoryOf,
  enqueueCallbackOf,
  fitsDescriptor,
  functionsIn,
  functionsOf,
  functionsOn,
  invocationsOf,
  isMachine,
  type MachineFunction,
  machineAndDescendants,
} from './chart/functions.ts';
export { logicKindOf } from './chart/logic.ts';
export { mapGuardConditions } from './chart/map-conditions.ts';
export { type LiveActorReason, liveActorReasonOf, mayNeedActor } from './chart/needs-actor.ts';
export { guardOperatorOf } from './chart/operator-of.ts';
export type {
  CallView,
  LogView,
  ProtocolView,
  QuorumView,
  RequestView,
  StateMeaning,
  StoryView,
} from './chart/protocol-view.ts';
export {
  type MachineTransform,
  type PartConfig,
  rebuildMachine,
  type TransitionConfig,
  type TransitionLocation,
} from './chart/rebuild.ts';
export { checkSupported, isXState4, isXState6, refuseXState6, xstate4Error, xstate6Error } from './chart/supported.ts';
export {
  actorLabel,
  actorTitle,
  chartError,
  eventTitle,
  type PartNames,
  pathTitle,
  stateTitle,
  titleOfError,
} from './chart/titles.ts';
export { withWildcardFallback } from './chart/wildcard-fallback.ts';
export type { Decision, DecisionCall } from './guards/decisions.ts';
export { GuardRecorder } from './guards/guard-recorder.ts';
export { replayGuards } from './guards/guard-replay.ts';
export type { GuardExplainer, GuardOutcome, GuardOutcomeListener } from './guards/guards.ts';
export { MissingImplementation, supplyActors } from './guards/missing.ts';
export { machineLabel } from './pure/failures.ts';
export { withTimerTimestamp } from './pure/hosted.ts';
export { createPureMachine, type PureMachine, snapshotOf } from './pure/open-machine.ts';
export {
  type ActorTreeState,
  isRunning,
  type PureActorRef,
  type PureActorState,
  type PureStepInput,
  type PureStepResult,
  type WholeAppOptions,
} from './pure/open-world.ts';
export { silenced } from './pure/silenced.ts';
export { firstSnapshot, type StartingPoint } from './pure/starting-point.ts';
export type { Compiled } from './step/compile.ts';
export { shareSteps } from './step/shared-steps.ts';
export type { TakenTransitions } from './step/step.ts';
export { type DelayArguments, deadline, delayUntil } from './time/deadline.ts';
export { dueAt, markPunctual, setDueTime } from './time/due-time.ts';
