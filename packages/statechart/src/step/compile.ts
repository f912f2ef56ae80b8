import type {
  ActorLogic,
  ActorSystem,
  ActorSystemInfo,
  AnyActorScope,
  AnyEventObject,
  AnyMachineSnapshot,
  AnyStateMachine,
  EmittedFrom,
  EventFromLogic,
  InputFrom,
  SnapshotFrom,
} from 'xstate';
import { unlessPromise } from '../authoring/returned-promise.ts';
import { checkOptions } from '../base/check-options.ts';
import { checkXState } from '../base/check-xstate.ts';
import { LIVE_ACTORS } from './actors.ts';
import { mergeIntoContext } from './builtins.ts';
import { ConfigurationCache } from './configurations.ts';
import { Macrostep, type MacrostepOptions } from './macrostep.ts';
import { createEngine, type Engine, type EngineRules } from './step.ts';

/** XState's actor logic of a machine. */
type LogicOf<TMachine extends AnyStateMachine> = ActorLogic<
  SnapshotFrom<TMachine>,
  EventFromLogic<TMachine>,
  InputFrom<TMachine>,
  ActorSystem<ActorSystemInfo>,
  EmittedFrom<TMachine>
>;

/** A compiled machine, usable as an engine or as logic for an XState actor. */
export interface Compiled<TMachine extends AnyStateMachine = AnyStateMachine> extends Engine<TMachine> {
  /** For `createActor(compiled.logic, …)`: the same steps, with actions that the actor executes. */
  readonly logic: LogicOf<TMachine>;
}

/**
 * Compiles a machine, so that its chart is analysed once per set of active states instead of in every step.
 * Snapshots, effects and errors equal those of `createEngine(machine)`, and each engine accepts the other's snapshots.
 * A history state's wrong default target throws XState's error when it is needed, but before the exit actions.
 * @throws SynodError `COMPILE_UNSUPPORTED` for a machine with other actors (invoke, spawn, sendTo):
 * use `createEngine(machine)` for it. Uses inside `assign` or `enqueueActions` are detected only when the action runs.
 */
export function compile<TMachine extends AnyStateMachine>(
  machine: TMachine,
  rules: EngineRules = {},
): Compiled<TMachine> {
  checkOptions('compile', rules, 'isApp');
  const { isApp = false } = rules;
  checkXState();
  const configurations = new ConfigurationCache(machine);
  // A pure step has only this stub of an actor, as in `createEngine`.
  const self = { id: machine.id, sessionId: machine.id };
  const system = {};
  // Compiled guards do not report their outcomes, so the interpreter handles steps that have a guard listener.
  let interpreter: Engine<TMachine> | undefined;

  return {
    machine,
    logic: logicOf(machine, configurations),
    initial: (input, watch) => {
      const macrostep = beginning(configurations, input, { self, system, watch, isApp });
      assignContext(configurations, macrostep);
      return { snapshot: start(configurations, macrostep) as SnapshotFrom<TMachine>, effects: macrostep.effects };
    },
    step: (snapshot, event, watch, asked) => {
      if (asked) {
        interpreter ??= createEngine(machine, { isApp });
        return interpreter.step(snapshot, event, watch, asked);
      }
      const before = snapshot as AnyMachineSnapshot;
      const at = configurations.at(before);
      const macrostep = new Macrostep(configurations, before, at, event, { self, system, watch, isApp });
      return { snapshot: macrostep.run() as SnapshotFrom<TMachine>, effects: macrostep.effects };
    },
  };
}

/**
 * Compiles a machine for use in live actors only. It supports invoke, spawn and sendTo by delegating them to XState.
 * Snapshots and side effects equal those of the original machine.
 */
export const compileLogic = <TMachine extends AnyStateMachine>(machine: TMachine): LogicOf<TMachine> =>
  logicOf(machine, new ConfigurationCache(machine, LIVE_ACTORS));

function logicOf<TMachine extends AnyStateMachine>(
  machine: TMachine,
  configurations: ConfigurationCache,
): LogicOf<TMachine> {
  const logic = {
    config: machine.config,
    transition: (snapshot: AnyMachineSnapshot, event: AnyEventObject, scope: AnyActorScope) =>
      new Macrostep(configurations, snapshot, configurations.at(snapshot), event, around(scope)).run(),
    getInitialSnapshot: (scope: AnyActorScope, input: unknown) => initialSnapshotOf(configurations, scope, input),
    getPersistedSnapshot: machine.getPersistedSnapshot,
    restoreSnapshot: machine.restoreSnapshot,
    start: machine.start,
  };
  return logic as unknown as LogicOf<TMachine>;
}

const around = (live: AnyActorScope): MacrostepOptions => ({ self: live.self, system: live.system, live });

/** The first snapshot of a live actor. As in XState, it holds the error if the machine throws. */
export function initialSnapshotOf(configurations: ConfigurationCache, scope: AnyActorScope, input: unknown) {
  const macrostep = beginning(configurations, input, around(scope));
  let snapshot = macrostep.snapshot();
  try {
    assignContext(configurations, macrostep);
    snapshot = macrostep.snapshot();
    return start(configurations, macrostep);
  } catch (error) {
    if (!configurations.chart.dialect.catchesStartErrors) throw error;
    return { ...snapshot, status: 'error', error } as AnyMachineSnapshot;
  }
}

const beginning = (configurations: ConfigurationCache, input: unknown, around: MacrostepOptions): Macrostep => {
  const event = { type: 'xstate.init', input };
  return new Macrostep(configurations, configurations.beforeFirst(around.live), configurations.first, event, around);
};

/** Computes the context from the input. */
function assignContext({ chart: { machine, actions } }: ConfigurationCache, macrostep: Macrostep): void {
  const { context } = machine.config as { context?: unknown };
  if (typeof context !== 'function') return;
  const spawn = actions.spawn(macrostep, 'the context');
  const { input } = macrostep.event as unknown as { input: unknown };
  const { self, system } = macrostep;
  mergeIntoContext(macrostep, unlessPromise(context({ spawn, input, self }), system, 'The function "context"'));
}

/** Enters the initial states and completes the macrostep. */
function start({ entrance }: ConfigurationCache, macrostep: Macrostep): AnyMachineSnapshot {
  macrostep.take(entrance);
  return macrostep.settle();
}
