import { type Chart, SynodError, type TraceRecord } from '@synod/protocol';
import { checkOptions } from '@synod/statechart/internal';
import { applyRecords, emptySystem, type TracedActor } from '../model/system/state.ts';
import { type Records, recordsUntil, type TracePosition, unknownNameError } from './records.ts';

/** Selects a chart in a trace. */
export interface ChartChoice {
  /** The actor's address. Optional if all actors have the same chart. */
  readonly actor?: string;
  /** The last record to consider. Default: the end. */
  readonly to?: TracePosition;
}

export interface ChartInTrace {
  readonly chart: Chart;
  /** The actors with this chart, in their state at `to`. Only one if `actor` was given. */
  readonly actors: readonly TracedActor[];
}

/**
 * Finds the chart of `actor` at its latest spawn, or else the trace's only chart.
 * @throws SynodError `EXPORT_NO_CHART`; `EXPORT_UNKNOWN` for an unknown actor; `EXPORT_SEVERAL_CHARTS` if the choice is
 * ambiguous.
 */
export function chartIn(records: Records, choice: ChartChoice = {}): ChartInTrace {
  checkOptions('chartIn', choice, 'actor to');
  const { actor: named, to } = choice;
  const charts = new Map<string, { readonly chart: Chart; readonly actor: string }>();
  const actors = new Map<string, Chart>();
  const system = applyRecords(emptySystem, noting(recordsUntil(records, to), charts, actors));
  const views = Object.values(system).flatMap((node) => Object.values(node.actors));
  if (actors.size === 0) throw noChart(to);
  if (named !== undefined) {
    const chart = actors.get(named);
    if (chart) return { chart, actors: views.filter(({ address }) => address === named) };
    throw unknownNameError([named], [...actors.keys()]);
  }
  const [only, ...others] = charts.values();
  if (only && others.length === 0) return { chart: only.chart, actors: views };
  const names = [...charts.values()].map((each) => `${each.chart.id} of ${each.actor}`);
  throw new SynodError('EXPORT_SEVERAL_CHARTS', `The trace has several charts: ${names.join(', ')}. Specify an actor.`);
}

/** Passes records through, collecting the distinct charts and each actor's latest chart. */
function* noting(
  records: Iterable<TraceRecord>,
  charts: Map<string, { readonly chart: Chart; readonly actor: string }>,
  actors: Map<string, Chart>,
): Generator<TraceRecord> {
  for (const record of records) {
    yield record;
    if (record.type !== 'spawn') continue;
    actors.set(record.actor, record.chart);
    const text = JSON.stringify(record.chart);
    if (!charts.has(text)) charts.set(text, { chart: record.chart, actor: record.actor });
  }
}

const noChart = (to: TracePosition | undefined): SynodError =>
  new SynodError(
    'EXPORT_NO_CHART',
    to === undefined
      ? 'The trace has no chart, because no actor starts in it. Export the machine itself, as MODULE#EXPORT.'
      : 'No actor has started at this position. Choose a later one.',
  );
