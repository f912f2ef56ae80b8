import { AXIS_STYLE, COLOURS, drawSvg, INK_COLOUR, plotLegend, titleAt } from '../plot/chart.ts';
import { labelShape } from '../plot/shapes.ts';
import type { StoreResult } from './compare.ts';
import { describeLevel, FOOTNOTE } from './consistency.ts';
import type { ByType } from './figures.ts';

/** A plot with bars for each store. */
export interface BarPanel<Row> {
  readonly title: string;
  readonly max?: number;
  of(row: Row): Partial<ByType>;
}

const WIDTH = 920;
const LEFT = 210;
const RIGHT = 120;
const TOP = 34;
const ROW = 32;
const GAP = 40;
const TYPES = ['reads', 'writes'] as const;

/** One row for each store: its name, its bars in each panel, and the consistency that held. */
export function drawStores<Row extends StoreResult>(rows: readonly Row[], panels: readonly BarPanel<Row>[]): string {
  const step = (WIDTH - LEFT - RIGHT) / panels.length;
  const height = rows.length * ROW;
  const titles = [...panels.map(({ title }) => title), 'consistency'];
  return drawSvg(WIDTH, TOP + height + 56, {
    title: titles.map((title, place) => titleAt(title, LEFT + place * step - 5)),
    legend: plotLegend(TYPES),
    grid: panels.map((_, place) => ({ left: LEFT + place * step, width: step - GAP, top: TOP, height })),
    xAxis: panels.map(({ max }, gridIndex) => ({
      ...AXIS_STYLE,
      gridIndex,
      max,
      splitNumber: 2,
      splitLine: { show: false },
    })),
    yAxis: panels.map((_, gridIndex) => ({
      ...AXIS_STYLE,
      ...{ gridIndex, type: 'category', inverse: true, data: rows.map(({ store }) => store) },
      axisLabel: { color: INK_COLOUR, show: gridIndex === 0 },
    })),
    series: panels.flatMap((panel, place) =>
      TYPES.map((name, colour) => ({
        ...{ name, type: 'bar', xAxisIndex: place, yAxisIndex: place, color: COLOURS[colour], silent: true },
        ...{ barWidth: 10, barMinHeight: 1, data: rows.map((row) => panel.of(row)[name] ?? null) },
        label: {
          show: true,
          position: 'right',
          color: INK_COLOUR,
          fontSize: 11,
          formatter: ({ value }: { value: number | null }) => value?.toFixed(0) ?? '',
        },
      })),
    ),
    graphic: [
      labelShape([WIDTH - 4, TOP + height + 44], FOOTNOTE, INK_COLOUR, 'right'),
      ...rows.map(({ consistency }, place) =>
        labelShape([WIDTH - RIGHT, TOP + (place + 0.5) * ROW], describeLevel(consistency), INK_COLOUR, 'left'),
      ),
    ],
  });
}
