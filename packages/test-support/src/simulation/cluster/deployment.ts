import { swim } from '@synod/machines/swim';
import type { RandomStream } from '@synod/protocol/internal/values';
import type { LogEntry } from '@synod/runtime';
import { RequestLedger } from '../ledger.ts';
import { bytesPerMs } from '../link.ts';
import { type Incarnation, type NodeOptions, type SimulatedWorld, STOPS, type Stop } from '../world.ts';
import type { Plan } from './plan.ts';

/** A part of the simulated app, with the oracles for what it sees. */
export interface Workload {
  /** Options that the workload needs in each transport. */
  readonly wire?: NodeOptions['wire'];
  /** Starts the workload in a new process. */
  start?(incarnation: Incarnation): Promise<void> | void;
  /** Checks that the service works on `nodes`. They are a majority, and reach each other. */
  check?(nodes: readonly string[]): Promise<void>;
}

/** The errors that a node may log or stop with, because faults cause them. */
const EXPECTED: ReadonlySet<unknown> = new Set(['CLUSTER_DOWNED', 'STORAGE_FULL']);

/** The time for a graceful stop, after which the process is killed, in periods. */
const GRACE_PERIODS = 30;

/** The processes of a plan. Like a process supervisor, it restarts a system that has closed itself. */
export class Deployment {
  readonly world: SimulatedWorld;
  readonly plan: Plan;
  readonly ledger: RequestLedger;
  readonly workloads: Workload[] = [];
  /** The processes that have started and are not stopping. */
  readonly running = new Map<string, Incarnation>();
  /** The pods that have not been removed, oldest first. */
  readonly pods: string[] = [];
  /** `storm`: faults overlap. `outage`: the faults began at one moment and last. `idle`: apps have stopped work. */
  phase: 'calm' | 'storm' | 'outage' | 'idle' = 'calm';
  readonly #random: RandomStream;
  #podCount = 0;
  #starts = 0;

  constructor(world: SimulatedWorld, plan: Plan) {
    this.world = world;
    this.plan = plan;
    this.ledger = new RequestLedger(world);
    this.#random = world.random('deployment');
    if (plan.farLinks) world.network.qualities.set(plan.nodes.at(-1) as string, plan.farLinks);
  }

  /** The nodes that should be running. */
  get nodes(): string[] {
    return [...this.plan.nodes, ...this.pods];
  }

  /** The time that the slowest link between `nodes` needs for `bytes`. */
  transferMs(bytes: number, nodes = this.plan.nodes): number {
    return bytes / bytesPerMs(this.world.network.worstOf(nodes));
  }

  isRunning(incarnation: Incarnation): boolean {
    return this.running.get(incarnation.node) === incarnation;
  }

