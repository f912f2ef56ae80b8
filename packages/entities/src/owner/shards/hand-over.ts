import { allWithin } from '@synod/runtime/internal/hosting';
import type { OwnerContext } from '../context.ts';
import type { EntityQueue } from '../turn/entity-queue.ts';

/**
 * How long a hand-over waits for the entities' last steps, in milliseconds.
 * The callers of unfinished requests retry at the next owner.
 */
const DRAIN_MS = 2_000;

/** The declared time of a promise that its app wants to have called only once, or 0. */
function timeoutOf({ actors }: OwnerContext, promise: object): number {
  const { attempts, timeoutMs = 0 } = actors.get((promise as { src?: unknown }).src) ?? {};
  return attempts === 1 && Number.isFinite(timeoutMs) ? timeoutMs : 0;
}

/** The promises that have outlasted a wait of a hand-over. */
const awaited = new WeakSet<object>();

/**
 * Waits for the promises that run now, for each at most once. The entities keep serving, because a promise may call
 * them. A hand-over waits twice, and leaves new promises to the next owner during the second wait.
 * With `followsTimeouts`, a promise with one attempt gets its own `timeoutMs`.
 */
export async function finishPromises(
  context: OwnerContext,
  serving: readonly EntityQueue[],
  followsTimeouts: boolean,
): Promise<void> {
  const due = new Set(serving.flatMap(({ machine }) => machine.promises).filter((each) => !awaited.has(each)));
  const isDue = (promise: object) => due.has(promise);
  const busy = serving.filter(({ machine }) => machine.promises.some(isDue));
  const unfinished = new Set(busy);
  const finished = busy.map((queue) => queue.machine.settled(isDue).then(() => unfinished.delete(queue)));
  const { clock, handOverMs } = context;
  await allWithin(clock, handOverMs, finished);
  const isTimed = (promise: object) => isDue(promise) && timeoutOf(context, promise) > handOverMs;
  const timed = followsTimeouts ? [...due].filter(isTimed) : [];
  if (timed.length > 0) {
    const longestMs = timed.reduce((ms, each) => Math.max(ms, timeoutOf(context, each)), 0);
    await allWithin(
      clock,
      longestMs,
      busy.map(({ machine }) => machine.settled(isTimed)),
    );
  }
  // A promise whose call has ended may have begun its next attempt, which the second wait is for.
  for (const { machine } of unfinished) for (const promise of machine.promises.filter(isDue)) awaited.add(promise);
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
