import type { Chart } from '@synod/protocol';
import type { ChartState, ChartTransition } from '@synod/statechart/internal';

// Decides which transitions are drawn as edges and which as rows inside a state.

/** An edge to draw, and the transitions that it represents. */
export interface EdgeRoute {
  readonly kind: 'transition' | 'hint' | 'otherwise';
  /** The innermost state that contains both ends. */
  readonly within: string;
  /** The source state. Equals `within` if the edge starts at that state's border. */
  readonly from: string;
  readonly to: string;
  readonly members: { readonly transition: ChartTransition; readonly target?: string }[];
}

/** A transition written inside its state. */
interface InlineTransition {
  readonly transition: ChartTransition;
  /** The target's name, if the transition leaves the state. */
  readonly target?: string;
}

export interface ChartRoutes {
  readonly lines: readonly EdgeRoute[];
  readonly staying: ReadonlyMap<string, readonly InlineTransition[]>;
  /** Compound states whose border an edge crosses. */
  readonly pierced: ReadonlySet<string>;
  readonly byId: ReadonlyMap<string, ChartState>;
  readonly parentOf: ReadonlyMap<string, ChartState>;
}

/** A state with this many handlers that lead to its own descendants can list them. */
const MANY_HANDLERS = 3;
/** An event that leads from this many states to the same target can be listed in these states. */
const MANY_SOURCES = 4;

/**
 * Splits a chart's transitions into edges and rows. A transition becomes a row if it leaves a parallel region or runs
 * between the children of a state in `asRows`. With `listsMany`, so do many transitions from a state to its
 * descendants, and those of an event that many states handle alike. With `isSealed`, no edge crosses the border of a
 * compound state, as none crosses that of a parallel one.
 */
export function edgeRoutesOf(
  chart: Chart,
  asRows: ReadonlySet<string> = new Set(),
  listsMany = false,
  isSealed = false,
): ChartRoutes {
  const byId = new Map<string, ChartState>();
  const parentOf = new Map<string, ChartState>();
  index(chart.root, byId, parentOf);
  const lines = new Map<string, EdgeRoute>();
  const staying = new Map<string, InlineTransition[]>();
  const tree: Tree = { byId, parentOf, isSealed };

  const add = (kind: EdgeRoute['kind'], { within, from, to }: Ends, member?: EdgeRoute['members'][number]): void => {
    const key = JSON.stringify([kind, within, from, to]);
    const line = lines.get(key) ?? { kind, within, from, to, members: [] };
    if (member) line.members.push(member);
    lines.set(key, line);
  };
  const repeated = listsMany ? repeatedTransitions([...byId.values()]) : new Set();
  for (const state of byId.values()) {
    const inward = state.transitions.filter((each) => route(tree, state, each).line?.within === state.id);
    const unrouted = listsMany && inward.length >= MANY_HANDLERS ? new Set([...asRows, state.id]) : asRows;
    for (const transition of state.transitions) {
      const routing = withoutLine(route(tree, state, transition), tree, repeated.has(transition) ? byId : unrouted);
      if (routing.line)
        add('transition', routing.line, { transition, ...(routing.target ? { target: routing.target } : {}) });
      else {
        const rows = staying.get(state.id) ?? [];
        rows.push({ transition, ...(routing.target === undefined ? {} : { target: routing.target }) });
        staying.set(state.id, rows);
        if (routing.hint) add('hint', routing.hint);
      }
    }
    if (state.otherwise) {
      const { line } = withoutLine(route(tree, state, { targets: state.otherwise }), tree, asRows);
      if (line) add('otherwise', line);
    }
  }
  const pierced = new Set([...lines.values()].flatMap((line) => frames(tree, line)));
  return { lines: [...lines.values()], staying, pierced, byId, parentOf };
}

/**
 * The transitions of events such as `RESET`, whose edges would cross the whole chart. The last of each event keeps its
 * edge, and so does the only way out of a state.
 */
