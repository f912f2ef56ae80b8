import type { Rect } from '../../../src/model/chart/drawing.ts';
import type { ChartOutline } from '../../../src/model/chart/outline.ts';
import type { ElementSize } from '../../ui/element-size.ts';

// Places the top-level states on a grid that fills the pane.
// An ELK layout has a fixed size, so its text would shrink in a small pane.

/** Minimum and maximum tile size, minimum gap and outer margin, in pixels. */
const MIN_TILE = { width: 128, height: 76 };
const MAX_TILE = { width: 290, height: 210 };
const GAP = { x: 84, y: 50 };
const EDGE = { x: 26, y: 22 };
/** The preferred fraction of its grid cell that a tile fills. */
const SHARE = { x: 0.66, y: 0.7 };
/** Charts with more states than this keep document order. */
const MAX_ARRANGED = 16;

const columnsIn = (width: number): number =>
  Math.max(1, Math.floor((width - 2 * EDGE.x + GAP.x) / (MIN_TILE.width + GAP.x)));

/** The minimum height for `count` states at this width. */
export const minGridHeight = (count: number, width: number): number =>
  Math.ceil(count / columnsIn(width)) * (MIN_TILE.height + GAP.y) - GAP.y + 2 * EDGE.y;

/** Computes the size and offsets of the tiles along one axis. */
function divide(
  bounds: number,
  count: number,
  [least, most, gap, edge, share]: readonly [number, number, number, number, number],
) {
  const free = bounds - 2 * edge;
  const fitting = (free - (count - 1) * gap) / count;
  const size = Math.min(most, fitting, Math.max(least, (free / (share * count + (1 - share) * (count - 1))) * share));
  const step = count > 1 ? Math.min((free - size) / (count - 1), size + 2 * gap) : 0;
  return { size, at: (place: number) => (bounds - size - step * (count - 1)) / 2 + place * step };
}

function gridOf(count: number, { width, height }: ElementSize, columns: number) {
  const rows = Math.ceil(count / columns);
  const across = divide(width, columns, [MIN_TILE.width, MAX_TILE.width, GAP.x, EDGE.x, SHARE.x]);
  // With a single row of tiles, leave room above and below for arrows that must go around a tile.
  const tallest =
    rows === 1 && count > 2 ? Math.max(MIN_TILE.height, Math.min(MAX_TILE.height, height * 0.55)) : MAX_TILE.height;
  const down = divide(height, rows, [MIN_TILE.height, tallest, GAP.y, EDGE.y, SHARE.y]);
  const worth = Math.min(across.size / MIN_TILE.width, down.size / MIN_TILE.height) - 0.1 * (rows * columns - count);
  return { columns, rows, across, down, worth: down.size < MIN_TILE.height - 1 ? worth - 10 : worth };
}

/** The tile of each state, by id. Uses the column count with the largest tiles, and puts the initial state on top. */
export function layoutTiles(outline: ChartOutline, bounds: ElementSize): ReadonlyMap<string, Rect> {
  const count = outline.states.length;
  const { columns, rows, across, down } = Array.from({ length: Math.min(count, columnsIn(bounds.width)) }, (_, at) =>
    gridOf(count, bounds, at + 1),
  ).reduce((best, grid) => (grid.worth >= best.worth ? grid : best));
  const cells = arranged(outline, columns, rows);
  return new Map(
    outline.states.map(({ id }, at) => {
      const cell = cells[at] as number;
      const x = across.at(cell % columns);
      const y = down.at(Math.floor(cell / columns));
      return [id, { x, y, width: across.size, height: down.size }];
    }),
  );
}

/** Assigns states to cells: starts in reading order, then swaps cells while that shortens the arrows. */
function arranged({ states, edges }: ChartOutline, columns: number, rows: number): readonly number[] {
  let cells = Array.from({ length: columns * rows }, (_, at) => at);
  // A single row keeps document order, which reads as a sequence.
  if (rows === 1 || states.length > MAX_ARRANGED) return cells;
  const place = (id: string): number => states.findIndex((state) => state.id === id);
  const ends = edges.map(({ from, to }) => [place(from), place(to)] as const);
  const length = (a = 0, b = 0): number => {
    const dx = Math.abs((a % columns) - (b % columns));
    const dy = Math.abs(Math.floor(a / columns) - Math.floor(b / columns));
    return (dx + dy) ** 1.5 + (Math.max(dx, dy) > 1 ? 1 : 0);
  };
  const cost = (order: readonly number[]): number =>
    (order[0] as number) >= columns
      ? Number.POSITIVE_INFINITY
      : ends.reduce((sum, [from, to]) => sum + length(order[from], order[to]), 0) +
        states.reduce((sum, _, at) => sum + (at === 0 ? 4 : 0.2) * Math.abs((order[at] as number) - at), 0);
  for (;;) {
    const swaps = cells.flatMap((a, i) => cells.slice(0, i).map((b, j) => cells.with(i, b).with(j, a)));
    const costs = swaps.map(cost);
    const least = Math.min(...costs);
    if (least > cost(cells) - 1e-6) return cells;
    cells = swaps[costs.indexOf(least)] as number[];
  }
}
