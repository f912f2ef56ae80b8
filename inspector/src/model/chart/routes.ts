import type { Chart } from '@synod/protocol';
import type { ChartState, ChartTransition } from '@synod/statechart/internal';
import type { ChartDetail, DrawnEdge } from './drawing.ts';
import { pathToState } from './lookup.ts';
import { idsInOrder, layerDistancesOf } from './order.ts';
import { statesIn } from './states.ts';

// Decides which transitions are drawn as edges and which as rows inside a state.
// Edges with the same events and the same target form a group, which is drawn either as edges or as rows.

export interface RoutedTransition {
  readonly source: string;
  readonly transition: ChartTransition;
  /** The ids of the targets that its text must name, because no edge ends at them. */
  readonly named: readonly string[];
}

interface Ends {
  readonly kind: 'transition' | 'hint' | 'otherwise';
  /** The innermost state that contains both ends. */
  readonly within: string;
  /** The source state. Equals `within` if the edge starts at that state's border. */
  readonly from: string;
  readonly to: string;
}

/** An edge to draw, and the transitions in its label. */
export interface EdgeRoute extends Ends {
  readonly group: string;
  readonly members: RoutedTransition[];
}

export interface ChartRoutes {
  readonly lines: readonly EdgeRoute[];
  /** The transitions that are written inside their state. */
  readonly rows: readonly RoutedTransition[];
  /** Compound states whose border an edge crosses. */
  readonly pierced: ReadonlySet<string>;
}

/**
 * The states in which ELK could not route the edges. In a `sealed` state, edges end at the borders of its children.
 * In a `bare` one, all transitions between its children are rows.
 */
export type Fallbacks = ReadonlyMap<string, 'sealed' | 'bare'>;

/** A chart with no more edges than this keeps them all. */
const FEW_EDGES = 12;
/** The edges from this many states to one target become rows. So do those from a state to this many descendants. */
const MANY = 4;

const keyOf = ({ kind, from, to }: Ends | DrawnEdge): string => JSON.stringify([kind, from, to]);

/** The events of a result differ only by the name of the actor or state that has ended. */
const eventOf = ({ event }: ChartTransition): string => /^xstate\.(done|error)\./.exec(event)?.[0] ?? event;

/** Splits a chart's transitions into edges and rows. The `long` groups of an earlier layout become rows. */
export function edgeRoutesOf(
  chart: Chart,
  fallbacks: Fallbacks,
  long: readonly string[],
  detail: ChartDetail,
): ChartRoutes {
  const states = statesIn(chart.root);
  const all = states.flatMap(({ id, transitions }) =>
    transitions.map((transition) => ({
      source: id,
      transition,
      ends: detail === 'names' ? undefined : endsOf(chart, id, transition.targets, fallbacks),
    })),
  );
  const events = new Map<string, readonly string[]>();
  const lines = new Map<string, EdgeRoute>();
  for (const { ends, transition } of all) {
    if (!ends) continue;
    const key = keyOf(ends);
    events.set(key, [...new Set(events.get(key)).add(eventOf(transition))].sort());
    lines.set(key, { ...ends, group: JSON.stringify([ends.to, events.get(key)]), members: [] });
  }
  const asRows = new Set([...crowdedEdges(chart, [...lines.values()]).map(({ group }) => group), ...long]);
  for (const [key, { group, from, to }] of lines)
    if (detail === 'outline' ? from === to : asRows.has(group)) lines.delete(key);
  const rows: RoutedTransition[] = [];
  for (const { source, transition, ends } of all) {
    const { targets } = transition;
    const line = ends?.kind === 'transition' ? lines.get(keyOf(ends)) : undefined;
    const isEvident = targets.every((id) => id === (line?.to ?? source));
    (line?.members ?? rows).push({ source, transition, named: isEvident ? [] : targets });
  }
  for (const { id, otherwise = [] } of detail === 'names' ? [] : states) {
    const ends = endsOf(chart, id, otherwise, fallbacks);
    if (ends?.kind === 'transition') lines.set(id, { ...ends, kind: 'otherwise', group: id, members: [] });
  }
  const pierced = new Set([...lines.values()].flatMap((line) => bordersCrossedBy(chart, line)));
  return { lines: [...lines.values()], rows, pierced };
}

/**
 * Finds the edges that would cross the whole chart, such as those to `failed`. One small group to such a target stays,
 * and gives it its place. So do edges without which their source would have none, unless many of them lead back.
 */
