import { expect, it } from 'vitest';
import { Journal } from '../../src/local/journal.ts';
import { Scheduler } from '../../src/scheduler.ts';

function openJournal() {
  const writes: string[][] = [];
  const timers = new Set<() => void>();
  const setTimer = (fire: () => void) => {
    timers.add(fire);
    return { cancel: () => timers.delete(fire) };
  };
  const runtime = { clock: { setTimer }, later: queueMicrotask } as never;
  const table = { write: async (changes: [string][]) => writes.push(changes.map(([key]) => key)) } as never;
  return { writes, timers, journal: new Journal(table, runtime, new Scheduler(runtime, () => false)) };
}

it('a change for which nothing waits joins the next write', async () => {
  const { journal, writes, timers } = openJournal();
  journal.set('end', 0);
  await new Promise(setImmediate);
  journal.set('decision', 0);
  await journal.settled();
  expect([writes, timers.size]).toEqual([[['end', 'decision']], 0]);
});

it('a change for which nothing waits is written by a timer if no other follows', async () => {
  const { journal, writes, timers } = openJournal();
  journal.set('end', 0);
  for (const fire of timers) fire();
  await expect.poll(() => writes).toEqual([['end']]);
});
