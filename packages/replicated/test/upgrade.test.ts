/** @module-tag exhaustive */
/** @module-tag upgrade */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import * as runtime from '@synod/runtime';
import { emptyDirectory } from '@synod/test-support/command/synod';
import {
  importOld,
  LAST_RELEASE,
  NEEDS_LAST_BUILD,
  OLD_RELEASES,
  type OldRelease,
  releasesFrom,
} from '@synod/test-support/old-build';
import { NEEDS_REFUSED_RELEASE, REFUSED_RELEASE, requireRefused } from '@synod/test-support/refused-release';
import { releasedData } from '@synod/test-support/released-data';
import * as v from 'valibot';
import { describe, expect, it, onTestFinished } from 'vitest';
import { coordinate, recoverGroups, replicate, type StateMachine } from '../src/index.ts';
import { namesIn, waitingList } from './waiting-list.ts';

const NEW_BUILD = { ...runtime, coordinate, recoverGroups, replicate };
type Build = typeof NEW_BUILD;

const NODES = ['a', 'b', 'c'];
const PATIENT = { timeoutMs: 60_000 };
/** Numbers of the list. There are enough that the first are in a snapshot, and the last in the log. */
const NUMBERS = [...Array(60).keys()];

/** Each command appends a number, and is answered with the new length. */
const list: StateMachine<readonly number[], number, number> = {
  initial: [],
  apply: (numbers, next) => [[...numbers, next], numbers.length + 1],
};

/** A schema that turns euros into cents. */
const command = v.pipe(
  v.number(),
  v.transform((euros) => 100 * euros),
);

const load = async (release: OldRelease): Promise<Build> => ({
  ...(await importOld(release, 'runtime/dist/index.js')),
  ...(await importOld(release, 'packages/replicated/dist/index.js')),
});

/** Starts a node with a group of `replicate` and one of `coordinate`. */
async function startNode(build: Build, home: string, node: string, transport: runtime.Transport) {
  const storage = build.createLmdbStorage({ cluster: 'groups', directory: join(home, node) });
  const system = await build.createSystem({ node, transport, storage, log: false });
  const kill = () => system.kill().then(() => storage.close());
  onTestFinished(kill);
  const group = { system, peers: NODES.filter((each) => each !== node), raft: { snapshotBytes: 1_024 } };
  const [numbers, locks] = await Promise.all([
    build.replicate({ ...group, stateMachine: list }),
    build.coordinate({ ...group, leaseMs: 2_000 }),
  ]);
  return { system, kill, numbers, locks, read: () => numbers.read((all) => all, PATIENT) };
}

type Node = Awaited<ReturnType<typeof startNode>>;

/** Starts all nodes on a network in memory, so that no address gets into their data. */
function startAll(build: Build, home: string) {
  const network = build.createMemoryNetwork();
  return Promise.all(NODES.map((node) => startNode(build, home, node, network.transport()))) as Promise<
    [Node, Node, Node]
  >;
}

