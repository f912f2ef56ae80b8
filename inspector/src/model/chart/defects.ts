import type { Drawing, Point, Rect } from './drawing.ts';

// Finds defects in a drawing. The layout retries with other options if ELK's result has any; tests use this too.

const SLACK = 0.5;

export const rectsOverlap = (a: Rect, b: Rect): boolean =>
  a.x + SLACK < b.x + b.width &&
  b.x + SLACK < a.x + a.width &&
  a.y + SLACK < b.y + b.height &&
  b.y + SLACK < a.y + a.height;

const contains = (outer: Rect, inner: Rect): boolean =>
  outer.x <= inner.x &&
  outer.y <= inner.y &&
  inner.x + inner.width <= outer.x + outer.width &&
  inner.y + inner.height <= outer.y + outer.height;

function segments(points: readonly Point[]): Rect[] {
  return points.slice(1).map((end, index) => {
    const start = points[index] ?? end;
    return {
      x: Math.min(start.x, end.x),
      y: Math.min(start.y, end.y),
      width: Math.abs(end.x - start.x),
      height: Math.abs(end.y - start.y),
    };
  });
}

const inset = ({ x, y, width, height }: Rect, by = 2): Rect => ({
  x: x + by,
  y: y + by,
  width: width - 2 * by,
  height: height - 2 * by,
});

/** Lists unrouted and loose edges, overlapping labels, and edges through states. Empty for a valid drawing. */
export function layoutDefects({ boxes, edges, groups = [] }: Pick<Drawing, 'boxes' | 'edges' | 'groups'>): string[] {
  const defects: string[] = [];
  const leaves = boxes.filter((box) => !['compound', 'parallel'].includes(box.kind));
  const byId = new Map([...boxes, ...groups].map((box) => [box.id, box]));
  const labelled = edges.flatMap((edge) => (edge.label ? [{ edge, label: edge.label }] : []));
  for (const edge of edges) {
    const name = `${edge.kind} ${edge.from} -> ${edge.to}`;
    if (edge.points.length < 2) defects.push(`${name} has no course`);
    if (!edge.points.every(({ x, y }) => Number.isFinite(x) && Number.isFinite(y))) defects.push(`${name} is nowhere`);
    const course = segments(edge.points);
    const ends = [edge.from, edge.to].flatMap((id) => byId.get(id) ?? []);
    if (course.some(({ width, height }) => Math.min(width, height) > 2)) defects.push(`${name} has a slanted part`);
    const tips = [[edge.points.at(-1), edge.to] as const, [edge.points[0], edge.from] as const];
    for (const [point, id] of tips) {
      const box = byId.get(id);
      if (point && box && !contains(inset(box, -2), { ...point, width: 0, height: 0 }))
        defects.push(`${name} does not touch ${id}`);
    }
    for (const box of boxes) {
      // An edge may cross a compound state only if one of its ends is inside.
      if (!leaves.includes(box) && ends.some((end) => contains(box, end))) continue;
      if (course.some((part) => rectsOverlap(part, inset(box)))) defects.push(`${name} runs through ${box.id}`);
    }
    for (const other of labelled)
      if (other.edge !== edge && course.some((part) => rectsOverlap(part, inset(other.label))))
        defects.push(`${name} runs through the label of ${other.edge.from} -> ${other.edge.to}`);
  }
  for (const [index, { edge, label }] of labelled.entries()) {
    const name = `the label of ${edge.from} -> ${edge.to}`;
    for (const leaf of leaves) if (rectsOverlap(label, leaf)) defects.push(`${name} covers ${leaf.id}`);
    for (const box of boxes)
      if (rectsOverlap(label, { ...box, height: box.header })) defects.push(`${name} covers the title of ${box.id}`);
    for (const other of labelled.slice(index + 1))
      if (rectsOverlap(label, other.label))
        defects.push(`${name} covers that of ${other.edge.from} -> ${other.edge.to}`);
  }
  return defects;
}
