import { type Clock, systemClock } from '@synod/runtime';
import type { EntityActivation } from './activation.ts';
import type { OwnerContext } from './context.ts';

/** How long a hand-over waits for the entities' last steps, in milliseconds. The callers of unfinished requests retry at the next owner. */
const DRAIN_MS = 2_000;

/** A virtual clock that has not moved for this many real milliseconds will not end a wait. */
const STANDSTILL_MS = 250;

/** Waits for all of `work`, for at most `ms` milliseconds. */
async function allWithin(clock: Clock, ms: number, work: readonly Promise<unknown>[]): Promise<void> {
  const timers: { cancel(): void }[] = [];
  await new Promise<unknown>((resolve) => {
    const watchClock = (seen: number) =>
      timers.push(
        systemClock.setTimer(() => (clock.now() === seen ? resolve(0) : watchClock(clock.now())), STANDSTILL_MS),
      );
    timers.push(clock.setTimer(() => resolve(0), ms));
    if ('advance' in clock) watchClock(clock.now());
    void Promise.all(work).then(resolve);
  });
  for (const timer of timers) timer.cancel();
}

/**
 * The first stage of a hand-over: waits for the promises that run now, and returns them. The entities keep serving,
 * so that a long promise delays no request.
 */
export async function finishPromises(
  { clock, handOverMs }: OwnerContext,
  serving: readonly EntityActivation[],
): Promise<ReadonlySet<object>> {
  const busy = serving.map(({ entity }) => entity.machine).filter(({ promises }) => promises.length > 0);
  const earlier = new Set(busy.flatMap(({ promises }) => promises));
  const finished = busy.map((machine) => machine.settled((promise) => earlier.has(promise)));
  if (finished.length > 0) await allWithin(clock, handOverMs, finished);
  return earlier;
}

/** The second stage, without new requests: waits for the promises that began after `earlier`, and closes the entities. */
export async function unloadEntities(
  { clock, handOverMs }: OwnerContext,
  leaving: readonly EntityActivation[],
  earlier: ReadonlySet<object>,
): Promise<void> {
  const unloaded = leaving.map(async (activation) => {
    await activation.leave();
    await activation.entity.machine.settled((promise) => !earlier.has(promise));
    await activation.drain();
  });
  await allWithin(clock, handOverMs, unloaded);
  const drained = leaving.map((activation) => activation.drain());
  const closeAll = () => {
    for (const activation of leaving) activation.close();
  };
  const timer = clock.setTimer(closeAll, DRAIN_MS);
  await Promise.all(drained);
  timer.cancel();
}
