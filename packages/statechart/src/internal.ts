// For Synod's other packages. This entry is not published.

export { activeStates } from './active-states.ts';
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
} from './actor.ts';
export {
  filterActorActions,
  hasActorOfXState6,
  hookActorConstructor,
  relayFunctionOf,
  wrapActorActions, wrapTreeSteps,
} from './actor-hooks.ts';
export { EndlessDraws, VirtualEnvironment } from './ambient/environment.ts';
export { WatchedEnvironment } from './ambient/watched.ts';
export {
  inVirtualTime,
  isInStep,
  loadInVirtualTime,
  withPatchedGlobals,
  withRealEnvironment,
  withVirtualEnvironment,
} from './ambient/within.ts';
export { asAssign } from './as-assign.ts';
export { AssertionError, assert } from './assert.ts';
export { describeChangeInPlace, nameOfAction } from './changed-in-place.ts';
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
} from './chart.ts';
export { checkOptions } from './check-options.ts';
export { replaceClock } from './clock-patches.ts';
export type { Compiled } from './compile/compile.ts';
export { processWide, recogniseAcrossCopies } from './copies.ts';
export { DATE_PROTOTYPE, isDate, isPlainDate } from './dates.ts';
export { type DelayArguments, deadline, delayUntil } from './deadline.ts';
export { machineClassOf } from './dialect.ts';
export { dueAt, markPunctual, setDueTime } from './due-time.ts';
export { type SendEvent, toEmitEffect } from './effects.ts';
export { describeError, isSynodError, SynodError, unlessThrown } from './errors.ts';
export { fingerprintOf, hashOfText, isOtherRequest, keyReusedError } from './fingerprint.ts';
export { hostReadOf } from './host-reader.ts';
export { IdleActionWatch } from './idle-actions.ts';
export { effectOf, type RunningTimer, takenTransitionsOf, timersOf, transitionsOf } from './inspection.ts';
export { type LiveActorReason, liveActorReasonOf, mayNeedActor } from './live/needs-actor.ts';
export type { StoredActor, StoredTimer } from './live/stored-actor.ts';
export { type Address, ENTITY_OUTBOX, isEmptyInput, type Message } from './message.ts';
export { guardConditions, guardNamesOf, usedGuardNamesOf } from './open/conditions.ts';
export type { Decision, DecisionCall } from './open/decisions.ts';
export {
  evaluatorsOn,
  type MachineEvaluator,
} from './open/evaluators.ts';
export { machineLabel } from './open/failures.ts';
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
} from './open/functions.ts';
export { GuardRecorder } from './open/guard-recorder.ts';
export { replayGuards } from './open/guard-replay.ts';
export type { GuardExplainer, GuardOutcome, GuardOutcomeListener } from './open/guards.ts';
export { withTimerTimestamp } from './open/hosted.ts';
export { logicKindOf } from './open/logic.ts';
export { mapGuardConditions } from './open/map-conditions.ts';
export { MissingImplementation, supplyActors } from './open/missing.ts';
export { createPureMachine, type PureMachine, snapshotOf } from './open/open-machine.ts';
export {
  type ActorTreeState,
  isRunning,
  type PureActorRef,
  type PureActorState,
  type PureStepInput,
  type PureStepResult,
  type WholeAppOptions,
} from './open/open-world.ts';
export {
  type MachineTransform,
  type PartConfig,
  rebuildMachine,
  type TransitionConfig,
  type TransitionLocation,
} from './open/rebuild.ts';
export { silenced } from './open/silenced.ts';
export { firstSnapshot, type StartingPoint } from './open/starting-point.ts';
export {
  actorLabel,
  actorTitle,
  chartError,
  eventTitle,
  type PartNames,
  pathTitle,
  stateTitle,
  titleOfError,
} from './open/titles.ts';
export { guardOperatorOf } from './operator-of.ts';
export {
  adviceFor,
  misspeltName,
  type OptionCheck,
  type OptionLog,
  optionCheckWith,
  type Places,
  warnOfMisspeltKeys,
  warnOnce,
} from './option-names.ts';
export { packageOfStandIn, packageStandIn } from './package-stand-in.ts';
export { persistedSnapshotOf, restoredSnapshotOf } from './persisted.ts';
export {
  type ActorPlace,
  addressOf,
  hostOf,
  type Self,
  seedOf,
  withPlace,
} from './place.ts';
export { adaptToCreateActor } from './plain-actor.ts';
export * from './play/player.ts';
export * from './play/steps.ts';
export type {
  CallView,
  LogView,
  ProtocolView,
  QuorumView,
  RequestView,
  StateMeaning,
  StoryView,
} from './protocol-view.ts';
export { nextRandom, type RandomState, seedFrom } from './random.ts';
export {
  hasMetOtherRealm,
  isBytes,
  isError,
  isMap,
  isPlainObject,
  isPromise,
  isSet,
  localPrototypeOf,
} from './realms.ts';
export { replaceProperty } from './replace-property.ts';
export {
  describeReturnedAction,
  isReturnedAction,
  noteMadeMessage,
  noteUsedMessage,
  unusedMessageError,
} from './returned-action.ts';
export { type Effects, type RuleSet, rulesFor } from './rules.ts';
export { describeIssues, fieldOfIssue } from './schema-issues.ts';
export { callerOf, receivedAt, senderOf, withCaller, withReceipt, withSender } from './sender.ts';
export { shareSteps } from './shared-steps.ts';
export { isSqlActor, sqlFunctionOf, withSqlFunction } from './sql-actor.ts';
export type { TakenTransitions } from './step.ts';
export { checkSupported, isXState4, isXState6, refuseXState6, xstate4Error, xstate6Error } from './supported.ts';
export { markSystemActor, type SystemActorKind, systemActorKindOf } from './system-actor.ts';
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
} from './temporal.ts';
export { VirtualTimers } from './virtual-timers.ts';
export { withWildcardFallback } from './wildcard-fallback.ts';
export { withExecutor } from './with-executor.ts';
export { assign, emit, fromPromise, raise } from './xstate.ts';
