import { setTimeout } from 'node:timers/promises';
import type { LaunchedKvCluster } from '@synod/cluster/launcher/cluster';
import { isSynodError } from '@synod/protocol';
import { affectsLink, hasNoEffect, isPartitioned, type LinkFault } from '@synod/protocol/internal/host';
import type { StorageFaults } from '@synod/runtime';
import { describeError } from '@synod/statechart/internal';
import type { RestoreCheck } from './backups.ts';
import type { MemberChangeKind, NodeChanges } from './changes.ts';

const POLL_MS = 100;

interface TargetOptions {
  /** Aborted when the fault phase ends. */
  readonly signal: AbortSignal;
  /** Reports a failure that no injected fault explains. */
  readonly problem: (text: string) => void;
  readonly changes: NodeChanges;
  readonly backups: RestoreCheck;
  /** Missing if the store has one shard. */
  readonly move?: (shard: number, chance: number) => Promise<void>;
}

/** Applies faults to a cluster. Skips nodes that another fault has already stopped or removed. */
export class FaultTarget {
  readonly #cluster: LaunchedKvCluster;
  readonly #options: TargetOptions;
  /** Nodes whose processes run but do not serve yet. */
  readonly #starting = new Set<string>();
  /** Nodes whose disks are full. */
  readonly #full = new Set<string>();

  constructor(cluster: LaunchedKvCluster, options: TargetOptions) {
    this.#cluster = cluster;
    this.#options = options;
    // A fault may be waiting for the start of a paused node, and the run waits for its faults before it heals them.
    const resume = () =>
      this.resume().catch((error) => options.problem(`A node did not resume: ${describeError(error)}`));
    options.signal.addEventListener('abort', resume, { once: true });
  }

  /** Kills those of the nodes that are up, like `kill -9`. */
  async kill(nodes: readonly string[]): Promise<void> {
    await Promise.all(this.#up(nodes).map((node) => this.#cluster.kill(node)));
  }

  /** Starts all nodes that are down. */
  async restart(): Promise<void> {
    const { changes } = this.#options;
    const down = this.#cluster.info.filter(({ node, up }) => !up && !changes.isChanging(node));
    for (const { node, ended } of down)
      if (ended !== KILLED) this.#options.problem(`${node} ended by itself: ${ended}`);
    await Promise.all(down.map(({ node }) => this.#start(node)));
  }

  async pause(nodes: readonly string[]): Promise<void> {
    const paused = this.#cluster.faults.paused;
    await Promise.all(this.#up(nodes).map((node) => paused.includes(node) || this.#cluster.pause(node)));
  }

  async resume(): Promise<void> {
    await Promise.all(this.#cluster.faults.paused.map((node) => this.#cluster.resume(node)));
  }

  async partition(nodes: readonly string[]): Promise<void> {
    const { names } = this.#cluster;
    const apart = nodes.filter((node) => names.includes(node));
    if (apart.length > 0 && apart.length < names.length) await this.#cluster.partition([apart]);
  }

  async heal(): Promise<void> {
    if (this.#cluster.faults.groups.length > 0) await this.#cluster.heal();
  }

  async disturb(fault: LinkFault): Promise<void> {
    const named = [...(fault.from ?? []), ...(fault.to ?? [])];
    if (hasNoEffect(fault) || named.every((node) => this.#cluster.names.includes(node)))
      await this.#cluster.disturb(fault);
  }

  /**
   * Skews the clocks of nodes. Waits for a stopped node to restart, because it would otherwise keep its previous
   * skew.
   */
  async skew(nodes: readonly string[], rate: number, jumpMs = 0): Promise<void> {
    for (const node of nodes) {
      while (this.#cluster.names.includes(node) && this.#up([node]).length === 0) {
        // All clocks are corrected at the end.
        if (this.#options.signal.aborted) return;
        await setTimeout(POLL_MS);
      }
      if (this.#cluster.names.includes(node)) await this.#cluster.skew(node, { rate, jumpMs });
    }
  }

  /** Makes the disks of nodes slow or full, or ends that fault. */
  async spoil(nodes: readonly string[], change: StorageFaults): Promise<void> {
    for (const node of nodes) {
      if (change.isFull) this.#full.add(node);
      else if (change.isFull === false) this.#full.delete(node);
      await this.#cluster.spoil(node, change);
    }
  }

  loseDisk(node: string): Promise<void> {
    return this.#options.changes.loseDisk(node);
  }

  changeMember(change: MemberChangeKind, node: string): Promise<void> {
    return this.#options.changes.changeMember(change, node);
  }

  async upgrade(nodes: readonly string[]): Promise<void> {
    for (const node of nodes) await this.#options.changes.restart(node);
  }

  async move(shard: number, chance: number): Promise<void> {
    await this.#options.move?.(shard, chance);
  }

  backUp(): Promise<void> {
    return this.#options.backups.take(() => this.#cluster.apis, this.#options.signal);
  }

  /** Ends all faults and starts all nodes. */
  async healAll(): Promise<void> {
    await this.#cluster.clear();
    await this.resume();
    await this.restart();
    await this.#options.changes.settled();
    // A membership change may have left a node stopped.
    await this.restart();
  }

  /** Whether a majority of voters is running, has disk space, and is connected to one of them. */
  get hasMajority(): boolean {
    const { faults, info } = this.#cluster;
    const { changes } = this.#options;
    const hinders = (node: string) => this.#starting.has(node) || this.#full.has(node) || changes.isIncomplete(node);
    const voters = info.filter(({ membership }) => membership === 'voter' || membership === null);
    const serving = voters.flatMap(({ node, up, paused }) => (up && !paused && !hinders(node) ? [node] : []));
    const cuts = faults.links.filter((fault) => fault.kind === 'drop' && fault.chance === 1);
    const reaches = (a: string, b: string) =>
      !isPartitioned(faults.groups, a, b) && !cuts.some((cut) => affectsLink(cut, a, b));
    const peers = (a: string) => serving.filter((b) => a === b || (reaches(a, b) && reaches(b, a)));
    return serving.some((node) => peers(node).length > voters.length / 2);
  }

  #up(nodes: readonly string[]): readonly string[] {
    const { changes } = this.#options;
    const isMeant = (node: string) => nodes.includes(node) && !changes.isChanging(node);
    return this.#cluster.info.flatMap(({ node, up }) => (up && isMeant(node) ? [node] : []));
  }

  async #start(node: string): Promise<void> {
    this.#starting.add(node);
    try {
      await this.#cluster.restart(node);
    } catch (error) {
      // Another fault may kill the node before it is ready.
      if (isSynodError(error, 'NODE_DIED') && error.message.includes(KILLED)) return;
      if (!isSynodError(error, 'CLUSTER_STOPPING'))
        this.#options.problem(`${node} did not start: ${describeError(error)}`);
    } finally {
      this.#starting.delete(node);
    }
  }
}

/** How the launcher describes the end of a process that was killed like `kill -9`. */
const KILLED = 'killed by SIGKILL';
