import { type Chart, chartOf, type Protocol } from '@synod/protocol';
import type { ChartState } from '@synod/statechart/internal';
import type { StateValue } from 'xstate';
import type { AllowedSteps, AllowedTransition } from '../misfit.ts';

/** A protocol's chart. Lists the transitions of the active states, innermost first. */
export class ProtocolChart {
  readonly chart: Chart;
  readonly #text: string;

  constructor(protocol: Protocol) {
    this.chart = chartOf(protocol.machine);
    this.#text = JSON.stringify(this.chart);
  }

  /** Whether a recorded chart is equivalent to this one, apart from events that only this one knows. */
  is(chart: Chart): boolean {
    const text = JSON.stringify(chart);
    if (text === this.#text) return true;
    const withKnownEvents = (state: ChartState): ChartState => ({
      ...state,
      transitions: state.transitions.filter(
        ({ kind, event }) => kind !== 'event' || text.includes(`"event":${JSON.stringify(event)}`),
      ),
      states: state.states.map(withKnownEvents),
    });
    return sorted(chart) === sorted({ ...this.chart, root: withKnownEvents(this.chart.root) });
  }

  allowed(state: StateValue, timers: Iterable<string>): AllowedSteps {
    return allowedStepsIn(this.chart, state, [...timers].sort());
  }
}

/** Returns the transitions that a chart allows in a state, with the active timers. */
export function allowedStepsIn(chart: Chart, state: StateValue, timers: readonly string[]): AllowedSteps {
  const active: ChartState[] = [];
  collect(chart.root, state, active);
  return { state, transitions: active.reverse().flatMap((each) => each.transitions.map(brief)), timers };
}

function collect(node: ChartState, value: StateValue | undefined, active: ChartState[]): void {
  active.push(node);
  if (value === undefined) return;
  const inner = typeof value === 'string' ? { [value]: undefined } : value;
  for (const child of node.states) if (child.key in inner) collect(child, inner[child.key], active);
}

const brief = ({ ref, kind, event, guard, targets }: ChartState['transitions'][number]): AllowedTransition => ({
  ref,
  kind,
  event,
  ...(guard !== undefined && { guard }),
  targets,
});

/**
 * Fields that are ignored when charts are compared: documentation, which older traces lack, and the names of guards and
 * actions, whose effects are validated at each step.
 */
const IGNORED = new Set([
  ...['view', 'messages', 'member', 'source', 'description', 'delayMs', 'history', 'otherwise', 'invoke', 'output'],
  ...['guard', 'actions', 'entry', 'exit', 'actionLabels', 'entryLabels', 'exitLabels', 'usual'],
]);

/** Serialises a chart with sorted keys and without the ignored fields. */
const sorted = (value: unknown): string =>
  JSON.stringify(value, (_, inner: unknown) =>
    typeof inner === 'object' && inner !== null && !Array.isArray(inner)
      ? Object.fromEntries(
          Object.entries(inner)
            .filter(([key]) => !IGNORED.has(key))
            .sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0)),
        )
      : inner,
  );

/** Formats the allowed transitions and timers as lines of text. */
export function describeAllowed({ transitions, timers }: AllowedSteps): string[] {
  const lines = transitions.map(({ kind, event, guard, targets }) => {
    const when = kind === 'after' ? `after ${event}` : kind === 'always' ? 'always' : event;
    const to = targets.length > 0 ? ` → ${targets.join(', ')}` : '';
    return `${when}${guard === undefined ? '' : ` [${guard}]`}${to}`;
  });
  return [...new Set(lines), ...(timers.length > 0 ? [`armed timers: ${timers.join(', ')}`] : [])];
}
