import type { Chart } from '@synod/protocol';
import type { ChartState, ChartTransition } from '@synod/statechart/internal';
import { childByDescendant, firstChild } from './order.ts';
import { eventLabel, rowKind } from './rows.ts';
import { statesIn } from './states.ts';
import { truncateName } from './text.ts';

// The outline of a state: its children, with one labelled edge for all transitions from one to another.

/** One edge for all transitions from a child, or its descendants, into another child. */
export interface OutlineEdge {
  readonly from: string;
  readonly to: string;
  readonly transitions: ChartTransition[];
}

export interface ChartOutline {
  /** The state whose children are shown. */
  readonly scope: ChartState;
  /** The states, with the initial one first. */
  readonly states: readonly ChartState[];
  readonly edges: readonly OutlineEdge[];
}

/** Returns one outline, or one per region for a parallel chart. */
export const outlinesOf = ({ root }: Chart): readonly ChartOutline[] =>
  (root.kind === 'parallel' && root.states.length > 0 ? root.states.filter(isPlace) : [root]).map((scope) =>
    outlineOf(scope, scope.transitions),
  );

/** History states are never active, so an outline omits them. */
const isPlace = ({ kind }: ChartState): boolean => kind !== 'history';

/** `inherited` are the transitions of `scope` that get an edge from each child. */
export function outlineOf(scope: ChartState, inherited: readonly ChartTransition[]): ChartOutline {
  const children = scope.states.filter(isPlace);
  const childOf = childByDescendant({ ...scope, states: children });
  const isInitial = ({ id }: ChartState): number => Number(id === firstChild(scope));
  const states = children.length === 0 ? [scope] : children.toSorted((a, b) => isInitial(b) - isInitial(a));
  const edges = new Map<string, OutlineEdge>();
  for (const child of scope.kind === 'parallel' ? [] : children) {
    const own = statesIn(child).flatMap(({ transitions }) => transitions);
    for (const transition of child.kind === 'final' ? own : [...own, ...inherited]) {
      const to = childOf.get(transition.targets[0] ?? '')?.id;
      if (to === undefined || to === child.id) continue;
      const key = JSON.stringify([child.id, to]);
      const edge = edges.get(key) ?? { from: child.id, to, transitions: [] };
      edge.transitions.push(transition);
      edges.set(key, edge);
    }
  }
  return { scope, states, edges: [...edges.values()] };
}

export const isUsual = ({ transitions }: OutlineEdge): boolean => transitions.some(({ usual }) => usual);

/**
 * The label for the transitions of one arrow. It is their trigger if they share one. Otherwise it names the usual
 * one, and counts the others: `Commit +2`. Failing that, it names two triggers, or counts more.
 */
export function arrowLabel(transitions: readonly ChartTransition[]): string {
  const triggers = new Set(transitions.map(shortTriggerLabel));
  if (triggers.size === 1) return [...triggers].join();
  const named = transitions.find(({ usual }) => usual);
  if (named) return `${shortTriggerLabel(named)} +${transitions.length - 1}`;
  return triggers.size === 2 ? [...triggers].join(' or ') : `${transitions.length} transitions`;
}

/** A short label for a transition's trigger: `election timeout`, `AppendEntries`, `has majority`, `done`. */
export function shortTriggerLabel(transition: ChartTransition): string {
  const { event, guard, ref } = transition;
  const kind = rowKind(transition);
  if (kind === 'done' || kind === 'failed') return kind === 'done' ? 'done' : 'error';
  if (kind === 'after' && /^\d+$/.test(event)) return `after ${eventLabel(transition)}`;
  if (kind === 'after') return /timeout$/i.test(event) ? spaced(event) : `after ${spaced(event)}`;
  if (kind !== 'always' && event !== '*') return truncateName(event, 28);
  if (guard !== undefined) return spaced(guard);
  return event === '*' ? 'any event' : ref.endsWith('[0]') ? 'then' : 'otherwise';
}

/** Writes a name in camel case as words. Code stays as it is. */
const spaced = (name: string): string =>
  truncateName(/^\w+$/.test(name) ? name.replace(/(?<=[a-z])(?=[A-Z])/g, ' ').toLowerCase() : name, 28);

/** The ways to write a label: on one line, or on two lines that are broken near the middle. */
export function lineBreaks(text: string): readonly (readonly string[])[] {
  const breaks = [...text.matchAll(/(?<=[ ._])(?!\+)|(?<=[a-z])(?=[A-Z])/g)].map(({ index }) => index);
  const [at] = breaks.sort((a, b) => Math.abs(a - text.length / 2) - Math.abs(b - text.length / 2));
  return at === undefined ? [[text]] : [[text], [text.slice(0, at).trim(), text.slice(at)]];
}
