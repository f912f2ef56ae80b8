import { computed } from '@preact/signals';
import type { TracedActor } from '../../../src/model/system/state.ts';
import { shownMs } from '../../play/clock.ts';
import { isPlayed } from '../../state/play.ts';
import { following, recording, system } from '../../state/store.ts';

/** When the page first saw each actor snapshot. */
const seen = new WeakMap<TracedActor, number>();

/**
 * The current time on an actor's clock. While following a live run, it is extrapolated from the actor's last record.
 * Otherwise it is the time of the latest record before the cursor, since simulated nodes share a clock apart from
 * skew. A played cluster has one clock, which the visitor controls.
 */
export function actorClockTime(actor: TracedActor): number {
  if (isPlayed.value) return shownMs.peek();
  if (recording.value || !following.value) return latestTime.value;
  const since = seen.get(actor) ?? performance.now();
  seen.set(actor, since);
  return actor.at + performance.now() - since;
}

const latestTime = computed(() => {
  const all = Object.values(system.value).flatMap(({ actors }) => Object.values(actors));
  return all.reduce((most, { at }) => Math.max(most, at), 0);
});
