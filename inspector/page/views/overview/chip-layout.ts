import type { Point, Rect } from '../../../src/model/chart/drawing.ts';

/** The size of the chips in a tile, in pixels. */
export interface ChipSize {
  readonly width: number;
  readonly height: number;
  /** The name's font size; 0 if no name fits. */
  readonly font: number;
  /** The number of caption lines. */
  readonly lines: number;
}

export const CAPTION_HEIGHT = 13;
/** The gap between a chip and its countdown ring. */
export const TIMER_RING_GAP = 3;

/** Chip styles in order of preference: height, font size and caption lines. */
const STYLES = [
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

/** The text widths of a tile's chips. */
export interface ChipTextWidths {
  /** The width of the longest name, in ems. */
  readonly name: number;
  /** The maximum width of each caption line, in pixels. */
  readonly captions: readonly number[];
}

/** Picks the best style in which `count` chips fit an area, and returns their centres. Falls back to unnamed dots. */
export function layoutChips(
  area: Rect,
  count: number,
  { name, captions }: ChipTextWidths,
): { fit: ChipSize; centres: Point[] } {
  for (const [height, font, most] of STYLES) {
    const lines = Math.min(most, captions.length);
    const width = Math.max(height, Math.ceil(name * font + font * 0.7));
    const between = height > 20 ? 7 : 3;
    const cell = {
      x: Math.max(width, ...captions.slice(0, lines)) + between,
      y: height + lines * CAPTION_HEIGHT + between + (lines > 0 ? TIMER_RING_GAP : 0),
    };
    const rows = Math.ceil(count / Math.floor(area.width / cell.x));
    if (rows * cell.y <= area.height)
      return { fit: { width, height, font, lines }, centres: inRows(area, count, rows, cell, lines * CAPTION_HEIGHT) };
  }
  let side = 22;
  const rowsOf = (): number => Math.ceil(count / Math.max(1, Math.floor(area.width / side)));
  while (side > 3 && rowsOf() * side > area.height) side--;
  const fit = { width: side * 0.8, height: side * 0.8, font: 0, lines: 0 };
  return { fit, centres: inRows(area, count, rowsOf(), { x: side, y: side }, 0) };
}

/** Arranges chips in centred rows of similar length. */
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
