import type { System, Timer } from '@synod/runtime';
import type { PromiseStart } from '@synod/statechart/internal/host';
import { attached } from '../../shared/attached.ts';
import type { RowView } from '../context.ts';
import { Slots } from '../slots.ts';

/** A call that ignores its abort keeps its turn for this many milliseconds. It may never end. */
const ABORTED_MS = 30_000;

/** A call that waits for this many milliseconds is logged. */
const LONG_WAIT_MS = 60_000;

/** The limits belong to the system, because a call may outlive a reload of its kind. */
const limitsOn = attached('promiseLimits', (system: System) => {
  const timers = new Set<Timer>();
  void system.closed.then(() => {
    for (const timer of timers) timer.cancel();
  });
  return { timers, byName: new Map<string, { readonly slots: Slots; readonly holders: Set<{ label: string }> }>() };
});

/** Waits until a promise may call its function. Returns the function that ends its turn. */
export async function takeTurn(
  { host, label }: RowView,
  { actor: { src }, args: { signal } }: PromiseStart,
  concurrency: number,
): Promise<() => void> {
  const { system, name, clock, warn } = host.context;
  const { byName, timers } = limitsOn(system);
  const key = `${name} ${concurrency} ${src}`;
  const limit = byName.get(key) ?? { slots: new Slots(concurrency), holders: new Set() };
  byName.set(key, limit);
  const complain = () => {
    const [oldest] = limit.holders;
    const text = `Promises "${src}" have waited a minute for their turn. The oldest call is that of ${oldest?.label}; give it a deadline, or raise concurrency.`;
    if (!signal.aborted) warn('ENTITY_PROMISE_QUEUED', text);
  };
  let timer = clock.setTimer(complain, LONG_WAIT_MS);
  const cancel = () => timers.delete(timer) && timer.cancel();
  timers.add(timer);
  await limit.slots.acquire();
  cancel();
  const holder = { label };
  const release = () => {
    cancel();
    signal.removeEventListener('abort', expire);
    if (limit.holders.delete(holder)) limit.slots.release();
  };
  const expire = () => {
    timer = clock.setTimer(release, ABORTED_MS);
    timers.add(timer);
  };
  limit.holders.add(holder);
  signal.addEventListener('abort', expire);
  return release;
}
