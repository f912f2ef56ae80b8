import type { System, Timer } from '@synod/runtime';
import type { PromiseStart } from '@synod/statechart/internal/host';
import type { PromisePolicy } from '../../api/types.ts';
import { attached } from '../../shared/attached.ts';
import { Slots } from '../../shared/slots.ts';
import type { RowView } from '../context.ts';
import { pauseUnlessAborted } from '../outputs/pause.ts';
import type { PromiseCall } from './call.ts';
import { reportAbandoned } from './waits.ts';

/** A call that ignores its abort keeps its turn for this many milliseconds. It may never end. */
const ABORTED_MS = 30_000;

/** A call that waits for this many milliseconds is logged. */
const LONG_WAIT_MS = 60_000;

/** `holders` has the running calls, oldest first. `turns` counts all that have got a slot. */
interface Concurrency {
  readonly slots: Slots;
  readonly holders: Set<{ readonly label: string }>;
  turns: number;
}

/** Each slot of a rate serves one call in `perMs`. `freeAt` has the times from which the used ones serve the next. */
interface Rate {
  readonly slots: Slots;
  readonly freeAt: number[];
  unused: number;
}

/** The limits belong to the system, because a call may outlive a reload of its kind. */
const limitsOn = attached('promiseLimits', (system: System) => {
  const timers = new Set<Timer>();
  void system.closed.then(() => {
    for (const timer of timers) timer.cancel();
  });
  return { timers, concurrencies: new Map<string, Concurrency>(), rates: new Map<string, Rate>() };
});

/** The place of one attempt under the limits `concurrency` and `rate`. */
export class CallTurn {
  isQueued = false;
  /** Whether the call has waited at an earlier owner. */
  hasWaitedBefore = false;
  readonly #row: RowView;
  readonly #start: PromiseStart;
  readonly #policy: PromisePolicy;
  #waitedMs = 0;
  #calledAt: number | undefined;
  #timer: Timer | undefined;
  #releaseSlot: (() => void) | undefined;
  #releaseRate: ((isUsed: boolean) => void) | undefined;

  constructor(row: RowView, start: PromiseStart, policy: PromisePolicy) {
    this.#row = row;
    this.#start = start;
    this.#policy = policy;
  }

