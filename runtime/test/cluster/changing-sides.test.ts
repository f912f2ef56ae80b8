/** @module-tag exhaustive */

import { swim } from '@synod/machines/swim';
import { nextRandom } from '@synod/protocol';
import { seedFrom } from '@synod/statechart/internal';
import { describe, expect, it } from 'vitest';
import type { SplitBrainStrategy } from '../../src/cluster/split-brain.ts';
import type { Node } from './support.ts';
import { cluster, names, network } from './swim-network.ts';

const MAJORITY = { strategy: 'keep-majority' } as const;
const QUORUM = { strategy: 'static-quorum', quorumSize: 3 } as const;

/**
 * Runs steps such as `crash a, wait 8, cut bc` on members with one-letter names, and returns the survivors.
 * Checks that they form one cluster, and that no death was announced while the member ran.
 */
async function survivors(members: string, steps: string, splitBrain: SplitBrainStrategy = MAJORITY): Promise<string> {
  const membership = swim({ seeds: [...members], gossip: { intervalMs: 600_000 } });
  const net = network({ splitBrain, membership, isLight: true });
  const running = new Map<string, Node>();
  const early: string[] = [];
  const lifeOf = (name: string) =>
    running.get(name)?.system.cluster.members.find(({ node }) => node === name)?.metadata.life;
  let seed = seedFrom(steps);
  const wait = (seconds: string | number) => net.clock.advance(Number(seconds) * 1_000);
  const start = async (name: string) => {
    const node = await net.start(name, { seed: seed++ });
    running.set(name, node);
    void node.system.closed.then(() => running.get(name) === node && running.delete(name));
    node.system.cluster.events$.subscribe((event) => {
      if (event.type === 'died' && event.member.metadata.life === lifeOf(event.member.node))
        early.push(`${name} announced the death of ${event.member.node}`);
    });
  };
  const actions = {
    wait,
    start,
    crash: (name: string) => running.get(name)?.system.kill(),
    leave: (side: string) => Promise.all([...[...side].map((name) => running.get(name)?.system.shutdown()), wait(2.5)]),
    cut: (side: string) => net.part([...side]),
    mute: (side: string) => net.cut((from, to) => side.includes(from) && !side.includes(to)),
    blackout: () => net.cut(() => true),
    heal: net.heal,
  };
  for (const name of members) await start(name).then(() => wait(0.7));
  do await wait(10);
  while ([...running.values()].some((node) => names(node).length < members.length));
  for (const step of steps.split(', ')) {
    const [action, argument] = step.split(' ') as [keyof typeof actions, string];
    await actions[action](argument);
  }
  await wait(90);
  const joined = [...running.values()].filter((node) => node.told().includes(`joined ${node.name}`));
  const side = joined.map(({ name }) => name).sort();
  expect(early).toEqual([]);
  for (const node of joined) expect(names(node), node.name).toEqual(side);
  return side.join('');
}

describe('while a split is undecided', () => {
  it.each([
    ['abc', 'crash a, wait 5, leave c', 'b'],
    ['abc', 'crash a, wait 34, leave c', 'b'],
    ['abc', 'crash a, wait 8, leave c, start c', 'bc'],
    ['abc', 'crash a, wait 8, crash c, wait 6, start c', 'bc'],
    ['abcd', 'cut cd, wait 5, leave b', 'a'],
    ['abcde', 'crash a, wait 5, leave cd, start c, start d, wait 10, crash e', 'bcd'],
  ])('a member of %s keeps counting for its side: %s', async (members, steps, expected) => {
    expect(await survivors(members, steps)).toBe(expected);
  });

  it.each([
    ['leave c, cut ab', 'ab'],
    ['mute ab, wait 5, leave c', 'de'],
    ['cut ab, wait 5, leave c, cut abc, start c', 'de'],
  ])('a member counts for one side at most: %s', async (steps, expected) => {
    expect(await survivors('abcde', steps)).toBe(expected);
  });

  it.each([0, 1, 2, 5])('a replacement after %i s does not exceed the size for a quorum', async (seconds) => {
    expect(await survivors('abcde', `crash e, wait ${seconds}, start f`, QUORUM)).toBe('abcdf');
  });

  it('a new member does not give a second side the quorum', async () => {
    expect(await survivors('abcde', 'cut abf, start f', QUORUM)).toBe('cde');
  });

  it.each([18.5, 19, 19.5, 19.7])('a cut that moves after %d s gives the new losers time to stop', async (seconds) => {
    expect(await survivors('abcde', `cut de, wait ${seconds}, cut ab`)).toBe('cde');
  });
});

it('the last member continues when all others leave at once', async () => {
  const { clock, nodes } = await cluster(12, { splitBrain: MAJORITY, isLight: true });
  const last = nodes.pop() as Node;
  for (const { system } of nodes) void system.shutdown();
  await clock.advance(200);
  expect(names(last)).toEqual([last.name]);
  await clock.advance(60_000);
  expect(last.told()).not.toContain('downed');
});

it.each([0, 0.5, 1, 1.5])('a blackout shorter than stableAfterMs stops nobody (phase %d s)', async (phase) => {
  expect(await survivors('ab', `wait ${phase}, blackout, wait 19.5, heal`)).toBe('ab');
});

/** Draws faults that leave three of five members untouched. With `cutsAny`, cuts also separate those three. */
function drawSteps(seed: number, cutsAny: boolean) {
  let random = seedFrom(`steps ${seed}`);
  const draw = (count: number) => {
    const [value, next] = nextRandom(random);
    random = next;
    return Math.floor(value * count);
  };
  const core = [...'abcde'];
  const victims = [...core.splice(draw(5), 1), ...core.splice(draw(4), 1)];
  const stopped = new Set<string>();
  const steps = [...'fghij'].map((joiner) => {
    const kind = draw(6);
    const victim = victims[draw(2)] as string;
    if (kind === 0) return `start ${joiner}`;
    if (kind <= 2) return `cut ${victim}${cutsAny ? 'abcde'[draw(5)] : ''}`;
    if (stopped.delete(victim)) return `start ${victim}`;
    stopped.add(victim);
    return `${kind === 3 ? 'crash' : 'leave'} ${victim}`;
  });
  return { core, steps: steps.map((step) => `${step}, wait ${5 + draw(150) / 10}`).join(', ') };
}

describe.each(Array.from({ length: 8 }, (_, seed) => seed))('random faults of seed %i', (seed) => {
  const { core, steps } = drawSteps(seed, false);
  it(`spare an untouched majority: ${steps}`, async () => {
    expect([...(await survivors('abcde', steps))]).toEqual(expect.arrayContaining(core));
  });

  const moving = drawSteps(seed, true).steps;
  it(`leave one side at most: ${moving}`, () => survivors('abcde', moving));
});
