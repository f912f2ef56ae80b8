/** @module-tag slow */

import { nodeOf } from '@synod/protocol';
import { durableChanges } from '@synod/protocol/internal/host';
import { createMemoryStorage, createVirtualClock, type LogEntry, type Storage } from '@synod/runtime';
import { MemoryNodes } from '@synod/test-support/memory-nodes';
import { VirtualTime } from '@synod/test-support/virtual-time';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { coordinate, type RecoverGroupsOptions, recoverGroups, replicate, type StateMachine } from '../src/index.ts';

type List = StateMachine<readonly string[], string, number>;
const list: List = { initial: [], apply: (items, item, index) => [[...items, item], index] };
const GROUPS = ['coordination', 'replicated'];
const LONG = { timeoutMs: 20_000 };

/** Nodes with a list and locks. Each node's name is one letter, and a string names several. */
class Site extends VirtualTime {
  readonly clock = createVirtualClock();
  /** The pairs of nodes, such as `ab`, whose messages are lost. */
  cuts: readonly string[] = [];
  readonly memory = new MemoryNodes({
    clock: this.clock,
    serialise: true,
    route: ({ from, to }, deliver) => {
      if (!this.cuts.includes([from, to].map(nodeOf).sort().join(''))) this.clock.setTimer(deliver, 1);
    },
  });
  readonly #nodes = new Map<string, Awaited<ReturnType<Site['open']>>>();
  #seed = 0;
  /** Lines of the form `NODE CODE TEXT`. */
  log = '';

  static async create(stateMachine = list): Promise<Site> {
    const site = new Site();
    onTestFinished(() => site.kill([...site.memory.systems.keys()].join('')));
    await site.start('abc', stateMachine, false);
    await site.add('a', 'first');
    await site.clock.advance(500);
    return site;
  }

