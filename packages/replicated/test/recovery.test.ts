/** @module-tag slow */

import { durableChanges } from '@synod/protocol/internal/host';
import { createMemoryStorage, createVirtualClock, type Storage } from '@synod/runtime';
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
  readonly memory = new MemoryNodes({ clock: this.clock, serialise: true });
  readonly #nodes = new Map<string, Awaited<ReturnType<Site['open']>>>();
  #seed = 0;

  static async create(stateMachine = list): Promise<Site> {
    const site = new Site();
    onTestFinished(() => site.kill([...site.memory.systems.keys()].join('')));
    await site.start('abc', stateMachine, false);
    await site.add('a', 'first');
    await site.clock.advance(500);
    return site;
  }

  async open(name: string, stateMachine: List, join: boolean) {
    const system = await this.memory.start(name, { seed: ++this.#seed });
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

  async recover(options: Partial<RecoverGroupsOptions> = {}) {
    await this.kill('a');
    const system = await this.memory.start('a', {});
    const usual = { system, peers: ['b', 'c'], tokensAbove: 'clock', confirm: () => true } as const;
    return recoverGroups({ ...usual, ...options }).finally(() => this.kill('a'));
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

it('keeps a former majority and the new group apart', async () => {
  const site = await Site.create();
  await site.recover();
  await site.start('a');
  for (const restarted of ['a', 'bc']) {
    await site.clock.advance(2_000);
    await site.add('a', 'new');
    await site.add('b', 'old');
    await site.kill(restarted);
    await site.start(restarted);
  }
  expect(await site.read('a')).toEqual(['first', 'new', 'new']);
  expect(await site.read('c')).toEqual(['first', 'old', 'old']);
});

it('reuses no token, index or session when one backup is restored twice', async () => {
  const site = await Site.create();
  await site.token();
  const restore = await site.backUp();
  for (const _ of [1, 2]) {
    const clientId = await site.settle(site.node('a').items.openSession());
    const [token, index] = [await site.token('other'), await site.add('a', 'lost')];
    await site.clock.advance(1_000);
    await restore();
    await site.recover();
    await site.start('a');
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
  await site.recover({ empty: GROUPS, tokensAbove: 5_000 });
  await site.start('a');
  expect(await site.token()).toBe(5_001);
  await site.recover({ empty: GROUPS, tokensAbove: 0 });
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
  await site.start('a', newer);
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
    const attempt = site.recover({ tokensAbove: 100 }).then(() => site.start('a'));
    await attempt.catch((error) => expect(error.message).toContain('no power'));
    isDone = left >= 0;
    await site.kill('a');
    failing.mockRestore();
    if (repeats) await site.recover({ tokensAbove: 100 });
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
      OPTION_INVALID: [
        { confirm: true },
        { tokensAbove: undefined },
        { tokensAbove: 2 ** 50 },
        { peers: 'b' },
        { clustr: 'staging' },
      ],
      PEERS_INVALID: [{ peers: ['a'] }],
    };
    for (const [code, cases] of Object.entries(refusals))
      for (const options of cases) await expect(site.recover(options as never)).rejects.toMatchObject({ code });
    expect(write).not.toHaveBeenCalled();
  });
});