  async start(node: string): Promise<void> {
    const { world } = this;
    const incarnation = await world.start(node, this.#optionsOf(node));
    world.note(`${node} starts`);
    this.running.set(node, incarnation);
    world.background(() => this.#supervise(incarnation));
    for (const workload of this.workloads) this.inProcess(incarnation, async () => workload.start?.(incarnation));
  }

  /** Stops a node. Returns false if it was not running. */
  async stop(node: string, how: Stop): Promise<boolean> {
    const { world, plan } = this;
    const incarnation = this.running.get(node);
    if (!incarnation) return false;
    this.running.delete(node);
    await world.stop(incarnation, how, GRACE_PERIODS * plan.periodMs);
    return true;
  }

  /** Starts a member with a new name, and removes the oldest such member if there are more than two. */
  async replacePod(): Promise<void> {
    const { world, pods } = this;
    const pod = `pod-${this.plan.seed}-${++this.#podCount}-x`;
    pods.push(pod);
    world.count('member with a new name');
    await this.start(pod);
    if (pods.length <= 2) return;
    const oldest = pods.shift() as string;
    world.background(async () => {
      await this.stop(oldest, this.#random.pick(STOPS));
      world.remove(oldest);
    });
  }

  /** Runs a task of an app. It may fail only because its system has stopped. */
  inProcess(incarnation: Incarnation, task: () => Promise<unknown>): void {
    const ignoreStop = (error: { code?: string }) => {
      if (error.code !== 'SYSTEM_STOPPED' && this.isRunning(incarnation)) throw error;
    };
    incarnation.process.run(() => this.world.background(() => task().catch(ignoreStop)));
  }

  /** Repeats `step` while the process runs, with a random pause of `meanMs` on average. */
  repeat(incarnation: Incarnation, meanMs: number, step: () => unknown): void {
    this.inProcess(incarnation, async () => {
      for (;;) {
        await incarnation.process.sleep(this.#random.between(0, 2 * meanMs));
        if (!this.isRunning(incarnation) || this.phase === 'idle') return;
        await step();
      }
    });
  }

  /** Checks that `attempt` succeeds within `ms`. It is repeated after each coded error, on any of `nodes`. */
  async succeeds(
    ms: number,
    property: string,
    nodes: readonly string[],
    attempt: (incarnation: Incarnation) => Promise<unknown> | undefined,
  ): Promise<void> {
    let problem: string | undefined = `there is no answer on ${nodes.join(' or ')}`;
    let busy: Incarnation | undefined;
    const tryOn = async (incarnation: Incarnation) => {
      try {
        const result = attempt(incarnation);
        await result;
        if (result) problem = undefined;
      } catch (error) {
        const { code, message } = error as { code?: string; message: string };
        if (code === undefined) throw error;
        problem &&= `${incarnation.node} gets ${code}: ${message}`;
      }
      if (busy === incarnation) busy = undefined;
    };
    await this.world.within(ms, property, () => {
      if (!problem || (busy && this.isRunning(busy))) return problem;
      const next = this.running.get(this.#random.pick(nodes));
      busy = next;
      if (next) this.inProcess(next, () => tryOn(next));
      return problem;
    });
  }

  async #supervise(incarnation: Incarnation): Promise<void> {
    const { node, system } = incarnation;
    const error = (await system.closed) as { code?: string } | undefined;
    if (!this.isRunning(incarnation)) return;
    if (!EXPECTED.has(error?.code)) throw error;
    await this.stop(node, 'crash');
    await this.world.sleep(this.#random.between(100, 10_000));
    if (this.nodes.includes(node)) await this.start(node);
  }

  #optionsOf(node: string): NodeOptions {
    const { world, plan } = this;
    const { network } = world;
    const peers = {
      list: Object.fromEntries(plan.nodes.map((peer) => [peer, network.hostNameOf(peer)])),
      function: (peer: string) => network.addressOf(peer),
      seeds: {},
    }[plan.addressing];
    const wire = Object.assign({ peers }, plan.wire, ...this.workloads.map((workload) => workload.wire));
    const log = ({ level, code, text, error }: LogEntry) => {
      if (level === 'error' && !EXPECTED.has(code))
        world.fail('no unexpected error', `${node} logs ${code}: ${text}\n${(error as Error | undefined)?.stack}`);
    };
    // The rules allow everything, so that they hide no mistake of the admission.
    const rules = wire.tokens && { rules: { '*': ['*'] } };
    if (!plan.layers.includes('membership')) return { wire, log, ...rules };
    const withUrl = (seed: string) => ({ node: seed, url: network.hostNameOf(seed) });
    const seeds = plan.addressing === 'seeds' ? plan.seeds.map(withUrl) : plan.seeds;
    const { splitBrain } = plan;
    const metadata = { start: String(++this.#starts) };
    return {
      wire,
      log,
      ...rules,
      metadata,
      membership: swim({ ...plan.swim, seeds }),
      ...(splitBrain && { splitBrain }),
    };
  }
}

/** Ignores an error with a code, which a request may get during faults. */
export function ignoreCoded(error: { code?: string }): undefined {
  if (typeof error.code !== 'string') throw error;
}
