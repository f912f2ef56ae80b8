import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import type { Chart } from '@synod/protocol';
import { checkOptions } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import type { Drawing } from '../model/chart/drawing.ts';
import type { Elk } from '../model/chart/elk.ts';
import { type ChartLayoutOptions, layoutChart } from '../model/chart/layout.ts';
import { estimateTextWidth } from '../model/chart/text.ts';
import { chartToDraw } from '../model/code/labels.ts';

export { formatStateValue } from '../model/chart/active.ts';
export type { Drawing } from '../model/chart/drawing.ts';
export { chartHighlightsOf } from '../model/chart/marks.ts';
export { type ChartSvgOptions, svgOf } from '../model/chart/svg.ts';

/** The page's style sheets, for `svgOf`. */
export async function chartStyles(): Promise<string> {
  const files = ['../../widgets/theme.css', '../../src/model/chart/drawing.css'];
  return (await Promise.all(files.map((file) => readFile(new URL(file, import.meta.url), 'utf8')))).join('\n');
}

let elk: Elk | undefined;

/** Uses `require`, because `import` would make Node scan all 1.6 MB for export names. */
function loadElk(): Elk {
  const Bundled = createRequire(import.meta.url)('elkjs/lib/elk.bundled.js') as { new (): Elk };
  return new Bundled();
}

/** Lays out a chart on the current thread. Twenty states take a few hundred milliseconds. */
export async function drawChart(
  source: Chart | AnyStateMachine,
  given: Partial<Pick<ChartLayoutOptions, 'detail' | 'folded' | 'ratio'>> = {},
): Promise<Drawing> {
  checkOptions('drawChart', given, 'detail folded ratio');
  const { detail = 'full', ...options } = given;
  elk ??= loadElk();
  return layoutChart(chartToDraw(source), { elk, measure: estimateTextWidth, detail, ...options });
}
