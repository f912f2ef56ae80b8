import { invocationsOf, isMachine, machineAndDescendants } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { stateNodesOf } from '../code/machine-parts.ts';
import { chartIndexOf, type IndexedTransition, idsOf } from '../targets/chart-index.ts';
import { transitionTitle } from '../targets/titles.ts';
import type { App } from './app.ts';
import { isCompleteDemanded } from './limits.ts';
import { statesBelow } from './reach.ts';

const MAX_NAMED = 3;

const listOf = (ref: string): string => ref.replace(/\[\d+\]$/, '');
const stateIdsOf = (machine: AnyStateMachine) => idsOf(statesBelow(chartIndexOf(machine).root));

/**
 * Returns a gap if most states lie behind guards that have had only one result.
 * A user who gives rules, cases or limits may intend that. A complete search then counts only guards on samples.
 */
export function gapOfClosedGuards(app: App, isComplete: boolean): string | undefined {
  const { coverage, machines, options, properties } = app;
  const { inputs, events, actors, callers } = options.cases ?? {};
  const hasCases = Boolean(inputs ?? events ?? actors ?? callers ?? options.outside ?? options.deploy);
  const mayIntend = isComplete && (properties.length > 0 || hasCases || isCompleteDemanded(options));
  const unsampled = coverage.missingOutcomes.filter(({ isRuledOut }) => !isRuledOut);
  const closed = [...coverage.decisions]
    .filter(([, { outcomes }]) => outcomes.size === 1)
    .map(([decision]) => decision)
    .filter((each) => !mayIntend || unsampled.some(({ decision }) => decision === each));
  const blocked = machines.flatMap((machine) =>
    coverage.chart.untakenIn(machine).flatMap((untaken) => {
      const guards = closed.filter((each) => listOf(each.place) === listOf(untaken.transition.ref));
      const hidden = guards.length > 0 ? statesBehind(app, machine, untaken) : [];
      const causes = unsampled.filter(({ decision }) => guards.includes(decision)).map(({ text }) => text);
      return hidden.length > 0 ? { title: transitionTitle(chartIndexOf(machine), untaken), hidden, causes } : [];
    }),
  );
  const count = new Set(blocked.flatMap(({ hidden }) => hidden)).size;
  const total = machines.flatMap(stateIdsOf).length;
  if (2 * count <= total) return undefined;
  const named = blocked.sort((a, b) => b.hidden.length - a.hidden.length).slice(0, MAX_NAMED);
  const [cause] = named.flatMap(({ causes }) => causes);
  const advice = cause ? `No sample makes ${cause}.` : 'Give cases that lead there.';
  return `Guards hide ${count} of ${total} states, because no run takes ${named.map(({ title }) => `"${title}"`).join(' or ')}. ${advice}`;
}

/** Returns the unreached states to which a transition leads, with those of the machines that they invoke. */
function statesBehind({ coverage }: App, machine: AnyStateMachine, first: IndexedTransition): readonly object[] {
  const index = chartIndexOf(machine);
  const entered = coverage.chart.enteredIn(machine);
  const ids = new Set<string>();
  const follow = ({ ref }: IndexedTransition['transition']) => {
    for (const id of index.entered(ref)) if (!entered.has(id)) ids.add(id);
  };
  follow(first.transition);
  for (const id of ids) {
    const { state, parent } = index.states.get(id) ?? {};
    state?.transitions.forEach(follow);
    if (state?.kind === 'final') parent?.state.transitions.forEach(follow);
  }
  const invoked = stateNodesOf(machine.root).flatMap(({ id, invoke }) =>
    ids.has(id) ? invoke.map((each) => each.id) : [],
  );
  const children = invocationsOf(machine)
    .flatMap(({ id, logic }) => (invoked.includes(id) && isMachine(logic) ? machineAndDescendants(logic) : []))
    .filter((child) => coverage.chart.enteredIn(child).size === 0);
  return [
    ...statesBelow(index.root).filter(({ state }) => ids.has(state.id)),
    ...children.flatMap((child) => statesBelow(chartIndexOf(child).root)),
  ];
}
