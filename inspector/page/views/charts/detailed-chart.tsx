import { useSignal } from '@preact/signals';
import type { TransitionRef } from '@synod/statechart/internal';
import { useLayoutEffect } from 'preact/hooks';
import { shortenStateText } from '../../../src/model/chart/active.ts';
import { activeLeaves } from '../../../src/model/chart/lookup.ts';
import type { TracedActor } from '../../../src/model/system/state.ts';
import { actorHue, actorStatusText, hasVisibleState } from '../../state/actor-status.ts';
import { shortAddress } from '../../state/single-node.ts';
import { selectActor, system } from '../../state/store.ts';
import { ChartBreadcrumb, useFollowedPath } from './follow.tsx';
import { HeatLegend } from './heat-legend.tsx';
import { MapView, useChartMap } from './map.tsx';
import { type ChartStep, useMarks } from './marks.ts';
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

interface InteractiveChartProps {
  readonly actor: TracedActor;
  readonly highlighted: boolean;
  /** Whether the trace records the chart's transitions and guards. Default true. */
  readonly hasSteps?: boolean;
  /** Whether a click on a state opens a card. */
  readonly hasCards?: boolean;
  readonly step?: ChartStep | undefined;
}

/** The map of an actor, with a note on the transition that the user points at. */
export function InteractiveChart(props: InteractiveChartProps) {
  const { actor, highlighted, step, hasSteps = true, hasCards = false } = props;
  const pointed = useSignal<TransitionRef | undefined>(undefined);
  const shown = useChartMap(actor.chart, `Statechart of ${actor.protocol}`, { hasCards });
  const { map, live } = shown;
  useMarks(live, actor, highlighted, step);
  const path = useFollowedPath(actor, step?.state);
  const leaves = activeLeaves(actor.chart, actor.state);
  const followed = [...leaves.filter((id) => id === path.at(-1)?.id), ...leaves];
  useLayoutEffect(() => map.follow(followed, true), [step, followed[0], live === undefined]);
  useLayoutEffect(() => map.follow(followed), [live, actor.state]);
  useLayoutEffect(() => {
    const point = ({ target }: Event): void => {
      pointed.value = (target as Element).closest('.row[data-refs]')?.getAttribute('data-refs') ?? pointed.value;
    };
    for (const type of ['pointerover', 'focusin']) map.pane.addEventListener(type, point);
  }, [map]);
  return (
    <>
      <MapView {...shown}>
        <ChartBreadcrumb path={path} onChoose={map.goTo} />
      </MapView>
      <TransitionNote
        actor={actor}
        transition={pointed.value}
        hasSteps={hasSteps}
        isOverview={shown.drawing?.isOverview}
      />
    </>
  );
}
