import { computed, effect, signal } from '@preact/signals';
import { isShowingLive } from '../state/faults.ts';
import { isPlayed, playState } from '../state/play.ts';
import { connected, cursorTime } from '../state/store.ts';
import { isMotionReduced } from '../ui/motion.ts';

/** How far the picture runs ahead of the server's latest state, in milliseconds of real time. */
const MAX_LEAD_MS = 250;

const frameAt = signal(0);
const isMoving = computed(
  () => isPlayed.value && connected.value && !isMotionReduced.value && (playState.value?.speed ?? 0) > 0,
);

effect(() => {
  if (!isMoving.value) return undefined;
  let frame = requestAnimationFrame(function next() {
    frameAt.value = performance.now();
    frame = requestAnimationFrame(next);
  });
  return () => cancelAnimationFrame(frame);
});

/** The time of the run that the picture shows. It advances with each animation frame, between the server's states. */
export const shownMs = computed((): number => {
  if (!isShowingLive.value || !playState.value) return cursorTime.value ?? 0;
  const { nowMs, speed, receivedAt } = playState.value;
  return nowMs + Math.max(0, Math.min(MAX_LEAD_MS, frameAt.value - receivedAt)) * speed;
});
