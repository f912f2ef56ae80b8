import { invocationsOf, isMachine, machineAndDescendants } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { stateNodesOf } from '../../code/machine-parts.ts';
import { machineOrigins } from '../../load/origin.ts';
import { traceDecision } from '../../payloads/decisions/trace.ts';
import { chartIndexOf, type IndexedTransition, idsOf } from '../../targets/chart-index.ts';
import { recordStubCalls } from '../../values/returns.ts';
import { isConstantGuard } from '../../world/guard-stubs.ts';
import type { App } from '../model/app.ts';
import type { DecisionRecord } from '../model/decisions.ts';
import { statesBelow, untakenTitle } from '../model/reach.ts';
import type { Gap } from './accepted-gaps.ts';

const MAX_NAMED = 3;

const listOf = (ref: string): string => ref.replace(/\[\d+\]$/, '');
const stateIdsOf = (machine: AnyStateMachine) => idsOf(statesBelow(chartIndexOf(machine).root));

/** Lists the untaken transitions that a guard with only one result keeps closed: their own, or one before them. */
export function closedGuardsOf(app: App) {
  const { coverage, machines } = app;
  const settled = [...coverage.decisions].filter(([, { outcomes }]) => outcomes.size === 1);
  const unsampled = coverage.missingOutcomes.filter(({ isRuledOut }) => !isRuledOut);
  return machines.flatMap((machine) =>
    coverage.chart.untakenIn(machine).flatMap((untaken) => {
      const { ref } = untaken.transition;
      const guards = settled.filter(([each]) => each.machine.id === machine.id && listOf(each.place) === listOf(ref));
      if (guards.length === 0) return [];
      const neverPasses = guards.some(([{ place }, { outcomes }]) => place === ref && outcomes.has(false));
      const missing = unsampled.find(({ decision }) => guards.some(([each]) => each === decision));
      const cause = missing?.text ?? guards.map(([, record]) => outcomeBehindStub(app, record)).find(Boolean);
      const title = untakenTitle(machine, untaken, machines);
      const hidden = statesBehind(app, machine, untaken);
      const constant = guards
        .map(([{ place }]) => chartIndexOf(machine).transitions.get(place)?.transition.guard)
        .find((name) => name !== undefined && isConstantGuard(machine, name));
      return { machine, ref, title, hidden, neverPasses, constant, cause, keys: missing?.keys ?? [] };
    }),
  );
}

/** Names the outcome that a guard lacks, if it calls an inferred argument of a factory, which has only one result. */
function outcomeBehindStub({ machine, options }: App, { first, outcomes }: DecisionRecord): string | undefined {
  if (!machineOrigins.get(machine)?.isFactory || options.cases?.inputs) return undefined;
  if (recordStubCalls(() => traceDecision(first)).size === 0) return undefined;
  return `the guard ${outcomes.has(false)}, because it calls an inferred argument (export a machine with real arguments)`;
}

/** Returns a gap if most states lie behind guards that another sample might open. */
export function gapOfClosedGuards(app: App): Gap | undefined {
  const blocked = closedGuardsOf(app).filter(({ cause, hidden }) => cause && hidden.length > 0);
  const count = new Set(blocked.flatMap(({ hidden }) => hidden)).size;
  const total = app.machines.flatMap(stateIdsOf).length;
  if (2 * count <= total) return undefined;
  const named = blocked.sort((a, b) => b.hidden.length - a.hidden.length).slice(0, MAX_NAMED);
  const text = `Guards hide ${count} of ${total} states, because no run takes ${named.map(({ title }) => `"${title}"`).join(' or ')}. No sample makes ${named[0]?.cause}.`;
  return { name: `guard:${listOf(named[0]?.ref ?? '')}`, text };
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
