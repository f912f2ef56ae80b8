import type { Chart } from '@synod/protocol';
import type { ChartState, TransitionRef } from '@synod/statechart/internal';
import type { ChartDetail, Drawing } from './drawing.ts';
import { pathToState, transitionsByRef } from './lookup.ts';
import { CHART_MARGIN } from './picture.ts';
import { edgeRoutesOf } from './routes.ts';
import { statesIn } from './states.ts';
import { CHART_FONTS } from './text.ts';

// Chooses how much of a chart to draw, so that it fits its pane.

type Size = Pick<Drawing, 'width' | 'height'>;

/** The scale at which a drawing fits its container. */
export const scaleToFit = (bounds: Size, { width, height }: Size): number =>
  Math.min(bounds.width / (width + 2 * CHART_MARGIN), bounds.height / (height + 2 * CHART_MARGIN));

/** One way to draw a chart. */
export interface ChartVariant {
  readonly detail: ChartDetail;
  readonly folded: readonly string[];
  /** The transitions that are written although `detail` omits them. */
  readonly listed?: readonly TransitionRef[];
  /** Whether the other labels only name their events. */
  readonly isTerse?: boolean;
  /** Whether the chart is packed for its pane. */
  readonly isDense?: boolean;
  /** Whether edges end at the borders of compound states. */
  readonly isSealed?: boolean;
  /** The ids of the only states to draw, at the detail `names`. */
  readonly only?: readonly string[];
  /** Replaces the least scale of the pane. */
  readonly leastScale?: number;
}

/** The limits to the folding of a chart. */
export interface ChartFolding {
  /** The ids of the states that must not be folded away. */
  readonly shown: readonly string[];
  /** The ids of the states that are folded in any case. */
  readonly folded: readonly string[];
}

/** The most ways to fold a chart that are tried at one level of detail. */
const MAX_FOLDINGS = 6;

/** The sets of states to fold, in trial order. Inner states fold before outer ones, and large ones before small. */
function foldings(chart: Chart, { shown, folded }: ChartFolding): (readonly string[])[] {
  const open = new Set([chart.root, ...shown.flatMap((id) => pathToState(chart, id))]);
  const foldable = (state: ChartState, depth: number): { id: string; depth: number; size: number }[] => {
    if (state.states.length === 0 || folded.includes(state.id)) return [];
    if (open.has(state)) return state.states.flatMap((child) => foldable(child, 0));
    const inner = state.states.flatMap((child) => foldable(child, depth + 1));
    return [{ id: state.id, depth, size: statesIn(state).length }, ...inner];
  };
  const ids = foldable(chart.root, 0)
    .sort((a, b) => b.depth - a.depth || b.size - a.size)
    .map(({ id }) => id);
  const counts = Array.from({ length: MAX_FOLDINGS + 1 }, (_, step) => Math.ceil((ids.length * step) / MAX_FOLDINGS));
  return [...new Set(counts)].map((count) => [...folded, ...ids.slice(0, count)]);
}

/** The dense variants of a chart at one level of detail, from the least folded to the most. */
export const foldedVariants = (
  chart: Chart,
  detail: ChartDetail,
  folding: ChartFolding,
  listed: readonly TransitionRef[] = [],
): ChartVariant[] => foldings(chart, folding).map((folded) => ({ detail, folded, listed, isDense: true }));

/** The ways to draw a chart, from the most complete to the smallest, and the one to draw if none fits. */
export interface ChartPlan {
  readonly variants: readonly ChartVariant[];
  readonly fallback: ChartVariant;
}

/** A chart with hardly any text but the names of its states may shrink until these have 10 pixels. */
const LEAST_SCALE_OF_NAMES = 10 / CHART_FONTS.title.size;

/** More states than this are easier to find by their arrows, even if the chart then scrolls. */
const MAX_NAMES = 50;

interface ChartWishes {
  /** Keeps all states and actions. */
  readonly isDetailed?: boolean;
  /** Keeps all states and labels. */
  readonly isWhole?: boolean;
  /** Keeps the transitions of the active states. */
  readonly keepsNext?: boolean;
}

