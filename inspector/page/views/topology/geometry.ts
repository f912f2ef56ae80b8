/** A position in pixels from the diagram's top left. */
export interface DiagramPoint {
  readonly x: number;
  readonly y: number;
}

/** A bounding box, positioned by its centre. */
export interface CentredBox extends DiagramPoint {
  readonly width: number;
  readonly height: number;
}

/** The positions and radius of the nodes. */
export interface NodeLayout {
  readonly radius: number;
  readonly at: ReadonlyMap<string, DiagramPoint>;
  readonly centre: DiagramPoint;
  /** The direction from a node to its label. Default: away from the centre. */
  readonly outward?: (at: DiagramPoint) => DiagramPoint;
  /** Whether the labels have no room for more than the names. */
  readonly isCrowded?: boolean;
}

/** The margin around the circle for names, in pixels. */
const MARGIN = { x: 114, y: 76 };
const MAX_RADIUS = 30;
const MIN_RADIUS = 4;

/**
 * Places nodes on a circle or ellipse, clockwise from the top.
 * Positions depend only on the given order, so they are stable.
 */
export function placeNodes(nodes: readonly string[], width: number, height: number): NodeLayout {
  const centre = { x: width / 2, y: height / 2 };
  const high = Math.max(20, height / 2 - MARGIN.y);
  // Limit the ellipse's flatness, or links between neighbours would overlap.
  const wide = Math.max(20, Math.min(width / 2 - MARGIN.x, high * 1.5));
  const tall = Math.min(high, wide * 1.5);
  const between = nodes.length > 1 ? 2 * Math.min(wide, tall) * Math.sin(Math.PI / nodes.length) : wide;
  const radius = Math.max(MIN_RADIUS, Math.min(MAX_RADIUS, between * (nodes.length > 20 ? 0.42 : 0.3)));
  const at = new Map(
    nodes.map((node, index) => {
      // Two nodes go side by side; a single node goes in the centre.
      const angle = (index / nodes.length) * 2 * Math.PI - (nodes.length === 2 ? Math.PI : Math.PI / 2);
      const away = nodes.length === 1 ? 0 : 1;
      return [node, { x: centre.x + away * wide * Math.cos(angle), y: centre.y + away * tall * Math.sin(angle) }];
    }),
  );
  return { radius, at, centre };
}

/** The line height of node labels, in pixels. */
export const NAME_LINE_HEIGHT = 14;

/** Positions a node's label outside the circle. `width` is that of its longest line. */
export function placeNodeLabel(
  { radius, centre, outward }: NodeLayout,
  at: DiagramPoint,
  lines: number,
  width: number,
) {
  const { x: dx, y: dy } = outward?.(at) ?? { x: at.x - centre.x, y: at.y - centre.y };
  const length = Math.hypot(dx, dy) || 1;
  // Stay outside the disc's bounding square in every direction.
  const away = (radius + 3) / (Math.max(Math.abs(dx), Math.abs(dy)) / length || 1) + 6;
  const x = at.x + (dx / length) * away;
  const y = at.y + (length === 1 ? away + 6 : (dy / length) * away);
  const anchor = Math.abs(dx) / length < 0.35 ? 'middle' : dx > 0 ? 'start' : 'end';
  // Labels above the circle extend upwards.
  const more = lines - 1;
  const first = dy / length < -0.35 ? y - more * NAME_LINE_HEIGHT : dy / length > 0.35 ? y + 8 : y - more * 6;
  const middle = { middle: x, start: x + width / 2, end: x - width / 2 }[anchor];
  const box: CentredBox = {
    x: middle,
    y: first + (more * NAME_LINE_HEIGHT) / 2,
    width,
    height: lines * NAME_LINE_HEIGHT,
  };
  return { x, first, anchor, box } as const;
}

/** A directed link, curved so that it does not overlap the reverse link. */
export interface LinkCurve {
  readonly from: DiagramPoint;
  readonly bend: DiagramPoint;
  readonly to: DiagramPoint;
}

/** The curve between two nodes, bent to its right, from edge to edge. */
export function curveBetween(a: DiagramPoint, b: DiagramPoint, radius: number): LinkCurve {
  const dx = b.x - a.x;
  const dy = b.y - a.y;
  const length = Math.hypot(dx, dy) || 1;
  const ux = dx / length;
  const uy = dy / length;
  const bow = Math.max(8, Math.min(30, length * 0.09));
  // Both ends lie a little to the right of the line between the centres.
  const aside = Math.min(radius * 0.4, bow * 0.4);
  const gap = radius + 3;
  const shifted = (point: DiagramPoint, along: number): DiagramPoint => ({
    x: point.x + ux * along - uy * aside,
    y: point.y + uy * along + ux * aside,
  });
  return {
    from: shifted(a, gap),
    bend: { x: (a.x + b.x) / 2 - uy * bow, y: (a.y + b.y) / 2 + ux * bow },
    to: shifted(b, -gap - 4),
  };
}

/** The point of a curve at `t`, from 0 to 1. */
export function pointOnCurve({ from, bend, to }: LinkCurve, t: number): DiagramPoint {
  const mix = (a: number, b: number, c: number): number => (1 - t) ** 2 * a + 2 * t * (1 - t) * b + t ** 2 * c;
  return { x: mix(from.x, bend.x, to.x), y: mix(from.y, bend.y, to.y) };
}

const round = (value: number): string => value.toFixed(1);

/** A curve as a path of SVG. */
export const curvePath = ({ from, bend, to }: LinkCurve): string =>
  `M${round(from.x)} ${round(from.y)}Q${round(bend.x)} ${round(bend.y)} ${round(to.x)} ${round(to.y)}`;
