import type { Chart } from '@synod/protocol';
import type { TransitionRef } from '@synod/protocol/internal';
import type { StateValue } from 'xstate';
import type { ActorPath } from '../steps/test-case.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { ChartIndex } from './chart-index.ts';
import { type DeadChartParts, findDeadChartParts } from './dead.ts';
import type { CoverageTarget } from './target.ts';

/** The static analysis of one chart, with caches that the search fills. */
export interface ChartAnalysis {
  readonly actor: ActorPath;
  readonly index: ChartIndex;
  readonly followers: ReadonlyMap<TransitionRef, readonly TransitionRef[]>;
  /** Caches the active states for each state value, by identity and by JSON. */
  readonly active: {
    readonly byObject: WeakMap<object, ActiveStateTargets>;
    readonly byText: Map<string, ActiveStateTargets>;
  };
  readonly taken: Map<TransitionRef, CoveredTargets>;
  dead: DeadChartParts;
  readonly regions: readonly Extract<CoverageTarget, { kind: 'regions' }>[];
}

/** The targets that a transition or a state value covers, computed on first use. */
export interface CoveredTargets {
  readonly covers: readonly string[];
  /** The targets covered if the transition is taken during a wait. */
  readonly coversByTime: readonly string[];
}

export interface ActiveStateTargets extends Pick<CoveredTargets, 'covers'> {
  readonly ids: ReadonlySet<string>;
}

export interface RunningChart {
  readonly facts: ChartAnalysis;
  readonly value: StateValue;
}

/** Indexes a chart and finds its dead parts, once for all searches. */
export const analyseChart = memoizeWeak((chart: Chart): Pick<ChartAnalysis, 'index' | 'dead'> => {
  const index = new ChartIndex(chart);
  return { index, dead: findDeadChartParts(index) };
});

const NONE: readonly string[] = [];

/** Concatenates lists without duplicates. */
export function unionOfLists(lists: readonly (readonly string[])[]): readonly string[] {
  const filled = lists.filter((list) => list.length > 0);
  return filled.length < 2 ? (filled[0] ?? NONE) : [...new Set(filled.flat())];
}
