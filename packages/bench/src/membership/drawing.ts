import { AXIS_STYLE, drawSvg, INK_COLOUR, plotLegend, titleAt } from '@synod/experiments/plot/chart';
import type { LineSeriesOption } from 'echarts/charts';
import type { DetectorQuality } from './detectors.ts';

/** The curves for one set of network conditions. */
export interface CurvePanel {
  readonly title: string;
  readonly points: readonly DetectorQuality[];
}

const WIDTH = 860;
const HEIGHT = 400;
const MARGIN = 64;

/**
 * Draws false suspicions over detection time as SVG, with one panel per condition and one curve per detector.
 * The output is deterministic.
 */
export function drawCurves(panels: readonly CurvePanel[]): string {
  const names = [...new Set(panels.flatMap(({ points }) => points.map(({ detector }) => detector)))];
  const width = WIDTH / panels.length;
  return drawSvg(WIDTH, HEIGHT, {
    legend: plotLegend(names),
    title: panels.map(({ title }, index) => titleAt(title, index * width + MARGIN)),
    grid: panels.map((_, index) => ({ left: index * width + MARGIN, width: width - MARGIN - 16, top: 36, bottom: 72 })),
    xAxis: panels.map((_, gridIndex) => ({
      ...AXIS_STYLE,
      gridIndex,
      type: 'value' as const,
      name: 'mean detection time, ms',
      nameGap: 26,
      scale: true,
    })),
    yAxis: panels.map((_, gridIndex) => ({
      ...AXIS_STYLE,
      gridIndex,
      type: 'log' as const,
      name: 'false suspicions per hour',
      nameGap: 44,
      axisLabel: { color: INK_COLOUR, formatter: (value: number) => String(Number(value.toPrecision(1))) },
    })),
    series: panels.flatMap(({ points }, index) => names.map((name) => line(name, points, index))),
  });
}

/** The curve of one detector. Points with no false suspicions are left out, because the axis is logarithmic. */
function line(name: string, points: readonly DetectorQuality[], panel: number): LineSeriesOption {
  return {
    name,
    type: 'line',
    silent: true,
    xAxisIndex: panel,
    yAxisIndex: panel,
    symbol: 'circle',
    symbolSize: 5,
    data: points
      .filter(({ detector, mistakes }) => detector === name && mistakes > 0)
      .map(({ detectionMs, mistakesPerHour }) => [detectionMs, mistakesPerHour]),
  };
}
