import { computed } from '@preact/signals';
import type { Chart } from '@synod/protocol';
import { shortEventName } from '../../src/model/store/record-text.ts';
import { firstSpeed } from '../state/play.ts';
import { system } from '../state/store.ts';
import { isMotionReduced } from '../ui/motion.ts';
import { roles } from '../views/overview/roles.ts';
import type { NodeLayout } from '../views/topology/geometry.ts';
import { shownMs } from './clock.ts';

/** A timer that takes longer than this at the first speed would not be seen to move. */
const MAX_SEEN_MS = 3_600_000;
/** With reduced motion, a ring shrinks in this many steps. */
const STILL_STEPS = 4;
/** The legend counts the nodes of a timer if there are more than this. */
const MAX_LISTED = 4;

/** Whether a timer leads to another state of the actor's chart, as an election timeout does. */
const changesState = (chart: Chart, id: string): boolean =>
  roles.value.some(
    ({ outlines, members }) =>
      members.some(({ actor }) => actor.chart === chart) &&
      outlines.some(({ edges }) =>
        edges.some(
          ({ from, to, transitions }) => from !== to && transitions.some(({ ref }) => ref.includes(`#${id}[`)),
        ),
      ),
  );

/** One timer of each node: the next that leads to another state, or else the next of all. */
const nextTimers = computed(() =>
  Object.values(system.value).flatMap(({ node, actors }) =>
    Object.values(actors)
      .flatMap(({ chart, timers }) =>
        Object.entries(timers)
          .filter(([, { delayMs }]) => delayMs > 0 && delayMs <= MAX_SEEN_MS * firstSpeed.value)
          .map(([id, { setAt, delayMs }]) => ({
            node,
            id,
            delayMs,
            dueMs: setAt + delayMs,
            rank: changesState(chart, id) ? 0 : 1,
          })),
      )
      .sort((a, b) => a.rank - b.rank || a.dueMs - b.dueMs)
      .slice(0, 1)
      .map((timer) => ({ ...timer, name: shortEventName(timer.id) })),
  ),
);

/** Draws a ring around each node, which runs down until its timer fires. */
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
        Timers: {legend.value}
      </>
    )}
  </p>
);
