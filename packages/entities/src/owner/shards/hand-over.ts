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

/** The async actions that run on a host. Nothing repeats one, and it may outlive its entity. */
export class RunningActions {
  readonly #context: OwnerContext;
  /** The label of each action's entity. */
  readonly #labels = new Map<Promise<unknown>, string>();

  constructor(context: OwnerContext) {
    this.#context = context;
  }

  add(action: Promise<unknown>, label: string): void {
    const forget = () => this.#labels.delete(ended);
    const ended: Promise<unknown> = action.then(forget, forget);
    this.#labels.set(ended, label);
  }

  /** Waits for the actions that run now, for each at most once. */
  async finish(): Promise<void> {
    const due = [...this.#labels.keys()].filter((each) => !awaited.has(each));
    for (const action of due) awaited.add(action);
    if (due.length > 0) await allWithin(this.#context.clock, this.#context.handOverMs, due);
  }

  reportUnfinished(): void {
    const { handOverMs, warn } = this.#context;
    for (const label of new Set(this.#labels.values()))
      warn(
        'ENTITY_ACTION_UNFINISHED',
        `An async action of ${label} has not ended within handOverMs (${handOverMs} ms). It is lost if the process ends.`,
      );
  }
}

/** The declared time of a promise that its app wants to have called only once, or 0. */
function timeoutOf({ actors }: OwnerContext, promise: object): number {
  const { attempts, timeoutMs = 0 } = actors.get((promise as { src?: unknown }).src) ?? {};
  return attempts === 1 && Number.isFinite(timeoutMs) ? timeoutMs : 0;
}

/** The actions that a hand-over has waited for, and the promises that have outlasted its wait. */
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
  if (finished.length > 0) await allWithin(clock, handOverMs, finished);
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
