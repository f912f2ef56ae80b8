import { INK } from './chart.ts';

// Shapes for the option `graphic` of a chart, in pixels.

export type Point = readonly [x: number, y: number];

/** Text whose middle, or whose `align` side, is at a point. */
export const label = ([x, y]: Point, text: string, fill = INK, align: 'left' | 'center' | 'right' = 'center') => ({
  type: 'text',
  silent: true,
  style: { x, y, text, fill, align, verticalAlign: 'middle', fontSize: 12, fontFamily: 'sans-serif' },
});

export const line = (points: readonly Point[], stroke = INK, lineDash: 'solid' | 'dashed' = 'solid') => ({
  type: 'polyline',
  silent: true,
  shape: { points },
  style: { stroke, lineDash, lineWidth: 1.25 },
});

export function arrow(from: Point, to: Point, stroke = INK, lineDash: 'solid' | 'dashed' = 'solid') {
  const angle = Math.atan2(to[1] - from[1], to[0] - from[0]);
  const barb = (turn: number): Point => [to[0] - 7 * Math.cos(angle + turn), to[1] - 7 * Math.sin(angle + turn)];
  return [line([from, to], stroke, lineDash), line([barb(0.4), to, barb(-0.4)], stroke)];
}

export const cross = ([x, y]: Point, stroke = INK) =>
  [4, -4].map((rise) =>
    line(
      [
        [x - 4, y - rise],
        [x + 4, y + rise],
      ],
      stroke,
    ),
  );
