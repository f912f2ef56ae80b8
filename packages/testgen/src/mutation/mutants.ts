import {
  fitsDescriptor,
  type MachineTransform,
  type PartConfig,
  rebuildMachine,
  type TransitionConfig,
  type TransitionRef,
  unlessThrown,
} from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import * as xstate from 'xstate';
import { BOUNDARY_DISTANCES, withGuardListeners } from '../conformance/comparisons.ts';
import {
  type ChartIndex,
  chartIndexOf,
  type IndexedState,
  idsOf,
  relativeStateName,
  selfAndAncestors,
  substatesOf,
} from '../targets/chart-index.ts';
import { titleOfRef } from '../targets/titles.ts';
import { MUTATION_OPERATORS, type MutationOperator } from './kinds.ts';

/** Where a mutation takes effect: in a transition, or in any of these states. */
export type MutationLocation = { readonly transition: TransitionRef } | { readonly states: readonly string[] };

/** A copy of a machine with one deliberate fault. */
export interface MachineMutant {
  /** A unique id, stable as long as the names in the chart do not change. */
  readonly id: string;
  readonly operator: MutationOperator;
  /** The mutation in words: `idle → open on PUSH: leads to shut`. */
  readonly description: string;
  readonly place: MutationLocation;
  /** The dropped action, as written in the config. */
  readonly action?: unknown;
  readonly machine: AnyStateMachine;
}

export interface MutantOptions {
  /** The kinds of mutation. Default: all. */
  readonly operators?: readonly MutationOperator[];
}

/** A mutant that is not built yet. */
interface Mutation extends Omit<MachineMutant, 'machine'> {
  make(machine: AnyStateMachine): AnyStateMachine;
}

/**
 * Returns the mutants of a machine in document order.
 * Child machines are not mutated. Mutations that XState rejects are skipped.
 */
export function mutantsOf(
  machine: AnyStateMachine,
  { operators = MUTATION_OPERATORS }: MutantOptions = {},
): readonly MachineMutant[] {
  return mutationsOf(machine).flatMap(({ make, ...mutation }) => {
    const made = operators.includes(mutation.operator) && unlessThrown(() => make(machine));
    return made ? { ...mutation, machine: made } : [];
  });
}

function mutationsOf(machine: AnyStateMachine): readonly Mutation[] {
  const index = chartIndexOf(machine);
  const found = new Map<string, Mutation>();
  const add = (mutations: readonly Mutation[]) => {
    // A named delay yields one mutation, even if several states use it.
    for (const each of mutations)
      found.set(each.id, { ...each, place: together(found.get(each.id)?.place, each.place) });
  };
  const stateOf = (id: string) => index.states.get(id) as IndexedState;
  const byEvent = new Map<string, TransitionConfig>();
  rebuildMachine(machine, {
    transition: (config, place) => {
      add(ofTransition(machine, config, place.ref));
      const target = idsOf(index.targetsOf(place.ref)).map(reference);
      const isFirst = place.kind === 'event' && !/^xstate\.|\*$/.test(place.event) && !byEvent.has(place.event);
      if (isFirst && (target.length > 0 || config.actions))
        byEvent.set(place.event, { actions: config.actions, ...(target.length > 0 && { target }) });
      return config;
    },
    actions: (actions, { state, of }) => {
      add(ofActions(actions, stateOf(state), of));
      return actions;
    },
    delay: (delay, state) => {
      add([ofDelay(delay, stateOf(state))]);
      return delay;
    },
  });
  return [...found.values(), ...extraTransitions(byEvent, index)];
}

const together = (a: MutationLocation | undefined, b: MutationLocation): MutationLocation =>
  a && 'states' in a && 'states' in b ? { states: [...a.states, ...b.states] } : b;

type Change = (config: TransitionConfig) => TransitionConfig | undefined;

function ofTransition(machine: AnyStateMachine, config: TransitionConfig, ref: TransitionRef): readonly Mutation[] {
  const index = chartIndexOf(machine);
  const found: Mutation[] = [];
  const add = (operator: MutationOperator, what: string, change: Change, position?: number, action?: unknown) =>
    found.push({
      id: `${operator} ${ref}${position === undefined ? '' : `/${position}`}`,
      operator,
      description: `${titleOfRef(index, ref)}: ${what}`,
      place: { transition: ref },
      ...(action !== undefined && { action }),
      make: changing({ transition: (each, place) => (place.ref === ref ? change(each) : each) }),
    });
  add('drop-transition', 'is gone', () => undefined);
  if (config.guard !== undefined) {
    add('negate-guard', 'its guard is turned round', (each) => ({ ...each, guard: xstate.not(each.guard as never) }));
    add('drop-guard', 'has no guard', ({ guard: _, ...each }) => each);
    for (const [position, { what, guard }] of shiftedGuards(machine, config.guard).entries())
      add('shift-boundary', what, (each) => ({ ...each, guard }), position);
  }
  const [first, ...others] = index.targetsOf(ref);
  const wrong = wrongTarget(first);
  if (wrong) {
    const target = idsOf([wrong, ...others]).map(reference);
    add('retarget', `leads to ${relativeStateName(wrong)}`, (each) => ({ ...each, target }));
  }
  const actions = [config.actions ?? []].flat();
  for (const [position, action] of actions.entries()) {
    const drop: Change = (each) => ({ ...each, actions: actions.toSpliced(position, 1) });
    add('drop-action', `does not ${nameOfAction(action)}`, drop, position, action);
  }
  return found;
}

