import type { Drawing, Point, Rect, StateBox } from '../../../src/model/chart/drawing.ts';

/** Whether a box is drawn around other states. */
export const isParentBox = ({ depth, folds, folded }: StateBox): boolean =>
  depth === 0 || (folds && folded === undefined);

const between = (a: Point, b: Point): Rect => ({
  x: Math.min(a.x, b.x),
  y: Math.min(a.y, b.y),
  width: Math.abs(a.x - b.x),
  height: Math.abs(a.y - b.y),
});

/** The areas of the innermost of `states`, and of the lines, labels and rows of `transitions`. */
export function areasOf({ boxes, edges }: Drawing, states: readonly string[], transitions: readonly string[]): Rect[] {
  const isMarked = (ref: string | undefined) => ref !== undefined && transitions.includes(ref);
  return [
    ...boxes.filter((box) => states.includes(box.id) && !isParentBox(box)),
    ...boxes.flatMap(({ x, y, rows }) =>
      rows.filter(({ ref }) => isMarked(ref)).map((row) => ({ ...row, x: x + row.x, y: y + row.y })),
    ),
    ...edges
      .filter(({ refs }) => refs.some(isMarked))
      .flatMap(({ points, label }) =>
        points.map((point, at) => between(point, points[at + 1] ?? point)).concat(label ?? []),
      ),
  ];
}

/** The corners of a view, in order of preference. */
const CORNERS = [
  { x: 1, y: 0 },
  { x: 0, y: 0 },
  { x: 1, y: 1 },
  { x: 0, y: 1 },
];

/** The first corner of `view` where a rectangle of this size covers none of `areas`. Its `x` and `y` are 0 or 1. */
export function freeCorner(view: Rect, width: number, height: number, areas: readonly Rect[]): Point | undefined {
  return CORNERS.find((corner) => {
    const [x, y] = [view.x + corner.x * (view.width - width), view.y + corner.y * (view.height - height)];
    return !areas.some(
      (area) => area.x < x + width && x < area.x + area.width && area.y < y + height && y < area.y + area.height,
    );
  });
}
