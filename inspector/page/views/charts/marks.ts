import { useEffect, useLayoutEffect } from 'preact/hooks';
import { activeStates } from '../../../src/model/chart/active.ts';
import type { TracedActor } from '../../../src/model/system/state.ts';
import type { LiveChart } from '../../../widgets/chart/live-chart.ts';
import { toolsPart } from '../../state/app-layout.ts';
import { recording } from '../../state/store.ts';
import { actorClockTime } from './now.ts';
import { isHeatMapShown } from './options.ts';

const NONE: readonly string[] = [];

/** A step that stays marked in a chart. */
export interface ChartStep {
  readonly taken: readonly string[];
  readonly refused: readonly string[];
  /** The id of the state that the step concerns. */
  readonly state: string | undefined;
}

/** Keeps highlights, heat map and countdowns in sync with the actor. */
export function useMarks(
  live: LiveChart | undefined,
  actor: TracedActor,
  highlighted: boolean,
  step: ChartStep | undefined,
): void {
  useLayoutEffect(
    () => live?.activate(highlighted ? activeStates(actor.chart, actor.state) : NONE),
    [live, actor.state, highlighted],
  );
  useLayoutEffect(() => live?.showBlocked(step?.refused ?? NONE), [live, step]);
  useLayoutEffect(() => {
    if (step) live?.showTaken(step.taken);
    else live?.flashTaken(highlighted ? actor.lastTransitions : NONE);
  }, [live, actor.lastTransitions, highlighted, step]);
  const heat = isHeatMapShown.value && toolsPart.isShown();
  useEffect(() => live?.showHeat(actor.chart, heat ? actor.counts : undefined), [live, actor.counts, heat]);
  useEffect(() => live?.showGuards(actor.lastGuards), [live, actor.lastGuards]);
  const { value: isRecording } = recording;
  // In a recording, time advances only with the cursor, so no animation is needed.
  useEffect(
    () => live?.showTimers(actor.timers, () => actorClockTime(actor), !isRecording),
    [live, actor.timers, actor.at, isRecording],
  );
}
