import { join } from 'node:path';
import { isSynodError } from '@synod/protocol';
import type { FaultEvent } from '@synod/protocol/internal/trace';
import { describeError } from '@synod/statechart/internal';
import { ActiveFaults } from './active-faults.ts';
import { clusterStopping, nodeDown, nodeUnknown } from './errors.ts';
import { killOrphanedNode } from './left-over.ts';
import type { ClusterContext, NodeInfo } from './managed-cluster.ts';
import type { NodeConfig, NodeFaults, NodeSetup, ProtocolNodeConfig } from './messages.ts';
import { ManagedNode, type NodeProcessEvents } from './node-process.ts';

/** The processes of a cluster, one for each node. */
export abstract class NodeProcesses {
  readonly activeFaults = new ActiveFaults(() => this.names);
  protected readonly context: ClusterContext;
  readonly #nodes = new Map<string, ManagedNode>();
  /** The command that is running on each node. The next command waits for it. */
  readonly #busy = new Map<string, Promise<void>>();
  readonly #over = new AbortController();

  constructor(context: ClusterContext) {
    this.context = context;
  }

  abstract get names(): readonly string[];

  /** Completes the configuration of a process. `apiPort`: the port that its API must use, if it has one. */
  protected abstract configOf(setup: NodeSetup, apiPort?: number): NodeConfig | ProtocolNodeConfig;

  /** The handlers for the reports of a node, besides those that are printed. */
  protected abstract eventsOf(name: string): Omit<NodeProcessEvents, 'tells'>;

  /** Aborted when all processes end. */
  get signal(): AbortSignal {
    return this.#over.signal;
  }

  get info(): NodeInfo[] {
    return this.names.map((node) => {
      const { isUp, isPaused, pid, apiUrl, transportUrl, ended } = this.node(node);
      return {
        node,
        up: isUp,
        paused: isPaused,
        group: this.activeFaults.groupOf(node) ?? null,
        sees: null,
        pid: pid ?? null,
        api: apiUrl ?? null,
        ...(transportUrl !== undefined && { transport: transportUrl }),
        ended: ended ?? null,
        membership: null,
      };
    });
  }

  /** @throws SynodError `NODE_UNKNOWN`. */
  node(name: string): ManagedNode {
    const { names } = this;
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
    const { context } = this;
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
      this.context.changed();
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
    this.context.changed();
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
    const { context } = this;
    const node = this.node(name);
    const before = node.apiUrl;
    try {
      await node.start(this.configOf(this.#setupOf(name), apiPort));
    } catch (error) {
      if (!this.#over.signal.aborted) context.tell(`${name} did not start: ${describeError(error)}`);
      throw error;
    }
    if (node.apiUrl !== before) context.moved();
    this.#tellPeers();
  }

  #setupOf(node: string): NodeSetup {
    const { cluster, directory, host, inspector, traces } = this.context;
    return {
      node,
      cluster,
      directory: join(directory, node),
      host,
      transportPort: portOf(this.node(node).transportUrl) ?? 0,
      peers: this.#transports(),
      faults: this.#faultsOf(node),
      inspector,
      traceFile: traces === undefined ? undefined : traceFileOf(traces, node),
    };
  }

  /** The transport address of each node. A restarted node tries to reuse its address. */
  #transports(): Record<string, string> {
    const { names } = this;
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
    const { activeFaults } = this;
    return { network: activeFaults.network, rate: activeFaults.rateOf(node), jumpMs, disk: activeFaults.diskOf(node) };
  }

  #newNode(name: string): ManagedNode {
    const { context } = this;
    const events = this.eventsOf(name);
    return new ManagedNode({
      ...events,
      tells: (text) => context.tell(`${name}: ${text}`),
      exited: (why) => {
        events.exited(why);
        context.changed();
        context.tell(`${name} is down: ${why}`);
      },
    });
  }
}

export const traceFileOf = (traces: string, node: string): string => join(traces, `${node}.jsonl`);

export const portOf = (url: string | undefined): number | undefined => (url ? Number(new URL(url).port) : undefined);
