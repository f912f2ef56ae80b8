import { useSignal } from '@preact/signals';
import type { TransitionRef } from '@synod/statechart/internal';
import { useEffect, useRef, useState } from 'preact/hooks';
import { activeStates, shortenStateText } from '../../../src/model/chart/active.ts';
import type { Drawing } from '../../../src/model/chart/drawing.ts';
import { CHART_MARGIN } from '../../../src/model/chart/picture.ts';
import type { TracedActor } from '../../../src/model/system/state.ts';
import { foldTargetOf, makeChartAccessible } from '../../../widgets/chart/accessibility.ts';
import { MIN_LEGIBLE_SCALE } from '../../../widgets/chart/fitting.ts';
import { actorHue, actorStatusText, hasVisibleState } from '../../state/actor-status.ts';
import { shortAddress } from '../../state/single-node.ts';
import { selectActor, system } from '../../state/store.ts';
import { useElementSize } from '../../ui/element-size.ts';
import { type ChartStep, ChartView } from './chart-view.tsx';
import { ChartBreadcrumb, followsActiveState, scrollToState, useFollowedPath } from './follow.tsx';
import { HeatLegend } from './heat-legend.tsx';
import { ChartMinimap } from './minimap.tsx';
import { foldedStatesOf, setFoldedStates } from './options.ts';
import { detailedChartActor } from './picture.ts';
import { TransitionNote } from './transition-note.tsx';

/** The detailed chart of one actor of a node. */
export function DetailedChart({ node }: { node: string }) {
  const actors = Object.values(system.value[node]?.actors ?? {});
  const actor = detailedChartActor(node);
  if (!actor) return <p class="empty">No actor is running on {node}.</p>;
  const up = system.value[node]?.up ?? false;
  const highlighted = hasVisibleState(actor, up);
  const words = actorStatusText(actor, up);
  return (
    <section
      class={`large ${actorHue(actor, up)}`}
      data-node={node}
      data-actor={actor.address}
      tabIndex={-1}
      aria-label={`Chart of ${actor.address}`}
    >
      <div class="card-title">
        <span class="dot" aria-hidden="true" />
        {actors.length > 1 ? (
          <select aria-label="Actor" value={actor.address} onChange={(event) => selectActor(event.currentTarget.value)}>
            {actors.map(({ address }) => (
              <option key={address} value={address}>
                {shortAddress(address)}
              </option>
            ))}
          </select>
        ) : (
          <strong>{actor.address}</strong>
        )}
        <span class="words" title={words}>
          {shortenStateText(words, 48)}
        </span>
        <HeatLegend />
      </div>
      <InteractiveChart key={actor.address} actor={actor} highlighted={highlighted} />
    </section>
  );
}

/** Maximum scale for a small chart in a large container. */
const MAX_SCALE = 1.7;

function keepLegible(host: HTMLElement, { width, height }: Drawing): void {
  for (const [name, scale] of Object.entries({ least: MIN_LEGIBLE_SCALE, most: MAX_SCALE })) {
    host.style.setProperty(`--${name}-width`, `${(Math.ceil(width) + 2 * CHART_MARGIN) * scale}px`);
    host.style.setProperty(`--${name}-height`, `${(Math.ceil(height) + 2 * CHART_MARGIN) * scale}px`);
  }
}

const foldedIn = (drawing: Drawing | undefined): string[] =>
  drawing?.boxes.flatMap(({ id, folded }) => (folded === undefined ? [] : id)) ?? [];

interface InteractiveChartProps {
  readonly actor: TracedActor;
  readonly highlighted: boolean;
  /** Whether the trace records the chart's transitions and guards. Default true. */
  readonly hasSteps?: boolean;
  readonly step?: ChartStep | undefined;
}

/** An interactive chart: hover over a transition for details, or click a compound state to fold it. */
export function InteractiveChart(props: InteractiveChartProps) {
  const { actor, highlighted, step, hasSteps = true } = props;
  const pointed = useSignal<TransitionRef | undefined>(undefined);
  const around = useRef<HTMLDivElement>(null);
  const bounds = useElementSize(around);
  const frame = useRef<HTMLDivElement>(null);
  const [shown, setShown] = useState<Drawing>();
  const path = useFollowedPath(actor, step?.state);
  const follows = followsActiveState.value;
  useEffect(() => {
    if (follows) scrollToState(frame.current, path);
  }, [follows, path.at(-1)?.id, step?.refused[0], shown, bounds?.width]);
  const refocus = useRef<string | undefined>(undefined);
  const fold = (target: EventTarget | null): boolean => {
    const state = foldTargetOf(target);
    if (state === undefined) return false;
    refocus.current = state;
    const ids = foldedStatesOf(actor.chart);
    setFoldedStates(actor.chart, ids.includes(state) ? ids.filter((id) => id !== state) : [...ids, state]);
    return true;
  };
  const point = ({ target }: Event): void => {
    const row = target instanceof Element ? target.closest('.row[data-refs]') : null;
    pointed.value = row?.getAttribute('data-refs') ?? pointed.value;
  };
  const drawn = (host: HTMLElement, drawing: Drawing): void => {
    keepLegible(host, drawing);
    setShown(drawing);
    makeChartAccessible(host, drawing, foldedIn(drawing));
    const state = refocus.current;
    refocus.current = undefined;
    if (state !== undefined) host.querySelector<SVGElement>(`[data-fold="${CSS.escape(state)}"]`)?.focus();
  };
  return (
    <>
      <ChartBreadcrumb path={path} onChoose={(chosen) => scrollToState(frame.current, chosen)} />
      <div class="chart-area" ref={around}>
        {/* biome-ignore lint/a11y/noStaticElementInteractions: it takes the events of what can be reached inside */}
        <div
          ref={frame}
          class="explained legible"
          onClick={({ target }) => void fold(target)}
          onKeyDown={(event) => {
            if ((event.key === 'Enter' || event.key === ' ') && fold(event.target)) event.preventDefault();
          }}
          onPointerOver={point}
          onFocusIn={point}
        >
          {bounds && <ChartView {...{ actor, highlighted, step }} onDrawn={drawn} />}
        </div>
        {shown && frame.current && (
          <ChartMinimap
            drawing={shown}
            selected={step ? [...step.taken, ...step.refused] : []}
            active={highlighted ? activeStates(actor.chart, actor.state) : []}
            frame={frame.current}
          />
        )}
      </div>
      <TransitionNote actor={actor} transition={pointed.value} hasSteps={hasSteps} />
    </>
  );
}