describe.each(OLD_RELEASES)('groups that $version stored', (release) => {
  const stored = () =>
    releasedData(new URL(`released/${release.version}/groups.tar.br`, import.meta.url), async (directory) => {
      const old = await load(release);
      let token = 0;
      // The nodes start twice, because each start gives a disk a new identity. They are killed with the lock held.
      for (const numbers of [NUMBERS.slice(0, 30), NUMBERS.slice(30)]) {
        const nodes = await startAll(old, directory);
        for (const number of numbers) await nodes[0].numbers.execute(number, PATIENT);
        ({ token } = await nodes[0].locks.lock('account', PATIENT));
        await Promise.all(nodes.map(({ read }) => read()));
        await Promise.all(nodes.map(({ kill }) => kill()));
      }
      return { token };
    });

  it('have their state, and grant a lock with a higher token', async () => {
    const { directory, notes } = await stored();
    const nodes = await startAll(NEW_BUILD, directory);
    for (const { read } of nodes) expect(await read()).toEqual(NUMBERS);
    expect(await nodes[1].numbers.execute(-1, PATIENT)).toBe(NUMBERS.length + 1);
    expect((await nodes[2].locks.lock('account', PATIENT)).token).toBeGreaterThan(notes.token);
  });

  it('are recovered from one disk', async () => {
    const { directory } = await stored();
    for (const node of ['b', 'c']) await rm(join(directory, node), { recursive: true });
    const storage = runtime.createLmdbStorage({ cluster: 'groups', directory: join(directory, 'a') });
    const system = await runtime.createSystem({ node: 'a', storage });
    await recoverGroups({ system, peers: ['b', 'c'], tokensAbove: 1_000, confirm: () => true });
    await system.shutdown();
    const [, emptied] = await startAll(NEW_BUILD, directory);
    expect(await emptied.read()).toEqual(NUMBERS);
    expect((await emptied.locks.lock('other', PATIENT)).token).toBeGreaterThan(1_000);
  });

  it('know the disks of their members, so a majority of empty disks founds no new group', async () => {
    const { directory } = await stored();
    for (const node of ['b', 'c']) await rm(join(directory, node), { recursive: true });
    const [, emptied] = await startAll(NEW_BUILD, directory);
    await expect(emptied.numbers.execute(-1, { timeoutMs: 3_000 })).rejects.toMatchObject({ definite: true });
    expect(emptied.numbers.status().leader).toBeNull();
  });
});

it.for(releasesFrom('0.6.0'))(
  'commands that a schema has changed under $version are not changed again',
  async (release) => {
    async function start(build: Build, directory: string) {
      const storage = build.createLmdbStorage({ cluster: 'till', directory });
      const system = await build.createSystem({ node: 'a', storage, log: false });
      const kill = () => system.kill().then(() => storage.close());
      onTestFinished(kill);
      return {
        kill,
        till: await build.replicate({ system, peers: [], stateMachine: { ...list, command }, ...PATIENT }),
      };
    }
    const archive = new URL(`released/${release.version}/schema.tar.br`, import.meta.url);
    const { directory } = await releasedData(archive, async (directory) => {
      const { till, kill } = await start(await load(release), directory);
      for (const euros of [1, 2]) await till.execute(euros);
      await kill();
    });
    const { till } = await start(NEW_BUILD, directory);
    await till.execute(3);
    expect(await till.read((all) => all)).toEqual([100, 200, 300]);
  },
);

describe.each(releasesFrom('0.8.0'))('a node that $version stored', (release) => {
  async function open(build: Build, directory: string) {
    const storage = build.createLmdbStorage({ cluster: 'queue', directory });
    const system = await build.createSystem({ node: 'a', storage, log: false });
    const kill = () => system.kill().then(() => storage.close());
    onTestFinished(kill);
    const raft = { snapshotBytes: 1_024 };
    return {
      system,
      kill,
      start: () => build.replicate({ system, peers: [], raft, stateMachine: waitingList(), ...PATIENT }),
    };
  }

  /** A queue whose snapshot has shared objects. If `isRecovered`, a recovery was ordered, but not carried out. */
  const stored = (isRecovered: boolean) =>
    releasedData(
      new URL(`released/${release.version}/${isRecovered ? 'recovered' : 'queue'}.tar.br`, import.meta.url),
      async (directory) => {
        const old = await load(release);
        const { start, kill } = await open(old, directory);
        const queue = await start();
        for (const name of ['ann', 'bob', 'cy']) await queue.execute({ wait: name });
        for (const _ of NUMBERS) await queue.execute({});
        await kill();
        if (!isRecovered) return;
        const stopped = await open(old, directory);
        await old.recoverGroups({ system: stopped.system, peers: [], tokensAbove: 0, confirm: () => true });
        await stopped.kill();
      },
    );

  it.each([false, true])('keeps the shared objects of its snapshot; recovered: %s', async (isRecovered) => {
    const { directory } = await stored(isRecovered);
    const queue = await (await open(NEW_BUILD, directory)).start();
    await queue.execute({ cancel: 'ann' });
    expect(await queue.read(namesIn)).toEqual(['bob', 'cy']);
  });

  if (release === REFUSED_RELEASE)
    it('is refused by that release once this one has opened it', NEEDS_REFUSED_RELEASE, async () => {
      const { directory } = await stored(false);
      await (await open(NEW_BUILD, directory)).kill();
      const old = requireRefused('runtime/src/index.ts');
      await expect(open(old, directory)).rejects.toMatchObject({ code: 'STORAGE_VERSION' });
    });
});

