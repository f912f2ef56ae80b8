import type { AnyActorScope, AnyMachineSnapshot, AnyStateMachine, StateValue } from 'xstate';
import { pathOf } from '../actors/stand-ins.ts';
import { rebuildMachine } from '../chart/rebuild.ts';
import type { ActorSteps } from '../tree/driver.ts';

/** The state in which a machine starts in place of its initial one, as plain data. */
export interface StartingPoint {
  readonly state: StateValue;
  readonly context: Readonly<Record<string, unknown>>;
  /** The ids of the states that each history state remembers. */
  readonly history?: Readonly<Record<string, readonly string[]>>;
  /** The starting points of invoked machines, by id. */
  readonly children?: Readonly<Record<string, StartingPoint>>;
  /** The inputs of invoked actors, by id. Any other actor's input is computed again. */
  readonly inputs?: Readonly<Record<string, unknown>>;
}

/**
 * Returns an actor's first snapshot. If the starting point of its root includes the actor, the timers and invoked
 * actors of the active states start, and eventless transitions are taken.
 * Entry actions do not run, because the context already has their results. By default, XState takes these steps.
 */
export function firstSnapshot(
  machine: AnyStateMachine,
  scope: AnyActorScope,
  input: unknown,
  root: StartingPoint | undefined,
  stepsOf: (machine: AnyStateMachine) => ActorSteps = (each) => each,
): AnyMachineSnapshot {
  const steps = stepsOf(machine);
  const point = root && pointAt(root, pathOf(scope.self));
  if (!point) return steps.getInitialSnapshot(scope, input);
  const history = Object.entries(point.history ?? {});
  const resolved: AnyMachineSnapshot = machine.resolveState({
    value: point.state,
    context: point.context,
    historyValue: Object.fromEntries(
      history.map(([id, all]) => [id, all.map((each) => machine.getStateNodeById(each))]),
    ),
  });
  const { children, status, error } = stepsOf(entering(machine, resolved, point)).getInitialSnapshot(scope, input);
  const entered = Object.assign(resolved, { children, status, error });
  // For this event, XState takes only eventless transitions.
  return status === 'active' ? steps.transition(entered, { type: 'xstate.init', input }, scope) : entered;
}

function pointAt(point: StartingPoint, path: string): StartingPoint | undefined {
  if (path === '') return point;
  const found = Object.entries(point.children ?? {}).find(([id]) => `${path}/`.startsWith(`${id}/`));
  return found && pointAt(found[1], path.slice(found[0].length + 1));
}

/** Returns a copy of a machine that enters the states of a snapshot, and only starts their timers and actors. */
const entering = (
  machine: AnyStateMachine,
  { _nodes: active, context }: AnyMachineSnapshot,
  { inputs = {} }: StartingPoint,
): AnyStateMachine =>
  rebuildMachine(machine, {
    invoke: (config, { id }) => (Object.hasOwn(inputs, id) ? { ...config, input: () => inputs[id] } : config),
    state: ({ entry: _entry, always: _always, onDone: _onDone, on: _on, ...config }, id) => {
      const child = active.find(({ parent }) => parent?.id === id && parent.type === 'compound');
      return { ...config, ...(child && { initial: child.key }), ...(id === machine.root.id && { context }) };
    },
  });