  async open(name: string, stateMachine: List, join: boolean) {
    const log = ({ code, text }: LogEntry) => {
      this.log += `${name} ${code} ${text}\n`;
    };
    const system = await this.memory.start(name, { seed: ++this.#seed, log });
    const group = { system, clock: this.clock, join, peers: [...'abc'.replace(name, '')] };
    return { items: await replicate({ ...group, stateMachine }), locks: await coordinate({ ...group, leaseMs: 500 }) };
  }

  async start(names: string, stateMachine = list, join = true): Promise<void> {
    for (const name of names) this.#nodes.set(name, await this.open(name, stateMachine, join));
  }

  async kill(names: string): Promise<void> {
    for (const name of names) await this.memory.kill(name);
  }

  async wipe(names: string): Promise<void> {
    await this.kill(names);
    for (const name of names) this.memory.storages.delete(name);
  }

  /** Copies the disk of a. The result empties all disks, and puts the copy back. */
  async backUp(): Promise<() => Promise<void>> {
    const copies = await Promise.all(
      GROUPS.map(async (name) => [name, (await this.disk.recover(name)) ?? {}] as const),
    );
    return async () => {
      await this.wipe('abc');
      const disk = createMemoryStorage();
      await disk.open('a');
      for (const [name, fields] of copies)
        await disk.write(name, durableChanges(Object.keys(fields), {}, fields) ?? []);
      this.memory.storages.set('a', disk);
    };
  }

  async recover(options: Partial<RecoverGroupsOptions> = {}, name = 'a') {
    await this.kill(name);
    const system = await this.memory.start(name, {});
    const usual = { system, peers: [...'abc'.replace(name, '')], tokensAbove: 'clock', confirm: () => true } as const;
    return recoverGroups({ ...usual, ...options }).finally(() => this.kill(name));
  }

  async expectStopped(names: string): Promise<void> {
    const code = 'REPLICATED_GROUP_MISMATCH';
    for (const name of names) {
      const { items, locks } = this.node(name);
      for (const group of [items, locks]) expect(group.status()).toMatchObject({ leader: null, problem: { code } });
      await expect(this.add(name, 'refused')).rejects.toMatchObject({ code, definite: true });
      await expect(this.read(name)).rejects.toMatchObject({ code });
      await expect(this.settle(locks.lock('other', { timeoutMs: 1_000 }))).rejects.toThrow();
    }
  }

  /** Waits until all three nodes vote in both groups, and expects that each has `items`. */
  async expectHealthy(items: readonly string[]): Promise<void> {
    const groups = [...'abc'].flatMap((name) => Object.values(this.node(name)));
    await this.until(() => groups.every((group) => group.status().members.voters.length === 3));
    for (const name of 'abc') expect(await this.read(name)).toEqual(items);
    await this.token('healthy');
  }

  get disk(): Storage {
    return this.memory.storages.get('a') as Storage;
  }

  node = (name: string) => this.#nodes.get(name) ?? expect.fail(`${name} does not run`);
  add = (name: string, item: string) => this.settle(this.node(name).items.execute(item, LONG));
  read = (name: string) => this.settle(this.node(name).items.read((items) => items, LONG));
  token = async (lock = 'report') => (await this.settle(this.node('a').locks.lock(lock, LONG))).token;
}

it('founds all groups from one survivor, and its empty peers become voters', async () => {
  const site = await Site.create();
  await site.wipe('bc');
  const { groups } = await site.recover({ peers: ['b', 'd'] });
  expect(groups).toMatchObject(GROUPS.map((name) => ({ name, members: ['a', 'b', 'c'] })));
  await site.start('abd');
  await site.add('a', 'second');
  await site.clock.advance(3_000);
  await site.kill('a');
  await site.add('d', 'third');
  await site.settle(site.node('b').locks.lock('report', LONG));
  await site.start('a');
  expect(await site.read('a')).toEqual(['first', 'second', 'third']);
});

describe('a recovered group', () => {
  async function expectWaiting(site: Site, name: string): Promise<void> {
    const { items, locks } = site.node(name);
    const refusal = { code: expect.stringMatching(/^REPLICATED_(NO_LEADER|TIMEOUT)$/), definite: true };
    const writes = ['one', 'two'].map((item) => items.execute(item));
    const outcomes = await site.settle(Promise.allSettled([...writes, items.read(String), items.openSession()]));
    expect(outcomes).toMatchObject(Array(4).fill({ reason: refusal }));
    await expect(site.settle(locks.lock('report', { timeoutMs: 1_000 }))).rejects.toThrow();
  }

  it('serves nothing beside another one, or beside the former majority, even if they never meet', async () => {
    const site = await Site.create();
    site.cuts = ['ab', 'ac'];
    await site.recover();
    await site.start('a');
    await site.add('b', 'old');
    await expectWaiting(site, 'a');
    await site.kill('c');
    await site.recover({}, 'b');
    await site.start('b');
    for (const name of 'ab') await expectWaiting(site, name);
  });

  it('of five waits for three, also across restarts, and says whom to start', async () => {
    const site = await Site.create();
    await site.wipe('bc');
    await site.recover({ peers: [...'bcde'] });
    await site.start('ab');
    await site.until(() => site.node('b').items.status().members.voters.length === 2);
    await site.kill('ab');
    await site.start('ba');
    for (const name of 'ab') await expectWaiting(site, name);
    expect(site.node('a').items.status().problem?.message).toContain('Start c, d, e with join: true');
    await site.start('c');
    await site.until(() => !site.node('b').items.status().problem);
    expect(await site.read('b')).toEqual(['first']);
    await site.token();
  });

  it('serves alone without peers, and once its missing peers are removed', async () => {
    const site = await Site.create();
    await site.wipe('bc');
    await site.recover({ peers: [] });
    await site.start('a');
    await site.add('a', 'second');
    await site.recover();
    await site.start('a');
    await site.until(() => site.node('a').items.status().problem);
    await site.settle(site.node('a').items.changeMembers({ remove: ['b', 'c'] }));
    expect(await site.read('a')).toEqual(['first', 'second']);
  });
});

describe('a recovered node with a rival', () => {
  it.each(['abc', 'ab'])('stops if %s were recovered, and goes on when the others are empty', async (names) => {
    const site = await Site.create();
    await site.kill('abc');
    if (names === 'ab') await site.wipe('c');
    for (const name of names) await site.recover({}, name);
    await site.start('abc');
    await site.clock.advance(3_000);
    await site.expectStopped(names);
    expect(site.log).toMatch(/^a REPLICATED_GROUP_MISMATCH .*Keep one group, and let the other nodes join it empty/m);
    const isOwn = site.node('c').items.status().members.voters.includes('a');
    await site.wipe(isOwn ? 'b' : 'bc');
    await site.start(isOwn ? 'b' : 'bc');
    await site.expectHealthy(['first']);
  });

  it('stops beside the former majority, which keeps serving', async () => {
    const site = await Site.create();
    await site.recover();
    await site.start('a');
    for (const restarted of ['a', 'bc']) {
      await site.clock.advance(2_000);
      await site.expectStopped('a');
      await site.add('b', 'old');
      await site.kill(restarted);
      await site.start(restarted);
    }
    await site.wipe('a');
    await site.start('a');
    await site.expectHealthy(['first', 'old', 'old']);
  });

  it('remembers each rival across restarts, until it is empty', async () => {
    const site = await Site.create();
    for (const name of 'abc') await site.recover({}, name);
    await site.start('abc');
    await site.clock.advance(2_000);
    await site.wipe('bc');
    for (const emptied of 'bc') {
      await site.kill('a');
      await site.start('a');
      await site.expectStopped('a');
      await site.clock.advance(3_000);
      await site.expectStopped('a');
      await site.start(emptied);
    }
    await site.expectHealthy(['first']);
  });

  it('stops with the peer that has joined it, and loses its locks, when a rival comes later', async () => {
    const site = await Site.create();
    await site.wipe('c');
    for (const name of 'ab') await site.recover({}, name);
    await site.start('ac');
    await site.add('c', 'second');
    const lock = await site.settle(site.node('a').locks.lock('report', LONG));
    await site.clock.advance(3_000);
    await site.start('b');
    await site.clock.advance(3_000);
    await site.expectStopped('abc');
    expect(lock.signal.aborted).toBe(true);
    await site.wipe('b');
    await site.start('b');
    await site.expectHealthy(['first', 'second']);
  });

  it.each([false, true])('stops if an empty node has met both first (one after the other: %s)', async (inTurn) => {
    const site = await Site.create();
    await site.wipe('c');
    for (const name of 'ab') await site.recover({}, name);
    site.cuts = ['ab'];
    await site.start('ab');
    await site.clock.advance(1_000);
    if (inTurn) site.cuts = ['ab', 'bc'];
    await site.start('c');
    if (inTurn) {
      // b has recorded the disk of c, which has then joined a.
      await site.clock.advance(1_000);
      await site.kill('b');
      await site.memory.start('b', {});
      const stored = async (name: string) => (await site.memory.storages.get(name)?.recover('replicated')) ?? {};
      const { identity } = await stored('c');
      const before = await stored('b');
      const [last] = before.configurations as [object];
      const configurations = [{ ...last, learners: { 'replicated@a': null, 'replicated@c': identity } }];
      const changes = durableChanges(['configurations'], before, { configurations }) ?? [];
      await site.memory.storages.get('b')?.write('replicated', changes);
      await site.kill('b');
      await site.start('b');
    }
    await site.clock.advance(3_000);
    site.cuts = [];
    await site.clock.advance(3_000);
    await site.expectStopped('ab');
    expect(site.log).not.toContain('ACTOR_HALTED');
  });

  it('asks the former members if the recovery names no peers', async () => {
    const site = await Site.create();
    for (const name of 'aabc') await site.recover({ peers: [] }, name);
    await site.start('abc');
    await site.clock.advance(2_000);
    await site.expectStopped('abc');
  });

  it('is not stopped by lone former nodes, and logs that they have not joined', async () => {
    const site = await Site.create();
    await site.kill('bc');
    await site.recover({ peers: [...'bcde'] });
    await site.start('ade');
    for (const lone of 'bc') {
      expect(site.log).not.toContain('PEERS_MISSING');
      await site.start(lone);
      await site.clock.advance(16_000);
      await site.add('a', lone);
      await site.kill(lone);
    }
    expect(site.log.match(/^a REPLICATED_PEERS_MISSING "replicated" .* for b, c to join/gm)).toHaveLength(1);
  });

  it('is not stopped once its peers have joined', async () => {
    const site = await Site.create();
    await site.recover({ peers: ['d'] });
    await site.kill('bc');
    await site.start('ad');
    await site.clock.advance(3_000);
    await site.start('bc');
    await site.clock.advance(3_000);
    for (const name of 'adb') await site.add(name, name);
    expect(await site.read('a')).toEqual(['first', 'a', 'd']);
    expect(await site.read('c')).toEqual(['first', 'b']);
  });
});

it('shows the date from which the tokens continue', async () => {
  const site = await Site.create();
  const { warnings } = await site.recover();
  expect(warnings).toContainEqual(expect.stringMatching(/^Fencing tokens .* from the date \d{4}-\d\d-\d\dT/));
});

it('reuses no token, index or session when one backup is restored twice', async () => {
  const site = await Site.create();
  await site.token();
  const restore = await site.backUp();
  for (const _ of [1, 2]) {
    const clientId = await site.settle(site.node('a').items.openSession());
    const token = await site.token('other');
    const index = await site.add('a', 'lost');
    await site.clock.advance(1_000);
    await restore();
    await site.recover();
    await site.start('ab');
    expect(await site.token()).toBeGreaterThan(token);
    expect(await site.settle(site.node('a').items.openSession())).toBeGreaterThan(index);
    const late = site.node('a').items.execute('late', { session: { clientId, sequenceNum: 1, answeredBelow: 1 } });
    await expect(site.settle(late)).rejects.toMatchObject({ code: 'REPLICATED_SESSION_EXPIRED' });
    expect(await site.read('a')).toEqual(['first']);
  }
});

it("continues tokens above the operator's number when all disks are empty, and never lowers them", async () => {
  const site = await Site.create();
  await site.wipe('abc');
  await expect(site.recover()).rejects.toThrow('a has no data of any group');
  await site.recover({ peers: [], empty: GROUPS, tokensAbove: 5_000 });
  await site.start('a');
  expect(await site.token()).toBe(5_001);
  await site.recover({ peers: [], empty: GROUPS, tokensAbove: 0 });
  await site.start('a');
  expect(await site.token('other')).toBe(5_002);
});

it('keeps the data while the code cannot apply it, and keeps the required version', async () => {
  const newer = { ...list, version: 2 };
  const site = await Site.create(newer);
  await site.wipe('bc');
  await site.recover();
  for (const outdated of [list, { ...newer, apply: () => expect.fail('unknown command') }]) {
    await expect(site.start('a', outdated)).rejects.toMatchObject({ code: 'REPLICATED_CODE_OUTDATED' });
    await site.kill('a');
  }
  await site.start('ac', newer);
  expect(await site.read('a')).toEqual(['first']);
  await site.start('b');
  expect(await site.until(() => site.node('b').items.status().problem?.code)).toBe('REPLICATED_CODE_OUTDATED');
});

it.each([false, true])('survives a crash at each write (repeated: %s)', async (repeats) => {
  const site = await Site.create();
  const restore = await site.backUp();
  for (let writes = repeats ? 0 : 1, isDone = false; !isDone; writes++) {
    await restore();
    const write = site.disk.write.bind(site.disk);
    let left = writes;
    const failing = vi.spyOn(site.disk, 'write');
    failing.mockImplementation((...call) => (left-- > 0 ? write(...call) : Promise.reject(new Error('no power'))));
    const attempt = site.recover({ peers: [], tokensAbove: 100 }).then(() => site.start('a'));
    await attempt.catch((error) => expect(error.message).toContain('no power'));
    isDone = left >= 0;
    await site.kill('a');
    failing.mockRestore();
    if (repeats) await site.recover({ peers: [], tokensAbove: 100 });
    await site.start('a');
    expect([await site.read('a'), await site.token()]).toEqual([['first'], 101]);
  }
});

describe('changes nothing', () => {
  it('while a group runs', async () => {
    const system = (await Site.create()).memory.system('a');
    const recovery = recoverGroups({ system, peers: [], tokensAbove: 0, confirm: () => true });
    await expect(recovery).rejects.toMatchObject({ code: 'NAME_TAKEN' });
  });

  it('without a confirmation, or with an invalid option', async () => {
    const site = await Site.create();
    await site.kill('a');
    const write = vi.spyOn(site.disk, 'write');
    const refusals = {
      REPLICATED_RECOVERY_REFUSED: [{ confirm: () => false }, { confirm: () => 'no' }, { cluster: 'staging' }],
      OPTION_INVALID: [{ confirm: true }, { tokensAbove: undefined }, { tokensAbove: 2 ** 50 }, { peers: 'b' }],
      OPTION_UNKNOWN: [{ clustr: 'staging' }],
      PEERS_INVALID: [{ peers: ['a'] }],
    };
    for (const [code, cases] of Object.entries(refusals))
      for (const options of cases) await expect(site.recover(options as never)).rejects.toMatchObject({ code });
    expect(write).not.toHaveBeenCalled();
  });
});
