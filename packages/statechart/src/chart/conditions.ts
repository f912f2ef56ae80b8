import type { AnyStateMachine } from 'xstate';
import { type TransitionRef, transitionRefs } from './chart.ts';

// The parts of XState's state nodes that are read here (5.33).
interface Definition {
  readonly guard?: unknown;
}

interface Node {
  readonly states: Readonly<Record<string, Node>>;
  readonly transitions: ReadonlyMap<string, readonly Definition[]>;
  readonly always?: readonly Definition[];
}

/**
 * Lists the conditions of each `and`, `or` or `not` guard in document order.
 * An unnamed condition is identified by its position, such as `0.1`.
 */
export function guardConditions(machine: AnyStateMachine): ReadonlyMap<TransitionRef, readonly string[]> {
  const refOf = transitionRefs(machine);
  const found = new Map<TransitionRef, readonly string[]>();
  const visit = ({ transitions, always = [], states }: Node): void => {
    for (const definition of [...[...transitions.values()].flat(), ...always]) {
      const conditions = definition.guard === undefined ? [] : [...conditionsIn(machine, definition.guard, '', '')];
      if (conditions.length > 0) found.set(refOf(definition), [...new Set(conditions)]);
    }
    for (const child of Object.values(states)) visit(child);
  };
  visit(machine.root as unknown as Node);
  return found;
}

function* conditionsIn(machine: AnyStateMachine, guard: unknown, place: string, name: string): Generator<string> {
  if (typeof guard !== 'function') {
    const own = typeof guard === 'string' ? guard : ((guard as { readonly type?: string } | null)?.type ?? '');
    const implementation: unknown = machine.implementations.guards[own];
    if (implementation !== undefined && implementation !== guard)
      yield* conditionsIn(machine, implementation, place, name || own);
    else if (place !== '') yield name || own || place;
    return;
  }
  const { guards } = guard as { readonly guards?: readonly unknown[] };
  if (guards)
    for (const [at, part] of guards.entries())
      yield* conditionsIn(machine, part, place === '' ? `${at}` : `${place}.${at}`, '');
  else if (place !== '') yield name || guard.name || place;
}

/** Lists the guards that a machine refers to by name, also inside `and`, `or` and `not`. */
export function usedGuardNamesOf(machine: AnyStateMachine): ReadonlySet<string> {
  const written = ({ transitions, always = [], states }: Node): readonly unknown[] => [
    ...[...[...transitions.values()].flat(), ...always].map(({ guard }) => guard),
    ...Object.values(states).flatMap(written),
  ];
  const namesIn = (guard: unknown): readonly string[] => {
    if (typeof guard === 'string') return [guard];
    const { type, guards = [] } = Object(guard) as { readonly type?: string; readonly guards?: readonly unknown[] };
    return typeof guard === 'function' || type === undefined ? guards.flatMap(namesIn) : [type];
  };
  const provided = Object.values(machine.implementations.guards);
  return new Set([...written(machine.root as unknown as Node), ...provided].flatMap(namesIn));
}

/** Lists the guards that a machine implements or refers to by name. */
export function guardNamesOf(machine: AnyStateMachine): ReadonlySet<string> {
  return new Set([...usedGuardNamesOf(machine), ...Object.keys(machine.implementations.guards)]);
}
