import { arrowLabel, type ChartOutline, isUsual, type OutlineEdge } from './outline.ts';

// Orders the states of an overview, and chooses the edges that get an arrow. The others become notes.

function reachedFrom(start: string, edges: readonly OutlineEdge[]): ReadonlySet<string> {
  const reached = new Set([start]);
  for (const id of reached) for (const { from, to } of edges) if (from === id) reached.add(to);
  return reached;
}

/** The ids of the states, each after those that lead to it. In a cycle, usual edges and then document order decide. */
export function flowOrder({ states, edges }: ChartOutline): readonly string[] {
  const [first = '', ...waiting] = states.map(({ id }) => id);
  // An edge leads back if its source can be reached only through its target.
  const onward = edges.filter(
    ({ from, to }) =>
      to !== first &&
      reachedFrom(
        first,
        edges.filter((edge) => edge.to !== to),
      ).has(from),
  );
  const order = [first];
  while (waiting.length > 0) {
    const ways = onward.filter(({ from, to }) => order.includes(from) && !order.includes(to));
    const next = waiting.filter((id) => ways.some(({ to }) => to === id));
    const ready = next.find((id) => onward.every(({ from, to }) => to !== id || order.includes(from)));
    order.push(...waiting.splice(waiting.indexOf(ready ?? ways.find(isUsual)?.to ?? next[0] ?? waiting[0] ?? ''), 1));
  }
  return order;
}

/** Up to `few` edges all get an arrow. More than `many` arrows cannot be followed. */
const EDGES = { few: 11, many: 20 };
/** The number of sources from which a target counts as shared. */
const SHARED = 4;

/** The edges that get an arrow. Usual edges always do. If room `isScarce`, only few edges lead back. */
export function arrowsAmong(
  edges: readonly OutlineEdge[],
  order: readonly string[],
  isScarce: boolean,
): readonly OutlineEdge[] {
  if (edges.length <= EDGES.few) return edges;
  const isBackward = ({ from, to }: OutlineEdge) => order.indexOf(to) < order.indexOf(from);
  // Edges to a shared target go if they lead back or have the same label. A state keeps its least shared edges.
  const sharing = (edge: OutlineEdge): number => {
    const all = edges.filter(({ to }) => to === edge.to);
    const alike = all.filter(({ transitions }) => arrowLabel(transitions) === arrowLabel(edge.transitions));
    return all.length >= SHARED && (alike.length >= SHARED - 1 || isBackward(edge)) ? all.length : 0;
  };
  const isLeastShared = (edge: OutlineEdge) =>
    edges.every((other) => other.from !== edge.from || sharing(other) >= sharing(edge));
  const kept = edges.filter((edge) => isUsual(edge) || isLeastShared(edge));
  if (kept.length <= EDGES.many && !isScarce) return kept;
  // If too many arrows remain, the edges that lead back or skip states become notes.
  const onward = edges.filter((edge) => !isBackward(edge));
  const skips = (edge: OutlineEdge) =>
    reachedFrom(
      edge.from,
      onward.filter((other) => other !== edge),
    ).has(edge.to);
  const isOnlyWayIn = (edge: OutlineEdge) =>
    !onward.some((other) => other !== edge && other.to === edge.to && !skips(other));
  return edges.filter(
    (edge) => isUsual(edge) || (onward.includes(edge) && !skips(edge) && (kept.includes(edge) || isOnlyWayIn(edge))),
  );
}
