import type { FaultState, NodeClockSkew, PartitionGroups } from '@synod/inspector/internal';
import type { LinkFault } from '@synod/protocol/internal/host';
import type { FaultEvent } from '@synod/protocol/internal/trace';
import { describeError } from '@synod/statechart/internal';
import { ActiveFaults, allFaultsCleared } from './active-faults.ts';
import { clusterStopping, nodeDown, nodePaused, nodeRunning, nodeUnknown } from './errors.ts';
import type { ClusterContext, ClusterKind, ManagedCluster, MemberStatusCounts, NodeInfo } from './managed-cluster.ts';
import type { MemberRun, MutexUse, SeedMember, WorkerCommand, WorkerConfig } from './member-messages.ts';
import { MemberWorker } from './member-worker.ts';

export interface MembersOptions {
  /**
   * Number of processes that host the members. One for each would need too much memory, and in a single one, a pause
   * of the garbage collector would stall all members at once.
   */
  readonly processes: number;
  /** The protocol period, in milliseconds. */
  readonly periodMs: number;
}

/** A SWIM cluster. Nothing is stored on disk. */
export const swimKind = ({ processes, periodMs }: MembersOptions): ClusterKind<HostedMembers> => ({
  name: 'swim',
  title: 'SWIM',
  isDurable: false,
  create: (context) => new HostedMembers(context, processes, { kind: 'swim', periodMs }),
});

/** Number of seeds that a starting member gets. */
const SEEDS = 3;

/** Number of members per process that start at the same time. */
const TOGETHER = 8;

interface Member {
  readonly node: string;
  readonly worker: MemberWorker;
  up: boolean;
  paused: boolean;
  /** The member's address, or its last one if it is down. */
  url: string | undefined;
  ended: string | undefined;
  sees: MemberStatusCounts | undefined;
  /** The command in progress on this member. The next command waits for it. */
  busy: Promise<void>;
}

/**
 * Manages members in a few processes.
 * Each process hosts many; each member is a separate actor system with its own sockets.
 */
export class HostedMembers implements ManagedCluster {
  readonly names: readonly string[];
  readonly apis = {};
  readonly #context: ClusterContext;
  readonly #members = new Map<string, Member>();
  readonly #workers: readonly MemberWorker[];
  readonly #converged: (() => void)[] = [];
  readonly #activeFaults: ActiveFaults;
  #ending = false;

  constructor(context: ClusterContext, processes: number, run: MemberRun) {
    const { cluster, inspector } = context;
    this.#context = context;
    this.names = context.config.nodes;
    this.#activeFaults = new ActiveFaults(() => this.names);
    const nodes = this.names.length;
    const config: WorkerConfig = { cluster, run, inspector };
    const count = Math.min(processes, nodes);
    this.#workers = Array.from({ length: count }, (_, at) => this.#newWorker(at, config));
    for (const [at, node] of this.names.entries()) {
      const worker = this.#workers[Math.floor((at * count) / nodes)] as MemberWorker;
      const nothing = { up: false, paused: false, url: undefined, ended: undefined, sees: undefined };
      this.#members.set(node, { node, worker, ...nothing, busy: Promise.resolve() });
    }
  }

