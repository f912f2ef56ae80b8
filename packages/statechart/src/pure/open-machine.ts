// The tools search many futures of one state, so their steps must leave that state as it is.
//
// `step(state, { kind: 'done', path: 'charge', output })` returns a new state in which the promise `charge` has ended,
// and lists the transitions and actions that this has caused. The same `state` can then take `{ kind: 'fail' }` too.

import type { AnyMachineSnapshot, AnyStateMachine } from 'xstate';
import { enterStep, leaveStep } from '../ambient/within.ts';
import { assert } from '../base/assert.ts';
import { checkXState } from '../base/check-xstate.ts';
import { isSynodError } from '../base/errors.ts';
import { checkSupported } from '../chart/supported.ts';
import type { ActorTreeState, PureStepInput, PureStepResult, WholeAppOptions } from './open-world.ts';
import { StepExecution } from './run.ts';
import type { PrepareMachine } from './shared-state.ts';
import type { StartingPoint } from './starting-point.ts';
import { PureActorSystem } from './system.ts';

/**
 * An XState v5 machine with its children and timers, as a pure function.
 * No actor starts, no custom action runs, and time is virtual.
 */
export interface PureMachine {
  readonly machine: AnyStateMachine;
  /**
   * As in XState, a child machine's error goes to its parent if the parent handles it.
   * @throws SynodError with the place in the chart: `GUARD_THREW`, `ACTION_THREW`, `CONTEXT_THREW`, `MACHINE_LOOPS`,
   * `IMPLEMENTATION_MISSING` (a guard or a delay), `ACTOR_MISSING` (an event's target), `SYSTEM_ID_TAKEN`,
   * `DELAY_INVALID`.
   */
  start(input: unknown, now?: number, from?: StartingPoint): PureStepResult;
  /** Pure: equal inputs give equal results. @throws SynodError as `start`, `ACTOR_NOT_RUNNING` and `EVENT_INVALID`. */
  step(world: ActorTreeState, stimulus: PureStepInput): PureStepResult;
}

const EMPTY: ActorTreeState = {
  actors: new Map(),
  timers: [],
  systemIds: new Map(),
  unnamed: new Map(),
  now: 0,
  drawn: 0,
};

export interface PureMachineOptions {
  /** Set this for a protocol's machine, whose timer events need a timestamp. They get `at: 0`. Default false. */
  readonly hosted?: boolean;
  /** Transforms the machine and each child machine before it runs. */
  readonly prepare?: PrepareMachine;
  readonly wholeApp?: WholeAppOptions;
}

/** Wraps a machine, with its children and timers, as a pure function. */
export function createPureMachine(
  machine: AnyStateMachine,
  { hosted = false, prepare = (each) => each, wholeApp }: PureMachineOptions = {},
): PureMachine {
  checkXState();
  checkSupported(machine);
  const shared = new PureActorSystem(hosted, prepare, wholeApp);
  const once = (world: ActorTreeState, work: (run: StepExecution) => void): PureStepResult => {
    const current = new StepExecution(shared, world);
    shared.system.drive(current);
    // Protocols read neither the clock nor random numbers, so they need no patched globals.
    const outer = hosted ? undefined : enterStep(current);
    try {
      work(current);
      return current.finish();
    } finally {
      if (!hosted) leaveStep(outer);
      shared.system.drive();
    }
  };
  const run = (world: ActorTreeState, work: (run: StepExecution) => void): PureStepResult => {
    try {
      return once(world, work);
    } catch (error) {
      // Tracking error locations is slow, so enable it at the first error and repeat the step.
      if (!isSynodError(error) || !shared.trackLocations()) throw error;
      once(world, work);
      throw error;
    }
  };
  return {
    machine,
    start: (input, now = 0, from) =>
      run({ ...EMPTY, now, ...(wholeApp?.keepsRemoved && { removed: new Map() }) }, (current) =>
        current.start(machine, input, from),
      ),
    step: (world, stimulus) => run(world, (current) => current.apply(stimulus)),
  };
}

/** Returns the root machine's snapshot. */
export function snapshotOf(world: ActorTreeState): AnyMachineSnapshot {
  const [root] = world.actors.values();
  assert(root, 'a world has a machine');
  return root.snapshot as AnyMachineSnapshot;
}
