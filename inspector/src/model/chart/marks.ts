import { checkOptions } from '@synod/statechart/internal';
import { heatLevel, transitionIndexes } from '../system/activity.ts';
import type { TracedActor } from '../system/state.ts';
import { activeStates } from './active.ts';
import type { ChartHighlights } from './picture.ts';

/** An actor's chart highlights: active states and latest transitions (unless it crashed), and the heat map. */
export function chartHighlightsOf(actor: TracedActor, options: { readonly heat?: boolean } = {}): ChartHighlights {
  checkOptions('chartHighlightsOf', options, 'heat');
  const { heat = true } = options;
  const { chart, state, phase, lastTransitions } = actor;
  const isSomewhere = phase !== 'crashed';
  return {
    active: isSomewhere ? activeStates(chart, state) : [],
    taken: isSomewhere ? lastTransitions : [],
    classes: heat ? shadesOf(actor) : new Map(),
  };
}

function shadesOf({ chart, counts }: TracedActor): ReadonlyMap<string, string> {
  const most = counts.reduce((max, count) => Math.max(max, count), 0);
  const shades = new Map<string, string>();
  for (const [ref, place] of transitionIndexes(chart)) {
    const shade = heatLevel(counts[place] ?? 0, most);
    if (shade > 0) shades.set(ref, `heat-${shade}`);
  }
  return shades;
}
