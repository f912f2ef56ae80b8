import type { Rect } from '../../../src/model/chart/drawing.ts';
import type { ChartOutline } from '../../../src/model/chart/outline.ts';
import type { ElementSize } from '../../ui/element-size.ts';

// Places the top-level states on a grid that fills the pane.
// An ELK layout has a fixed size, so its text would shrink in a small pane.

/** The lengths along one axis, in pixels: of a tile, of the gap between two, and of the outer margin. */
interface Spacing {
  readonly tile: number;
  readonly gap: number;
  readonly edge: number;
}

interface Axis {
  /** The spacing in the smallest pane. */
  readonly tight: Spacing;
  /** The least spacing that is comfortable. */
  readonly roomy: Spacing;
  /** The length of the largest tile. */
  readonly most: number;
  /** The preferred fraction of its grid cell that a tile fills. */
  readonly share: number;
  /** The comfortable length across a single line of tiles, for each tile after the first. */
  readonly around: number;
}

const ACROSS: Axis = {
  tight: { tile: 104, gap: 76, edge: 6 },
  roomy: { tile: 128, gap: 96, edge: 26 },
  most: 290,
  share: 0.62,
  around: 220,
};
const DOWN: Axis = {
  tight: { tile: 46, gap: 28, edge: 16 },
  roomy: { tile: 76, gap: 50, edge: 22 },
  most: 210,
  share: 0.7,
  around: 80,
};
/** Charts with more states than this keep document order. */
const MAX_ARRANGED = 16;
/** The number of orders from which the search for short arrows starts. */
const STARTS = 8;

const lengthOf = (count: number, { tile, gap, edge }: Spacing): number => count * (tile + gap) - gap + 2 * edge;

const countIn = (length: number, { tile, gap, edge }: Spacing): number =>
  Math.max(1, Math.floor((length - 2 * edge + gap) / (tile + gap) + 1e-6));

/** The minimum height for `count` states at this width. */
export const minGridHeight = (count: number, width: number): number =>
  lengthOf(Math.ceil(count / countIn(width, ACROSS.tight)), DOWN.tight);

/** The minimum width for `count` states at this height. */
export const minGridWidth = (count: number, height: number): number =>
  lengthOf(Math.ceil(count / countIn(height, DOWN.tight)), ACROSS.tight);

/** Computes the size and offsets of the tiles along one axis. All lengths shrink together in a small pane. */
function divide(bounds: number, count: number, { tight, roomy, most, share }: Axis) {
  const least = lengthOf(count, tight);
  const room = Math.max(0, Math.min(1, (bounds - least) / (lengthOf(count, roomy) - least)));
  const mix = (part: keyof Spacing): number => tight[part] + room * (roomy[part] - tight[part]);
  const gap = mix('gap');
  const free = bounds - 2 * mix('edge');
  const fitting = (free - (count - 1) * gap) / count;
  const preferred = (free / (share * count + (1 - share) * (count - 1))) * share;
  const size = Math.min(most, fitting, Math.max(roomy.tile, preferred));
  const step = count > 1 ? Math.min((free - size) / (count - 1), size + 2 * gap) : 0;
  return { size, at: (place: number) => (bounds - size - step * (count - 1)) / 2 + place * step };
}

/**
 * Divides one axis among `lines` of `count` tiles. A single line leaves room on both sides, for the arrows that must
 * go around a tile. These get more with each state, so a long line is worth less.
 */
function axisOf(bounds: number, lines: number, count: number, axis: Axis) {
  const { roomy, most, around } = axis;
  const isSingle = lines === 1 && count > 2;
  const longest = isSingle ? Math.max(roomy.tile, Math.min(most, bounds * 0.55)) : most;
  const { size, at } = divide(bounds, lines, { ...axis, most: longest });
  const worth = size / roomy.tile;
  return { size, at, worth: isSingle ? Math.min(worth, bounds / (around * (count - 1))) : worth };
}

function gridOf(count: number, { width, height }: ElementSize, columns: number) {
  const rows = Math.ceil(count / columns);
  const across = axisOf(width, columns, count, ACROSS);
  const down = axisOf(height, rows, count, DOWN);
  const worth = Math.min(across.worth, down.worth) - 0.1 * (rows * columns - count);
  return { columns, rows, across, down, worth: down.size < DOWN.tight.tile - 1 ? worth - 10 : worth };
}

/** The grid with the largest tiles. */
const bestGrid = (count: number, bounds: ElementSize) =>
  Array.from({ length: Math.min(count, countIn(bounds.width, ACROSS.tight)) }, (_, at) =>
    gridOf(count, bounds, at + 1),
  ).reduce((best, grid) => (grid.worth >= best.worth ? grid : best));

/** How large the tiles of `count` states are in these bounds. From 1, they are comfortable. */
export const tileWorth = (count: number, bounds: ElementSize): number => bestGrid(count, bounds).worth;

/** The tile of each state, by id. The initial state is on top. */
export function layoutTiles(outline: ChartOutline, bounds: ElementSize): ReadonlyMap<string, Rect> {
  const { columns, rows, across, down } = bestGrid(outline.states.length, bounds);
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

/** Assigns states to cells. From several orders, swaps cells while that shortens the arrows, and keeps the best. */
function arranged({ states, edges }: ChartOutline, columns: number, rows: number): readonly number[] {
  const cells = Array.from({ length: columns * rows }, (_, at) => at);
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
  const improved = (order: readonly number[]): readonly number[] => {
    const swaps = order.flatMap((a, i) => order.slice(0, i).map((b, j) => order.with(i, b).with(j, a)));
    const costs = swaps.map(cost);
    const least = Math.min(...costs);
    return least > cost(order) - 1e-6 ? order : improved(swaps[costs.indexOf(least)] as number[]);
  };
  const [first = 0, ...rest] = cells;
  return Array.from({ length: STARTS }, (_, at) => improved([first, ...rest.slice(at), ...rest.slice(0, at)])).reduce(
    (best, order) => (cost(order) < cost(best) - 1e-6 ? order : best),
  );
}
