import type { DiagramPoint, NodeLayout } from '../views/topology/geometry.ts';

const MAX_RADIUS = 26;
const MIN_RADIUS = 6;
/** The room beside the outer nodes for their names and states. */
const LABEL_WIDTH = 120;
/** With at most this many nodes, all labels stand to the left and right. */
const FEW = 4;
/** The greatest ratio of width to height. In a flatter picture, messages would pass through other nodes. */
const MAX_FLATNESS = 3.6;
const SAMPLES = 720;

/** Places nodes at equal distances on an ellipse that fills a wide, low picture, clockwise from the left. */
export function placeOnStage(nodes: readonly string[], width: number, height: number): NodeLayout {
  const centre = { x: width / 2, y: height / 2 };
  const isFew = nodes.length <= FEW;
  const tall = Math.max(20, centre.y - (isFew ? 44 : 60));
  const wide = Math.max(20, Math.min(centre.x - LABEL_WIDTH - MAX_RADIUS, tall * MAX_FLATNESS));
  const { points, length } = ellipse(wide, tall, nodes.length);
  const fill = (axis: 'x' | 'y', half: number) => {
    const least = Math.min(...points.map((at) => at[axis]));
    const most = Math.max(...points.map((at) => at[axis]));
    return (at: DiagramPoint) =>
      centre[axis] + (most - least < half / 10 ? 0 : half * ((2 * (at[axis] - least)) / (most - least) - 1));
  };
  const x = fill('x', wide);
  const y = fill('y', tall);
  return {
    centre,
    radius: Math.max(MIN_RADIUS, Math.min(MAX_RADIUS, (0.19 * length) / nodes.length)),
    at: new Map(points.map((at, index) => [nodes[index] as string, { x: x(at), y: y(at) }])),
    flatness: isFew ? 1 : wide / tall,
  };
}

/** Divides an ellipse into arcs of equal length. */
function ellipse(wide: number, tall: number, count: number): { points: DiagramPoint[]; length: number } {
  let length = 0;
  let before = { x: -wide, y: 0 };
  const samples = Array.from({ length: SAMPLES + 1 }, (_, step) => {
    const angle = (2 * Math.PI * step) / SAMPLES;
    const at = { x: -wide * Math.cos(angle), y: -tall * Math.sin(angle) };
    length += Math.hypot(at.x - before.x, at.y - before.y);
    before = at;
    return { ...at, length };
  });
  // Four nodes take the corners, which leaves the most room between them.
  const turn = count === FEW ? 0.5 : 0;
  const points = Array.from(
    { length: count },
    (_, index) => samples.find((sample) => sample.length >= ((index + turn) / count) * length) ?? before,
  );
  return { points, length };
}