/** Returns two guards for each `<`, `<=`, `>` and `>=`, with the boundary moved by one in each direction. */
function shiftedGuards(machine: AnyStateMachine, guard: unknown): readonly { what: string; guard: unknown }[] {
  const found: { what: string; guard: unknown }[] = [];
  withGuardListeners(machine, guard, ({ operator, text, isClamp }, position) => {
    for (const [side, wrongAt] of ((!isClamp && BOUNDARY_DISTANCES[operator]) || []).entries())
      found.push({
        what: `${text} holds for one value ${side === 0 ? 'more' : 'less'}`,
        guard: withGuardListeners(
          machine,
          guard,
          (_, at) => (outcome, distance) => (at === position && distance === wrongAt ? !outcome : outcome),
        ),
      });
    return (outcome) => outcome;
  });
  return found;
}

/** Maximum extra transitions for each state. All pairs of a state and an event would outnumber the other mutants. */
const EXTRA_TRANSITIONS = 2;

/**
 * Lets each atomic state handle events that it should ignore, with the target and actions that they have in another
 * state.
 */
function extraTransitions(byEvent: ReadonlyMap<string, TransitionConfig>, index: ChartIndex): readonly Mutation[] {
  return [...index.states.values()].flatMap((indexed) => {
    const { state, order } = indexed;
    if (state.kind !== 'atomic') return [];
    const handled = selfAndAncestors(indexed).flatMap((each) => each.state.transitions);
    const ignored = [...byEvent].filter(
      ([type, { target }]) =>
        !handled.some(({ event }) => fitsDescriptor(type, event)) && String(target) !== reference(state.id),
    );
    return ignored
      .filter((_, at) => (at + order) % ignored.length < EXTRA_TRANSITIONS)
      .map(([type, transition]) => ({
        id: `add-transition ${state.id} ${type}`,
        operator: 'add-transition' as const,
        description: `${relativeStateName(indexed)}: also handles ${type}`,
        place: { states: [state.id] },
        make: changing({
          state: (config, id) =>
            id === state.id ? { ...config, on: { ...(config.on as object), [type]: transition } } : config,
        }),
      }));
  });
}

function ofActions(actions: readonly unknown[], at: IndexedState, of: 'entry' | 'exit'): readonly Mutation[] {
  const state = at.state.id;
  const name = relativeStateName(at);
  return actions.map((action, position) => ({
    id: `drop-action ${state}#${of}/${position}`,
    operator: 'drop-action' as const,
    description: `${of} of ${name}: does not ${nameOfAction(action)}`,
    place: { states: [state] },
    action,
    make: changing({
      actions: (each, place) => (place.state === state && place.of === of ? each.toSpliced(position, 1) : each),
    }),
  }));
}

function ofDelay(delay: string, at: IndexedState): Mutation {
  const state = at.state.id;
  const ms = Number(delay);
  if (!Number.isNaN(ms))
    return {
      id: `change-delay ${state} ${delay}`,
      operator: 'change-delay',
      description: `${relativeStateName(at)}: waits ${later(ms)} ms instead of ${ms}`,
      place: { states: [state] },
      make: changing({ delay: (each, place) => (place === state && each === delay ? later(ms) : each) }),
    };
  return {
    id: `change-delay ${delay}`,
    operator: 'change-delay',
    description: `the delay ${delay} is longer by a tenth, and by a millisecond at least`,
    place: { states: [state] },
    make: (machine) => {
      const given = machine.implementations.delays?.[delay] as number | ((...args: unknown[]) => number) | undefined;
      const made = typeof given === 'function' ? (...args: unknown[]) => later(given(...args)) : later(given ?? 0);
      return machine.provide({ delays: { [delay]: made } } as never);
    },
  };
}

const later = (ms: number): number => ms + Math.max(1, Math.round(ms / 10));

const changing =
  (transform: MachineTransform) =>
  (machine: AnyStateMachine): AnyStateMachine =>
    rebuildMachine(machine, transform);

/** Picks a wrong target: the next sibling, wrapping around, or the parent of a history state. */
export function wrongTarget(target: IndexedState | undefined): IndexedState | undefined {
  if (!target?.parent) return undefined;
  if (target.state.kind === 'history') return target.parent;
  const siblings = substatesOf(target.parent);
  if (target.parent.state.kind === 'parallel' || siblings.length < 2) return undefined;
  return siblings[(siblings.indexOf(target) + 1) % siblings.length];
}

/** XState finds a state by its id when every dot in it is escaped. */
const reference = (id: string): string => `#${id.replaceAll('.', '\\.')}`;

const nameOfAction = (action: unknown): string => {
  if (typeof action === 'string') return action;
  const { type, name } = action as PartConfig & { readonly name?: string };
  const known = (type ?? name) as string | undefined;
  return known ? known.replace(/^xstate\./, '') : 'its inline action';
};
