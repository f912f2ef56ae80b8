import type { Clock } from '@synod/runtime';
import { setTimerOrStandstill } from '../../shared/standstill.ts';
import type { OwnerContext } from '../context.ts';
import type { EntityQueue } from '../turn/entity-queue.ts';

/**
 * How long a hand-over waits for the entities' last steps, in milliseconds.
 * The callers of unfinished requests retry at the next owner.
 */
const DRAIN_MS = 2_000;

/** Waits for all of `work`, for at most `ms` milliseconds. */
async function allWithin(clock: Clock, ms: number, work: readonly Promise<unknown>[]): Promise<void> {
  await new Promise<void>((resolve) => {
    const timer = setTimerOrStandstill(clock, resolve, ms);
    void Promise.all(work).then(() => resolve(timer.cancel()));
  });
}

/** The promises that a hand-over has waited for. */
const awaited = new WeakSet<object>();

/**
 * Waits for the promises that run now, for each at most once. The entities keep serving, because a promise may call
 * them. A hand-over waits twice, and leaves new promises to the next owner during the second wait.
 */
export async function finishPromises(
  { clock, handOverMs }: OwnerContext,
  serving: readonly EntityQueue[],
): Promise<void> {
  const due = new Set(serving.flatMap(({ machine }) => machine.promises).filter((each) => !awaited.has(each)));
  const isDue = (promise: object) => due.has(promise);
  const busy = serving.filter(({ machine }) => machine.promises.some(isDue));
  const finished = busy.map(({ machine }) => machine.settled(isDue));
  if (finished.length > 0) await allWithin(clock, handOverMs, finished);
  for (const promise of due) awaited.add(promise);
}

/**
 * Finishes the queued requests of entities that get no new ones, and closes them.
 *
 * It is safe to close an entity in the middle of a commit. Once the shard has its next token, that write is either
 * visible to the new owner or refused for ever. The caller repeats its request there, and the row shows whether it has
 * been applied.
 */
export async function unloadEntities({ clock }: OwnerContext, leaving: readonly EntityQueue[]): Promise<void> {
  const drained = leaving.map((queue) => queue.drain());
  const closeAll = () => {
    for (const queue of leaving) queue.close();
  };
  const timer = clock.setTimer(closeAll, DRAIN_MS);
  await Promise.all(drained);
  timer.cancel();
}
