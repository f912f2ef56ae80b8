import { chartOf } from '@synod/protocol';
import type { activeStates } from '@synod/statechart/internal';
import { fitsDescriptor } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { flattenStates } from '../targets/chart-index.ts';
import { memoizeWeak } from '../values/memoize.ts';

type States = ReturnType<typeof activeStates>;

/** Returns the event descriptors of all transitions, including wildcards. */
export const eventDescriptorsOf = memoizeWeak((machine: AnyStateMachine): readonly string[] => {
  const transitions = flattenStates(chartOf(machine).root).flatMap((state) => state.transitions);
  return [...new Set(transitions.filter(({ kind }) => kind === 'event').map(({ event }) => event))];
});

/** Memoised, because many snapshots share their list of active states. */
export const typesTaken = memoizeWeak((states: States): readonly string[] => {
  const inOrder = [...states].sort((a, b) => a.order - b.order);
  const types = inOrder.flatMap((node) => [...node.transitions.keys()]);
  return [...new Set(types)].filter((type) => !type.startsWith('xstate.'));
});

/** Returns the event descriptors of a machine for which none of its active states has a handler. */
export const typesUnhandled = memoizeWeak((states: States): readonly string[] =>
  (states[0] ? eventDescriptorsOf(states[0].machine) : []).filter(
    (type) => !type.startsWith('xstate.') && !typesTaken(states).some((each) => fitsDescriptor(type, each)),
  ),
);

/** XState tries eventless transitions after every event, even after one without a handler. */
export const hasEventless = (states: States): boolean => states.some(({ always }) => always?.length);
