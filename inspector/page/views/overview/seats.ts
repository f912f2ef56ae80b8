import type { Point, Rect } from '../../../src/pure/chart/drawing.ts';

/** How chips look in a tile, in pixels. */
export interface Fit {
  readonly width: number;
  readonly height: number;
  /** The size of the name; 0 where there is no room for one. */
  readonly font: number;
  /** How many lines stand below a chip. */
  readonly lines: number;
}

export const CAPTION_LINE = 13;
/** How far the ring of a timer stands off its chip. */
export const RING = 3;

/** From the best to the least: the height of a chip, the size of its name, and the lines below it. */
const LOOKS = [
  [50, 15, 2],
  [40, 14, 2],
  [30, 12, 2],
  [40, 14, 1],
  [28, 12, 1],
  [24, 11, 1],
  [34, 13, 0],
  [24, 11, 0],
  [16, 11, 0],
] as const;

/** What is written on and below the chips of a tile. */
export interface Writing {
  /** The width of the longest name, in ems. */
  readonly name: number;
  /** The width of the longest text of each line below, in pixels. */
  readonly captions: readonly number[];
}

/** The middles of `count` chips in an area, and the best look in which all have room. Too many for names are dots. */
export function seatsIn(area: Rect, count: number, { name, captions }: Writing): { fit: Fit; seats: Point[] } {
  for (const [height, font, most] of LOOKS) {
    const lines = Math.min(most, captions.length);
    const width = Math.max(height, Math.ceil(name * font + font * 0.7));
    const between = height > 20 ? 7 : 3;
    const cell = {
      x: Math.max(width, ...captions.slice(0, lines)) + between,
      y: height + lines * CAPTION_LINE + between + (lines > 0 ? RING : 0),
    };
    const rows = Math.ceil(count / Math.floor(area.width / cell.x));
    if (rows * cell.y <= area.height)
      return { fit: { width, height, font, lines }, seats: inRows(area, count, rows, cell, lines * CAPTION_LINE) };
  }
  let side = 22;
  const rowsOf = (): number => Math.ceil(count / Math.max(1, Math.floor(area.width / side)));
  while (side > 3 && rowsOf() * side > area.height) side--;
  const fit = { width: side * 0.8, height: side * 0.8, font: 0, lines: 0 };
  return { fit, seats: inRows(area, count, rowsOf(), { x: side, y: side }, 0) };
}

/** Rows of about the same length, each in the middle. */
function inRows(area: Rect, count: number, rows: number, cell: Point, below: number): Point[] {
  const columns = Math.ceil(count / rows);
  const step = Math.min(area.width / columns, cell.x * 1.25);
  return Array.from({ length: count }, (_, at) => {
    const row = Math.floor(at / columns);
    const inRow = Math.min(columns, count - row * columns);
    return {
      x: area.x + area.width / 2 + ((at % columns) - (inRow - 1) / 2) * step,
      y: area.y + (area.height - below) / 2 + (row - (rows - 1) / 2) * cell.y,
    };
  });
}
