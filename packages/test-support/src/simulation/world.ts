import { streamOf } from '@synod/protocol';
import type { RandomStream } from '@synod/protocol/internal/values';
import {
  type ClusterSystemOptions,
  createSystem,
  createVirtualClock,
  type LogEntry,
  type System,
  type WebSocketTransportOptions,
} from '@synod/runtime';
import { SimulatedDisk } from './disk.ts';
import type { LinkQuality } from './link.ts';
import { SimulatedNetwork } from './network.ts';
import { VirtualProcess } from './process.ts';
import { SimulatedTransport } from './transport.ts';

export interface Violation {
  readonly property: string;
  readonly message: string;
  readonly atMs: number;
}

export interface RunResult {
  readonly violation: Violation | undefined;
  readonly counts: Readonly<Record<string, number>>;
  readonly virtualMs: number;
}

export const STOPS = ['graceful stop', 'crash', 'power failure'] as const;
export type Stop = (typeof STOPS)[number];

/** One run of a node, from its start to its stop or crash. */
export interface Incarnation {
  /** The name of the machine. It is also the node's name, unless the options give another. */
  readonly node: string;
  readonly process: VirtualProcess;
  readonly system: System;
  readonly transport: SimulatedTransport;
}

/** The options that an app gives to `createSystem`, and in `wire` those that it gives to `createWebSocketTransport`. */
export interface NodeOptions extends Partial<Omit<ClusterSystemOptions, 'transport' | 'storage' | 'clock' | 'seed'>> {
  readonly wire?: Partial<WebSocketTransportOptions>;
  /** Whether the system gets its transport. Default true. */
  readonly hasTransport?: boolean;
}

export interface WorldOptions {
  readonly seed: number;
  readonly links: LinkQuality;
  /** Receives a line for each fault, check and log entry. */
  readonly print?: ((line: string) => void) | undefined;
}

/** Runs real systems in one process, on simulated sockets and disks, in virtual time. A seed determines the run. */
export class SimulatedWorld {
  readonly time = createVirtualClock();
  readonly network: SimulatedNetwork;
  /** How often each fault and each check occurred. */
  readonly counts: Record<string, number> = {};
  /** The first violation, which ends the run. */
  violation: Violation | undefined;
  readonly #options: WorldOptions;
  readonly #disks = new Map<string, SimulatedDisk>();
  readonly #seeds: RandomStream;

  constructor(options: WorldOptions) {
    this.#options = options;
    this.network = new SimulatedNetwork(this.time, options.links);
    this.#seeds = this.random('nodes');
  }

  get result(): RunResult {
    return { violation: this.violation, counts: this.counts, virtualMs: this.time.now() };
  }

  /** Returns a stream of random numbers that is independent of those for other purposes. */
  random(purpose: string): RandomStream {
    return streamOf(this.#options.seed, purpose);
  }

  disk(node: string): SimulatedDisk {
    const disk = this.#disks.get(node) ?? new SimulatedDisk();
    this.#disks.set(node, disk);
    return disk;
  }

  /** Starts a process with the node's disk and address. */
  async start(node: string, { wire, log, hasTransport = true, ...options }: NodeOptions = {}): Promise<Incarnation> {
    const process = new VirtualProcess(this.time);
    const { clock } = process;
    const seed = this.#seeds.integer(1, 2 ** 31);
    const jitter = streamOf(seed, 'jitter');
    // Monotonic clocks of different processes have different origins.
    clock.skew({ rate: 1, jumpMs: jitter.integer(0, 100_000) });
    const settings = { cluster: options.cluster ?? 'synod', clock, random: () => jitter.next(), ...wire };
    const transport = new SimulatedTransport(this.network.attach(node, process), settings);
    const report = (entry: LogEntry) => {
      if (process.isDead) return;
      this.note(`${node} logs ${entry.code}: ${entry.text}`);
      if (log) log(entry);
    };
    const storage = this.disk(node).mount(process);
    const system = await createSystem({
      node,
      ...options,
      ...(hasTransport && { transport }),
      storage,
      clock,
      seed,
      log: report,
    });
    return { node, process, system, transport };
  }

  /** Ends a process. A graceful stop may take `graceMs`, after which the process is killed. */
  async stop(incarnation: Incarnation, how: Stop, graceMs: number): Promise<void> {
    this.count(how);
    this.note(`${how} of ${incarnation.node}`);
    if (how === 'graceful stop') {
      const stopped = incarnation.process.sleep(0).then(() => incarnation.system.shutdown());
      await Promise.race([stopped, this.sleep(graceMs)]);
    }
    this.kill(incarnation, { hasPower: how !== 'power failure' });
  }

  /** Ends a process at once. Without power, its peers get no notice that their connections have ended. */
  kill({ node, process, system }: Incarnation, { hasPower = true } = {}): void {
    if (process.isDead) return;
    process.isDead = true;
    this.network.detach(node, hasPower);
    void system.kill();
    this.disk(node).crash();
  }

  /** Gives a stopped node another disk, by default an empty one. Returns a function that gives the former one back. */
  erase(node: string, next = new SimulatedDisk()): () => void {
    const former = this.disk(node);
    this.#disks.set(node, next);
    return () => void this.#disks.set(node, former);
  }

  /** Forgets the address and the disk of a stopped node that never returns. */
  remove(node: string): void {
    this.network.remove(node);
    this.#disks.delete(node);
  }

  /** Advances time until `scenario` has finished or a property is violated. */
  async run(scenario: () => Promise<void>): Promise<void> {
    let isDone = false;
    this.background(async () => {
      await scenario();
      isDone = true;
    });
    while (!isDone && !this.violation) await this.time.advance(100).catch(this.#unexpected);
  }

  /** Starts a task. Its failure is a violation. */
  background(task: () => Promise<unknown>): void {
    task().catch(this.#unexpected);
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.time.setTimer(resolve, ms));
  }

  /** Waits until `problem` returns nothing. If that takes longer than `ms`, its text is the violation. */
  async within(ms: number, property: string, problem: () => string | undefined | false): Promise<void> {
    const begun = this.time.now();
    for (let text = problem(); text; text = problem()) {
      if (this.time.now() - begun > ms) this.fail(property, `after ${Math.round(ms / 1_000)} s, ${text}`);
      await this.sleep(ms / 200);
    }
    this.note(`"${property}" holds after ${Math.round(this.time.now() - begun)} ms`);
    this.count(property);
  }

  /** Counts a check of `property`. A `problem` violates it. */
  check(property: string, problem: string | undefined | false): void {
    this.count(property);
    if (problem) this.fail(property, problem);
  }

  fail(property: string, message: string): void {
    this.violation ??= { property, message, atMs: Math.round(this.time.now()) };
  }

  count(what: string): void {
    this.counts[what] = (this.counts[what] ?? 0) + 1;
  }

  note(text: string): void {
    this.#options.print?.(`${(this.time.now() / 1_000).toFixed(3).padStart(10)} s  ${text}`);
  }

  readonly #unexpected = (error: unknown): void =>
    this.fail('no unexpected error', (error instanceof Error && error.stack) || String(error));
}
