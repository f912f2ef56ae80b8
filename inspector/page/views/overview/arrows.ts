import { rectsOverlap } from '../../../src/model/chart/defects.ts';
import type { EdgeLabel, Point, Rect } from '../../../src/model/chart/drawing.ts';
import type { FigureEdge } from '../../../src/model/chart/figure.ts';
import { lineBreaks } from '../../../src/model/chart/outline.ts';
import { labelOf, textRow } from '../../../src/model/chart/overview-parts.ts';
import type { MeasureText } from '../../../src/model/chart/text.ts';
import type { ElementSize } from '../../ui/element-size.ts';

// Routes the arrows between the overview's state tiles and places their labels. Each arrow and label takes the
// candidate position with the lowest penalty. Overlaps have the highest penalty.

export interface TileArrow {
  readonly edge: FigureEdge;
  /** A cubic Bézier curve: its start, two control points, and its end. */
  readonly curve: readonly [Point, Point, Point, Point];
  /** Sample points along the curve. */
  readonly points: readonly Point[];
}

/** Where an arrow may leave or reach a tile, with the direction away from the tile. */
interface Port extends Point {
  readonly dx: number;
  readonly dy: number;
  /** The penalty for being off the centre of the tile's side. */
  readonly aside: number;
}

const SAMPLES = 24;
/** The number of routes tried per arrow, shortest first, for charts with few and with many arrows. */
const TRIED = { few: 400, more: 60 };
const FEW = 24;
/** Above this count, no arrows are drawn, as they would be unreadable. The state details still list them. */
const MAX_ARROWS = 150;
/** Cell size in pixels of the grid that detects arrows running close together. */
const SQUARE = 8;
/** Penalties, expressed as extra length in pixels. */
const COST = { covered: 400, near: 40, aside: 6, corner: 14, slant: 16, turn: 30 };

/** The distance of diagonal ports from a tile's corner, in pixels. */
const CORNER = 14;

function portsOf({ x, y, width, height }: Rect): Port[] {
  const spots = (length: number) => [
    { at: length / 2, aside: 0 },
    ...[0.3, 0.7].map((share) => ({ at: share * length, aside: COST.aside })),
    ...[CORNER, length - CORNER].map((at) => ({ at, aside: COST.corner })),
  ];
  return [-1, 1].flatMap((side) => [
    ...spots(width).map(({ at, aside }) => ({ x: x + at, y: side < 0 ? y : y + height, dx: 0, dy: side, aside })),
    ...spots(height).map(({ at, aside }) => ({ x: side < 0 ? x : x + width, y: y + at, dx: side, dy: 0, aside })),
  ]);
}

const apart = (a: Point, b: Point): number => Math.sqrt((a.x - b.x) ** 2 + (a.y - b.y) ** 2);

const squareOf = (x: number, y: number): number => Math.floor(x / SQUARE) * 65_536 + Math.floor(y / SQUARE);

const covers = ({ x, y, width, height }: Rect, point: Point, more = 0): boolean =>
  point.x > x - more && point.x < x + width + more && point.y > y - more && point.y < y + height + more;

/**
 * The candidate curves between two ports, each with a lower bound on its cost.
 * Includes a straight line if the ports face each other.
 */
function candidateCurves(from: Port, to: Port): { readonly curve: TileArrow['curve']; readonly least: number }[] {
  const across = apart(from, to);
  const aside = from.aside + to.aside;
  const facing = (a: Port, b: Port): number => (a.dx * (b.x - a.x) + a.dy * (b.y - a.y)) / across;
  const direct = Math.min(facing(from, to), facing(to, from));
  const between = (t: number): Point => ({ x: from.x + t * (to.x - from.x), y: from.y + t * (to.y - from.y) });
  const line = {
    curve: [from, between(1 / 3), between(2 / 3), to] as const,
    least: across + aside + (direct > 0.999 ? 0 : COST.slant),
  };
  const reaches = from.aside === COST.corner || to.aside === COST.corner ? [] : [26, 48, Math.min(130, across * 0.45)];
  const bows = reaches.map((reach) => {
    const out = ({ x, y, dx, dy }: Port): Point => ({ x: x + dx * reach, y: y + dy * reach });
    const curve = [from, out(from), out(to), to] as const;
    return { curve, least: (across + 2 * reach + apart(curve[1], curve[2])) / 2 + aside + COST.turn };
  });
  return direct > 0.35 ? [line, ...bows] : bows;
}

function pointsOn([a, b, c, d]: TileArrow['curve']): Point[] {
  return Array.from({ length: SAMPLES + 1 }, (_, at) => {
    const t = at / SAMPLES;
    const s = 1 - at / SAMPLES;
    const mix = (axis: 'x' | 'y'): number =>
      s ** 3 * a[axis] + 3 * s * s * t * b[axis] + 3 * s * t * t * c[axis] + t ** 3 * d[axis];
    return { x: mix('x'), y: mix('y') };
  });
}

