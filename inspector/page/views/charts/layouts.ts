import type { Chart } from '@synod/protocol';
import ElkConstructor from 'elkjs/lib/elk-api.js';
import type { Drawing } from '../../../src/model/chart/drawing.ts';
import type { Elk, ElkNode } from '../../../src/model/chart/elk.ts';
import type { ChartVariant } from '../../../src/model/chart/fit.ts';
import { layoutChart } from '../../../src/model/chart/layout.ts';
import { roundedAspectRatio } from '../../../widgets/chart/fitting.ts';
import { measureByCanvas } from '../../../widgets/chart/measure.ts';
import type { ElementSize } from '../../ui/element-size.ts';
import { workerUrl } from './worker-url.ts';

const MAX_CACHED = 300;
/** A pane's width is rounded down to these steps, so that small resizes need no new layout. */
const WIDTH_STEP = 50;

/** Looks up or makes a value, and forgets the least recently used one. */
function remember<T>(cache: Map<string, T>, key: string, make: () => T): T {
  const value = cache.get(key) ?? make();
  cache.delete(key);
  cache.set(key, value);
  if (cache.size > MAX_CACHED) cache.delete(cache.keys().next().value ?? '');
  return value;
}

const worker: Elk = new ElkConstructor({ workerFactory: () => new Worker(workerUrl) });
/** The variants of a chart have most of their subgraphs in common. */
const graphs = new Map<string, Promise<ElkNode>>();
const elk: Elk = { layout: (graph) => remember(graphs, JSON.stringify(graph), () => worker.layout(graph)) };
const drawings = new Map<string, Promise<Drawing>>();

const definitions = new WeakMap<Chart, string>();

/** A chart's JSON, used as a cache key. It is equal for all nodes that run the same machine. */
export function chartKey(chart: Chart): string {
  const known = definitions.get(chart) ?? JSON.stringify(chart);
  definitions.set(chart, known);
  return known;
}

/** Lays out a chart for a pane. The result is cached and shared by all nodes that run the same machine. */
export function cachedChartLayout(
  chart: Chart,
  { detail, folded, listed = [], isDense, isTerse, isSealed, only }: ChartVariant,
  bounds?: ElementSize,
  hasFigures = false,
): Promise<Drawing> {
  const ratio = bounds ? roundedAspectRatio(bounds) : 1.7;
  const paneWidth = bounds && isDense ? Math.max(1, Math.floor(bounds.width / WIDTH_STEP)) * WIDTH_STEP : undefined;
  const key = JSON.stringify([
    detail,
    ratio,
    paneWidth,
    hasFigures,
    folded.toSorted(),
    listed.toSorted(),
    isTerse,
    isSealed,
    only,
    chartKey(chart),
  ]);
  const options = { elk, detail, folded: new Set(folded), listed: new Set(listed), ratio, paneWidth, hasFigures };
  return remember(drawings, key, () =>
    layoutChart(chart, { ...options, isTerse, isSealed, only, measure: measureByCanvas(document.body) }),
  );
}
