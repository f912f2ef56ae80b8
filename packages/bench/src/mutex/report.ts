import { AXIS_STYLE, COLOURS, drawSvg, plotLegend, titleAt } from '@synod/experiments/plot/chart';
import type { LineSeriesOption } from 'echarts/charts';
import { formatBenchTable, formatNumber } from '../membership/table.ts';
import { ALGORITHMS, type MeasuredAlgorithm } from './algorithms.ts';
import type { MutexReport, MutexRow } from './measure.ts';

/** Formats the measured values next to the values that the formulas predict. */
export function describeMutex({ rows, maekawa }: MutexReport): string {
  const head = ['algorithm', 'members', 'alone', 'formula', 'contended', 'formula', 'delay', 'formula'];
  const cells = ALGORITHMS.flatMap(({ name, alone, contended, delay }) =>
    rows
      .filter(({ algorithm }) => algorithm === name)
      .map((row) => [
        ...[name, `${row.members}`, formatNumber(row.alone), `${alone.text} = ${alone.of(row.members)}`],
        ...[formatNumber(row.contended), `${contended.text} = ${contended.of(row.members)}`],
        ...[formatNumber(row.delay), delay === 1 ? '1' : `≤ ${delay}`],
      ]),
  );
  const worst = maekawa.map((each) => [
    ...[`${each.members}`, `${each.setSize}`, `${each.schedules}`],
    ...[formatNumber(each.schedule), `${each.entry}`, `${each.published}`],
  ]);
  return [
    'Messages an entry while nobody else wants the resource, and while all do; delay between a release and the next entry, in messages\n',
    formatBenchTable(head, cells),
    "\nMaekawa's algorithm at most, while messages take random times\n",
    formatBenchTable(['members', 'K', 'schedules', 'mean of a schedule', 'one entry', '5(K − 1)'], worst),
  ].join('');
}

const WIDTH = 860;
const HEIGHT = 380;
const MARGIN = 56;

const PANELS = [
  {
    title: 'nobody else wants the resource',
    measured: (row: MutexRow) => row.alone,
    formula: ({ alone }: MeasuredAlgorithm) => alone,
  },
  {
    title: 'all want it all the time',
    measured: (row: MutexRow) => row.contended,
    formula: ({ contended }: MeasuredAlgorithm) => contended,
  },
] as const;

/** Draws messages per entry over the number of members: points are measured, lines are the formulas. */
export function drawMutex({ rows }: MutexReport): string {
  const width = WIDTH / PANELS.length;
  const sizes = [...new Set(rows.map(({ members }) => members))];
  const most = Math.max(...sizes);
  const all = Array.from({ length: most - 2 }, (_, at) => at + 3);
  const series = PANELS.flatMap(({ measured, formula }, panel) =>
    ALGORITHMS.flatMap((algorithm, at): LineSeriesOption[] => {
      const { of, isMost } = { isMost: false, ...formula(algorithm) };
      const common = { type: 'line', silent: true, xAxisIndex: panel, yAxisIndex: panel } as const;
      const color = COLOURS[at] as string;
      const points = rows.filter((row) => row.algorithm === algorithm.name).map((row) => [row.members, measured(row)]);
      return [
        {
          ...{ ...common, name: algorithm.name, symbol: 'circle', symbolSize: 7, data: points },
          ...{ itemStyle: { color }, lineStyle: { width: 0 } },
        },
        {
          ...{ ...common, showSymbol: false, data: all.map((members) => [members, of(members)]) },
          lineStyle: { color, width: 1.5, type: isMost ? 'dashed' : 'solid' },
        },
      ];
    }),
  );
  return drawSvg(WIDTH, HEIGHT, {
    legend: plotLegend(ALGORITHMS.map(({ name }) => name)),
    title: PANELS.map(({ title }, panel) => titleAt(title, panel * width + MARGIN)),
    grid: PANELS.map((_, panel) => ({ left: panel * width + MARGIN, width: width - MARGIN - 16, top: 36, bottom: 72 })),
    xAxis: PANELS.map((_, gridIndex) => ({
      ...{ ...AXIS_STYLE, gridIndex, type: 'value', name: 'members', nameGap: 26, min: 0, max: most + 1 },
    })),
    yAxis: PANELS.map((_, gridIndex) => ({
      ...{ ...AXIS_STYLE, gridIndex, type: 'value', name: 'messages an entry', nameGap: 36 },
    })),
    series,
  });
}
