import { join } from 'node:path';
import type { KvStatus } from '@synod/kv';
import { createKvAdmin } from '@synod/kv/internal';
import { isSynodError } from '@synod/protocol';
import { emptyDirectory, MAIN, type StartedCommand, startCommand, WITHIN } from '@synod/test-support/command/synod';
import { SEED } from '@synod/test-support/few';
import { type OldRelease, oldBuild } from '@synod/test-support/old-build';
import { KeyPool, longTimeoutClient, OperationRecorder, runClients } from '@synod/torture/clients';
import { readAllKeys, replicaStatusesOf, waitForAgreement } from '@synod/torture/healed';
import { judgeRun } from '@synod/torture/judge';
import { firstValueFrom } from 'rxjs';
import { expect, onTestFinished, vi } from 'vitest';

export type Build = 'old' | 'new';
type StopSignal = 'SIGTERM' | 'SIGKILL';
export const NODES = ['n1', 'n2', 'n3'];

/** Matches log lines that show an incompatibility between the two builds' messages or data. */
const MISUNDERSTOOD =
  /"level":"error"|"code":"(\w*INVALID\w*|MESSAGE_UNKNOWN|FRAME_\w+|HANDSHAKE_VERSION|IDENTITY_REFUSED)"/;

type Operation = OperationRecorder['operations'][number];

const haveWrittenAndRead = (operations: readonly Operation[]): boolean =>
  ['written', 'value'].every((type) => operations.filter(({ output }) => output?.type === type).length >= 10);

interface Running extends StartedCommand {
  readonly build: Build;
  readonly address: string;
  readonly api: string;
}

/**
 * Three processes of `synod node`, each of the old or the current build,
 * under the load of the clients of `synod torture kv`.
 */
export class MixedCluster {
  readonly #home: string;
  readonly #mains: Readonly<Record<Build, string>>;
  readonly #release: OldRelease;
  readonly #shards: number;
  /** The last process of each node. */
  readonly #nodes = new Map<string, Running>();
  readonly #logs: string[] = [];
  readonly #recorder = new OperationRecorder();
  readonly #keys = new KeyPool();
  readonly #over = new AbortController();
  readonly #written: string[] = [];
  #load: Promise<void> | undefined;

  private constructor(home: string, release: OldRelease, old: string, shards: number) {
    this.#release = release;
    this.#home = home;
    this.#mains = { old, new: MAIN };
    this.#shards = shards;
  }

