import { memo } from 'preact/compat';
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';
import { activeStates } from '../../../src/model/chart/active.ts';
import type { Drawing } from '../../../src/model/chart/drawing.ts';
import type { TracedActor } from '../../../src/model/system/state.ts';
import { onEachAnimationFrame } from '../../../widgets/chart/frames.ts';
import { HIGHLIGHT_MS, LiveChart } from '../../../widgets/chart/live-chart.ts';
import { recording } from '../../state/store.ts';
import { ChartSvg } from './chart-svg.tsx';
import { useDrawing } from './layouts.ts';
import { actorClockTime } from './now.ts';
import { foldedStatesOf, isHeatMapShown } from './options.ts';

const NONE: readonly string[] = [];

/** A step that stays marked in a chart. */
export interface ChartStep {
  readonly taken: readonly string[];
  readonly refused: readonly string[];
  /** The id of the state that the step concerns. */
  readonly state: string | undefined;
}

interface ChartViewProps {
  readonly step?: ChartStep | undefined;
  readonly actor: TracedActor;
  /** Whether to highlight the actor's active states and latest transitions. */
  readonly highlighted: boolean;
  /** Called after the chart is drawn. */
  readonly onDrawn?: (host: HTMLElement, drawing: Drawing) => void;
}

/** A chart that is rendered once. Updates only change CSS classes. */
export function ChartView({ actor, highlighted, step, onDrawn }: ChartViewProps) {
  const { chart } = actor;
  const drawing = useDrawing(chart, foldedStatesOf(chart));
  const host = useRef<HTMLSpanElement>(null);
  const live = useRef<LiveChart | undefined>(undefined);
  useLayoutEffect(() => {
    if (!host.current || !drawing) return;
    live.current = new LiveChart(host.current);
    onDrawn?.(host.current, drawing);
  }, [drawing]);
  useMarks(live, drawing, actor, highlighted, step);
  return (
    <span class="chart full" ref={host}>
      {drawing ? (
        <StaticChart drawing={drawing} label={`Statechart of ${actor.protocol}`} />
      ) : (
        <span class="empty">Drawing …</span>
      )}
    </span>
  );
}

const StaticChart = memo(ChartSvg);

/** Keeps highlights, heat map and countdowns in sync with the actor. */
function useMarks(
  live: { readonly current: LiveChart | undefined },
  drawing: Drawing | undefined,
  actor: TracedActor,
  highlighted: boolean,
  step: ChartStep | undefined,
): void {
  useLayoutEffect(
    () => live.current?.activate(highlighted ? activeStates(actor.chart, actor.state) : NONE),
    [drawing, actor.state, highlighted],
  );
  useLayoutEffect(() => live.current?.showBlocked(step?.refused ?? NONE), [drawing, step]);
  useEffect(() => {
    if (step) return live.current?.showTaken(step.taken);
    live.current?.showTaken(highlighted ? actor.lastTransitions : NONE);
    const timer = setTimeout(() => live.current?.showTaken(NONE), HIGHLIGHT_MS);
    return () => clearTimeout(timer);
  }, [drawing, actor.lastTransitions, highlighted, step]);
  const heat = isHeatMapShown.value;
  useEffect(() => live.current?.showHeat(actor.chart, heat ? actor.counts : undefined), [drawing, actor.counts, heat]);
  useEffect(() => {
    live.current?.showGuards(actor.lastGuards);
  }, [drawing, actor.lastGuards]);
  const { value: isRecording } = recording;
  useEffect(() => {
    const chart = live.current;
    if (!chart?.showTimers(actor.timers)) return;
    const draw = (): void => chart.countDown(actor.timers, actorClockTime(actor));
    draw();
    // In a recording, time advances only with the cursor, so no animation is needed.
    return isRecording ? undefined : onEachAnimationFrame(draw);
  }, [drawing, actor.timers, actor.at, isRecording]);
}
