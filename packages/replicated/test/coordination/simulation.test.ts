/** @module-tag slow */

import { upTo } from '@synod/protocol';
import { few } from '@synod/test-support/few';
import { expect, it, onTestFinished } from 'vitest';
import { mistakes } from './swarm/mistakes.ts';
import { FAULTS } from './swarm/plan.ts';
import { runSeed } from './swarm/run.ts';

// COORDINATION_SEEDS=17 repeats one seed; COORDINATION_SEEDS=1-1000 is a long run.
const [first = 0, last = first] = process.env.COORDINATION_SEEDS?.split('-').map(Number) ?? [];
const seeds = first > 0 ? upTo(last - first + 1).map((each) => first + each - 1) : few(upTo(25), 4);

const COVERED = [
  ...FAULTS,
  ...['envelope of loss', 'envelope of lost answers', 'envelope of late commands', 'envelope of late answers'],
  ...[
    'lock granted',
    'job granted',
    'actor granted',
    'answered by another run',
    'lease lost',
    'call failed',
    'time-out',
    'job blocked',
    'long outage',
  ],
  ...['served after healing', 'served without a minority'],
];

it('a name has one holder at a time, tokens rise, and every waiter is served, for every seed', {
  timeout: 0,
}, async () => {
  const covered = new Set<string>();
  for (const seed of seeds) {
    const { plan, violation, counts } = await runSeed(seed);
    const repeat = `COORDINATION_SEEDS=${seed} npm test -- coordination/simulation -t 'one holder'`;
    expect(violation, `${JSON.stringify(plan)}\nRepeat with: ${repeat}\n`).toBeUndefined();
    expect(Object.keys(counts), `seed ${seed}`).toContainEqual(expect.stringMatching(/ granted$/));
    for (const what of Object.keys(counts)) covered.add(what);
  }
  if (seeds.length >= 25) expect(COVERED.filter((what) => !covered.has(what))).toEqual([]);
});

const cases = few(mistakes, 2).map((each) => [each.mistake, each] as const);

it.for(cases)('the simulation finds that %s', async ([, { inject, violates, firstSeed = 1 }]) => {
  const mock = inject();
  onTestFinished(() => mock.mockRestore());
  for (let seed = firstSeed; seed < firstSeed + 400; seed++) {
    const { violation } = await runSeed(seed);
    if (violation) return expect(violation.property, violation.message).toBe(violates);
  }
  expect.unreachable('no seed finds the mistake');
});
