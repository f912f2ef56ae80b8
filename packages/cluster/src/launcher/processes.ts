import { join } from 'node:path';
import type { KvMemberChange } from '@synod/kv/internal';
import { isSynodError } from '@synod/protocol';
import type { FaultEvent } from '@synod/protocol/internal/trace';
import { describeError } from '@synod/statechart/internal';
import { fetchNodeStatuses, type KvNodeStatus } from '../client/status.ts';
import type { ActiveFaults } from './active-faults.ts';
import { nodeNumberOf } from './config-file.ts';
import { clusterStopping, nodeDown, nodeUnknown } from './errors.ts';
import { killOrphanedNode } from './left-over.ts';
import type { ClusterContext, NodeInfo } from './managed-cluster.ts';
import type { NodeConfig, NodeFaults } from './messages.ts';
import { ManagedNode } from './node-process.ts';
import type { NodeReports } from './reports.ts';
import type { NodeRoster } from './roster.ts';

interface ProcessesOptions {
  readonly context: ClusterContext;
  readonly roster: NodeRoster;
  readonly reports: NodeReports;
  readonly activeFaults: ActiveFaults;
}

/** The processes of a key-value store, one for each node. */
export class NodeProcesses {
  readonly #options: ProcessesOptions;
  readonly #nodes = new Map<string, ManagedNode>();
  /** The command that is running on each node. The next command waits for it. */
  readonly #busy = new Map<string, Promise<void>>();
  readonly #over = new AbortController();

  constructor(options: ProcessesOptions) {
    this.#options = options;
  }

  /** Aborted when all processes end. */
  get signal(): AbortSignal {
    return this.#over.signal;
  }

  get info(): NodeInfo[] {
    const { activeFaults, reports, roster } = this.#options;
    return roster.names.map((node) => {
      const { isUp, isPaused, pid, apiUrl, transportUrl, ended } = this.node(node);
      return {
        node,
        up: isUp,
        paused: isPaused,
        group: activeFaults.groupOf(node) ?? null,
        sees: null,
        pid: pid ?? null,
        api: apiUrl ?? null,
        ...(transportUrl !== undefined && { transport: transportUrl }),
        ended: ended ?? null,
        membership: reports.membershipOf(node),
      };
    });
  }

