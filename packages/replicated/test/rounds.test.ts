import { createVirtualClock } from '@synod/runtime';
import { describe, expect, it } from 'vitest';
import { BatchScheduler } from '../src/rounds.ts';

function create() {
  const clock = createVirtualClock();
  const rounds = new BatchScheduler(clock, { many: 5, patienceMs: 100 });
  const answers = new Map<string, () => void>();
  const add = async (...messages: (readonly [name: string, size: number])[]) => {
    for (const [name, size] of messages) {
      rounds.add({ size: () => size, send: () => new Promise((resolve) => answers.set(name, resolve)) });
      for (let request = 0; request < size; request++) rounds.count();
    }
    await clock.advance(0);
  };
  const answer = async (name: string) => {
    answers.get(name)?.();
    await clock.advance(0);
  };
  return { clock, add, answer, sent: () => [...answers.keys()] };
}

it('a small round does not delay the next one', async () => {
  const { add, sent } = create();
  await add(['a', 4]);
  await add(['b', 1]);
  expect(sent()).toEqual(['a', 'b']);
});

it('a large round across groups delays the next one until most of its requests are answered', async () => {
  const { add, answer, sent } = create();
  await add(['a', 3], ['b', 3], ['slow', 2]);
  await add(['next', 1]);
  await answer('a');
  expect(sent()).not.toContain('next');
  await answer('b');
  expect(sent()).toContain('next');
});

it('an unanswered round delays the next one only until a timeout', async () => {
  const { clock, add, sent } = create();
  await add(['lost', 8]);
  await add(['next', 1]);
  await clock.advance(99);
  expect(sent()).toEqual(['lost']);
  await clock.advance(1);
  expect(sent()).toEqual(['lost', 'next']);
});

describe('the next round', () => {
  /** Sends a round of batches with these sizes, queues one more request, and answers the round after `ms`. */
  async function after(sizes: readonly number[], ms: number) {
    const made = create();
    await made.add(...sizes.map((size, at) => [`${at}`, size] as const));
    await made.add(['next', 1]);
    await made.clock.advance(ms);
    for (const at of sizes.keys()) await made.answer(`${at}`);
    return made;
  }

  it('waits after a round of small batches, until most of their clients send a new request', async () => {
    const { add, sent } = await after([5, 5], 4);
    await add(['some', 8]);
    expect(sent()).not.toContain('next');
    await add(['most', 1]);
    expect(sent()).toEqual(['0', '1', 'next', 'some', 'most']);
  });

  it.each([
    [4, 4],
    [50, 10],
  ])('after a round of %i ms waits at most %i ms for more requests', async (tookMs, lingerMs) => {
    const { clock, sent } = await after([5, 5], tookMs);
    await clock.advance(lingerMs - 1);
    expect(sent()).not.toContain('next');
    await clock.advance(1);
    expect(sent()).toContain('next');
  });

  it('waits for more requests with one group too', async () => {
    expect((await after([10], 4)).sent()).not.toContain('next');
  });

  it.each([
    ['a full message', [32]],
    ['full messages', [32, 32]],
    ['a few requests', [4]],
  ])('does not wait for more requests after %s', async (_, sizes) => {
    expect((await after(sizes, 4)).sent()).toContain('next');
  });

  it('of a lone client never waits, even after many requests at once', async () => {
    const { clock, add, answer, sent } = create();
    for (const [at, size] of [10, 1, 20, 6, 1].entries()) {
      await add([`${at}`, size]);
      expect(sent()).toContain(`${at}`);
      await clock.advance(4);
      await answer(`${at}`);
    }
  });

  it('keeps waiting for clients that a linger has brought into one round', async () => {
    const { clock, add, answer, sent } = await after([10], 4);
    await add(['rest', 9]);
    await clock.advance(4);
    for (const name of ['next', 'rest']) await answer(name);
    await add(['first', 1]);
    expect(sent()).toEqual(['0', 'next', 'rest']);
  });
});
