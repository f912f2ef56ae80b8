import type { Chart } from '@synod/protocol';
import type { ChartTransition } from '@synod/statechart/internal';
import { isRecordObject } from '../lists.ts';
import { stateAtPath } from './lookup.ts';
import { type ChartOutline, type OutlineEdge, shortTriggerLabel } from './outline.ts';

// The arrows of a cluster's chart and their labels: those of the textbook's figure (`view.arrows`), and the others.

export interface FigureEdge extends OutlineEdge {
  /** The label from `view.arrows`. Other arrows have none. */
  readonly label?: string;
}

export interface Figure extends ChartOutline {
  readonly edges: readonly FigureEdge[];
}

/** The arrows of `view.arrows` that belong to this outline. Ignores a key that names no state or no transition. */
export function frontEdges(chart: Chart, { edges }: ChartOutline): readonly FigureEdge[] {
  const given: unknown = chart.view?.arrows;
  return Object.entries(isRecordObject(given) ? given : {}).flatMap(([key, label]) => {
    const ids = key.split('>').map((path) => stateAtPath(chart, path.trim())?.id);
    const legs = ids.slice(1).flatMap((id, at) => edges.find(({ from, to }) => from === ids[at] && to === id) ?? []);
    const [first] = legs;
    const last = legs.at(-1);
    if (!first || !last || legs.length < ids.length - 1 || first.from === last.to || typeof label !== 'string')
      return [];
    return [{ from: first.from, to: last.to, transitions: last.transitions, label }];
  });
}

export const edgeBetween = (edges: readonly FigureEdge[], from?: string, to?: string): FigureEdge | undefined =>
  edges.find((edge) => edge.from === from && edge.to === to);

/** All states and arrows of an outline. Those in `front` keep their labels. */
export const wholeFigure = (outline: ChartOutline, front: readonly FigureEdge[]): Figure => ({
  ...outline,
  edges: outline.edges.map((edge) => edgeBetween(front, edge.from, edge.to) ?? edge),
});

/** The arrows in `front` with their states, and each other state that was `visited`, with its arrows. */
export function frontFigure(outline: ChartOutline, front: readonly FigureEdge[], visited: ReadonlySet<string>): Figure {
  if (front.length === 0) return outline;
  const touched = new Set(front.flatMap(({ from, to }) => [from, to]));
  const isShown = (id: string) => touched.has(id) || visited.has(id);
  const others = outline.edges.filter(
    ({ from, to }) => isShown(from) && isShown(to) && !(touched.has(from) && touched.has(to)),
  );
  return { ...outline, states: outline.states.filter(({ id }) => isShown(id)), edges: [...front, ...others] };
}

/**
 * The label of an arrow: the figure's, or else the triggers of its usual transitions, or of all. If it was just `taken`
 * by a transition that this label may not describe, it is the trigger of that transition.
 */
export function figureLabel(
  { label, transitions }: Pick<FigureEdge, 'label' | 'transitions'>,
  taken: readonly string[] = [],
): string {
  const usual = transitions.some((each) => each.usual) ? transitions.filter((each) => each.usual) : transitions;
  const step = transitions.find(({ ref }) => taken.includes(ref));
  if (label !== undefined && (!step || usual.includes(step))) return label;
  return triggersOf(step ? [step] : usual);
}

function triggersOf(transitions: readonly ChartTransition[]): string {
  const triggers = [...new Set(transitions.map(shortTriggerLabel))];
  return triggers.length > 2 ? `${triggers[0]} or others` : triggers.join(' or ');
}
