import { createVirtualClock, type SystemOptions } from '@synod/runtime';
import { internalsOf, setFromBackup } from '@synod/runtime/internal/hosting';
import { MemoryNodes } from '@synod/test-support/memory-nodes';
import { VirtualTime } from '@synod/test-support/virtual-time';
import { describe, expect, it, onTestFinished } from 'vitest';
import { coordinate, type Replicated, type ReplicateOptions, recoverGroups, replicate } from '../src/index.ts';

const stateMachine = { initial: 0, apply: (count: number): [number, number] => [count + 1, count + 1] };

/** Nodes with several counters. Each node's name is one letter, so a string is a list of nodes. */
class Site extends VirtualTime {
  readonly clock = createVirtualClock();
  readonly log: string[] = [];
  readonly memory = new MemoryNodes({
    clock: this.clock,
    route: (_, deliver) => void this.clock.setTimer(deliver, 1),
  });
  readonly #all: string;
  readonly #groups = new Map<string, Replicated<number, null, number>>();
  #starts = 0;

  constructor(all: string) {
    super();
    this.#all = all;
    onTestFinished(() => this.kill([...this.memory.systems.keys()].join('')));
  }

  group = (node: string, name: string) => this.#groups.get(`${node} ${name}`) as Replicated<number, null, number>;
  optionsOf = (node: string) => ({ system: this.memory.system(node), peers: [...this.#all.replace(node, '')] });

  /** The new count, or the message of the error. */
  count = (node: string, name: string) =>
    this.settle(
      this.group(node, name)
        .execute(null)
        .catch(({ message }) => message),
    );

  async boot(nodes: string, options: Partial<SystemOptions> = {}): Promise<void> {
    const log: SystemOptions['log'] = ({ code, text }) => void this.log.push(`${code} ${text}`);
    for (const node of nodes) await this.memory.start(node, { seed: ++this.#starts, log, ...options });
  }

  async open(nodes: string, name: string, options: Partial<ReplicateOptions<number, null, number>> = {}) {
    for (const node of nodes)
      this.#groups.set(`${node} ${name}`, await replicate({ ...this.optionsOf(node), name, stateMachine, ...options }));
  }

  /** Starts nodes with the group `first`, and lets them meet. */
  async start(nodes: string, options: Parameters<Site['open']>[2] = {}): Promise<void> {
    await this.boot(nodes);
    await this.open(nodes, 'first', options);
    await this.clock.advance(1_000);
  }

  async kill(nodes: string): Promise<void> {
    for (const node of nodes) await this.memory.kill(node);
  }

  async wipe(nodes: string): Promise<void> {
    await this.kill(nodes);
    for (const node of nodes) this.memory.storages.delete(node);
  }

  /** Stops nodes, and calls `change` with a system on each disk. */
  async edit(nodes: string, change: (options: ReturnType<Site['optionsOf']>) => Promise<unknown>): Promise<void> {
    await this.kill(nodes);
    await this.boot(nodes);
    for (const node of nodes) await this.settle(change(this.optionsOf(node)));
    await this.kill(nodes);
  }
}

async function foundedSite(all = 'abc'): Promise<Site> {
  const site = new Site(all);
  await site.start(all);
  expect(await site.count('a', 'first')).toBe(1);
  return site;
}

/** a and b have founded the group `later` while c was dead. */
async function siteWithLaterGroup(): Promise<Site> {
  const site = await foundedSite();
  await site.kill('c');
  await site.open('ab', 'later');
  expect(await site.count('a', 'later')).toBe(1);
  return site;
}

const waitsFor = (nodes: string) => expect.stringContaining(`Start ${nodes},`);

describe('a later group', () => {
  it('needs only a majority, and reaches the dead node when that returns', async () => {
    const site = await siteWithLaterGroup();
    await site.start('c');
    await site.open('c', 'later');
    expect(await site.count('c', 'later')).toBe(2);
    await site.kill('a');
    expect(await site.count('c', 'later')).toBe(3);
    expect(site.log).toEqual([]);
  });

  it('is founded after a restart of the majority, even before the first group is opened', async () => {
    const site = await foundedSite('abcde');
    await site.kill('abcde');
    await site.boot('bde');
    await site.open('bde', 'later');
    expect(await site.count('d', 'later')).toBe(1);
  });

  it('is founded once the cluster is, although the last node never opens it', async () => {
    const site = new Site('abc');
    await site.start('ab');
    await site.open('ab', 'later');
    expect(await site.count('a', 'later')).toEqual(waitsFor('c'));
    await site.start('c');
    expect(await site.count('a', 'later')).toBe(1);
  });

  it('needs no further rules', async () => {
    const site = new Site('abc');
    await site.boot('abc', { rules: { '*': ['first', 'first.hashes', 'later', 'later.hashes'] } });
    await site.open('abc', 'first');
    await site.count('a', 'first');
    await site.kill('c');
    await site.open('ab', 'later');
    expect([await site.count('a', 'later'), site.log]).toEqual([1, []]);
  });

  it.each([true, false])('counts replaced disks once they have met all nodes, with join: %s', async (join) => {
    const site = await foundedSite();
    for (const node of 'abc') {
      await site.wipe(node);
      await site.start(node, { join });
      await site.clock.advance(2_000);
    }
    await site.kill('a');
    await site.open('bc', 'later');
    expect(await site.count('b', 'later')).toBe(1);
  });

  it('counts a new member, but takes no outdated list of peers for the cluster', async () => {
    const site = await foundedSite();
    await site.start('d', { join: true, peers: [] });
    await site.settle(site.group('a', 'first').changeMembers({ add: ['d'], remove: ['c'] }));
    await site.clock.advance(1_000);
    await site.kill('c');
    await site.open('ab', 'outdated');
    expect(await site.count('a', 'outdated')).toEqual(waitsFor('c'));
    await site.kill('a');
    await site.open('b', 'later', { peers: ['a', 'd'] });
    await site.open('d', 'later', { peers: ['a', 'b'] });
    expect(await site.count('d', 'later')).toBe(1);
  });
});

describe('no rival of a later group is founded by the node that has missed it, and a founder', () => {
  async function expectNoRival(site: Site): Promise<void> {
    await site.open('bc', 'later');
    await site.clock.advance(20_000);
    expect([await site.count('b', 'later'), await site.count('c', 'later')]).toEqual([waitsFor('a'), waitsFor('a')]);
    await site.start('a');
    await site.open('a', 'later');
    expect(await site.count('c', 'later')).toBe(2);
  }

  it('whose new disk has not met the other founder', async () => {
    const site = await siteWithLaterGroup();
    await site.kill('a');
    await site.wipe('b');
    await site.start('bc');
    await expectNoRival(site);
  });

  it('whose new disk has met all nodes, and votes in the first group', async () => {
    const site = await siteWithLaterGroup();
    await site.wipe('b');
    await site.start('bc');
    await site.clock.advance(3_000);
    await site.kill('ab');
    await site.start('b');
    expect(await site.count('b', 'first')).toBe(2);
    await expectNoRival(site);
  });

  it('that has erased the group', async () => {
    const site = await siteWithLaterGroup();
    await site.kill('a');
    await site.edit('b', ({ system }) => system.storage.erase('later'));
    await site.start('bc');
    await expectNoRival(site);
  });
});

describe('a disk that may have forgotten a group waits for all founders', () => {
  it.each([
    ['a backup', ({ system }) => setFromBackup(internalsOf(system).host.storage, true)],
    ['a recovered one', (options) => recoverGroups({ ...options, tokensAbove: 0, confirm: () => true })],
  ] as const satisfies [string, Parameters<Site['edit']>[1]][])('%s', async (_, change) => {
    const site = await foundedSite();
    await site.kill('ac');
    await site.edit('b', change);
    await site.boot('bc');
    await site.open('bc', 'later');
    expect(await site.count('b', 'later')).toEqual(waitsFor('a'));
  });
});

describe('a disk without a record of its cluster, as 0.9.0 has written it,', () => {
  const downgrade = (site: Site) => site.edit('abc', ({ system }) => system.storage.erase('$cluster'));

  it('counts if it has founded its groups', async () => {
    const site = await foundedSite();
    await downgrade(site);
    await site.boot('bc');
    await site.open('bc', 'later');
    expect(await site.count('b', 'later')).toBe(1);
  });

  it.each([true, false])('counts as a replacement only once it has met all nodes, with join: %s', async (join) => {
    const site = await foundedSite();
    await site.wipe('b');
    await site.start('b', { join });
    await site.clock.advance(2_000);
    await downgrade(site);
    await site.start('bc');
    await site.open('bc', 'later');
    expect(await site.count('b', 'later')).toEqual(waitsFor('a'));
    await site.start('a');
    expect(await site.count('b', 'later')).toBe(1);
  });
});

describe('whatever waits for a node names it', () => {
  it('before the cluster is founded, while a patient request goes on waiting', async () => {
    const site = new Site('abc');
    await site.start('ab');
    const patient = site.group('a', 'first').execute(null, { timeoutMs: 60_000 });
    const locks = await coordinate(site.optionsOf('a'));
    await coordinate(site.optionsOf('b'));
    await expect(site.settle(locks.lock('report', { timeoutMs: 200 }))).rejects.toMatchObject({
      code: 'LOCK_TIMEOUT',
      message: waitsFor('c'),
    });
    void locks.elect('job', () => {}).catch(() => {});
    await site.clock.advance(20_000);
    const problem = { code: 'REPLICATED_NO_LEADER', message: waitsFor('c') };
    expect([site.group('a', 'first').status().problem, locks.status().problem]).toEqual([problem, problem]);
    expect(site.log).toContainEqual(expect.stringMatching(/^COORDINATION_WAITING .*"job".* Start c,/));
    await expect(site.settle(site.group('b', 'first').read(() => {}))).rejects.toMatchObject(problem);
    await site.start('c');
    expect([await site.settle(patient), site.group('a', 'first').status().problem]).toEqual([1, undefined]);
  });

  it('without a majority', async () => {
    const site = await foundedSite('abcde');
    await site.kill('bde');
    const silent = expect.stringContaining('no vote from b, d, e;');
    expect([await site.count('a', 'first'), await site.count('c', 'first')]).toEqual([silent, silent]);
    expect(site.group('c', 'first').status().problem?.message).toEqual(silent);
  });
});
