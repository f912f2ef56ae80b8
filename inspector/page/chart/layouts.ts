import type { Chart } from '@synod/protocol';
import ElkConstructor from 'elkjs/lib/elk-api.js';
import type { ChartDetail, Drawing } from '../../src/pure/chart/drawing.ts';
import { layoutChart } from '../../src/pure/chart/layout.ts';
import { measureByCanvas } from './measure.ts';
import { workerUrl } from './worker-url.ts';

const elk = new ElkConstructor({ workerFactory: () => new Worker(workerUrl) });
const drawings = new Map<string, Promise<Drawing>>();

const definitions = new WeakMap<Chart, string>();

/** A chart's JSON, used as a cache key. It is equal for all nodes that run the same machine. */
export function chartKey(chart: Chart): string {
  const known = definitions.get(chart) ?? JSON.stringify(chart);
  definitions.set(chart, known);
  return known;
}

/** Lays out a chart for the aspect `ratio`. The result is cached and shared by all nodes that run the same machine. */
export function cachedChartLayout(
  chart: Chart,
  detail: ChartDetail,
  folded: readonly string[],
  ratio = 1.7,
  hasFigures = false,
): Promise<Drawing> {
  const key = JSON.stringify([detail, ratio, hasFigures, [...folded].sort(), chartKey(chart)]);
  const known = drawings.get(key);
  if (known) return known;
  const drawing = layoutChart(chart, {
    elk,
    measure: measureByCanvas(document.body),
    detail,
    folded: new Set(folded),
    ratio,
    hasFigures,
  });
  drawings.set(key, drawing);
  return drawing;
}
