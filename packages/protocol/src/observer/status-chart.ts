import type { Chart, ChartState, TransitionRef } from '@synod/statechart/internal';

type Status = 'active' | 'done' | 'error' | 'stopped';

const ENDS: readonly Status[] = ['done', 'error', 'stopped'];

/** Builds a chart for an actor that is not a machine, such as a promise. Its states are the actor's statuses. */
export function statusChart(id: string): Chart {
  const state = (key: string, rest: Partial<ChartState>): ChartState => ({
    id: `${id}.${key}`,
    key,
    kind: 'final',
    tags: [],
    entry: [],
    exit: [],
    transitions: [],
    states: [],
    ...rest,
  });
  const transitions = ENDS.map((end) => ({
    ref: statusRef(id, end),
    kind: 'event' as const,
    event: end,
    actions: [],
    targets: [`${id}.${end}`],
    reenter: false,
  }));
  const states = [state('active', { kind: 'atomic', transitions }), ...ENDS.map((end) => state(end, {}))];
  return { id, root: { ...state('', { kind: 'compound', states, initial: `${id}.active` }), id, key: id } };
}

/** Whether a chart was built by `statusChart`. */
export const isStatusChart = ({ root: { states } }: Chart): boolean =>
  states.map(({ key }) => key).join() === ['active', ...ENDS].join();

/** Returns the transition of a status chart between two statuses, if there is one. */
export const statusTransitions = (id: string, before: unknown, after: unknown): readonly TransitionRef[] =>
  before === 'active' && ENDS.some((end) => end === after) ? [statusRef(id, String(after))] : [];

const statusRef = (id: string, end: string): TransitionRef => `${id}.active#${end}[0]`;
