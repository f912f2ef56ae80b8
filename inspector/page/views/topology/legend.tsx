import { formatDuration } from '../../../src/model/time-text.ts';
import { LATENCY_BOUNDS } from './link-text.ts';
import { trafficWindowUnit } from './state.ts';

/** The legend of latency colours. */
export function LatencyLegend() {
  if (trafficWindowUnit.value === 'step') return null;
  return (
    <ul class="latencies" aria-label="Latency colours">
      {[...LATENCY_BOUNDS, undefined].map((bound, at) => (
        <li key={at} class={`latency-${at}`}>
          <span class="swatch" aria-hidden="true" />
          {bound === undefined
            ? `${formatDuration(LATENCY_BOUNDS.at(-1) as number)} and more`
            : `below ${formatDuration(bound)}`}
        </li>
      ))}
    </ul>
  );
}
