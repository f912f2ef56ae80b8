/** @module-tag exhaustive */
/** @module-tag upgrade */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import * as runtime from '@synod/runtime';
import { emptyDirectory } from '@synod/test-support/command/synod';
import {
  describeBuilds,
  importOld,
  needsBuildOf,
  OLD_RELEASES,
  type OldRelease,
  releasesFrom,
} from '@synod/test-support/old-build';
import { releasedData } from '@synod/test-support/released-data';
import * as v from 'valibot';
import { describe, expect, it, onTestFinished } from 'vitest';
import { coordinate, recoverGroups, replicate, type StateMachine } from '../src/index.ts';
import { namesIn, waitingList } from './waiting-list.ts';

const NEW_BUILD = { ...runtime, coordinate, recoverGroups, replicate };
type Build = typeof NEW_BUILD;
type Log = false | ((entry: runtime.LogEntry) => void);

const NODES = ['a', 'b', 'c'];
const PATIENT = { timeoutMs: 60_000 };
const WAIT = { timeout: 60_000 };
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
async function startNode(build: Build, home: string, node: string, transport: runtime.Transport, log: Log = false) {
  const storage = build.createLmdbStorage({ cluster: 'groups', directory: join(home, node) });
  const system = await build.createSystem({ node, transport, storage, log });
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

describeBuilds('a schema that changes commands, beside $version', releasesFrom('0.5.0'), (release) => {
  it.each(['old', 'new'])('runs once if the %s release leads', async (leading) => {
    const old = await load(release);
    const urls = new Map<string, string | undefined>();
    async function start(node: string, build: Build, join: boolean) {
      const transport = build.createWebSocketTransport({ cluster: 'till', peers: (peer) => urls.get(peer) });
      const system = await build.createSystem({ node, transport, log: false });
      onTestFinished(() => system.kill());
      urls.set(node, transport.url);
      // The follower must not take over, even on a busy computer.
      const raft = { electionTimeoutMs: [join ? 60_000 : 500, join ? 90_000 : 1_000] } as const;
      return build.replicate({ system, peers: [], join, raft, stateMachine: { ...list, command }, ...PATIENT });
    }
    const leader = await start('a', leading === 'old' ? old : NEW_BUILD, false);
    await leader.execute(1);
    const follower = await start('b', leading === 'old' ? NEW_BUILD : old, true);
    await leader.changeMembers({ add: ['b'] });
    await follower.execute(2);
    await leader.execute(3);
    for (const node of [leader, follower]) expect(await node.read((all) => all)).toEqual([100, 200, 300]);
  });
});

describeBuilds('a snapshot with shared objects, beside $version', OLD_RELEASES, (release) => {
  it('is read from a new leader and from disk, and the replicas count as equal', async () => {
    const old = await load(release);
    const home = await emptyDirectory();
    const urls = new Map<string, string | undefined>();
    const codes = new Set<string>();
    async function start(node: string, build: Build) {
      const peers = (peer: string) => urls.get(peer);
      const transport = build.createWebSocketTransport({ cluster: 'queue', peers, backoff: { maxMs: 100 } });
      const storage = build.createLmdbStorage({ cluster: 'queue', directory: join(home, node) });
      const system = await build.createSystem({ node, transport, storage, log: ({ code }) => void codes.add(code) });
      const kill = () => system.kill().then(() => storage.close());
      onTestFinished(kill);
      urls.set(node, transport.url);
      // The follower must not take over, even on a busy computer.
      const isFollower = node === 'b';
      const electionTimeoutMs = isFollower ? ([60_000, 90_000] as const) : ([1_000, 2_000] as const);
      const group = { system, peers: [], join: isFollower, raft: { snapshotBytes: 1_024, electionTimeoutMs } };
      return { kill, queue: await build.replicate({ ...group, stateMachine: waitingList(), ...PATIENT }) };
    }
    let leader = await start('a', NEW_BUILD);
    for (const name of ['ann', 'bob', 'cy']) await leader.queue.execute({ wait: name });
    for (const _ of NUMBERS) await leader.queue.execute({});
    let follower = await start('b', old);
    await leader.queue.changeMembers({ add: ['b'] });
    await leader.queue.execute({ cancel: 'ann' });
    expect(await follower.queue.read(namesIn)).toEqual(['bob', 'cy']);
    if (releasesFrom('0.6.0').includes(release))
      await expect.poll(() => leader.queue.status().comparison?.groups, { timeout: 30_000 }).toEqual([['a', 'b']]);
    // The old release takes over the disk of the new one.
    for (const { kill } of [leader, follower]) await kill();
    [leader, follower] = [await start('a', old), await start('b', old)];
    await leader.queue.execute({ cancel: 'bob' });
    for (const { queue } of [leader, follower]) expect(await queue.read(namesIn)).toEqual(['cy']);
    expect([...codes].filter((code) => code.endsWith('DIFFER') || code.endsWith('DIFFERS'))).toEqual([]);
  });
});

describeBuilds('groups of $version', OLD_RELEASES, (release) => {
  it('upgrade node by node, and keep each command and the order of tokens', async () => {
    const old = await load(release);
    const home = await emptyDirectory();
    const urls = new Map<string, string | undefined>();
    const running = new Map<string, Node>();
    async function start(node: string, build: Build) {
      const transport = build.createWebSocketTransport({
        cluster: 'groups',
        peers: (peer) => urls.get(peer),
        backoff: { maxMs: 100 },
      });
      running.set(node, await startNode(build, home, node, transport));
      urls.set(node, transport.url);
    }
    const written: number[] = [];
    const tokens: number[] = [];
    /** Writes, reads and takes the lock through each node that runs. */
    async function work() {
      for (const { numbers, locks, read } of running.values()) {
        for (let count = 0; count < 10; count++)
          expect(await numbers.execute(written.length, PATIENT)).toBe(written.push(written.length));
        expect(await read()).toEqual(written);
        const lock = await locks.lock('account', PATIENT);
        expect(lock.token).toBeGreaterThan(tokens.at(-1) ?? 0);
        tokens.push(lock.token);
        await lock.release();
      }
    }

    await Promise.all(NODES.map((node) => start(node, old)));
    await work();
    // While a node is down, each write needs both others: two of the old build, one of each, and two of the new build.
    for (const node of NODES) {
      const { system, kill } = running.get(node) as Node;
      running.delete(node);
      await system.shutdown().then(kill);
      await work();
      await start(node, NEW_BUILD);
      await work();
    }
    for (const { read } of running.values()) expect(await read()).toEqual(written);
  });
});

describe('a recovered node beside 0.6.0', needsBuildOf('0.6.0'), () => {
  /** Three nodes of 0.6.0 that have one number. */
  async function createSite() {
    const old = await load(releasesFrom('0.6.0')[0] as OldRelease);
    const home = await emptyDirectory();
    const urls = new Map<string, string | undefined>();
    const running = new Map<string, Node>();
    const node = (name: string) => running.get(name) as Node;
    const logs: string[] = [];
    async function start(names: string, build: Build) {
      for (const name of names) {
        const peers = (peer: string) => urls.get(peer);
        const transport = build.createWebSocketTransport({ cluster: 'groups', peers, backoff: { maxMs: 100 } });
        running.set(name, await startNode(build, home, name, transport, ({ text }) => void logs.push(text)));
        urls.set(name, transport.url);
      }
    }
    async function recover(name: string, build: Build) {
      await node(name).kill();
      const storage = build.createLmdbStorage({ cluster: 'groups', directory: join(home, name) });
      const system = await build.createSystem({ node: name, storage, log: false });
      const peers = NODES.filter((each) => each !== name);
      await build.recoverGroups({ system, peers, tokensAbove: 0, confirm: () => true });
      await system.shutdown();
    }
    async function wipe(names: string) {
      for (const name of names) await node(name).kill();
      for (const name of names) await rm(join(home, name), { recursive: true });
    }
    await start('abc', old);
    await node('a').numbers.execute(1, PATIENT);
    await Promise.all(NODES.map((name) => node(name).read()));
    await expect.poll(() => node('a').locks.status().commitIndex, WAIT).toBeGreaterThan(1);
    return { old, logs, node, start, recover, wipe, problem: () => node('a').numbers.status().problem?.message };
  }

  it.each(['the former majority', 'recovered too'])('stops if the others are %s, until they join', async (rival) => {
    const { old, node, start, recover, wipe, problem, logs } = await createSite();
    if (rival === 'recovered too') for (const name of 'bc') await recover(name, old).then(() => start(name, old));
    await recover('a', NEW_BUILD);
    await start('a', NEW_BUILD);
    await expect.poll(problem, WAIT).toContain('on b, c.');
    await node('b').numbers.execute(2, PATIENT);
    await wipe('bc');
    await start('bc', old);
    await expect.poll(() => node('a').numbers.status().members.voters, WAIT).toEqual(NODES);
    expect(await node('c').read()).toEqual([1]);
    expect(logs.filter((text) => /hasLeader|invalid/i.test(text))).toEqual([]);
  });

  it('serves beside a lone former node, and its disk opens under 0.6.0', async () => {
    const { old, node, start, recover, problem, logs } = await createSite();
    await node('c').kill();
    await recover('a', NEW_BUILD);
    await start('a', NEW_BUILD);
    await expect.poll(() => logs.join(), WAIT).toContain('a and b hold different Raft groups named "replicated"');
    await node('a').numbers.execute(2, PATIENT);
    expect(problem()).toBeUndefined();
    await node('a').kill();
    await start('a', old);
    expect(await node('a').read()).toEqual([1, 2]);
  });
});
