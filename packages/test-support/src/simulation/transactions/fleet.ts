import type { RandomStream } from '@synod/protocol/internal/values';
import type { LogEntry } from '@synod/runtime';
import { type Transactions, transactions } from '@synod/transactions';
import type { Incarnation, SimulatedWorld, Stop } from '../world.ts';
import { DatabaseCalls, isSimulated } from './calls.ts';
import { TransactionOracle } from './oracle.ts';
import type { Protocol, TransactionPlan } from './plan.ts';
import { resourcesOf, SimulatedResources } from './resources.ts';
import { SimulatedStore } from './store.ts';

/** A process of the app. */
export interface Instance extends Incarnation {
  readonly protocol: Protocol;
  /** These functions are called when the process has ended. */
  readonly onEnd: Set<() => void>;
  host?: Transactions;
  isStopping?: boolean;
  /** The warning of its shutdown about open transactions. */
  leftOpen?: string;
}

/** The node without resources, which only coordinates. */
export const GATEWAY = 'gateway';

/** The time for a graceful stop, after which the process is killed. */
const GRACE_MS = 20_000;

/** The errors with which a process may fail to start, because faults cause them. */
const EXPECTED: readonly unknown[] = ['STORAGE_FULL', 'STORAGE_FAILED'];

/** The processes of a plan. Like a process supervisor, it restarts each one that has ended. */
export class Fleet {
  readonly world: SimulatedWorld;
  readonly plan: TransactionPlan;
  readonly oracle: TransactionOracle;
  readonly resources: SimulatedResources;
  readonly calls: DatabaseCalls;
  readonly store: SimulatedStore;
  /** The machines. With a shared store, each process on them has a new name. */
  readonly nodes: readonly string[];
  readonly instances = new Map<string, Instance>();
  /** The number of processes that have started. */
  starts = 0;
  readonly #random: RandomStream;
  /** A node does not start while it is in this list. */
  readonly #held: string[] = [];
  readonly #clockErrors = new Map<string, number>();

  constructor(world: SimulatedWorld, plan: TransactionPlan) {
    this.world = world;
    this.plan = plan;
    this.oracle = new TransactionOracle(world, plan);
    this.calls = new DatabaseCalls(world);
    this.store = new SimulatedStore(world, this.calls);
    this.resources = new SimulatedResources(world, plan, this.oracle, this.calls);
    this.nodes = plan.isShared ? plan.nodes : [...plan.nodes, GATEWAY];
    this.#random = world.random('fleet');
  }

  start(): void {
    for (const node of this.nodes) this.world.background(() => this.#supervise(node));
  }

  /** The host of a node, if it takes requests. */
  host(node: string): Transactions | undefined {
    const instance = this.instances.get(node);
    return instance?.isStopping ? undefined : instance?.host;
  }

  /** Stops a node. It stays down until the returned function is called, which waits for the end of the old process. */
  hold(node: string, how: Stop): () => Promise<void> {
    this.#held.push(node);
    const instance = this.instances.get(node);
    const stopped = instance && this.#stop(instance, how);
    return async () => {
      await stopped;
      this.#held.splice(this.#held.indexOf(node), 1);
    };
  }

  moveClock(node: string, byMs: number): void {
    const errorMs = (this.#clockErrors.get(node) ?? 0) + byMs;
    const process = this.instances.get(node)?.process;
    this.#clockErrors.set(node, errorMs);
    if (!this.plan.isShared) this.oracle.keys.clockJumped(byMs);
    if (process) process.wallOffsetMs = Date.UTC(2030, 0) + errorMs;
  }

  async #stop(instance: Instance, how: Stop): Promise<void> {
    if (instance.process.isDead) return;
    instance.isStopping = true;
    void instance.system.closed.then(
      () => instance.process.isDead || this.oracle.shutDown(instance, instance.leftOpen),
    );
    await this.world.stop(instance, how, GRACE_MS);
    for (const listener of instance.onEnd) listener();
  }

  async #supervise(node: string): Promise<void> {
    const { world, plan } = this;
    const log = ({ level, code, text, error }: LogEntry) => {
      if (code === 'TRANSACTION_SPLIT') world.fail('no split is reported', `${node} logs: ${text}`);
      if (code === 'TRANSACTION_LEFT_OPEN') (this.instances.get(node) as Instance).leftOpen = text;
      if (level === 'error' && !EXPECTED.includes(code) && !text.includes('simulated'))
        world.fail('no unexpected error', `${node} logs ${code}: ${text}\n${(error as Error | undefined)?.stack}`);
    };
    const wire = { peers: Object.fromEntries(this.nodes.map((peer) => [peer, world.network.hostNameOf(peer)])) };
    for (;;) {
      await world.sleep(this.#random.between(50, 1_000));
      if (this.#held.includes(node)) continue;
      if (plan.isShared) world.erase(node);
      world.disk(node).syncMs = plan.syncMs;
      const protocol = plan.isShared ? 'two-phase' : this.#random.pick(plan.protocols);
      const options = plan.isShared ? { node: `${node}${this.starts}`, hasTransport: false } : { wire };
      const instance: Instance = { ...(await world.start(node, { ...options, log })), protocol, onEnd: new Set() };
      world.note(`${node} starts with ${protocol} commit`);
      this.starts++;
      this.instances.set(node, instance);
      this.moveClock(node, 0);
      world.background(() => this.#open(instance));
      await new Promise<void>((resolve) => instance.onEnd.add(resolve));
    }
  }

  async #open(instance: Instance): Promise<void> {
    const { node, system, protocol } = instance;
    const { keyTtlMs, prepareTimeoutMs, preparation } = this.plan;
    const names = node === GATEWAY ? [] : resourcesOf(this.plan);
    const resources = Object.fromEntries(names.map((name) => [name, this.resources.connect(instance, name)]));
    const decisions = this.plan.isShared ? this.store.connect(instance) : undefined;
    const settings = { protocol, preparation, keyTtlMs, prepareTimeoutMs };
    try {
      instance.host = await transactions({ system, resources, decisions, ...settings });
    } catch (error) {
      if (instance.isStopping) return;
      if (!isSimulated(error) && !EXPECTED.includes((error as { code?: string }).code)) throw error;
      await this.#stop(instance, 'crash');
    }
  }
}
