import { invocationsOf, isMachine } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import type { App } from '../app/model/app.ts';
import { stateNodesOf } from '../code/machine-parts.ts';
import {
  type ChartIndex,
  chartIndexOf,
  defaultEntryStates,
  type IndexedState,
  type IndexedTransition,
  idsOf,
  rememberedBy,
} from '../targets/chart-index.ts';
import { enteredWith, findDeadChartParts } from '../targets/dead.ts';

export type Part = IndexedState | IndexedTransition;

export const isTransition = (part: Part): part is IndexedTransition => 'transition' in part;

/** A state that no run has entered, or a transition that no run has taken. */
export interface MissedPart {
  readonly machine: AnyStateMachine;
  /** The reason why no run can get there, if the chart proves it. */
  readonly proof: string | undefined;
  /** The parts that a run could reach next. */
  readonly next: readonly Part[];
}

/** Returns the missed parts of all charts of an app. The transitions of a chart come before its states. */
export function missedPartsOf(app: App): ReadonlyMap<Part, MissedPart> {
  const { machines, coverage } = app;
  const missed = new Map<Part, MissedPart>();
  const startOf = (logic: unknown) =>
    machines.flatMap((each) =>
      isMachine(logic) && each.config === logic.config ? defaultEntryStates(chartIndexOf(each).root) : [],
    );
  /** Lists the transitions for an event, unless a run has taken one of them, and so has had the event. */
  const waitingFor = (machine: AnyStateMachine, event: string) => {
    const all = [...chartIndexOf(machine).transitions.values()].filter(({ transition }) => transition.event === event);
    const untaken = coverage.chart.untakenIn(machine);
    return all.every((each) => untaken.includes(each)) ? all : [];
  };
  const endedBy = (machine: AnyStateMachine, { parent }: IndexedState): readonly Part[] => {
    if (!parent) return [];
    const invokers = machines.flatMap((each) =>
      invocationsOf(each).flatMap(({ id, logic }) =>
        !parent.parent && isMachine(logic) && logic.config === machine.config
          ? waitingFor(each, `xstate.done.actor.${id}`)
          : [],
      ),
    );
    const above = parent.parent?.state.kind === 'parallel' ? endedBy(machine, parent) : [];
    return [...waitingFor(machine, `xstate.done.state.${parent.state.id}`), ...invokers, ...above];
  };
  for (const machine of machines) {
    const index = chartIndexOf(machine);
    const entered = coverage.chart.enteredIn(machine);
    const dead = findDeadChartParts(index, [...entered, ...idsOf(defaultsOfHistory(index))]);
    const untaken = coverage.chart.untakenIn(machine);
    for (const part of untaken) {
      const { ref } = part.transition;
      missed.set(part, { machine, proof: dead.transitions.get(ref), next: index.targetsOf(ref).flatMap(enteredWith) });
    }
    for (const { id, invoke } of stateNodesOf(machine.root)) {
      const part = index.states.get(id);
      if (!part || entered.has(id) || part.state.kind === 'history') continue;
      const invoked = invocationsOf(machine).filter((each) => invoke.some(({ id }) => id === each.id));
      const next = [
        ...defaultEntryStates(part),
        ...(dead.states.has(id) ? part.children : []),
        ...untaken.filter(({ source }) => source === part),
        ...invoked.flatMap(({ logic }) => startOf(logic)),
        ...(part.state.kind === 'final' ? endedBy(machine, part) : []),
      ];
      missed.set(part, { machine, proof: dead.states.has(id) ? 'no path of the chart leads there' : undefined, next });
    }
  }
  return missed;
}

/** Returns the states that a history state may enter without a transition that names them or their parent. */
const defaultsOfHistory = ({ states }: ChartIndex): readonly IndexedState[] =>
  [...states.values()].flatMap((each) => [
    ...(each.parent?.state.initial === each.state.id ? rememberedBy(each) : []),
    ...(each.state.otherwise ?? [])
      .flatMap((id) => states.get(id) ?? [])
      .filter((target) => !rememberedBy(each).includes(target))
      .flatMap(enteredWith),
  ]);
