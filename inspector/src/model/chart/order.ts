import type { ChartState } from '@synod/statechart/internal';
import type { ChartRoutes } from './routes.ts';
import { statesIn } from './states.ts';

// Orders the children of a state.
// The layout puts a state in a later layer than the earlier states that it has edges with.

/** The child that is or contains the initial state. */
export function firstChild(state: ChartState, { parentOf }: ChartRoutes): string | undefined {
  let id = state.initial;
  while (id !== undefined && parentOf.get(id)?.id !== state.id) id = parentOf.get(id)?.id;
  return id;
}

/** The children of a state in document order, but with the initial one first. */
export function childrenOf(state: ChartState, routes: ChartRoutes): readonly ChartState[] {
  const first = firstChild(state, routes);
  return state.states.toSorted((a, b) => Number(b.id === first) - Number(a.id === first));
}

/** Maps each descendant of `state` to the child that is or contains it. */
export const childByDescendant = (state: ChartState): Map<string, ChartState> =>
  new Map(state.states.flatMap((child) => statesIn(child).map(({ id }) => [id, child])));

/**
 * Orders the children so that they need only a `share` of their layers. A long chain then turns at the last layer, and
 * runs back beside itself. ELK's own wrapping is not used, because it loses the ends of labelled edges.
 */
export function turnedOrder(state: ChartState, routes: ChartRoutes, share: number): readonly ChartState[] {
  const children = childrenOf(state, routes);
  const childOf = childByDescendant(state);
  const links = routes.lines.map(({ from, to }) => [childOf.get(from), childOf.get(to)]);
  const earlierNeighbours = (child: ChartState) =>
    children
      .slice(0, children.indexOf(child))
      .filter((other) => links.some((link) => link.includes(child) && link.includes(other)));
  const depths = new Map<ChartState, number>();
  for (const child of children)
    depths.set(child, Math.max(0, ...earlierNeighbours(child).map((other) => (depths.get(other) ?? 0) + 1)));
  const last = Math.max(1, Math.round(share * (Math.max(...depths.values()) + 1)) - 1);
  const layers = new Map<ChartState, number>();
  for (const [child, depth] of depths) {
    const wanted = last - Math.abs((depth % (2 * last)) - last);
    const taken = earlierNeighbours(child).map((other) => layers.get(other));
    const free = Array.from({ length: last + 1 }, (_, layer) => layer).filter((layer) => !taken.includes(layer));
    layers.set(child, free.sort((a, b) => Math.abs(a - wanted) - Math.abs(b - wanted))[0] ?? last + 1);
  }
  return children.toSorted((a, b) => (layers.get(a) ?? 0) - (layers.get(b) ?? 0));
}
