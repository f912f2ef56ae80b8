import { computed } from '@preact/signals';
import { shortEventName } from '../../src/model/store/record-text.ts';
import { firstSpeed } from '../state/play.ts';
import { system } from '../state/store.ts';
import { isMotionReduced } from '../ui/motion.ts';
import type { NodeLayout } from '../views/topology/geometry.ts';
import { shownMs } from './clock.ts';

/** A timer that takes longer than this at the first speed would not be seen to move. */
const MAX_SEEN_MS = 3_600_000;
/** With reduced motion, a ring shrinks in this many steps. */
const STILL_STEPS = 4;
/** The legend counts the nodes of a timer if there are more than this. */
const MAX_LISTED = 4;

/** The timer of each node that fires next. */
const nextTimers = computed(() =>
  Object.values(system.value).flatMap(({ node, actors }) =>
    Object.values(actors)
      .flatMap(({ timers }) => Object.entries(timers))
      .filter(([, { delayMs }]) => delayMs > 0 && delayMs <= MAX_SEEN_MS * firstSpeed.value)
      .map(([id, { setAt, delayMs }]) => ({ node, name: shortEventName(id), dueMs: setAt + delayMs, delayMs }))
      .sort((a, b) => a.dueMs - b.dueMs)
      .slice(0, 1),
  ),
);

/** Draws a ring around each node, which runs down until its next timer fires. */
export function TimerRings({ places }: { readonly places: NodeLayout }) {
  return (
    <g>
      {nextTimers.value.map(({ node, dueMs, delayMs }) => {
        const at = places.at.get(node);
        const left = Math.max(0, Math.min(1, (dueMs - shownMs.value) / delayMs));
        const shown = isMotionReduced.value ? Math.ceil(left * STILL_STEPS) / STILL_STEPS : left;
        return (
          at && (
            <circle
              key={node}
              class="stage-timer"
              data-timer-of={node}
              r={places.radius + 5}
              pathLength={1}
              stroke-dasharray={`${shown.toFixed(3)} 1`}
              transform={`translate(${at.x} ${at.y}) rotate(-90)`}
            />
          )
        );
      })}
    </g>
  );
}

const legend = computed(() =>
  [...new Set(nextTimers.value.map(({ name }) => name))]
    .map((name) => {
      const nodes = nextTimers.value.filter((timer) => timer.name === name).map(({ node }) => node);
      return `${name} (${nodes.length > MAX_LISTED ? `${nodes.length} nodes` : nodes.join(', ')})`;
    })
    .join(' · '),
);

/** Names the timers that the rings show. */
export const TimerLegend = () => (
  <p class="stage-legend" title={legend.value}>
    {legend.value && (
      <>
        <svg viewBox="-8 -8 16 16" aria-hidden="true">
          <path class="stage-timer" d="M0 -5A5 5 0 1 1 -5 0" />
        </svg>
        Next timer: {legend.value}
      </>
    )}
  </p>
);