  /** Asks the nodes for their status. */
  status(): Promise<KvNodeStatus[]> {
    return fetchNodeStatuses(this.info, this.#options.context.security?.access);
  }

  /** @throws SynodError `NODE_UNKNOWN`. */
  node(name: string): ManagedNode {
    const { names } = this.#options.roster;
    if (!names.includes(name)) throw nodeUnknown(name, names);
    const node = this.#nodes.get(name) ?? this.#newNode(name);
    this.#nodes.set(name, node);
    return node;
  }

  /** @throws SynodError `NODE_UNKNOWN`, `NODE_DOWN`. */
  upNode(name: string): ManagedNode {
    const node = this.node(name);
    if (!node.isUp) throw nodeDown(name);
    return node;
  }

  /** Starts a node. First kills any process of this node that an earlier launcher left behind. */
  async launch(name: string): Promise<void> {
    const { context } = this.#options;
    const pid = await killOrphanedNode(join(context.directory, name));
    if (pid !== undefined) context.tell(`${name}: ended process ${pid}, which an earlier run left behind`);
    await this.#exclusively(name, () => this.#start(name));
  }

  /**
   * Starts a node, and stops it gracefully first if it is running.
   * If another program has taken its port, it gets another one.
   * `between` runs after the stop and before the start.
   */
  async restart(name: string, between = async () => {}): Promise<void> {
    await this.#exclusively(name, async () => {
      await this.node(name).stop();
      this.#options.context.changed();
      await between();
      await this.#start(name).catch((error: unknown) => {
        if (!isSynodError(error, 'PORT_IN_USE')) throw error;
        return this.#start(name, 0);
      });
    });
  }

  /** Stops a node gracefully. `after` runs before the node can be started again. */
  stop(name: string, after: () => Promise<void>): Promise<void> {
    return this.#exclusively(name, async () => {
      await this.node(name).stop();
      await after();
    });
  }

  /** Stops all processes gracefully. No node can be started afterwards. */
  async stopAll(): Promise<void> {
    this.#over.abort();
    for (const node of this.#nodes.values()) node.tell({ type: 'stopAll' });
    await Promise.all([...this.#nodes.values()].map((node) => node.stop()));
  }

  killAll(): void {
    this.#over.abort();
    for (const node of this.#nodes.values()) void node.kill();
  }

  /** A paused node applies the faults when it resumes. A node that is down gets them when it starts. */
  tellFaults(nodes: readonly string[], told: FaultEvent, jumpMs = 0): void {
    for (const node of nodes)
      this.#nodes.get(node)?.tell({ type: 'faults', faults: this.#faultsOf(node, jumpMs), told });
    this.#options.context.changed();
  }

  /**
   * Has a running node change the members, the leader if possible.
   * @throws SynodError those of `KvNode.changeMembers`, `NODE_DOWN`.
   */
  async changeMembers(change: KvMemberChange, timeoutMs: number): Promise<void> {
    const { reports, roster } = this.#options;
    // A removed node never learns that its removal was committed, so ask another one.
    const staying = roster.names.filter((name) => !change.remove?.includes(name));
    const serving = staying.filter((name) => this.node(name).isReady && !this.node(name).isPaused);
    const name = serving.find((each) => each === reports.leader) ?? serving[0];
    if (name === undefined) throw nodeDown(staying.join(', '));
    await this.node(name).changeMembers(change, timeoutMs);
  }

  /** Runs one command after the other on a node. */
  async #exclusively(name: string, work: () => Promise<void>): Promise<void> {
    const done = (this.#busy.get(name) ?? Promise.resolve()).then(work);
    this.#busy.set(
      name,
      done.catch(() => {}),
    );
    await done;
  }

  async #start(name: string, apiPort?: number): Promise<void> {
    if (this.#over.signal.aborted) throw clusterStopping();
    const { context } = this.#options;
    const node = this.node(name);
    const before = node.apiUrl;
    const config = this.#config(name, node);
    try {
      await node.start({ ...config, apiPort: apiPort ?? config.apiPort });
    } catch (error) {
      if (!this.#over.signal.aborted) context.tell(`${name} did not start: ${describeError(error)}`);
      throw error;
    }
    if (node.apiUrl !== before) context.moved();
    this.#tellPeers();
  }

  #config(node: string, { apiUrl, transportUrl }: ManagedNode): NodeConfig {
    const { context, roster } = this.#options;
    const { cluster, directory, host, firstPort, inspector, traces, jobs, quotaBytes } = context;
    return {
      node,
      nodes: roster.names,
      join: roster.joins(node),
      cluster,
      shards: context.config.shards ?? 1,
      directory: join(directory, node),
      host,
      // Node nK defaults to `firstPort + K - 1`, even if lower-numbered nodes were removed.
      apiPort: portOf(apiUrl) ?? (firstPort === 0 ? 0 : firstPort + nodeNumberOf(node) - 1),
      transportPort: portOf(transportUrl) ?? 0,
      peers: this.#transports(),
      nats: context.nats,
      secrets: context.security?.secrets ?? {},
      faults: this.#faultsOf(node),
      inspector,
      quotaBytes,
      jobFile: jobs === undefined ? undefined : join(jobs, `${node}.jsonl`),
      traceFile: traces === undefined ? undefined : join(traces, `${node}.jsonl`),
    };
  }

  /** The transport address of each node. A restarted node tries to reuse its address. */
  #transports(): Record<string, string> {
    const { names } = this.#options.roster;
    return Object.fromEntries(
      [...this.#nodes].flatMap(([name, { transportUrl }]) =>
        transportUrl && names.includes(name) ? [[name, transportUrl]] : [],
      ),
    );
  }

  #tellPeers(): void {
    const urls = this.#transports();
    for (const node of this.#nodes.values()) node.tell({ type: 'peers', urls });
  }

  #faultsOf(node: string, jumpMs = 0): NodeFaults {
    const { activeFaults } = this.#options;
    return { network: activeFaults.network, rate: activeFaults.rateOf(node), jumpMs, disk: activeFaults.diskOf(node) };
  }

  #newNode(name: string): ManagedNode {
    const { reports, context } = this.#options;
    return new ManagedNode({
      leader: (leader, term) => reports.recordLeader(name, leader, term),
      tells: (text) => context.tell(`${name}: ${text}`),
      members: (members) => reports.recordMembers(name, members),
      identityRefused: () =>
        context.tell(`${name} does not vote: its disk is older than what the others remember; it first gets all data`),
      exited: (why) => {
        reports.forget(name);
        context.changed();
        context.tell(`${name} is down: ${why}`);
      },
    });
  }
}

const portOf = (url: string | undefined): number | undefined => (url ? Number(new URL(url).port) : undefined);