function crowdedEdges(chart: Chart, all: readonly EdgeRoute[]): readonly EdgeRoute[] {
  const edges = all.filter(({ from, to }) => from !== to);
  if (edges.length <= FEW_EDGES) return [];
  const order = idsInOrder(chart.root, edges);
  edges.sort((a, b) => order.indexOf(a.from) - order.indexOf(b.from));
  const isOnlyExit = (edge: Ends) => edges.every((other) => other === edge || other.from !== edge.from);
  return statesIn(chart.root).flatMap(({ id }) => {
    const inward = edges.filter(({ from, within }) => from === id && within === id);
    const incoming = edges.filter(({ to }) => to === id);
    const onlyExits = incoming.filter(isOnlyExit);
    const groupOf = (edge: EdgeRoute) => incoming.filter(({ group }) => group === edge.group);
    const forward = incoming.filter(({ from, within }) => from !== within && order.indexOf(from) < order.indexOf(id));
    const placing = forward.map(groupOf).find(({ length }) => length < MANY) ?? [];
    const keepsExits = onlyExits.length < MANY || onlyExits.every((edge) => forward.includes(edge));
    const kept = [...placing, ...(keepsExits ? onlyExits : [])];
    return [
      ...(inward.length < MANY ? [] : inward),
      ...(incoming.length < MANY ? [] : incoming.filter((edge) => !kept.includes(edge))),
    ];
  });
}

/** The ends of a longer edge are seldom on the screen together. */
const MAX_SPAN = 700;

function spanOf({ points }: DrawnEdge): number {
  const start = points[0];
  const end = points.at(-1);
  return start && end ? Math.hypot((end.x - start.x) / 1.5, end.y - start.y) : 0;
}

/** Finds the groups with an edge that is too long to follow. */
export function longGroupsIn(edges: readonly DrawnEdge[], { lines }: ChartRoutes): readonly string[] {
  const groups = new Map(lines.map((line) => [keyOf(line), line.group]));
  return groupsLongerThan(
    MAX_SPAN,
    edges.map((edge) => ({ ...edge, group: groups.get(keyOf(edge)), length: spanOf(edge) })),
  );
}

/** An edge past more layers than this is longer than `MAX_SPAN`. */
const MAX_LAYERS = 12;

/** Finds the groups that are too long in any layout. Routing them takes time that is cubic in the chart's size. */
export function farGroupsIn(chart: Chart, { lines }: ChartRoutes): readonly string[] {
  const layersBetween = layerDistancesOf(chart.root, lines);
  return groupsLongerThan(
    MAX_LAYERS,
    lines.map((line) => ({ ...line, length: layersBetween(line) })),
  );
}

/** Each state keeps the group of its shortest way in. */
function groupsLongerThan(
  most: number,
  edges: readonly { from: string; to: string; group: string | undefined; length: number }[],
): readonly string[] {
  if (edges.length <= FEW_EDGES) return [];
  const waysIn = edges.filter(({ from, to }) => from !== to).sort((a, b) => a.length - b.length);
  const shortest = new Map(waysIn.toReversed().map(({ to, group }) => [to, group]));
  return waysIn.flatMap(({ to, group, length }) => (group && length > most && group !== shortest.get(to) ? group : []));
}

/** Returns the edge of a transition, if it can have one. No edge crosses the border of a parallel state. */
function endsOf(chart: Chart, source: string, [target]: readonly string[], fallbacks: Fallbacks): Ends | undefined {
  if (target === undefined) return undefined;
  const outward = pathToState(chart, source);
  const inward = pathToState(chart, target);
  const depth = target === source ? outward.length - 2 : outward.findLastIndex((state) => inward.includes(state));
  const within = outward[depth];
  if (!within || within.id === target || within.kind === 'parallel') return undefined;
  const fallback = fallbacks.get(within.id);
  if (fallback === 'bare') return undefined;
  const endOf = (path: readonly ChartState[]) =>
    path.slice(depth + 1).find(({ kind }) => fallback || kind === 'parallel')?.id;
  const from = endOf(outward) ?? source;
  const to = endOf(inward) ?? target;
  return { kind: from === source ? 'transition' : 'hint', within: within.id, from, to };
}

const bordersCrossedBy = (chart: Chart, { from, to, within }: Ends): readonly string[] =>
  [from, to].flatMap((end) =>
    pathToState(chart, end)
      .slice(pathToState(chart, within).length, -1)
      .map(({ id }) => id),
  );
