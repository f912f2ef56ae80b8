import {
  fitsDescriptor,
  type MachineTransform,
  type PartConfig,
  rebuildMachine,
  type TransitionConfig,
  type TransitionLocation,
  type TransitionRef,
} from '@synod/protocol/internal';
import type { AnyStateMachine } from 'xstate';
import * as xstate from 'xstate';
import { BOUNDARY_DISTANCES, withGuardListeners } from '../conformance/comparisons.ts';
import { type ChartIndex, type IndexedState, relativeStateName, selfAndAncestors } from '../targets/chart-index.ts';
import { transitionTitle } from '../targets/titles.ts';
import type { MutationOperator } from './kinds.ts';

/** Where a mutation takes effect: in a transition, or in any of these states. */
export type MutationLocation = { readonly transition: TransitionRef } | { readonly states: readonly string[] };

/** One mutation of a chart. `make` builds the mutant. */
export interface ChartMutation {
  /** A unique id, stable as long as the names in the chart do not change. */
  readonly id: string;
  readonly operator: MutationOperator;
  /** The mutation in words: `idle → open on PUSH: leads to shut`. */
  readonly description: string;
  readonly place: MutationLocation;
  /** The dropped action, as written in the config. */
  readonly action?: unknown;
  make(machine: AnyStateMachine): AnyStateMachine;
}

/** Lists all mutations of a machine in document order. */
export function mutationsOf(machine: AnyStateMachine, index: ChartIndex): readonly ChartMutation[] {
  const found: ChartMutation[] = [];
  const byEvent = new Map<string, TransitionConfig>();
  rebuildMachine(machine, {
    transition: (config, place) => {
      found.push(...ofTransition(machine, config, place, index));
      const targets = index.transitions.get(place.ref)?.transition.targets ?? [];
      if (
        place.kind === 'event' &&
        !/^xstate\.|\*$/.test(place.event) &&
        !byEvent.has(place.event) &&
        (targets.length > 0 || config.actions)
      )
        byEvent.set(place.event, {
          actions: config.actions,
          ...(targets.length > 0 && { target: targets.map(reference) }),
        });
      return config;
    },
    actions: (actions, { state, of }) => {
      found.push(...ofActions(actions, state, of, index));
      return actions;
    },
    delay: (delay, state) => {
      found.push(ofDelay(delay, state, index));
      return delay;
    },
  });
  // A named delay yields one mutation, even if several states use it.
  const byId = new Map<string, ChartMutation>();
  for (const mutation of found) {
    const known = byId.get(mutation.id);
    byId.set(mutation.id, known ? { ...known, place: together(known.place, mutation.place) } : mutation);
  }
  return [...byId.values(), ...extraTransitions(byEvent, index)];
}

const together = (a: MutationLocation, b: MutationLocation): MutationLocation =>
  'states' in a && 'states' in b ? { states: [...a.states, ...b.states] } : a;

function ofTransition(
  machine: AnyStateMachine,
  config: TransitionConfig,
  place: TransitionLocation,
  index: ChartIndex,
): readonly ChartMutation[] {
  const indexed = index.transitions.get(place.ref);
  const title = indexed ? transitionTitle(index, indexed) : `${place.kind} ${place.event} of ${place.state}`;
  const at = (operator: MutationOperator, what: string, change: Change, part = '') => ({
    id: `${operator} ${place.ref}${part}`,
    operator,
    description: `${title}: ${what}`,
    place: { transition: place.ref },
    make: changing({ transition: (each, { ref }) => (ref === place.ref ? change(each) : each) }),
  });
  const found: ChartMutation[] = [at('drop-transition', 'is gone', () => undefined)];
  if (config.guard !== undefined)
    found.push(
      at('negate-guard', 'its guard is turned round', (each) => ({ ...each, guard: xstate.not(each.guard as never) })),
      at('drop-guard', 'has no guard', ({ guard: _, ...each }) => each),
      ...shiftedGuards(machine, config.guard).map(({ what, guard }, position) =>
        at('shift-boundary', what, (each) => ({ ...each, guard }), `/${position}`),
      ),
    );
  const [target, ...others] = indexed?.transition.targets ?? [];
  const other = target === undefined ? undefined : wrongTarget(index.states.get(target));
  if (other)
    found.push(
      at('retarget', `leads to ${relativeStateName(other)}`, (each) => ({
        ...each,
        target: [other.state.id, ...others].map(reference),
      })),
    );
  for (const [position, action] of listOf(config.actions).entries())
    found.push({
      ...at(
        'drop-action',
        `does not ${nameOfAction(action)}`,
        (each) => ({ ...each, actions: listOf(each.actions).filter((_, index) => index !== position) }),
        `/${position}`,
      ),
      action,
    });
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

/** Lets each atomic state handle events that it should ignore, with the target and actions that they have in another state. */
function extraTransitions(byEvent: ReadonlyMap<string, TransitionConfig>, index: ChartIndex): readonly ChartMutation[] {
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

type Change = (config: TransitionConfig) => TransitionConfig | undefined;

function ofActions(
  actions: readonly unknown[],
  state: string,
  of: 'entry' | 'exit',
  index: ChartIndex,
): readonly ChartMutation[] {
  const name = titleOf(state, index);
  return actions.map((action, position) => ({
    id: `drop-action ${state}#${of}/${position}`,
    operator: 'drop-action' as const,
    description: `${of} of ${name}: does not ${nameOfAction(action)}`,
    place: { states: [state] },
    action,
    make: changing({
      actions: (each, place) =>
        place.state === state && place.of === of ? each.filter((_, index) => index !== position) : each,
    }),
  }));
}

function ofDelay(delay: string, state: string, index: ChartIndex): ChartMutation {
  const ms = Number(delay);
  if (!Number.isNaN(ms))
    return {
      id: `change-delay ${state} ${delay}`,
      operator: 'change-delay',
      description: `${titleOf(state, index)}: waits ${later(ms)} ms instead of ${ms}`,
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
  const siblings = target.parent.children.filter(({ state }) => state.kind !== 'history');
  if (target.parent.state.kind === 'parallel' || siblings.length < 2) return undefined;
  return siblings[(siblings.indexOf(target) + 1) % siblings.length];
}

/** XState finds a state by its id when every dot in it is escaped. */
const reference = (id: string): string => `#${id.replaceAll('.', '\\.')}`;

const titleOf = (state: string, index: ChartIndex): string => {
  const indexed = index.states.get(state);
  return indexed ? relativeStateName(indexed) : state;
};

const listOf = (value: unknown): readonly unknown[] =>
  value === undefined ? [] : Array.isArray(value) ? value : [value];

const nameOfAction = (action: unknown): string => {
  if (typeof action === 'string') return action;
  const { type, name } = action as PartConfig & { readonly name?: string };
  const known = (type ?? name) as string | undefined;
  return known ? known.replace(/^xstate\./, '') : 'its inline action';
};
