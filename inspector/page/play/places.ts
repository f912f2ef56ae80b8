import type { DiagramPoint, NodeLayout } from '../views/topology/geometry.ts';

const MAX_RADIUS = 26;
const MIN_RADIUS = 6;
/** With more nodes than this, the labels show only the names. */
const MAX_WITH_STATES = 8;
/** The distance from the outer nodes' centres to the edge, which leaves room for the labels. */
const MARGIN = { few: { x: 136, y: 38 }, many: { x: 64, y: 44 } };
/** The greatest ratio of width to height. In a flatter picture, messages would pass through other nodes. */
const MAX_FLATNESS = 3.8;
const SAMPLES = 720;

/** Places nodes clockwise on an ellipse that fills a wide, low picture. */
export function placeOnStage(nodes: readonly string[], width: number, height: number): NodeLayout {
  const centre = { x: width / 2, y: height / 2 };
  const isCrowded = nodes.length > MAX_WITH_STATES;
  const margin = isCrowded ? MARGIN.many : MARGIN.few;
  const tall = Math.max(20, centre.y - margin.y);
  const wide = Math.max(20, Math.min(centre.x - margin.x, tall * MAX_FLATNESS));
  const shape = isCrowded ? evenlyOnEllipse(wide, tall, nodes.length) : polygon(nodes.length);
  const xs = stretch(
    shape.map(({ x }) => x),
    wide,
  );
  const ys = stretch(
    shape.map(({ y }) => y),
    tall,
  );
  const points = xs.map((x, index) => ({ x: centre.x + x, y: centre.y + (ys[index] ?? 0) }));
  const gaps = points.flatMap((a, index) => points.slice(0, index).map((b) => Math.hypot(a.x - b.x, a.y - b.y)));
  return {
    centre,
    isCrowded,
    radius: Math.max(MIN_RADIUS, Math.min(MAX_RADIUS, 0.3 * Math.min(...gaps), isCrowded ? 16 : MAX_RADIUS)),
    at: new Map(points.map((at, index) => [nodes[index] as string, at])),
    // Height is scarce, so a label with a state stands beside its node. A name stands at right angles to the ellipse.
    outward: ({ x, y }) =>
      isCrowded ? { x: x - centre.x, y: (y - centre.y) * (wide / tall) ** 2 } : { x: x < centre.x - 1 ? -2 : 2, y: 0 },
  };
}

/** The corners of a regular polygon. As few as possible stand at the top or bottom, between two others. */
function polygon(count: number): DiagramPoint[] {
  const turn = count % 4 === 0 ? 0.5 : count % 2 === 1 && count > 3 ? count / 4 : 0;
  return Array.from({ length: count }, (_, index) => {
    const angle = (2 * Math.PI * (index + turn)) / count;
    return { x: -Math.cos(angle), y: -Math.sin(angle) };
  });
}

/** Divides an ellipse into arcs of equal length, from the left. */
function evenlyOnEllipse(wide: number, tall: number, count: number): DiagramPoint[] {
  let length = 0;
  let before = { x: -wide, y: 0 };
  const samples = Array.from({ length: SAMPLES + 1 }, (_, step) => {
    const angle = (2 * Math.PI * step) / SAMPLES;
    const at = { x: -wide * Math.cos(angle), y: -tall * Math.sin(angle) };
    length += Math.hypot(at.x - before.x, at.y - before.y);
    before = at;
    return { ...at, length };
  });
  return Array.from(
    { length: count },
    (_, index) => samples.find((sample) => sample.length >= (index / count) * length) ?? before,
  );
}

/** Scales values to the range from `-half` to `half`. Equal values become 0. */
function stretch(values: readonly number[], half: number): number[] {
  const least = Math.min(...values);
  const range = Math.max(...values) - least;
  return values.map((value) => (range < 1e-6 ? 0 : half * ((2 * (value - least)) / range - 1)));
}
