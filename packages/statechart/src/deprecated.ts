// Released names of `synod/statechart` that are not public. They keep working for existing programs.

export {
  /** @deprecated Internal. */
  activeStates,
} from './active-states.ts';
export {
  /** @deprecated Internal. */
  ActorStandIn,
  /** @deprecated Internal. */
  isProcessingEvents,
  /** @deprecated Internal. */
  nameUnnamed,
  /** @deprecated Internal. */
  PARENT,
  /** @deprecated Internal. */
  ParentStandIn,
  /** @deprecated Internal. */
  parentOf,
  /** @deprecated Internal. */
  pathOf,
  /** @deprecated Internal. */
  setParentStandIn,
  /** @deprecated Internal. */
  setParentStandIn as giveParent,
  /** @deprecated Internal. */
  unnamedId,
} from './actor.ts';
export {
  /** @deprecated Internal. */
  filterActorActions,
  /** @deprecated Internal. */
  relayFunctionOf,
} from './actor-hooks.ts';
export {
  /** @deprecated Internal. */
  EndlessDraws,
  /** @deprecated Internal. */
  VIRTUAL_START_TIME,
  /** @deprecated Internal. */
  VIRTUAL_START_TIME as BEGINNING,
  /** @deprecated Internal. */
  VirtualEnvironment,
  /** @deprecated Internal. */
  VirtualEnvironment as Moment,
} from './ambient/environment.ts';
export {
  /** @deprecated Use `inVirtualTime` of `synod/testgen/play`. */
  inVirtualTime,
  /** @deprecated Internal. */
  loadInVirtualTime,
  /** @deprecated Internal. */
  loadInVirtualTime as loaded,
  /** @deprecated Internal. */
  withPatchedGlobals,
  /** @deprecated Internal. */
  withPatchedGlobals as held,
  /** @deprecated Internal. */
  withRealEnvironment,
  /** @deprecated Internal. */
  withRealEnvironment as outside,
  /** @deprecated Internal. */
  withVirtualEnvironment,
  /** @deprecated Internal. */
  withVirtualEnvironment as within,
} from './ambient/within.ts';
export {
  /** @deprecated Use `AssertionError` of `synod`. */
  AssertionError,
  /** @deprecated Use `assert` of `synod`. */
  assert,
} from './assert.ts';
export {
  /** @deprecated Use `Chart` of `synod`. */
  type Chart,
  /** @deprecated Internal. */
  type ChartInvocation,
  /** @deprecated Internal. */
  type ChartState,
  /** @deprecated Internal. */
  type ChartTransition,
  /** @deprecated Use `chartOf` of `synod`. */
  chartOf,
  /** @deprecated Internal. */
  type TransitionRef,
  /** @deprecated Internal. */
  transitionRefs,
} from './chart.ts';
export type {
  /** @deprecated Internal. */
  Compiled,
} from './compile/compile.ts';
export {
  /** @deprecated Use `SendEvent` of `synod`. */
  type SendEvent,
  /** @deprecated Internal. */
  toEmitEffect,
  /** @deprecated Internal. */
  toEmitEffect as emitted,
} from './effects.ts';
export type {
  /** @deprecated Internal. */
  EngineOptions,
} from './engine-for.ts';
export {
  /** @deprecated Internal. */
  describeError,
  /** @deprecated Use `isSynodError` of `synod`. */
  isSynodError,
  /** @deprecated Use `SynodError` of `synod`. */
  SynodError,
  /** @deprecated Internal. */
  type SynodErrorOptions,
} from './errors.ts';
export {
  /** @deprecated Internal. */
  type ActionEffect,
  /** @deprecated Internal. */
  effectOf,
  /** @deprecated Internal. */
  type RunningTimer,
  /** @deprecated Internal. */
  timersOf,
  /** @deprecated Internal. */
  transitionsOf,
} from './inspection.ts';
export {
  /** @deprecated Internal. */
  LiveActor,
  /** @deprecated Internal. */
  type LiveHost,
  /** @deprecated Internal. */
  type LiveStart,
} from './live/live-actor.ts';
export {
  /** @deprecated Internal. */
  type LiveActorReason,
  /** @deprecated Internal. */
  type LiveActorReason as NeedOfActor,
  /** @deprecated Internal. */
  liveActorReasonOf,
  /** @deprecated Internal. */
  liveActorReasonOf as needOfActor,
  /** @deprecated Internal. */
  mayNeedActor,
} from './live/needs-actor.ts';
export {
  /** @deprecated Internal. */
  ActorStore,
  /** @deprecated Internal. */
  type StoredActor,
  /** @deprecated Internal. */
  type StoredTimer,
} from './live/stored-actor.ts';
export type {
  /** @deprecated Use `Address` of `synod`. */
  Address,
  /** @deprecated Use `Message` of `synod`. */
  Message,
} from './message.ts';
export {
  /** @deprecated Internal. */
  guardConditions,
  /** @deprecated Internal. */
  guardNamesOf,
} from './open/conditions.ts';
export {
  /** @deprecated Internal. */
  evaluatorsOn,
  /** @deprecated Internal. */
  evaluatorsOn as asksOn,
  /** @deprecated Internal. */
  type MachineEvaluator,
  /** @deprecated Internal. */
  type MachineEvaluator as Ask,
} from './open/evaluators.ts';
export {
  /** @deprecated Internal. */
  assignmentOf,
  /** @deprecated Internal. */
  contextFactoryOf,
  /** @deprecated Internal. */
  enqueueCallbackOf,
  /** @deprecated Internal. */
  enqueueCallbackOf as collectorOf,
  /** @deprecated Internal. */
  fitsDescriptor,
  /** @deprecated Internal. */
  functionsOf,
  /** @deprecated Internal. */
  functionsOn,
  /** @deprecated Internal. */
  type Invocation,
  /** @deprecated Internal. */
  invocationsOf,
  /** @deprecated Internal. */
  isMachine,
  /** @deprecated Internal. */
  type MachineFunction,
  /** @deprecated Internal. */
  machineAndDescendants,
  /** @deprecated Internal. */
  machineAndDescendants as familyOf,
} from './open/functions.ts';
export {
  /** @deprecated Internal. */
  GuardReplay,
  /** @deprecated Internal. */
  GuardReplay as GuardsAnew,
  /** @deprecated Internal. */
  type SeenMicrostep,
} from './open/guard-replay.ts';
export type {
  /** @deprecated Internal. */
  GuardExplainer,
  /** @deprecated Internal. */
  GuardOutcome,
  /** @deprecated Internal. */
  GuardOutcomeListener,
  /** @deprecated Internal. */
  GuardOutcomeListener as AskedGuards,
} from './open/guards.ts';
export {
  /** @deprecated Internal. */
  withTimerTimestamp,
  /** @deprecated Internal. */
  withTimerTimestamp as hosted,
} from './open/hosted.ts';
export type {
  /** @deprecated Internal. */
  MachineCompiler,
  /** @deprecated Internal. */
  MachineCompiler as Compile,
} from './open/instrumented.ts';
export {
  /** @deprecated Internal. */
  type LogicKind,
  /** @deprecated Internal. */
  logicKindOf,
  /** @deprecated Internal. */
  logicKindOf as kindOf,
} from './open/logic.ts';
export {
  /** @deprecated Internal. */
  type GuardCondition,
  /** @deprecated Internal. */
  mapGuardConditions,
} from './open/map-conditions.ts';
export {
  /** @deprecated Internal. */
  MissingImplementation,
  /** @deprecated Internal. */
  supplyActors,
} from './open/missing.ts';
export {
  /** @deprecated Internal. */
  createPureMachine,
  /** @deprecated Internal. */
  createPureMachine as openMachine,
  /** @deprecated Internal. */
  type PureMachine,
  /** @deprecated Internal. */
  type PureMachine as OpenMachine,
  /** @deprecated Internal. */
  type PureMachineOptions,
  /** @deprecated Internal. */
  type PureMachineOptions as OpenOptions,
  /** @deprecated Internal. */
  snapshotOf,
} from './open/open-machine.ts';
export {
  /** @deprecated Internal. */
  type ActorTreeState,
  /** @deprecated Internal. */
  type ActorTreeState as OpenWorld,
  /** @deprecated Internal. */
  isRunning,
  /** @deprecated Internal. */
  type PureActorRef,
  /** @deprecated Internal. */
  type PureActorRef as OpenRef,
  /** @deprecated Internal. */
  type PureActorState,
  /** @deprecated Internal. */
  type PureActorState as OpenActor,
  /** @deprecated Internal. */
  type PureStepInput,
  /** @deprecated Internal. */
  type PureStepInput as OpenStimulus,
  /** @deprecated Internal. */
  type PureStepResult,
  /** @deprecated Internal. */
  type PureStepResult as OpenStep,
  /** @deprecated Internal. */
  type PureTimer,
  /** @deprecated Internal. */
  type PureTimer as OpenTimer,
  /** @deprecated Internal. */
  type RecordedCustomAction,
  /** @deprecated Internal. */
  type RecordedCustomAction as OpenAction,
  /** @deprecated Internal. */
  type SentEvent,
  /** @deprecated Internal. */
  type WholeAppOptions,
} from './open/open-world.ts';
export {
  /** @deprecated Internal. */
  type InvokeLocation,
  /** @deprecated Internal. */
  type InvokeLocation as InvokePlace,
  /** @deprecated Internal. */
  type MachineTransform,
  /** @deprecated Internal. */
  type PartConfig,
  /** @deprecated Internal. */
  rebuildMachine,
  /** @deprecated Internal. */
  type TransitionConfig,
  /** @deprecated Internal. */
  type TransitionKind,
  /** @deprecated Internal. */
  type TransitionLocation,
  /** @deprecated Internal. */
  type TransitionLocation as TransitionPlace,
} from './open/rebuild.ts';
export type {
  /** @deprecated Internal. */
  CallView,
  /** @deprecated Internal. */
  HealthView,
  /** @deprecated Internal. */
  HoldsView,
  /** @deprecated Internal. */
  LogView,
  /** @deprecated Internal. */
  ProtocolView,
  /** @deprecated Internal. */
  QuorumView,
  /** @deprecated Internal. */
  RequestView,
  /** @deprecated Internal. */
  RingView,
  /** @deprecated Use `StoryView` of `synod`. */
  StoryView,
} from './protocol-view.ts';
export {
  /** @deprecated Use `nextRandom` of `synod`. */
  nextRandom,
  /** @deprecated Use `RandomState` of `synod`. */
  type RandomState,
  /** @deprecated Internal. */
  seedFrom,
} from './random.ts';
export {
  /** @deprecated Internal. */
  applyRuleEffects,
  /** @deprecated Internal. */
  applyRuleEffects as enact,
  /** @deprecated Use `Effects` of `synod`. */
  type Effects,
  /** @deprecated Internal. */
  type RuleSet,
  /** @deprecated Internal. */
  type RuleTypes,
  /** @deprecated Internal. */
  type RuleTypes as Vocabulary,
  /** @deprecated Use `rulesFor` of `synod`. */
  rulesFor,
} from './rules.ts';
export {
  /** @deprecated Internal. */
  inputForTrace,
  /** @deprecated Internal. */
  inputFromTrace,
  /** @deprecated Use `receivedAt` of `synod`. */
  receivedAt,
  /** @deprecated Use `senderOf` of `synod`. */
  senderOf,
  /** @deprecated Use `withSender` of `synod`. */
  withSender,
} from './sender.ts';
export {
  /** @deprecated Internal. */
  MAX_MICROSTEPS,
  /** @deprecated Internal. */
  type TakenTransitions,
} from './step.ts';
export {
  /** @deprecated Internal. */
  VirtualTimers,
} from './virtual-timers.ts';
export {
  /** @deprecated Internal. */
  type CalledAction,
  /** @deprecated Internal. */
  withExecutor,
} from './with-executor.ts';