/** Plans an actor's chart. Every variant writes the `marked` transitions. */
export function actorChartPlan(
  chart: Chart,
  actor: ChartFolding & { readonly active: readonly string[]; readonly marked: readonly TransitionRef[] },
  { isDetailed, isWhole, keepsNext }: ChartWishes = {},
): ChartPlan {
  const { folded, marked } = actor;
  const full: ChartVariant = { detail: 'full', folded };
  const whole: ChartVariant = { detail: 'compact', folded, listed: [...transitionsByRef(chart).keys()], isDense: true };
  if (isWhole) return { variants: [full], fallback: isDetailed ? full : whole };
  if (isDetailed) return { variants: [full, { ...full, isDense: true }], fallback: full };
  const active = statesIn(chart.root).filter(({ id }) => actor.active.includes(id));
  const next = [...new Set([...active.flatMap(({ transitions }) => transitions.map(({ ref }) => ref)), ...marked])];
  const compact = foldedVariants(chart, 'compact', actor, next);
  // A machine without child states has nothing but its handlers to show.
  const mayOmitNext = !keepsNext && chart.root.states.length > 0;
  const reduced = (detail: ChartDetail): ChartVariant[] => {
    const kept = foldedVariants(chart, detail, actor, next);
    const smallest = { ...(kept.at(-1) as ChartVariant), listed: marked, leastScale: LEAST_SCALE_OF_NAMES };
    return mayOmitNext ? [...kept, smallest] : kept;
  };
  // Scrolling can follow one active state, but not several.
  const hasRegions = active.filter(({ states }) => states.length === 0).length > 1;
  const isFew = (each: ChartVariant) => keepsNext && shownCount(chart.root, each.folded) <= MAX_NAMES;
  const names = reduced('names').filter((each) => hasRegions || isFew(each));
  const least = hasRegions ? names.slice(mayOmitNext ? -2 : -1).map((each) => ({ ...each, only: actor.active })) : [];
  const terse = compact.slice(-1).map((variant) => ({ ...variant, isTerse: true }));
  // States whose borders edges cross are laid out in one direction, which can make a chart long and thin.
  const sealed = edgeRoutesOf(chart).pierced.size > 0 ? compact.map((each) => ({ ...each, isSealed: true })) : [];
  const variants = [full, whole, ...compact, ...sealed, ...terse, ...reduced('outline'), ...names, ...least];
  return { variants, fallback: least.at(-1) ?? compact.at(-1) ?? whole };
}

export interface FittedChart {
  readonly drawing: Drawing;
  readonly detail: ChartDetail;
}

/** A state and its surroundings take at least this many square pixels. */
const LEAST_AREA = 3_000;

const shownCount = ({ id, states }: ChartState, folded: readonly string[]): number =>
  folded.includes(id) ? 1 : states.reduce((sum, child) => sum + shownCount(child, folded), 1);

/** Returns the first variant that fits `bounds` at the scale `least`, or else `fallback`. */
export async function firstThatFits(
  chart: Chart,
  { variants, fallback }: ChartPlan,
  pane: { readonly bounds: Size; readonly least: number; draw(variant: ChartVariant): Promise<Drawing> },
): Promise<FittedChart> {
  const { bounds, draw } = pane;
  // Folding is assumed to save at most half of the area that the last layout needed for each state.
  let compactArea = 0;
  for (const variant of variants) {
    const { leastScale: least = pane.least, detail, only, folded } = variant;
    const count = only?.length ?? shownCount(chart.root, folded);
    // The layout of a large chart takes seconds, so one that cannot fit is not tried.
    const area = count * Math.max(LEAST_AREA, detail === 'compact' && !variant.isTerse ? compactArea : 0);
    if (area * least ** 2 > bounds.width * bounds.height) continue;
    const drawing = await draw(variant);
    if (scaleToFit(bounds, drawing) >= least) return { drawing, detail };
    if (detail === 'compact') compactArea = (drawing.width * drawing.height) / count / 2;
  }
  return { drawing: await draw(fallback), detail: fallback.detail };
}