  /**
   * Resolves when the function may be called, or after an abort. It calls `onWait` if that is not at once.
   * Unless `isQueued` is set when it returns, the caller has the turn already.
   */
  async take(onWait: () => void): Promise<void> {
    const { concurrency, rate } = this.#policy;
    const { signal } = this.#start.args;
    if (signal.aborted || !(concurrency || rate)) return;
    signal.addEventListener('abort', this.#aborted);
    const slot = concurrency && this.#takeSlot(concurrency, onWait);
    if (this.isQueued) await slot;
    if (rate && !signal.aborted) await this.#takeRate(rate, onWait);
    if (signal.aborted) this.giveBack();
  }

  /** Begins a call, and keeps the turn until its function has ended. */
  use(begin: () => Pick<PromiseCall, 'result' | 'ended'>): Promise<unknown> {
    this.#calledAt = this.#row.host.context.clock.now();
    this.#releaseRate?.(true);
    this.#releaseRate = undefined;
    try {
      const { result, ended } = begin();
      void ended.then(this.#release);
      result.catch(() => this.#expire());
      return result;
    } catch (error) {
      this.#release();
      throw error;
    }
  }

  /** Ends a turn that no call has used. */
  giveBack(): void {
    if (this.#calledAt === undefined) this.#release();
  }

  async #takeSlot(concurrency: number, onWait: () => void): Promise<void> {
    const { system, name } = this.#row.host.context;
    const { concurrencies } = limitsOn(system);
    const key = `${name} ${concurrency} ${this.#start.actor.src}`;
    const limit = concurrencies.get(key) ?? { slots: new Slots(concurrency), holders: new Set(), turns: 0 };
    concurrencies.set(key, limit);
    const { turns } = limit;
    // Only a queue that stands still names an entity, so that the log counts an overload as one failure.
    const advice = () => {
      const [oldest] = limit.holders;
      if (limit.turns > turns || this.#policy.timeoutMs) return 'They come faster than their concurrency allows.';
      return `No call has ended meanwhile, and the oldest is that of ${oldest?.label}; set timeoutMs.`;
    };
    const queue = limit.slots.acquire();
    if (queue) await this.#wait(queue, onWait, advice);
    limit.turns++;
    const holder = { label: this.#row.label };
    limit.holders.add(holder);
    this.#releaseSlot = () => {
      limit.holders.delete(holder);
      limit.slots.release();
    };
  }

  async #takeRate({ calls, perMs }: NonNullable<PromisePolicy['rate']>, onWait: () => void): Promise<void> {
    const { system, name, clock } = this.#row.host.context;
    const { rates } = limitsOn(system);
    const key = `${name} ${calls}/${perMs} ${this.#start.actor.src}`;
    const rate = rates.get(key) ?? { slots: new Slots(calls), freeAt: [], unused: calls };
    rates.set(key, rate);
    const advice = () => 'They come faster than their rate allows.';
    const queue = rate.slots.acquire();
    if (queue) await this.#wait(queue, onWait, advice);
    const freeAt = rate.unused-- > 0 ? -Infinity : (rate.freeAt.shift() as number);
    this.#releaseRate = (isUsed) => {
      if (isUsed) rate.freeAt.push(clock.now() + perMs);
      else rate.freeAt.unshift(freeAt);
      rate.slots.release();
    };
    const { signal } = this.#start.args;
    while (clock.now() < freeAt && !signal.aborted)
      await this.#wait(pauseUnlessAborted(clock, Math.ceil(freeAt - clock.now()), signal), onWait, advice);
  }

  async #wait(until: Promise<void>, onWait: () => void, advice: () => string): Promise<void> {
    const { context } = this.#row.host;
    const began = context.clock.now();
    const before = this.#waitedMs;
    const complain = () => {
      const text = `Promises "${this.#start.actor.src}" of the entities "${context.name}" have waited a minute for their turn. ${advice()}`;
      context.warn('ENTITY_PROMISE_QUEUED', text);
    };
    if (before < LONG_WAIT_MS) this.#setTimer(complain, LONG_WAIT_MS - before);
    this.isQueued = true;
    onWait();
    await until;
    this.isQueued = false;
    this.#cancelTimer();
    this.#waitedMs = before + context.clock.now() - began;
  }

  readonly #aborted = (): void => {
    if (this.isQueued || this.hasWaitedBefore || this.#waitedMs > 0)
      reportAbandoned(this.#row, this.#start, this.#calledAt === undefined ? 'waiting' : 'running');
    if (this.#calledAt === undefined) this.#release();
    else this.#expire();
  };

  /** Nobody waits for the call any more, but its function may still run. */
  #expire(): void {
    this.#start.args.signal.removeEventListener('abort', this.#aborted);
    if (this.#releaseSlot && !this.#timer) this.#setTimer(this.#release, ABORTED_MS);
  }

  readonly #release = (): void => {
    this.#cancelTimer();
    this.#start.args.signal.removeEventListener('abort', this.#aborted);
    this.#releaseRate?.(false);
    this.#releaseSlot?.();
    this.#releaseRate = this.#releaseSlot = undefined;
  };

  #setTimer(callback: () => void, ms: number): void {
    const { system, clock } = this.#row.host.context;
    this.#timer = clock.setTimer(callback, ms);
    limitsOn(system).timers.add(this.#timer);
  }

  #cancelTimer(): void {
    if (!this.#timer) return;
    limitsOn(this.#row.host.context.system).timers.delete(this.#timer);
    this.#timer = void this.#timer.cancel();
  }
}