  get info(): NodeInfo[] {
    return [...this.#members.values()].map(({ node, worker, up, paused, ended, sees }) => ({
      node,
      up,
      paused,
      group: this.#activeFaults.groupOf(node) ?? null,
      pid: up ? (worker.pid ?? null) : null,
      api: null,
      ended: ended ?? null,
      membership: null,
      sees: up ? (sees ?? null) : null,
    }));
  }

  get faults(): FaultState {
    const paused = [...this.#members.values()].filter((member) => member.paused).map(({ node }) => node);
    return { paused, ...this.#activeFaults.faults };
  }

  /** Starts the first member alone, then all others, which join it. */
  async start(): Promise<void> {
    const [first, ...rest] = [...this.#members.values()] as [Member, ...Member[]];
    await this.#begin(first);
    const queues = this.#workers.map((worker) => rest.filter((member) => member.worker === worker));
    const lanes = queues.flatMap((queue) => Array.from({ length: TOGETHER }, () => queue));
    await Promise.all(
      lanes.map(async (queue) => {
        for (let member = queue.shift(); member; member = queue.shift()) await this.#begin(member).catch(() => {});
      }),
    );
    if (this.#ending) throw clusterStopping();
  }

  /** Resolves as soon as every running member sees all other running members as alive. */
  converged(): Promise<void> {
    return this.#agree() ? Promise.resolve() : new Promise((resolve) => this.#converged.push(resolve));
  }

  /** Kills a member without a shutdown. The others notice only that it no longer answers. */
  async kill(node: string): Promise<void> {
    const member = this.#upMember(node);
    await member.worker.ask({ act: 'kill', node });
    this.#down(member, 'killed');
  }

  async restart(node: string): Promise<void> {
    const member = this.#member(node);
    const work = async () => {
      if (member.up) {
        await member.worker.ask({ act: 'stop', node });
        this.#down(member, 'stopped');
      }
      await this.#begin(member);
      this.#context.tell(`${node} restarted`);
    };
    const done = member.busy.then(work);
    member.busy = done.catch(() => {});
    await done;
  }

  async pause(node: string): Promise<void> {
    const member = this.#upMember(node);
    if (member.paused) throw nodePaused(node);
    await member.worker.ask({ act: 'pause', node });
    member.paused = true;
    this.#context.changed();
  }

  async resume(node: string): Promise<void> {
    const member = this.#upMember(node);
    if (!member.paused) throw nodeRunning(node);
    await member.worker.ask({ act: 'resume', node });
    member.paused = false;
    this.#context.changed();
  }

  async partition(groups: PartitionGroups): Promise<void> {
    await this.#tellNetwork(this.#activeFaults.partition(groups));
  }

  async heal(): Promise<void> {
    await this.#tellNetwork(this.#activeFaults.heal());
  }

  async disturb(fault: LinkFault): Promise<void> {
    await this.#tellNetwork(this.#activeFaults.disturb(fault));
  }

  async skew(node: string, skew: NodeClockSkew): Promise<void> {
    const { worker } = this.#upMember(node);
    await worker.ask({ act: 'skew', node, ...skew, told: this.#activeFaults.skew(node, skew) });
    this.#context.changed();
  }

  async clear(): Promise<void> {
    for (const node of this.#activeFaults.clear()) {
      const { worker, up } = this.#member(node);
      if (up) await worker.ask({ act: 'skew', node, rate: 1, jumpMs: 0, told: allFaultsCleared });
    }
    await this.#tellNetwork(allFaultsCleared);
  }

  async stop(): Promise<void> {
    this.#ending = true;
    await Promise.all(this.#workers.map((worker) => worker.stop()));
  }

  killAll(): void {
    this.#ending = true;
    for (const worker of this.#workers) worker.kill();
  }

  /** The addresses of all members that run. */
  protected get urls(): Readonly<Record<string, string>> {
    const running = [...this.#members.values()].filter(({ up }) => up);
    return Object.fromEntries(running.map(({ node, url = '' }) => [node, url]));
  }

  /** Sends a command to every running member. */
  protected async tellAll(act: (node: string) => WorkerCommand): Promise<void> {
    const running = [...this.#members.values()].filter(({ up }) => up);
    await Promise.all(running.map(({ node, worker }) => worker.ask(act(node))));
  }

  /** Called when a member requests, acquires or releases the shared resource. */
  protected used(_node: string, _use: MutexUse): void {}

  /** Called with the number of mutex messages sent since the last call. */
  protected sent(_count: number): void {}

  /** Called when a member goes down. */
  protected lost(_node: string): void {}

  #newWorker(at: number, config: WorkerConfig): MemberWorker {
    return new MemberWorker(config, {
      sees: (node, sees) => {
        this.#member(node).sees = sees;
        if (this.#agree()) for (const resolve of this.#converged.splice(0)) resolve();
      },
      used: (node, use) => this.used(node, use),
      sent: (count) => this.sent(count),
      ended: (node, why) => this.#down(this.#member(node), why),
      exited: (why) => {
        const worker = this.#workers[at];
        for (const member of this.#members.values()) if (member.worker === worker && member.up) this.#down(member, why);
      },
    });
  }

  async #begin(member: Member): Promise<void> {
    if (this.#ending) throw clusterStopping();
    const { node, worker } = member;
    try {
      // A new process does not know the active faults yet.
      if (worker.pid === undefined) await worker.ask({ act: 'network', faults: this.#activeFaults.network });
      const port = member.url === undefined ? 0 : Number(new URL(member.url).port);
      const seeds = this.#seedsFor(node);
      const rate = this.#activeFaults.rateOf(node);
      member.url = (await worker.ask({ act: 'start', node, seeds, port, rate })) ?? undefined;
    } catch (error) {
      member.ended = describeError(error);
      if (!this.#ending) this.#context.tell(`${node} did not start: ${member.ended}`);
      throw error;
    }
    member.up = true;
    member.ended = undefined;
  }

  /** Picks a few reachable members, spread evenly over the cluster. */
  #seedsFor(node: string): SeedMember[] {
    const group = this.#activeFaults.groupOf(node);
    const fit = [...this.#members.values()].flatMap((member) => {
      const isFit =
        member.up && !member.paused && member.node !== node && this.#activeFaults.groupOf(member.node) === group;
      return isFit && member.url !== undefined ? [{ node: member.node, url: member.url }] : [];
    });
    const every = Math.max(1, fit.length / SEEDS);
    return fit.filter((_, at) => Math.floor(at / every) !== Math.floor((at - 1) / every));
  }

  async #tellNetwork(told: FaultEvent): Promise<void> {
    const running = this.#workers.filter(({ pid }) => pid !== undefined);
    const faults = this.#activeFaults.network;
    await Promise.all(running.map((worker) => worker.ask({ act: 'network', faults, told })));
    this.#context.changed();
  }

  #down(member: Member, why: string): void {
    Object.assign(member, { up: false, paused: false, ended: why, sees: undefined });
    if (this.#ending) return;
    this.lost(member.node);
    this.#context.tell(`${member.node} is down: ${why}`);
    this.#context.changed();
  }

  #agree(): boolean {
    const running = [...this.#members.values()].filter(({ up, paused }) => up && !paused);
    return running.length > 0 && running.every(({ sees }) => sees?.alive === running.length - 1);
  }

  #member(node: string): Member {
    const member = this.#members.get(node);
    if (!member) throw nodeUnknown(node, this.names);
    return member;
  }

  #upMember(node: string): Member {
    const member = this.#member(node);
    if (!member.up) throw nodeDown(node);
    return member;
  }
}
