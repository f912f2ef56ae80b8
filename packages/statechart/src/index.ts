export { activeStates } from './active-states.ts';
export {
  ActorStandIn,
  isProcessingEvents,
  nameUnnamed,
  PARENT,
  ParentStandIn,
  parentOf,
  pathOf,
  setParentStandIn,
  unnamedId,
} from './actor.ts';
export { filterActorActions, relayFunctionOf } from './actor-hooks.ts';
export { EndlessDraws, VIRTUAL_START_TIME, VirtualEnvironment } from './ambient/environment.ts';
export {
  inVirtualTime,
  loadInVirtualTime,
  withPatchedGlobals,
  withRealEnvironment,
  withVirtualEnvironment,
} from './ambient/within.ts';
export { AssertionError, assert } from './assert.ts';
export {
  type Chart,
  type ChartInvocation,
  type ChartState,
  type ChartTransition,
  chartOf,
  type TransitionRef,
  transitionRefs,
} from './chart.ts';
export { type Compiled, compile, compileLogic } from './compile/compile.ts';
export * from './deprecated.ts';
export { type Effect, type SendEvent, toEmitEffect } from './effects.ts';
export { type EngineOptions, engineFor } from './engine-for.ts';
export { describeError, isSynodError, SynodError, type SynodErrorOptions } from './errors.ts';
export { type ActionEffect, effectOf, type RunningTimer, timersOf, transitionsOf } from './inspection.ts';
export { LiveActor, type LiveHost, type LiveStart } from './live/live-actor.ts';
export { type LiveActorReason, liveActorReasonOf, mayNeedActor } from './live/needs-actor.ts';
export { ActorStore, type StoredActor, type StoredTimer } from './live/stored-actor.ts';
export type { Address, Message } from './message.ts';
export { guardConditions, guardNamesOf } from './open/conditions.ts';
export {
  assignmentOf,
  contextFactoryOf,
  enqueueCallbackOf,
  evaluatorsOn,
  fitsDescriptor,
  functionsOf,
  functionsOn,
  type Invocation,
  invocationsOf,
  isMachine,
  type MachineEvaluator,
  type MachineFunction,
  machineAndDescendants,
} from './open/functions.ts';
export { GuardReplay, type SeenMicrostep } from './open/guard-replay.ts';
export type { GuardExplainer, GuardOutcome, GuardOutcomeListener } from './open/guards.ts';
export { withTimerTimestamp } from './open/hosted.ts';
export type { MachineCompiler } from './open/instrumented.ts';
export { type LogicKind, logicKindOf } from './open/logic.ts';
export { type GuardCondition, mapGuardConditions } from './open/map-conditions.ts';
export { MissingImplementation, supplyActors } from './open/missing.ts';
export { createPureMachine, type PureMachine, type PureMachineOptions, snapshotOf } from './open/open-machine.ts';
export {
  type ActorTreeState,
  isRunning,
  type PureActorRef,
  type PureActorState,
  type PureStepInput,
  type PureStepResult,
  type PureTimer,
  type RecordedCustomAction,
  type SentEvent,
  type WholeAppOptions,
} from './open/open-world.ts';
export {
  type InvokeLocation,
  type MachineTransform,
  type PartConfig,
  rebuildMachine,
  type TransitionConfig,
  type TransitionKind,
  type TransitionLocation,
} from './open/rebuild.ts';
export type {
  CallView,
  HealthView,
  HoldsView,
  LogView,
  ProtocolView,
  QuorumView,
  RequestView,
  RingView,
  StoryView,
} from './protocol-view.ts';
export { nextRandom, type RandomState, seedFrom } from './random.ts';
export { applyRuleEffects, type Effects, type RuleSet, type RuleTypes, rulesFor } from './rules.ts';
export { inputForTrace, inputFromTrace, receivedAt, senderOf, withSender } from './sender.ts';
export { createEngine, type Engine, MAX_MICROSTEPS, type Step, step, type TakenTransitions } from './step.ts';
export { VirtualTimers } from './virtual-timers.ts';
export { type CalledAction, withExecutor } from './with-executor.ts';
