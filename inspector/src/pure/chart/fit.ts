import type { Chart } from '@synod/protocol';
import type { ChartState, TransitionRef } from '@synod/protocol/internal';
import type { ChartDetail, Drawing } from './drawing.ts';
import { pathToState, transitionsByRef } from './lookup.ts';
import { CHART_MARGIN } from './picture.ts';
import { statesIn } from './states.ts';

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
  /** Whether the chart is packed for its pane. */
  readonly isDense?: boolean;
}

/** What a chart must show. */
export interface ChartFocus {
  /** The ids of the states that must not be folded away. */
  readonly shown: readonly string[];
  /** The ids of the states that are folded in any case. */
  readonly folded: readonly string[];
  /** The transitions that must be written. */
  readonly listed: readonly TransitionRef[];
}

/** The sets of states to fold, in the order to try: only the given ones, then the larger half of the others, then all. */
function foldings(chart: Chart, { shown, folded }: ChartFocus): (readonly string[])[] {
  const open = new Set(shown.flatMap((id) => pathToState(chart, id)));
  const foldable = (state: ChartState): ChartState[] => {
    if (state.states.length === 0 || folded.includes(state.id)) return [];
    return open.has(state) || state === chart.root ? state.states.flatMap(foldable) : [state];
  };
  const ids = foldable(chart.root)
    .sort((a, b) => statesIn(b).length - statesIn(a).length)
    .map(({ id }) => id);
  return [...new Set([0, Math.ceil(ids.length / 2), ids.length])].map((count) => [...folded, ...ids.slice(0, count)]);
}

/** The dense variants of a chart at one level of detail, from the least folded to the most. */
export const foldedVariants = (chart: Chart, detail: ChartDetail, focus: ChartFocus): ChartVariant[] =>
  foldings(chart, focus).map((folded) => ({ detail, folded, listed: focus.listed, isDense: true }));

/** The ways to draw a chart, from the most complete to the smallest, and the one to draw if none fits. */
export interface ChartPlan {
  readonly variants: readonly ChartVariant[];
  readonly fallback: ChartVariant;
}

/**
 * Plans an actor's chart. It always writes the transitions of the `active` states, and the `marked` ones.
 * With `isDetailed` it keeps all actions. With `isWhole` it keeps all states and labels.
 */
export function actorChartPlan(
  chart: Chart,
  actor: Omit<ChartFocus, 'listed'> & { readonly active: readonly string[]; readonly marked: readonly TransitionRef[] },
  { isDetailed = false, isWhole = false } = {},
): ChartPlan {
  const { folded, marked } = actor;
  const full: ChartVariant = { detail: 'full', folded };
  const whole: ChartVariant = { detail: 'compact', folded, listed: [...transitionsByRef(chart).keys()], isDense: true };
  if (isWhole) return { variants: [full], fallback: isDetailed ? full : whole };
  const active = statesIn(chart.root).filter(({ id }) => actor.active.includes(id));
  const listed = [...new Set([...active.flatMap(({ transitions }) => transitions.map(({ ref }) => ref)), ...marked])];
  const at = (detail: ChartDetail) =>
    foldedVariants(chart, detail, { ...actor, listed: detail === 'full' ? [] : listed });
  if (isDetailed) return { variants: [full, ...at('full')], fallback: full };
  // Scrolling can follow one active state, but not several.
  const names = active.filter(({ states }) => states.length === 0).length > 1 ? at('names') : [];
  const variants = [full, whole, ...at('compact'), ...at('outline'), ...names];
  return { variants, fallback: names.at(-1) ?? at('compact').at(-1) ?? whole };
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
  const { bounds, least, draw } = pane;
  for (const variant of variants) {
    // The layout of a large chart takes seconds, so one that cannot fit is not tried.
    if (shownCount(chart.root, variant.folded) * LEAST_AREA * least ** 2 > bounds.width * bounds.height) continue;
    const drawing = await draw(variant);
    if (scaleToFit(bounds, drawing) >= least) return { drawing, detail: variant.detail };
  }
  return { drawing: await draw(fallback), detail: fallback.detail };
}
