import type { TracedActor } from '../../../src/model/system/state.ts';
import { following, recording, system } from '../../state/store.ts';

/** When the page first saw each actor snapshot. */
const seen = new WeakMap<TracedActor, number>();

/**
 * The current time on an actor's clock. While following a live run, it is extrapolated from the actor's last record.
 * Otherwise it is the time of the latest record before the cursor, since simulated nodes share a clock apart from
 * skew.
 */
export function actorClockTime(actor: TracedActor): number {
  if (recording.value || !following.value) return latest(system.value);
  const since = seen.get(actor) ?? performance.now();
  seen.set(actor, since);
  return actor.at + performance.now() - since;
}

const times = new WeakMap<object, number>();

function latest(shown: typeof system.value): number {
  const known = times.get(shown);
  if (known !== undefined) return known;
  const all = Object.values(shown).flatMap(({ actors }) => Object.values(actors).map(({ at }) => at));
  const time = all.reduce((most, at) => Math.max(most, at), 0);
  times.set(shown, time);
  return time;
}
