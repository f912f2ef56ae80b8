import type { ChartState } from '@synod/statechart/internal';
import { statesIn } from './states.ts';

// Orders the children of a state.
// The layout puts a state in a later layer than the earlier states that it has edges with.

interface Link {
  readonly from: string;
  readonly to: string;
}

/** Maps each descendant of `state` to the child that is or contains it. */
export const childByDescendant = (state: ChartState): Map<string, ChartState> =>
  new Map(state.states.flatMap((child) => statesIn(child).map(({ id }) => [id, child])));

/** The child that is or contains the initial state. */
export const firstChild = (state: ChartState): string | undefined =>
  childByDescendant(state).get(state.initial ?? '')?.id;

/** The children of a state in document order, except that each comes after one that leads to it. */
export function childrenOf(state: ChartState, lines: readonly Link[]): readonly ChartState[] {
  const childOf = childByDescendant(state);
  const reached = new Set([childOf.get(state.initial ?? '')]);
  const waiting = [...state.states];
  return state.states.flatMap(() => {
    const firstReached = waiting.findIndex((each) => reached.has(each));
    const next = waiting.splice(Math.max(0, firstReached), 1);
    for (const { from, to } of lines) if (childOf.get(from) === next[0]) reached.add(childOf.get(to));
    return next;
  });
}

/** The ids of a state and of all states within it, in that order. */
export const idsInOrder = (state: ChartState, lines: readonly Link[]): string[] => [
  state.id,
  ...childrenOf(state, lines).flatMap((child) => idsInOrder(child, lines)),
];

/** Returns how many layers a line must pass: the length of the longest chain of lines, in order, between its ends. */
export function layerDistancesOf(state: ChartState, lines: readonly Link[]): (line: Link) => number {
  const places = new Map(idsInOrder(state, lines).map((id, place) => [id, place]));
  const placesOf = ({ from, to }: Link) =>
    [from, to].map((id) => places.get(id) ?? 0).sort((a, b) => a - b) as [first: number, last: number];
  const links = lines
    .map(placesOf)
    .filter(([first, last]) => first < last)
    .sort(([a], [b]) => a - b);
  const distancesFrom = (start: number) => {
    const distances = new Map([[start, 0]]);
    for (const [first, last] of links) {
      const distance = distances.get(first);
      if (distance !== undefined) distances.set(last, Math.max(distance + 1, distances.get(last) ?? 0));
    }
    return distances;
  };
  const known = new Map<number, ReadonlyMap<number, number>>();
  return (line) => {
    const [first, last] = placesOf(line);
    if (!known.has(first)) known.set(first, distancesFrom(first));
    return known.get(first)?.get(last) ?? 0;
  };
}