function repeatedTransitions(states: readonly ChartState[]): Set<ChartTransition> {
  const groups = new Map<string, { transition: ChartTransition; isOnlyExit: boolean }[]>();
  for (const { id, transitions } of states) {
    const exits = transitions.filter(({ targets }) => targets.some((target) => target !== id));
    for (const transition of exits.filter(({ kind }) => kind === 'event')) {
      const key = JSON.stringify([transition.event, transition.targets]);
      groups.set(key, [...(groups.get(key) ?? []), { transition, isOnlyExit: exits.length === 1 }]);
    }
  }
  const repeated = [...groups.values()].flatMap((group) => (group.length < MANY_SOURCES ? [] : group.slice(0, -1)));
  return new Set(repeated.flatMap(({ transition, isOnlyExit }) => (isOnlyExit ? [] : transition)));
}

type Ends = Pick<EdgeRoute, 'within' | 'from' | 'to'>;
type Tree = Pick<ChartRoutes, 'byId' | 'parentOf'> & { readonly isSealed: boolean };

interface Routing {
  readonly line?: Ends;
  readonly hint?: Ends;
  readonly target?: string;
}

function index(state: ChartState, byId: Map<string, ChartState>, parentOf: Map<string, ChartState>): void {
  byId.set(state.id, state);
  for (const child of state.states) {
    parentOf.set(child.id, state);
    index(child, byId, parentOf);
  }
}

/** A state and its ancestors, innermost first. */
function around({ parentOf }: Tree, state: ChartState): ChartState[] {
  const path = [state];
  for (let next = parentOf.get(state.id); next; next = parentOf.get(next.id)) path.push(next);
  return path;
}

function route(tree: Tree, source: ChartState, transition: Pick<ChartTransition, 'targets'>): Routing {
  const targets = transition.targets.flatMap((id) => tree.byId.get(id) ?? []);
  const target = targets[0];
  if (!target) return {};
  const words = targets.map((state) => state.key).join(', ');
  const outer = around(tree, source);
  if (target === source) return tree.parentOf.has(source.id) ? selfLoop(tree, source) : {};
  if (outer.includes(target)) return { target: words };

  const inner = around(tree, target);
  const within = outer.find((state) => inner.includes(state));
  if (!within || within.kind === 'parallel') return { target: words };
  const reached = lastSealed(tree, inner, within) ?? target;
  const indirect = targets.length > 1 || reached !== target;
  const left = source === within ? undefined : lastSealed(tree, outer.slice(1), within);
  if (left) return { target: words, hint: { within: within.id, from: left.id, to: reached.id } };
  return {
    line: { within: within.id, from: source.id, to: reached.id },
    ...(indirect ? { target: words } : {}),
  };
}

/** If an edge lies within a state in `asRows`, replaces it with a text row that names its target. */
function withoutLine(routing: Routing, { byId }: Tree, asRows: Pick<ReadonlySet<string>, 'has'>): Routing {
  const ends = routing.line ?? routing.hint;
  if (!ends || !asRows.has(ends.within)) return routing;
  return { target: routing.target ?? byId.get(ends.to)?.key ?? ends.to };
}

function selfLoop(tree: Tree, source: ChartState): Routing {
  const parent = tree.parentOf.get(source.id);
  // A region of a parallel state has no room around it for a loop.
  return parent?.kind === 'parallel' || !parent ? {} : { line: { within: parent.id, from: source.id, to: source.id } };
}

/** The outermost state on a path below `within` whose border no edge may cross. */
const lastSealed = ({ isSealed }: Tree, path: readonly ChartState[], within: ChartState): ChartState | undefined =>
  path.slice(0, path.indexOf(within)).findLast((state) => isSealed || state.kind === 'parallel');

/** The states whose border an edge crosses. */
function frames(tree: Tree, line: EdgeRoute): string[] {
  return [line.from, line.to].flatMap((id) => {
    const state = tree.byId.get(id);
    const path = state ? around(tree, state).map((item) => item.id) : [];
    const end = path.indexOf(line.within);
    return end > 0 ? path.slice(1, end) : [];
  });
}