/** Routes an arrow for each edge, shortest first. Returns them after those that were `routed` before. */
export function routeArrows(
  edges: readonly FigureEdge[],
  tiles: ReadonlyMap<string, Rect>,
  bounds: ElementSize,
  routed: readonly TileArrow[] = [],
): readonly TileArrow[] {
  if (edges.length > MAX_ARROWS) return [];
  const tile = (id: string) => tiles.get(id) as Rect;
  const span = ({ from, to }: FigureEdge): number => apart(tile(from), tile(to));
  const all = [...tiles.values()];
  const arrows = [] as TileArrow[];
  const used = new Set<number>();
  const add = (arrow: TileArrow): void => {
    arrows.push(arrow);
    for (const { x, y } of arrow.points)
      for (const dx of [-SQUARE, 0, SQUARE]) for (const dy of [-SQUARE, 0, SQUARE]) used.add(squareOf(x + dx, y + dy));
  };
  for (const arrow of routed) add(arrow);
  for (const edge of edges.toSorted((a, b) => span(a) - span(b))) {
    const source = tile(edge.from);
    const target = tile(edge.to);
    const ends = arrows.flatMap(({ curve }) => [curve[0], curve[3]]);
    const isCovered = (point: Point): boolean =>
      !covers({ x: 0, y: 0, ...bounds }, point, -2) ||
      all.some((each) => covers(each, point, each === source || each === target ? -1 : 6));
    const isShared = (port: Point): boolean => ends.some((end) => apart(end, port) < 1);
    const trouble = (points: readonly Point[]): number =>
      COST.covered * points.filter(isCovered).length +
      COST.near * points.filter(({ x, y }) => used.has(squareOf(x, y))).length;
    // Keep opposite arrows apart, so that both labels fit.
    const isPaired = edges.some(({ from, to }) => from === edge.to && to === edge.from);
    const ports = (of: Rect): Port[] => {
      const free = portsOf(of).filter((port) => (port.aside > 0 || !isPaired) && !isShared(port));
      return free.length > 0 ? free : portsOf(of);
    };
    const goals = ports(target);
    const courses = ports(source).flatMap((from) => goals.flatMap((to) => candidateCurves(from, to)));
    let best: (TileArrow & { readonly cost: number }) | undefined;
    for (const { curve, least } of courses
      .sort((a, b) => a.least - b.least)
      .slice(0, edges.length > FEW ? TRIED.more : TRIED.few)) {
      if (best && least >= best.cost) break;
      const points = pointsOn(curve);
      const cost = least + trouble(points);
      if (!best || cost < best.cost) best = { edge, curve, points, cost };
    }
    if (best) add(best);
  }
  return arrows;
}

/** The points to draw. The last part is longer than an arrowhead, so that the line ends inside the head. */
export const courseOf = ({ points, curve: [, , , tip] }: TileArrow): readonly Point[] => [
  ...points.filter((point, at) => at === 0 || apart(point, tip) > 12),
  tip,
];

/** The ways to write a label: on one line, on two, and on more lines of about 12 characters, for a narrow gap. */
function waysToWrite(text: string): readonly (readonly string[])[] {
  const narrow = text.match(/\S.{0,11}(?=\s|$)|\S+/g) ?? [];
  return narrow.length > 2 ? [...lineBreaks(text), narrow] : lineBreaks(text);
}

/** Label offsets: above, below, right, left and centred. */
const SIDES = [
  [0, -1],
  [0, 1],
  [1, 0],
  [-1, 0],
  [0, 0],
] as const;

/**
 * Places a label beside each arrow.
 * Labels that would cover a tile or another label are omitted; the state details have them.
 */
export function placeArrowLabels(
  arrows: readonly TileArrow[],
  texts: readonly string[],
  tiles: readonly Rect[],
  bounds: ElementSize,
  measure: MeasureText,
): readonly (EdgeLabel | undefined)[] {
  const taken = [...tiles];
  const isFree = (label: Rect): boolean =>
    Math.min(label.x, label.y, bounds.width - label.x - label.width, bounds.height - label.y - label.height) >= 0 &&
    !taken.some((other) => rectsOverlap(label, other));
  return arrows.map(({ edge, points }, index) => {
    const foreign = arrows.flatMap((other, at) => (at === index ? [] : other.points));
    const choices = waysToWrite(texts[index] ?? '').flatMap((rows) => {
      const label = labelOf(textRow(rows, edge.transitions, measure));
      const { width, height } = label;
      return [0, -3, 3, -6, 6, -8, 8].flatMap((off) =>
        SIDES.map(([dx, dy]) => {
          const { x, y } = points[SAMPLES / 2 + off] as Point;
          const left = x + dx * (width / 2 + 4) - width / 2;
          const top = y + dy * (height / 2 + 2) - height / 2;
          return { ...label, x: left, y: top, cost: Math.abs(off) + 4 * rows.length };
        }),
      );
    });
    const cost = (label: (typeof choices)[number]): number =>
      label.cost +
      3 * points.filter((point) => covers(label, point)).length +
      12 * foreign.filter((point) => covers(label, point, 5)).length;
    const [best] = choices
      .filter(isFree)
      .map((label) => ({ ...label, cost: cost(label) }))
      .sort((a, b) => a.cost - b.cost);
    if (best) taken.push(best);
    return best;
  });
}
