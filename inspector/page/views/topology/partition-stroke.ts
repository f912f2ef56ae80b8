import type { DiagramPoint, NodeLayout } from './geometry.ts';

// Geometry for drawing a partition: a line between nodes, or a loop around some.

/** Minimum length of a stroke, in pixels. */
const SHORTEST = 12;
/** A stroke is a loop if the gap between its ends is below this fraction of its length. */
const OPEN = 0.25;

export type PartitionSides = readonly [one: readonly string[], other: readonly string[]];

const between = (a: DiagramPoint, b: DiagramPoint): number => Math.hypot(b.x - a.x, b.y - a.y);

/** Whether a stroke ends near its start, forming a loop. */
export function isClosedStroke(line: readonly DiagramPoint[]): boolean {
  const first = line[0];
  const last = line.at(-1);
  if (!first || !last || line.length < 3) return false;
  const length = line.reduce((sum, point, at) => sum + between(line[at - 1] ?? point, point), 0);
  return length >= SHORTEST && between(first, last) < length * OPEN;
}

/** Splits the nodes by side of a line, or by inside and outside of a loop. Undefined if one side is empty. */
export function partitionSides({ at }: NodeLayout, line: readonly DiagramPoint[]): PartitionSides | undefined {
  const start = line[0];
  const end = line.at(-1);
  if (!start || !end) return undefined;
  const ring = isClosedStroke(line);
  if (!ring && between(start, end) < SHORTEST) return undefined;
  const isOfOne = ring
    ? (point: DiagramPoint) => isWithin(line, point)
    : (point: DiagramPoint) => isLeft(start, end, point);
  const nodes = [...at];
  const one = nodes.filter(([, place]) => isOfOne(place)).map(([node]) => node);
  const other = nodes.filter(([, place]) => !isOfOne(place)).map(([node]) => node);
  return one.length > 0 && other.length > 0 ? [one, other] : undefined;
}

const isLeft = (start: DiagramPoint, end: DiagramPoint, { x, y }: DiagramPoint): boolean =>
  (end.x - start.x) * (y - start.y) < (end.y - start.y) * (x - start.x);

/** Point-in-polygon test by ray casting. */
function isWithin(ring: readonly DiagramPoint[], { x, y }: DiagramPoint): boolean {
  let within = false;
  for (const [index, a] of ring.entries()) {
    const b = ring.at(index - 1) ?? a;
    if (a.y > y !== b.y > y && x < a.x + ((b.x - a.x) * (y - a.y)) / (b.y - a.y)) within = !within;
  }
  return within;
}

/** The drawn stroke: a loop is unchanged, and a line is straightened and extended by `reach` pixels at each end. */
export function displayedStroke(line: readonly DiagramPoint[], reach: number): readonly DiagramPoint[] {
  const start = line[0];
  const end = line.at(-1);
  if (!start || !end || isClosedStroke(line)) return line;
  const length = between(start, end) || 1;
  const along = (way: number): DiagramPoint => ({
    x: start.x + ((end.x - start.x) / length) * way,
    y: start.y + ((end.y - start.y) / length) * way,
  });
  return [along(-reach), along(length + reach)];
}
