import type { Chart } from '@synod/protocol';
import type { ChartState, ChartTransition } from '@synod/statechart/internal';
import { eventLabel } from '../../../src/model/chart/rows.ts';
import { statesIn } from '../../../src/model/chart/states.ts';
import { truncateName } from '../../../src/model/chart/text.ts';

// A chart's outline: its top-level states, with one edge for all transitions from one to another.

/** One edge for all transitions from a top-level state, or its descendants, into another top-level state. */
export interface OutlineEdge {
  readonly from: string;
  readonly to: string;
  readonly transitions: ChartTransition[];
  /** The parent's transitions, which apply in every state. */
  readonly common: readonly ChartTransition[];
}

export interface ChartOutline {
  /** The state whose children are shown: the root, or a region of it. */
  readonly scope: ChartState;
  /** The states, with the initial one first. */
  readonly states: readonly ChartState[];
  readonly edges: readonly OutlineEdge[];
}

/** Returns one outline, or one per region for a parallel chart. */
export const outlinesOf = ({ root }: Chart): readonly ChartOutline[] =>
  (root.kind === 'parallel' && root.states.length > 0 ? root.states.filter(isPlace) : [root]).map(outlineOf);

/** History states are never active, so they get no tile. */
const isPlace = ({ kind }: ChartState): boolean => kind !== 'history';

function outlineOf(scope: ChartState): ChartOutline {
  const children = scope.states.filter(isPlace);
  const outermost = new Map(children.flatMap((child) => statesIn(child).map(({ id }) => [id, child.id])));
  const isInitial = ({ id }: ChartState): number => Number(id === outermost.get(scope.initial ?? ''));
  const states = children.length === 0 ? [scope] : children.toSorted((a, b) => isInitial(b) - isInitial(a));
  const edges = new Map<string, OutlineEdge>();
  const add = (from: string, transition: ChartTransition): void => {
    const to = outermost.get(transition.targets[0] ?? '');
    if (to === undefined || to === from) return;
    const key = JSON.stringify([from, to]);
    const edge = edges.get(key) ?? { from, to, transitions: [], common: scope.transitions };
    edge.transitions.push(transition);
    edges.set(key, edge);
  };
  for (const child of children)
    for (const transition of statesIn(child).flatMap(({ transitions }) => transitions)) add(child.id, transition);
  // The parent's transitions apply in each child state.
  for (const child of children.filter(({ kind }) => kind !== 'final'))
    for (const transition of scope.transitions) add(child.id, transition);
  return { scope, states, edges: [...edges.values()] };
}

/** The transition that labels an arrow: one that was just `taken`, or else the most informative. */
export function mainTransition({ transitions, common }: OutlineEdge, taken: readonly string[] = []): ChartTransition {
  const rank = (transition: ChartTransition): number => {
    const { ref, kind, event, description } = transition;
    if (taken.includes(ref)) return 8;
    if (event === '*') return 4.5;
    // Prefer messages and timers. `always` is usually a special case, and event types with a dot are internal to a
    // node.
    const plain = common.includes(transition) ? 0 : event.includes('.') ? 1 : kind === 'always' ? 2 : 4;
    return plain + (description === undefined ? 0 : 1);
  };
  // The last one wins a tie, because special cases are listed before the general one.
  return transitions.reduce((best, each) => (rank(each) >= rank(best) ? each : best));
}

/** A short label for a transition's trigger: `election timeout`, `AppendEntries`, `has majority`. */
export function shortTriggerLabel(transition: ChartTransition): string {
  const { kind, event, guard } = transition;
  if (kind === 'after' && /^\d+$/.test(event)) return `after ${eventLabel(transition)}`;
  if (kind === 'after') return /timeout$/i.test(event) ? spaced(event) : `after ${spaced(event)}`;
  if (kind === 'always' || event === '*')
    return guard !== undefined ? spaced(guard) : event === '*' ? 'any event' : 'then';
  return truncateName(eventLabel(transition), 28);
}

const spaced = (name: string): string => truncateName(name.replace(/(?<=[a-z])(?=[A-Z])/g, ' ').toLowerCase(), 28);
