import type { FaultState, NodeClockSkew, PartitionGroups } from '@synod/inspector/internal';
import type { LinkFault } from '@synod/protocol/internal/host';
import type { StorageFaults } from '@synod/runtime';
import { allFaultsCleared } from './active-faults.ts';
import { nodePaused, nodeRunning } from './errors.ts';
import type { ClusterContext, ManagedCluster, NodeInfo } from './managed-cluster.ts';
import type { NodeProcesses } from './processes.ts';

/** Injects faults into a cluster that has one process for each node. */
export abstract class ProcessCluster implements ManagedCluster {
  protected readonly context: ClusterContext;
  protected abstract readonly processes: NodeProcesses;

  constructor(context: ClusterContext) {
    this.context = context;
  }

  abstract start(): Promise<void>;

  get names(): readonly string[] {
    return this.processes.names;
  }

  get info(): NodeInfo[] {
    return this.processes.info;
  }

  get faults(): FaultState {
    return {
      paused: this.info.filter(({ paused }) => paused).map(({ node }) => node),
      ...this.processes.activeFaults.faults,
    };
  }

  /** The API of each node that has started at least once. */
  get apis(): Record<string, string> {
    return Object.fromEntries(this.info.flatMap(({ node, api }) => (api ? [[node, api]] : [])));
  }

  async kill(name: string): Promise<void> {
    await this.processes.upNode(name).kill();
  }

  /** Sends SIGSTOP: the process keeps its memory and connections, but does nothing. */
  async pause(name: string): Promise<void> {
    const node = this.processes.upNode(name);
    if (node.isPaused) throw nodePaused(name);
    node.pause();
    this.context.changed();
  }

  async resume(name: string): Promise<void> {
    const node = this.processes.upNode(name);
    if (!node.isPaused) throw nodeRunning(name);
    node.resume();
    this.context.changed();
  }

  async partition(groups: PartitionGroups): Promise<void> {
    this.processes.tellFaults(this.names, this.processes.activeFaults.partition(groups));
  }

  async heal(): Promise<void> {
    this.processes.tellFaults(this.names, this.processes.activeFaults.heal());
  }

  async disturb(fault: LinkFault): Promise<void> {
    this.processes.tellFaults(this.names, this.processes.activeFaults.disturb(fault));
  }

  async skew(name: string, skew: NodeClockSkew): Promise<void> {
    this.processes.upNode(name);
    this.processes.tellFaults([name], this.processes.activeFaults.skew(name, skew), skew.jumpMs);
  }

  /** Starts or ends a slow-disk or full-disk fault on a node. */
  async spoil(name: string, change: StorageFaults): Promise<void> {
    this.processes.tellFaults([name], this.processes.activeFaults.spoil(name, change));
  }

  async clear(): Promise<void> {
    this.processes.activeFaults.clear();
    this.processes.tellFaults(this.names, allFaultsCleared);
  }

  /** Restarts a node. Rejects if the node does not start. */
  async restart(name: string): Promise<void> {
    await this.processes.restart(name);
    this.context.tell(`${name} restarted (process ${this.processes.node(name).pid})`);
  }

  stop(): Promise<void> {
    return this.processes.stopAll();
  }

  killAll(): void {
    this.processes.killAll();
  }
}
