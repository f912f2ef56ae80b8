import type { FaultState, NodeClockSkew, PartitionGroups } from '@synod/inspector/internal';
import { isSynodError } from '@synod/protocol';
import type { LinkFault } from '@synod/protocol/internal/host';
import type { StorageFaults } from '@synod/runtime';
import { ActiveFaults, allFaultsCleared } from './active-faults.ts';
import { nodePaused, nodeRunning } from './errors.ts';
import { waitForFirstRead } from './first-read.ts';
import type { ClusterContext, ClusterKind, ManagedCluster, MemberChanges, NodeInfo } from './managed-cluster.ts';
import { KvMemberChanges } from './member-changes.ts';
import { NodeProcesses } from './processes.ts';
import { NodeReports } from './reports.ts';
import { NodeRoster } from './roster.ts';

/** Delay before a slow start prints a progress message, in milliseconds. */
const REMARK_MS = 3_000;

/**
 * A replicated key-value store with one process and one data directory per node.
 * The API ports follow the port of the inspector.
 */
export const kvKind: ClusterKind<LaunchedKvCluster> = {
  name: 'kv',
  isDurable: true,
  create: (context) => new LaunchedKvCluster(context),
};

/** Manages the processes of one cluster. */
export class LaunchedKvCluster implements ManagedCluster {
  readonly members: MemberChanges;
  readonly #options: ClusterContext;
  readonly #roster: NodeRoster;
  readonly #reports: NodeReports;
  readonly #activeFaults = new ActiveFaults(() => this.names);
  readonly #processes: NodeProcesses;

  constructor(options: ClusterContext) {
    const { directory, config, tell } = options;
    this.#options = options;
    this.#roster = new NodeRoster(directory, config);
    const [roster, activeFaults] = [this.#roster, this.#activeFaults];
    const reports = new NodeReports({ names: () => this.names, tell, led: () => void roster.found().catch(() => {}) });
    this.#reports = reports;
    this.#processes = new NodeProcesses({ context: options, roster, reports, activeFaults });
    this.members = new KvMemberChanges({
      directory,
      roster,
      reports,
      processes: this.#processes,
      moved: options.moved,
    });
  }

  get names(): readonly string[] {
    return this.#roster.names;
  }

  get info(): NodeInfo[] {
    return this.#processes.info;
  }

  get faults(): FaultState {
    return { paused: this.info.filter(({ paused }) => paused).map(({ node }) => node), ...this.#activeFaults.faults };
  }

  /** The API of each node that has started at least once. */
  get apis(): Record<string, string> {
    return Object.fromEntries(this.info.flatMap(({ node, api }) => (api ? [[node, api]] : [])));
  }

  /**
   * Starts all nodes. The cluster runs without nodes that fail to start, for example because their storage is corrupt.
   * Rejects with the first error if no majority is left, or if a port is unavailable.
   */
  async start(): Promise<void> {
    const waiting = new Set(this.names);
    const start = (name: string) => this.#processes.launch(name).finally(() => waiting.delete(name));
    const remark = setTimeout(() => {
      this.#options.tell(`waiting for ${[...waiting].join(', ')}: each node checks its data before it starts`);
    }, REMARK_MS);
    const outcomes = await Promise.allSettled(this.names.map(start));
    clearTimeout(remark);
    const failures = outcomes.flatMap((outcome) => (outcome.status === 'rejected' ? [outcome.reason as unknown] : []));
    const fatal = failures.find(
      (error) => !isSynodError(error) || error.code.startsWith('PORT_') || error.code.startsWith('HOST_'),
    );
    const down = this.info.filter(({ up }) => !up).length;
    if (failures.length === 0 || (!fatal && down <= (this.names.length - 1) / 2)) return;
    await this.stop();
    throw fatal ?? failures[0];
  }

  /** Resolves with the leader as soon as a majority of nodes agrees on it. */
  leader(): Promise<string> {
    return this.#reports.elected();
  }

  /** Resolves with the leader once the cluster answers a read. After a restart, nodes first apply their log again. */
  async serves(): Promise<string> {
    const leader = await this.leader();
    const { tell, security } = this.#options;
    const { signal } = this.#processes;
    await waitForFirstRead({ nodes: () => this.info, access: security?.access, tell, remarkMs: REMARK_MS, signal });
    return this.#reports.leader ?? leader;
  }

  async kill(name: string): Promise<void> {
    await this.#processes.upNode(name).kill();
  }

  /** Sends SIGSTOP: the process keeps its memory and connections, but does nothing. */
  async pause(name: string): Promise<void> {
    const node = this.#processes.upNode(name);
    if (node.isPaused) throw nodePaused(name);
    node.pause();
    this.#options.changed();
  }

  async resume(name: string): Promise<void> {
    const node = this.#processes.upNode(name);
    if (!node.isPaused) throw nodeRunning(name);
    node.resume();
    this.#options.changed();
  }

  async partition(groups: PartitionGroups): Promise<void> {
    this.#processes.tellFaults(this.names, this.#activeFaults.partition(groups));
  }

  async heal(): Promise<void> {
    this.#processes.tellFaults(this.names, this.#activeFaults.heal());
  }

  async disturb(fault: LinkFault): Promise<void> {
    this.#processes.tellFaults(this.names, this.#activeFaults.disturb(fault));
  }

  async skew(name: string, skew: NodeClockSkew): Promise<void> {
    this.#processes.upNode(name);
    this.#processes.tellFaults([name], this.#activeFaults.skew(name, skew), skew.jumpMs);
  }

  /** Starts or ends a slow-disk or full-disk fault on a node. */
  async spoil(name: string, change: StorageFaults): Promise<void> {
    this.#processes.tellFaults([name], this.#activeFaults.spoil(name, change));
  }

  async clear(): Promise<void> {
    this.#activeFaults.clear();
    this.#processes.tellFaults(this.names, allFaultsCleared);
  }

  /** Restarts a node. Rejects if the node does not start. */
  async restart(name: string): Promise<void> {
    await this.#processes.restart(name);
    this.#options.tell(`${name} restarted (process ${this.#processes.node(name).pid})`);
  }

  stop(): Promise<void> {
    return this.#processes.stopAll();
  }

  killAll(): void {
    this.#processes.killAll();
  }
}