  /** Founds a cluster with the old build, and starts the load. */
  static async found(release: OldRelease, shards: number): Promise<MixedCluster> {
    const cluster = new MixedCluster(await emptyDirectory(), release, await oldBuild(release), shards);
    expect(await cluster.#run('old', 'init', 'n1', '--shards', `${shards}`).ended).toMatchObject({ code: 0 });
    const { address } = await cluster.start('n1', 'old');
    const joiners = await Promise.all(['n2', 'n3'].map((node) => cluster.start(node, 'old', '--join', address)));
    for (const node of joiners) await node.saw(/NODE_JOINED/);
    expect(await waitForAgreement(cluster.#apis)).toBeUndefined();
    const recorder = cluster.#recorder;
    const keys = cluster.#keys;
    const { signal } = cluster.#over;
    cluster.#load = runClients({ seed: SEED, clients: 4, apis: () => cluster.#apis, recorder, keys, signal });
    onTestFinished(() => cluster.#endLoad());
    return cluster;
  }

  async start(node: string, build: Build, ...flags: string[]): Promise<Running> {
    const begun = this.#run(build, 'node', node, '--listen', '127.0.0.1:0', '--api', '127.0.0.1:0', ...flags);
    const [, address = '', api = ''] = await begun.saw(/nodes at ws:\/\/([^/\s]+)\S* and for clients at (\S+);/);
    this.#nodes.set(node, { ...begun, build, address, api });
    return this.#node(node);
  }

  async stop(node: string, signal: StopSignal = 'SIGTERM'): Promise<void> {
    const { child, ended, build } = this.#node(node);
    child.kill(signal);
    const { code, err } = await ended;
    if (signal === 'SIGTERM') expect(code, err).toBe(0);
    this.#logs.push(...err.split('\n').map((line) => `${build} ${line}`));
  }

  /** Restarts a node with the current build at a new address, and waits as operate-kv.md says. */
  async upgrade(node: string, signal?: StopSignal): Promise<void> {
    const old = this.#node(node).address;
    await this.stop(node, signal);
    let { address } = await this.start(node, 'new');
    while (address === old) {
      await this.stop(node, signal);
      ({ address } = await this.start(node, 'new'));
    }
    await this.progress();
    for (const { api } of this.#nodes.values()) {
      const admin = createKvAdmin({ endpoints: [api] });
      const listed = async () => (await admin.members()).find((member) => member.node === node);
      await expect.poll(listed, WITHIN).toMatchObject({ state: 'alive', address: `ws://${address}/synod` });
    }
  }

  /** Waits until each node is ready and applies new writes, and the clients have written and read. */
  async progress(): Promise<void> {
    const from = this.#recorder.operations.length;
    await this.#allReady();
    await this.#write(`progress/${from}`);
    const applied = async (node: string) =>
      replicaStatusesOf(await this.#status(node)).map((each) => each?.lastApplied ?? 0);
    const before = await Promise.all(NODES.map(applied));
    const hasAll = (own: number[]) => before.every((other) => other.every((index, at) => index <= (own[at] ?? 0)));
    for (const node of NODES) await vi.waitUntil(() => applied(node).then(hasAll), WITHIN);
    await vi.waitUntil(() => haveWrittenAndRead(this.#recorder.operations.slice(from)), WITHIN);
  }

  /**
   * Makes `node` the leader of a store of one shard, until the clients have written and read under it and `work` has
   * run under it. An election does not undo what was done before it.
   */
  async whileLeads(node: string, work?: () => Promise<unknown>): Promise<void> {
    const { operations } = this.#recorder;
    const served: Operation[] = [];
    let undone = work;
    while (undone || !haveWrittenAndRead(served)) {
      const { leader, term } = await vi.waitUntil(async () => {
        const status = await this.#status(node);
        return status.leader !== null && status;
      }, WITHIN);
      if (leader !== node) {
        await this.#handOver(leader as string, node);
        continue;
      }
      const from = operations.length;
      const answered = () => operations.slice(from).filter(({ output }) => output);
      await undone?.();
      await vi.waitUntil(() => answered().length > 0, WITHIN);
      const latest = answered();
      if ((await this.#status(node)).term !== term) continue;
      served.push(...latest);
      undone = undefined;
    }
    await this.progress();
  }

  /**
   * Stops a node, and writes until the others have compacted what it lacks.
   * Restarted as `build`, it must get a snapshot in several parts.
   */
  async restartBehind(node: string, build: Build): Promise<void> {
    // If the node was catching up when it stopped, the leader keeps 14 MiB of entries or more for it.
    const hasInstalled = (await this.#missWrites(node, build, 32)) || (await this.#missWrites(node, build, 96));
    expect(hasInstalled, `${node} has installed a snapshot`).toBe(true);
  }

  /** Restarts a node after it has missed `writes` of 400 kB. Returns whether it has installed a snapshot. */
  async #missWrites(node: string, build: Build, writes: number): Promise<boolean> {
    await this.stop(node);
    const prefix = `large/${this.#written.length}/`;
    const { revision } = await this.#client.put(`${prefix}0`, '');
    for (let count = 0; count < writes; count++) await this.#write(`${prefix}${1 + (count % 4)}`, 400_000);
    // The others restart, so that neither their send queues nor their change histories have what the node has missed.
    const [first, second] = NODES.filter((each) => each !== node) as [string, string];
    for (const [other, running] of [
      [first, second],
      [second, first],
    ] as const) {
      await this.stop(other);
      await this.start(other, this.#node(other).build, '--join', this.#node(running).address);
      await this.#write(`${prefix}${other}`);
    }
    const { api } = await this.start(node, build, '--join', this.#node(first).address);
    await this.progress();
    // KV_COMPACTED proves that a snapshot was installed: a node that replayed the log could still serve this watch.
    return firstValueFrom(longTimeoutClient([api]).watch({ prefix }, revision)).then(
      () => false,
      (error: unknown) => isSynodError(error, 'KV_COMPACTED') || Promise.reject(error),
    );
  }

  /**
   * Has `node` compare the replicas until it reaches all nodes whose build can compare.
   * They must be equal in each shard.
   */
  async expectEqual(node: string): Promise<void> {
    const admin = createKvAdmin({ endpoints: [this.#node(node).api] });
    const results = await vi.waitUntil(async () => {
      const all = await admin.compareReplicas();
      return all.every(({ notCompared }) => notCompared.every(({ reason }) => reason === 'unsupported')) && all;
    }, WITHIN);
    const compares = (each: string) => this.#release.comparesReplicas || this.#node(each).build === 'new';
    const notCompared = NODES.filter((each) => !compares(each)).map((node) => ({ node }));
    const expected = { groups: [NODES.filter(compares)], notCompared };
    expect(results).toMatchObject(Array(this.#shards).fill(expected));
  }

  /** Ends the load, reads every key through every node, and judges the history and the logs. */
  async judge(): Promise<void> {
    await this.#endLoad();
    const recorder = this.#recorder;
    expect(await waitForAgreement(this.#apis)).toBeUndefined();
    expect(await readAllKeys(this.#apis, this.#keys, recorder)).toBeUndefined();
    for (const [at, key] of [...new Set(this.#written)].entries())
      expect(await recorder.record('reader', at, this.#client, { type: 'get', key })).toMatchObject({ type: 'value' });
    await this.expectEqual('n1');
    await Promise.all(NODES.map((node) => this.stop(node)));
    expect(this.#logs.filter((line) => MISUNDERSTOOD.test(line))).toEqual([]);
    const options = { nodes: 3, clients: 4, seconds: 0, faults: [], ...(this.#shards > 1 && { shards: this.#shards }) };
    const header = { format: 'synod-torture', version: 1, store: 'kv', lengthMs: 0, isComplete: true } as const;
    const history = { header: { ...header, seed: SEED, options }, records: recorder.operations };
    expect(await judgeRun(history), `seed ${SEED}`).toMatchObject({ verdict: 'linearizable', violations: [] });
  }

  /** A leader that stops hands over to the follower with the longest log, so the other follower is paused meanwhile. */
  async #handOver(leader: string, successor: string): Promise<void> {
    const { child } = this.#node(NODES.find((node) => node !== leader && node !== successor) as string);
    const { api, build } = this.#node(leader);
    child.kill('SIGSTOP');
    try {
      await longTimeoutClient([api]).put('hand-over', '');
      await this.stop(leader);
    } finally {
      child.kill('SIGCONT');
    }
    await this.start(leader, build);
    await this.#allReady();
  }

  async #allReady(): Promise<void> {
    for (const { api } of this.#nodes.values())
      await vi.waitUntil(async () => (await fetch(`${api}/v1/health`)).ok, WITHIN);
  }

  /** A recorded write of a key that the clients do not overwrite. */
  async #write(key: string, size = 0): Promise<void> {
    const number = this.#written.push(key);
    const value = `w${number}+${size}`;
    expect(await this.#recorder.record('writer', number, this.#client, { type: 'put', key, value })).toBeDefined();
  }

  async #endLoad(): Promise<void> {
    this.#over.abort();
    await this.#load;
  }

  #run(build: Build, command: string, node: string, ...flags: string[]): StartedCommand {
    const args = [command, '--name', node, '--data', join(this.#home, node), ...flags];
    return startCommand(args, undefined, undefined, this.#mains[build]);
  }

  #node(node: string): Running {
    return this.#nodes.get(node) ?? expect.fail(`${node} was never started`);
  }

  #status(node: string): Promise<KvStatus> {
    return longTimeoutClient([this.#node(node).api]).status();
  }

  get #apis(): Record<string, string> {
    return Object.fromEntries(Array.from(this.#nodes, ([node, { api }]) => [node, api]));
  }

  get #client() {
    const running = [...this.#nodes.values()].filter(({ child }) => child.exitCode === null);
    return longTimeoutClient(running.map(({ api }) => api));
  }
}