describe.each(releasesFrom('0.9.0'))('the log of a replica of $version', (release) => {
  /** This code gives the stored commands another state. */
  const doubling: typeof list = { ...list, apply: (numbers, next) => [[...numbers, 2 * next], numbers.length + 1] };

  async function withList<T>(build: Build, directory: string, stateMachine: typeof list, use: Use<T>): Promise<T> {
    const storage = build.createLmdbStorage({ cluster: 'list', directory });
    const system = await build.createSystem({ node: 'a', storage, log: false });
    try {
      return await use(await build.replicate({ system, peers: [], stateMachine, ...PATIENT }), system);
    } finally {
      await system.kill().then(() => storage.close());
    }
  }
  type Use<T> = (numbers: Node['numbers'], system: runtime.System) => Promise<T>;
  const read: Use<readonly number[]> = (numbers) => numbers.read((all) => all);

  const stored = (end: 'crashed' | 'stopped') =>
    releasedData(new URL(`released/${release.version}/${end}.tar.br`, import.meta.url), async (directory) =>
      withList(await load(release), directory, list, async (numbers, system) => {
        for (const number of [1, 2, 3]) await numbers.execute(number);
        if (end === 'stopped') await system.shutdown();
      }),
    );

  it('has the hash of its state after a crash, so that other code is refused', async () => {
    const { directory } = await stored('crashed');
    const refusal = { code: 'REPLICATED_REPLAY_DIFFERS' };
    await expect(withList(NEW_BUILD, directory, doubling, read)).rejects.toMatchObject(refusal);
    expect(await withList(NEW_BUILD, directory, list, read)).toEqual([1, 2, 3]);
  });

  it('opens after a crash with an apply that reads the clock, which only new commands may not', async () => {
    const { directory } = await stored('crashed');
    const timed: typeof list = { ...list, apply: (...args) => (Date.now() > 0 ? list : doubling).apply(...args) };
    await withList(NEW_BUILD, directory, timed, async (numbers, system) => {
      await expect(numbers.execute(4)).rejects.toMatchObject({ code: 'REPLICATED_COMMAND_FAILED' });
      expect(await read(numbers, system)).toEqual([1, 2, 3]);
    });
  });

  it('has its final state after a shutdown, which other code keeps', async () => {
    const { directory } = await stored('stopped');
    expect(await withList(NEW_BUILD, directory, doubling, read)).toEqual([1, 2, 3]);
  });
});

it(`groups go on while their nodes go from ${LAST_RELEASE.version} to this release`, NEEDS_LAST_BUILD, async () => {
  const [old, home] = await Promise.all([load(LAST_RELEASE), emptyDirectory()]);
  const urls = new Map<string, string | undefined>();
  async function start(build: Build, node: string) {
    const peers = (peer: string) => urls.get(peer);
    const transport = build.createWebSocketTransport({ cluster: 'groups', peers, backoff: { maxMs: 100 } });
    const started = await startNode(build, home, node, transport);
    urls.set(node, transport.url);
    return started;
  }
  const nodes = await Promise.all(NODES.map((node) => start(old, node)));
  const written: number[] = [];
  let lastToken = 0;
  for (const [at, name] of NODES.entries()) {
    await nodes[at]?.system.shutdown();
    await nodes[at]?.kill();
    nodes[at] = await start(NEW_BUILD, name);
    for (const { numbers, locks } of nodes) {
      for (const next of NUMBERS.slice(0, 8)) expect(await numbers.execute(next, PATIENT)).toBe(written.push(next));
      const lock = await locks.lock('account', PATIENT);
      expect(lock.token).toBeGreaterThan(lastToken);
      lastToken = lock.token;
      await lock.release();
    }
    for (const { read } of nodes) expect(await read()).toEqual(written);
  }
});
