import { chartOf } from '@synod/protocol';
import type { activeStates } from '@synod/statechart/internal';
import { fitsDescriptor, functionsIn } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { typesComparedIn } from '../code/event-types.ts';
import { stateNodesOf } from '../code/machine-parts.ts';
import type { Callable } from '../code/source.ts';
import { summaryOf } from '../summary/summary.ts';
import { flattenStates } from '../targets/chart-index.ts';
import { memoizeWeak } from '../values/memoize.ts';

type States = ReturnType<typeof activeStates>;

const eventlessGuardsOf = (machine: AnyStateMachine): readonly Callable[] =>
  stateNodesOf(machine.root)
    .flatMap(({ always = [] }) => always.flatMap(({ guard }) => functionsIn(machine, { guard, actions: [] })))
    .map(({ fn }) => fn);

const readsEventType = (fn: Callable): boolean =>
  [...summaryOf(fn).reads.keys()].some(({ name }) => name === '0.event.type');

/** Lists the eventless guards that read the type of the event. XState tries them after an event without a handler. */
export const eventlessReadersOf = memoizeWeak((machine: AnyStateMachine): readonly Callable[] =>
  eventlessGuardsOf(machine).filter(readsEventType),
);

const transitionDescriptorsOf = memoizeWeak((machine: AnyStateMachine): readonly string[] => {
  const transitions = flattenStates(chartOf(machine).root).flatMap((state) => state.transitions);
  return [...new Set(transitions.filter(({ kind }) => kind === 'event').map(({ event }) => event))];
});

/** Returns the event types that eventless guards name, and no transition. A snapshot's copy of a machine has none. */
export const eventlessTypesOf = memoizeWeak((machine: AnyStateMachine): readonly string[] => {
  const guards = eventlessGuardsOf(machine).filter((fn) => typesComparedIn(fn).length > 0 && readsEventType(fn));
  return [...new Set(guards.flatMap(typesComparedIn))].filter(
    (type) => !type.startsWith('xstate.') && !transitionDescriptorsOf(machine).includes(type),
  );
});

/** Returns the event descriptors of all transitions, including wildcards and the types that eventless guards name. */
export const eventDescriptorsOf = memoizeWeak((machine: AnyStateMachine): readonly string[] => [
  ...transitionDescriptorsOf(machine),
  ...eventlessTypesOf(machine),
]);

/** Memoised, because many snapshots share their list of active states. */
export const typesTaken = memoizeWeak((states: States): readonly string[] => {
  const inOrder = [...states].sort((a, b) => a.order - b.order);
  const types = inOrder.flatMap((node) => [...node.transitions.keys()]);
  return [...new Set(types)].filter((type) => !type.startsWith('xstate.'));
});

/** Returns the event descriptors of a machine for which none of its active states has a handler. */
export const typesUnhandled = memoizeWeak((states: States): readonly string[] =>
  (states[0] ? transitionDescriptorsOf(states[0].machine) : []).filter(
    (type) => !type.startsWith('xstate.') && !typesTaken(states).some((each) => fitsDescriptor(type, each)),
  ),
);

/** XState tries eventless transitions after every event, even after one without a handler. */
export const hasEventless = (states: States): boolean => states.some(({ always }) => always?.length);
