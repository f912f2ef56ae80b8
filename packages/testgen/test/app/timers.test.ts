/** @module-tag exhaustive */

import { streamOf } from '@synod/protocol';
import { expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { type AppProperty, createSubject, searchMachine } from '../../src/index.ts';

/** Three chains of random delays. The first starts at once, and the others at their events. */
function randomChains(seed: number) {
  const random = streamOf(seed);
  const after = (target: string) => ({ after: { [random.integer(1, 5)]: target } });
  const chain = (initial: string, type: string) => ({
    initial,
    states: { a: { on: { [type]: 'b' } }, b: after('c'), c: after('d'), d: {} },
  });
  return createMachine({
    type: 'parallel',
    states: { x: chain('b', 'X'), y: chain('a', 'Y'), z: chain('a', random.pick(['Y', 'Z'])) },
  });
}

const nameOf = (value: unknown) => ['x', 'y', 'z'].map((key) => Object(value)[key]).join('');
const names = [...'bcd'].flatMap((x) => [...'abcd'].flatMap((y) => [...'abcd'].map((z) => x + y + z)));
const properties = names.map(
  (name): AppProperty => ({ name, kind: 'always', holds: ({ value }) => nameOf(value) !== name }),
);

it.each([1, 2, 3, 4, 5, 6, 7, 8])(
  'finds every state of a search by single milliseconds, and XState repeats each: seed %i',
  async (seed) => {
    const machine = randomChains(seed);
    const subject = createSubject(machine);
    const worlds = new Map([['', subject.start(undefined).world]]);
    for (const from of worlds.values())
      for (const stimulus of [{ wait: 1 }, { send: { type: 'Y' } }, { send: { type: 'Z' } }]) {
        const { world } = subject.step(from, stimulus);
        worlds.set(world.key, world);
      }
    const { failures, gaps } = await searchMachine(machine, { maxSeconds: 60, properties });
    expect(gaps).toEqual([]);
    expect(failures.map(({ property }) => property)).toEqual(
      expect.arrayContaining([...worlds.values()].map(({ value }) => nameOf(value))),
    );
  },
);

it.each([1, 2, 3])(
  'finds only runs that XState repeats if timers end while the node is down: seed %i',
  async (seed) => {
    const deploy = [{ address: 'chains@a', persist: true }];
    expect((await searchMachine(randomChains(seed), { maxSeconds: 60, properties, deploy })).gaps).toEqual([]);
  },
);
