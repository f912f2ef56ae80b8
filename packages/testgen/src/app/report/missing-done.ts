// Finds the promises that seem to have lost their `onDone`. A promise needs none, so this is never certain.
import { invocationsOf, logicKindOf, stateTitle } from '@synod/statechart/internal';
import type { AnyActorLogic, AnyStateMachine, AnyStateNode } from 'xstate';
import { stateNodesOf } from '../../code/machine-parts.ts';
import type { App } from '../model/app.ts';
import { findingName } from '../model/finding-names.ts';
import type { AppFinding } from '../model/result.ts';
import { isWithin, NO_STUCK_STATES, transitionsOf } from '../model/waiting-states.ts';
import { findingOf } from './findings.ts';

/** Whether a state does nothing but run one promise, and only named events and the promise's error can leave it. */
function ignoresResult(state: AnyStateNode, machine: AnyStateMachine): boolean {
  const [invoke, second] = state.invoke;
  if (!invoke || second || state.type !== 'atomic' || state.parent?.type !== 'compound') return false;
  const logic = invocationsOf(machine).find(({ id }) => id === invoke.id)?.logic;
  return (
    logicKindOf(logic as AnyActorLogic | undefined) === 'promise' &&
    transitionsOf(state).every(
      ({ eventType, target }) =>
        eventType.startsWith('xstate.error.') || (target && !/^(xstate\.|\*|$)/.test(eventType)),
    )
  );
}

/** Doubts each reached state that ignores its promise's result, beside a state that no transition leads to. */
export function missingDoneOf(app: App): readonly AppFinding[] {
  if (app.options.ignore?.includes('stuck')) return [];
  return app.machines.flatMap((machine) => {
    const states = stateNodesOf(machine.root);
    const entered = app.coverage.chart.enteredIn(machine);
    const targets = states.flatMap(transitionsOf).flatMap(({ target = [] }) => target);
    const orphans = app.coverage.chart
      .unreachedIn([machine])
      .filter(({ title }) => !app.accepts(findingName('unreached', title)))
      .flatMap(({ id }) => states.filter((each) => each.id === id && !targets.some((to) => isWithin(to, each))))
      .filter((each) => !each.parent?.initial.target.includes(each));
    return states.flatMap((state) => {
      const orphan = orphans.find(({ parent }) => parent === state.parent);
      if (!orphan || !entered.has(state.id) || !ignoresResult(state, machine)) return [];
      const name = `guess:${findingName('stuck', state.id)}`;
      app.findingPlaces.set(name, { state, keys: ['invoke'] });
      const message = `The machine stays in ${stateTitle(state.id)} after its promise has resolved, and no transition leads to ${stateTitle(orphan.id)}. Add an onDone, or remove the unused state.`;
      return { ...findingOf('unknown', 'stuck', name, message), property: NO_STUCK_STATES };
    });
  });
}
