import { activeStates, invocationsOf, type PureActorRef, pathOf, stateTitle } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import {
  chartIndexOf,
  defaultEntryStates,
  type IndexedState,
  type IndexedTransition,
  idsOf,
  selfAndAncestors,
  substatesOf,
} from '../../targets/chart-index.ts';
import { actorTitle, transitionTitle } from '../../targets/titles.ts';
import { asRecord } from '../../values/as-record.ts';
import { entryOf } from '../../values/memoize.ts';
import type { LazySubjectState } from '../../world/world.ts';
import type { AppResult } from './result.ts';
import type { AppState, MemberStep } from './state.ts';

/** Records the states and transitions of the charts that steps have reached. */
export class ChartReach {
  /** Two machines can have the same ids. All copies of one machine have the same config. */
  readonly #byConfig = new WeakMap<object, Record<'active' | 'taken', Set<string>>>();
  readonly #counted = new WeakSet<object>();

  add(before: AppState | undefined, members: readonly MemberStep[]): void {
    for (const { member, world, result } of members) {
      if (!world || !result) continue;
      for (const { actor, transition } of result.transitions) {
        // A step can replace an actor by another with the same path.
        const refs = [refAt(before?.worlds.get(member), actor), refAt(world, actor)];
        for (const ref of result.born) if (pathOf(ref) === actor) refs.push(ref);
        for (const ref of refs) if (ref) this.#of(ref.logic).taken.add(transition);
      }
      for (const { ref, snapshot } of world.open.actors.values()) {
        const states = activeStates(snapshot);
        if (this.#counted.has(states)) continue;
        for (const { id } of states) this.#of(ref.logic).active.add(id);
        this.#counted.add(states);
      }
    }
  }

  /** Adds the reach of another search in the same machines. */
  include(other: ChartReach, machines: readonly AnyStateMachine[]): void {
    for (const machine of machines)
      for (const part of ['active', 'taken'] as const)
        for (const id of other.#of(machine)[part]) this.#of(machine)[part].add(id);
  }

  /** Returns the ids of the entered states, including those that were left within the same step. */
  enteredIn(machine: AnyStateMachine): ReadonlySet<string> {
    const index = chartIndexOf(machine);
    const { active, taken } = this.#of(machine);
    const passed = [...index.transitions]
      .filter(([ref]) => taken.has(ref))
      .flatMap(([ref, { source }]) => [...idsOf(selfAndAncestors(source)), ...index.entered(ref)]);
    const entered = [...active, ...passed];
    return new Set(entered.length > 0 ? [...entered, ...idsOf(defaultEntryStates(index.root))] : []);
  }

  untakenIn(machine: AnyStateMachine): readonly IndexedTransition[] {
    const { taken } = this.#of(machine);
    return [...chartIndexOf(machine).transitions.values()].filter(({ transition }) => !taken.has(transition.ref));
  }

  countTaken(machines: readonly AnyStateMachine[]): number {
    return machines.reduce((sum, machine) => sum + this.#of(machine).taken.size, 0);
  }

  /** Lists the outermost states that no run has entered. */
  unreachedIn(machines: readonly AnyStateMachine[]) {
    return machines.flatMap((machine) => {
      const entered = this.enteredIn(machine);
      const child = nameOfChild(machine, machines);
      return [...chartIndexOf(machine).states.values()]
        .filter(({ state, parent }) => !entered.has(state.id) && (!parent || entered.has(parent.state.id)))
        .filter(({ state }) => state.kind !== 'history')
        .map((state) => ({ machine, state, id: state.state.id, title: titleInChild(state, child) }));
    });
  }

  /** Counts the reached parts of the charts, and names the rest. The first machine is the checked one. */
  summary(
    machines: readonly AnyStateMachine[],
  ): Pick<AppResult, 'reached' | 'unreached' | 'unreachedTitles' | 'untaken'> {
    const states = { reached: 0, total: 0 };
    const transitions = { reached: 0, total: 0 };
    const titles = this.unreachedIn(machines).map(({ id, title }) => ({ id, title }));
    const untaken: string[] = [];
    for (const machine of machines) {
      const index = chartIndexOf(machine);
      const entered = this.enteredIn(machine);
      const isEntered = ({ state }: IndexedState) => entered.has(state.id);
      const all = statesBelow(index.root);
      const missed = this.untakenIn(machine);
      states.total += all.length;
      states.reached += all.filter(isEntered).length;
      transitions.total += index.transitions.size;
      transitions.reached += index.transitions.size - missed.length;
      for (const each of missed) if (isEntered(each.source)) untaken.push(untakenTitle(machine, each, machines));
    }
    return {
      reached: { states, transitions },
      unreached: [...new Set(titles.map(({ id }) => id))],
      ...(titles.some(({ id, title }) => id !== title) && { unreachedTitles: titles }),
      untaken,
    };
  }

  #of(logic: unknown) {
    return entryOf(this.#byConfig, asRecord(asRecord(logic).config), () => ({
      active: new Set<string>(),
      taken: new Set<string>(),
    }));
  }
}

export const untakenTitle = (machine: AnyStateMachine, each: IndexedTransition, machines: readonly AnyStateMachine[]) =>
  (machine === machines[0] ? '' : `${nameOfChild(machine, machines) ?? machine.id}: `) +
  transitionTitle(chartIndexOf(machine), each);

export const stateTitleIn = (machine: AnyStateMachine, state: IndexedState, machines: readonly AnyStateMachine[]) =>
  titleInChild(state, nameOfChild(machine, machines));

/** Names a child without an id by its key in its parent's `actors`, or by its invocation. */
function nameOfChild(child: AnyStateMachine, machines: readonly AnyStateMachine[]): string | undefined {
  if (child === machines[0] || child.config.id) return undefined;
  const named = machines.flatMap((parent) => [
    ...Object.entries(parent.implementations.actors),
    ...invocationsOf(parent).map(({ id, logic }) => [actorTitle(id), logic] as const),
  ]);
  return named.find(([, logic]) => asRecord(logic).config === child.config)?.[0];
}

function titleInChild({ state, parent }: IndexedState, child: string | undefined): string {
  if (child === undefined) return state.id;
  return parent ? `${stateTitle(state.id)} in ${child}` : child;
}

/** Returns the descendants of a state that can be active. */
export const statesBelow = (state: IndexedState): readonly IndexedState[] =>
  substatesOf(state).flatMap((each) => [each, ...statesBelow(each)]);

export function refAt(world: LazySubjectState | undefined, path: string): PureActorRef | undefined {
  for (const actor of world?.open.actors.values() ?? []) if (actor.path === path) return actor.ref;
  return undefined;
}
