import { nextRandom } from '@synod/protocol';
import { seedFrom } from '@synod/statechart/internal';
import { few } from '@synod/test-support/few';
import { take } from 'rxjs';
import { describe, expect, it } from 'vitest';
import { RUNS, STOPS } from './bank.mjs';
import { all, connectBank, newCounters, outcomeOf, soon, WAYS } from './support.ts';

const upTo = (length: number) => Array.from({ length }, (_, index) => index);

describe.each(few(Object.entries(WAYS), 4))('over %s', (_, start) => {
  /** Connects a client that drops the first message of each given type. */
  async function losing(...types: string[]) {
    const counters = newCounters();
    const left = new Set(types);
    const lose = ({ type }: { type: string }, way: string) => left.delete(type) || left.delete(`${type} ${way}`);
    const { call } = await connectBank(await start(counters), { local: false, retransmitMs: 3, lose });
    return { call, counters, allLost: () => soon(() => [...left]).toEqual([]) };
  }

  it.each(['Bind', 'Bound', 'Call', 'Result', 'Ack sent'])(
    'at most once: a call runs once if its %s is lost',
    async (type) => {
      const { call, counters, allLost } = await losing(type);
      expect(await call.deposit()).toBe(1);
      await allLost();
      expect([await call.deposit(), counters[RUNS]]).toEqual([2, 2]);
    },
  );

  it.each(['at-most-once', 'at-least-once'] as const)(
    '%s: a long call survives the loss of an Ack and a Probe',
    async (semantics) => {
      const { call, counters, allLost } = await losing('Ack received', 'Probe');
      const held = call.hold(undefined, { semantics });
      await allLost();
      expect(counters[RUNS]).toBe(1);
      await call.release();
      expect(await held).toBe('released');
    },
  );

  it.each([
    ['Call', 1],
    ['Result', 2],
  ])('at least once: a call returns if its %s is lost', async (type, runs) => {
    const { call, allLost } = await losing(type);
    expect(await call.deposit(undefined, { semantics: 'at-least-once' })).toBeGreaterThanOrEqual(runs);
    await allLost();
  });

  it.each([
    ['Call', 0],
    ['Result', 1],
  ])('maybe: a call fails if its %s is lost, and is not repeated', async (type, runs) => {
    const { call, counters, allLost } = await losing(type, 'Unknown');
    expect(await outcomeOf(call.deposit(undefined, { semantics: 'maybe' }))).toBe('OUTCOME_UNKNOWN maybe');
    expect(counters[RUNS]).toBe(runs);
    await allLost();
  });

  it('a stream is complete and in order despite the loss of its Call, an Item, a More and its Result', async () => {
    const { call, counters, allLost } = await losing('Call', 'Item', 'More', 'Result');
    expect(await all(call.count(100))).toEqual(upTo(100));
    expect(counters[RUNS]).toBe(1);
    await allLost();
  });

  it('an unsubscribed stream stops even if its Cancel is lost', async () => {
    const { call, counters, allLost } = await losing('Cancel');
    expect(await all(call.count(1e9).pipe(take(3)))).toEqual([0, 1, 2]);
    await soon(() => counters[STOPS]).toBe(1);
    await allLost();
  });

  it('calls run exactly once and a stream stays complete under 10 percent message loss', async () => {
    const counters = newCounters();
    let state = seedFrom('loss');
    const lose = () => {
      const [draw, next] = nextRandom(state);
      state = next;
      return draw < 0.1;
    };
    const { call } = await connectBank(await start(counters), { local: false, retransmitMs: 2, maxCalls: 8, lose });
    const [items, ...totals] = await Promise.all([all(call.burst(100)), ...upTo(60).map(() => call.deposit())]);
    expect(items).toEqual(upTo(100));
    expect([new Set(totals).size, counters[RUNS]]).toEqual([60, 60]);
  });
});
