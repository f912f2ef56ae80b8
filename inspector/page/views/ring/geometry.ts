/** The minimum gap between nodes as a fraction of the circle, if all nodes fit. */
const GAP = 1 / 40;

/**
 * Maps ring positions to drawn positions, spreading close nodes apart while keeping their order.
 * `places` must be ascending.
 */
export function spreadOnRing(places: readonly number[]): (place: number) => number {
  const marks = [0, ...places, 1];
  const arcs = marks.length - 1;
  const weight = Math.min(1, arcs * GAP);
  return (place) => {
    const arc = places.filter((each) => each < place).length;
    const [from = 0, to = 1] = marks.slice(arc);
    const evenly = (arc + (to > from ? (place - from) / (to - from) : 0)) / arcs;
    return (1 - weight) * place + weight * evenly;
  };
}

export const pointOnRing = (turn: number, radius: number) => ({
  x: radius * Math.sin(2 * Math.PI * turn),
  y: -radius * Math.cos(2 * Math.PI * turn),
});

/** The radius of the ring, and that of a node on it, in pixels. */
export interface RingRadii {
  readonly ring: number;
  readonly node: number;
}

/** A clockwise SVG arc along the ring that stops short of both nodes. */
export function arcPath(from: number, to: number, { ring, node }: RingRadii): string {
  const length = (to - from + 1) % 1;
  const clear = Math.min((node + 2) / (2 * Math.PI * ring), length * 0.45);
  const start = pointOnRing(from + clear, ring);
  const end = pointOnRing(to - clear, ring);
  return `M${start.x} ${start.y}A${ring} ${ring} 0 ${Number(length - 2 * clear > 0.5)} 1 ${end.x} ${end.y}`;
}

/** An SVG curve across the ring, bent towards the centre. */
export function chordPath(from: number, to: number, { ring, node }: RingRadii) {
  const start = pointOnRing(from, ring - node - 3);
  const end = pointOnRing(to, ring - node - 3);
  const between = (share: number) => ({ x: (share * (start.x + end.x)) / 2, y: (share * (start.y + end.y)) / 2 });
  const control = between(0.6);
  return { path: `M${start.x} ${start.y}Q${control.x} ${control.y} ${end.x} ${end.y}`, middle: between(0.8) };
}
