import { useMemo } from 'preact/hooks';
import { outcomeOf } from '../../../src/model/app/outcome.ts';
import { actorHue } from '../../state/actor-status.ts';
import { currentEvent, shownAppActor } from '../../state/app-events.ts';
import { toolsPart } from '../../state/app-layout.ts';
import { shownRun } from '../../state/app-runs.ts';
import { InteractiveChart } from '../charts/detailed-chart.tsx';
import { HeatLegend } from '../charts/heat-legend.tsx';
import type { ChartStep } from '../charts/marks.ts';

/** The chart of an app's selected actor, with the current event marked in it. */
export function AppChart() {
  const actor = shownAppActor.value;
  const event = currentEvent.value?.actor === actor?.address ? currentEvent.value : undefined;
  const outcome = event && outcomeOf(event);
  const step = useMemo(
    (): ChartStep | undefined =>
      event && { taken: [...event.taken], refused: outcome?.refused ?? [], state: outcome?.state },
    [outcome],
  );
  if (!actor) return <p class="waiting">No actor has started yet.</p>;
  return (
    <div class="charts">
      <section
        class={`large ${actorHue(actor, true)}`}
        data-node={shownRun.value?.node}
        data-actor={actor.address}
        aria-label={`Chart of ${actor.address}`}
      >
        <InteractiveChart key={actor.address} actor={actor} highlighted step={step} />
        {toolsPart.isShown() && (
          <div class="log-options">
            <HeatLegend />
          </div>
        )}
      </section>
    </div>
  );
}
