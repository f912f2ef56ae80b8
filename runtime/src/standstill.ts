import { type Clock, systemClock, type Timer } from './clock.ts';

/** A virtual clock that has not moved for this many real milliseconds stands still. */
const STANDSTILL_MS = 250;

/** Sets a timer for a wait of Synod's own. It also fires if a virtual clock stands still, as a test may let it. */
export function setTimerOrStandstill(clock: Clock, callback: () => void, ms: number): Timer {
  if (!('advance' in clock)) return clock.setTimer(callback, ms);
  let watch: Timer;
  const cancel = () => {
    timer.cancel();
    watch.cancel();
  };
  const fire = () => {
    cancel();
    callback();
  };
  const watchFrom = (seen: number) => {
    watch = systemClock.setTimer(() => (clock.now() === seen ? fire() : watchFrom(clock.now())), STANDSTILL_MS);
  };
  const timer = clock.setTimer(fire, ms);
  watchFrom(clock.now());
  return { cancel };
}
