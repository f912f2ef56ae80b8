import type {
  AnyActorScope,
  AnyEventObject,
  AnyMachineSnapshot,
  AnyStateMachine,
  EventObject,
  SnapshotFrom,
} from 'xstate';
import { transitionsOf } from '../actors/inspection.ts';
import { type Effect, type RaiseParams, timerEffectOf, toEmitEffect } from '../authoring/effects.ts';
import { assert } from '../base/assert.ts';
import { checkOptions } from '../base/check-options.ts';
import { checkXState } from '../base/check-xstate.ts';
import { type TransitionRef, transitionRefs } from '../chart/chart.ts';
import { checkSupported } from '../chart/supported.ts';
import { type GuardOutcomeListener, GuardTap } from '../guards/guards.ts';

/** The result of a macrostep: the next snapshot, and the effects for the runtime to execute. */
export interface Step<TSnapshot> {
  readonly snapshot: TSnapshot;
  readonly effects: readonly Effect[];
}

/** Executes the steps of a machine: XState's interpreter, or a compiled machine. */
export interface Engine<TMachine extends AnyStateMachine = AnyStateMachine> {
  readonly machine: TMachine;
  /**
   * Returns the initial state and its effects. `taken` receives the eventless transitions that led to it.
   * Rethrows errors of the machine.
   */
  initial(input?: unknown, taken?: TakenTransitions): Step<SnapshotFrom<TMachine>>;
  /** Returns the next state. Pure: equal arguments give equal results. Rethrows errors of the machine. */
  step(
    snapshot: SnapshotFrom<TMachine>,
    event: EventObject,
    taken?: TakenTransitions,
    asked?: GuardOutcomeListener,
  ): Step<SnapshotFrom<TMachine>>;
}

/** Called for each microstep with the names of the transitions taken, as in the machine's chart. */
export type TakenTransitions = (event: EventObject, transitions: readonly TransitionRef[]) => void;

/**
 * With more microsteps than this for one event, a machine is considered stuck in a loop of `always` transitions or
 * raised events.
 */
export const MAX_MICROSTEPS = 1_000;

/** The loop limit for an app's machine in the runtime. It applies to microsteps and to events between its actors. */
export const MAX_HOSTED_STEPS = 100_000;

export interface EngineRules {
  /** Allows what protocols may not use: arbitrary delays, timers without an id, and long loops. Default false. */
  readonly isApp?: boolean;
}

/** Returns the next state for `event`, and its effects. The runtime and all tools use this function. */
export const step = <TMachine extends AnyStateMachine>(
  engine: Engine<TMachine>,
  snapshot: SnapshotFrom<TMachine>,
  event: EventObject,
): Step<SnapshotFrom<TMachine>> => engine.step(snapshot, event);

/**
 * Creates an engine on `machine.transition` that reuses one actor scope. It is several times faster than XState's
 * `transition()`, which creates an actor system for each call. Actions are treated as data and never executed.
 */
export function createEngine<TMachine extends AnyStateMachine>(
  machine: TMachine,
  rules: EngineRules = {},
): Engine<TMachine> {
  checkOptions('createEngine', rules, 'isApp');
  const { isApp = false } = rules;
  checkXState();
  checkSupported(machine);
  const maxMicrosteps = isApp ? MAX_HOSTED_STEPS : MAX_MICROSTEPS;
  let effects: Effect[] = [];
  let microsteps = 0;
  let watch: TakenTransitions | undefined;
  let tap: GuardTap | undefined;
  const refs = transitionRefs(machine);

  // The parts of XState's internal actor scope that a pure macrostep touches (5.33; pinned by test/step.test.ts).
  const scope = {
    id: machine.id,
    sessionId: machine.id,
    self: { id: machine.id, sessionId: machine.id },
    logger: () => {},
    defer: () => {},
    emit: () => {},
    stopChild: () => {},
    system: {
      _sendInspectionEvent(inspection: { type: string; event: EventObject }) {
        if (inspection.type !== '@xstate.microstep') return;
        assert(
          ++microsteps <= maxMicrosteps,
          `${machine.id}: ${maxMicrosteps} microsteps for one event; look for a loop of transitions`,
        );
        watch?.(inspection.event, transitionsOf(inspection).map(refs));
      },
    },
    actionExecutor(action: { type: string; params: unknown }) {
      const effect = interpret(machine.id, action, isApp);
      if (effect) effects.push(effect);
    },
  } as unknown as AnyActorScope;

  const run = (compute: () => SnapshotFrom<TMachine>): Step<SnapshotFrom<TMachine>> => {
    effects = [];
    microsteps = 0;
    try {
      return { snapshot: compute(), effects };
    } finally {
      watch = undefined;
    }
  };

  return {
    machine,
    initial: (input, taken) => {
      watch = taken;
      return run(() => {
        const snapshot: AnyMachineSnapshot = machine.getInitialSnapshot(scope, input);
        // XState converts an exception of a context factory or an entry action to an error snapshot.
        // A pure step throws it instead.
        if (snapshot.status === 'error') throw snapshot.error;
        return snapshot as SnapshotFrom<TMachine>;
      });
    },
    step: (snapshot, event, taken, asked) => {
      watch = taken;
      const compute = () => machine.transition(snapshot, event as AnyEventObject, scope) as SnapshotFrom<TMachine>;
      if (!asked) return run(compute);
      tap ??= new GuardTap(machine);
      try {
        return tap.during(asked, () => run(compute));
      } catch {
        // Repeat the pure step without the guard wrappers, so that it throws XState's original error.
        return run(compute);
      }
    },
  };
}

/** Converts a resolved action to an effect. Undefined for an immediate `raise`, which the macrostep has consumed. */
function interpret(machineId: string, action: { type: string; params: unknown }, isApp: boolean): Effect | undefined {
  switch (action.type) {
    case 'xstate.emit':
      return toEmitEffect((action.params as { event: EventObject }).event);
    case 'xstate.raise':
      return timerEffectOf(machineId, action.params as RaiseParams, isApp);
    case 'xstate.cancel':
      return { kind: 'cancelTimer', id: (action.params as { sendId: string }).sendId };
    default:
      assert(
        false,
        `${machineId}: action "${action.type}" has side effects, which a pure step does not allow; change the context with assign(), and use send() or emit() to reach the host`,
      );
  }
}
