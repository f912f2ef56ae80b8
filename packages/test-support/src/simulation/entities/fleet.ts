import { type Entities, type Entity, type EntityStore, entities } from '@synod/entities';
import { replicatedStore } from '@synod/entities/replicated';
import type { RandomStream } from '@synod/protocol/internal/values';
import type { LogEntry } from '@synod/runtime';
import { processWide } from '@synod/statechart/internal';
import { localStore } from '../../../../entities/src/stores/local/index.ts';
import type { Incarnation, SimulatedWorld, Stop } from '../world.ts';
import { SimulatedApp } from './app.ts';
import { SimulatedDatabase } from './database.ts';
import { type Journal, journalMachine, MIGRATIONS } from './machine.ts';
import type { EntityPlan } from './plan.ts';
import { StoreCalls } from './store-calls.ts';

/** A process of the app. */
export interface Instance extends Incarnation {
  readonly version: number;
  readonly isHost: boolean;
  readonly kinds: Map<string, Entities>;
  /** These functions are called when the process has ended. */
  readonly onEnd: Set<() => void>;
  /** The codes in its log. */
  readonly logged: Set<string>;
  phase: 'starting' | 'open' | 'stopping';
}

/** The nodes with `host: false`. The reader has no transport. */
export const SCRIPT = 'script' as const;
export const READER = 'reader' as const;

/** The time for a graceful stop, after which the process is killed. */
const GRACE_MS = 40_000;

/** The errors with which a process may fail to start or stop by itself, because faults cause them. */
const EXPECTED: readonly unknown[] = ['STORAGE_FULL', 'ENTITY_STORE_UNAVAILABLE'];

/** Instance ids come from `crypto`, and their order affects a run. Returns the function that undoes the change. */
function seedCrypto(world: SimulatedWorld): () => void {
  const random = world.random('crypto');
  const own = Object.getOwnPropertyDescriptor(crypto, 'getRandomValues');
  const seeded = (bytes: Uint8Array) =>
    Object.assign(
      bytes,
      bytes.map(() => random.integer(0, 255)),
    );
  Object.assign(crypto, { getRandomValues: seeded });
  return () =>
    own ? Object.defineProperty(crypto, 'getRandomValues', own) : Reflect.deleteProperty(crypto, 'getRandomValues');
}

/** The processes of a plan. Like a process supervisor, it restarts each one that has ended. */
export class Fleet {
  readonly world: SimulatedWorld;
  readonly plan: EntityPlan;
  readonly app: SimulatedApp;
  readonly database: SimulatedDatabase;
  readonly storeCalls: StoreCalls;
  /** The hosts and the scripts. */
  readonly nodes: readonly string[];
  readonly instances = new Map<string, Instance>();
  /** The version of the machine in new processes. */
  version = 1;
  readonly #random: RandomStream;
  /** A node does not start while it is in this list. */
  readonly #held: string[] = [];
  readonly #clockErrors = new Map<string, number>();
  /** The time of day at the virtual time 0. */
  #epochMs = Date.UTC(2030, 0);

  constructor(world: SimulatedWorld, plan: EntityPlan) {
    this.world = world;
    this.plan = plan;
    this.app = new SimulatedApp(world, plan);
    this.database = new SimulatedDatabase(world);
    this.storeCalls = new StoreCalls(world, plan.store === 'database' ? plan.links.roundTripMs : 0);
    this.nodes = [...plan.nodes, ...(this.app.has('scripts') ? [SCRIPT, READER] : [])];
    this.#random = world.random('fleet');
  }

  /** The true time of day, in milliseconds since 1970. */
  get now(): number {
    return this.#epochMs + this.world.time.now();
  }

  /** Runs the processes until `scenario` has finished or a property is violated. */
  async run(scenario: () => Promise<void>): Promise<void> {
    for (const node of this.nodes) this.world.background(() => this.#supervise(node));
    const restoreCrypto = seedCrypto(this.world);
    try {
      await this.world.run(scenario);
    } finally {
      restoreCrypto();
      for (const { process } of this.instances.values()) process.isDead = true;
      // A killed host stays in the real process's registry, where the next run would find it.
      processWide('entityHosts', () => new Map()).clear();
    }
  }

  /** Waits until one of `nodes` takes requests, and returns its instance. */
  async pick(nodes = this.plan.nodes): Promise<Instance> {
    for (;;) {
      const open = nodes.flatMap((node) => this.instances.get(node) ?? []).filter(({ phase }) => phase === 'open');
      if (open.length > 0) return this.#random.pick(open);
      await this.world.sleep(200);
    }
  }

  /** Calls a kind on any instance. Returns false if the call fails, or its process ends. */
  async attempt(name: string, call: (kind: Entities) => Promise<unknown>): Promise<boolean> {
    const { kinds, process, onEnd } = await this.pick();
    return new Promise((resolve, reject) => {
      const failed = (error: { code?: string }) => (error.code ? resolve(false) : reject(error));
      onEnd.add(() => resolve(false));
      process.run(() => call(kinds.get(name) as Entities).then(() => resolve(true), failed));
      if (process.isDead) resolve(false);
    });
  }

  entity({ kinds }: Instance, id: string): Entity {
    return (kinds.get(this.app.kindOf(id)) as Entities).get(id);
  }

  /** Stops a node. It stays down until the returned function is called, which waits for the end of the old process. */
  hold(node: string, how: Stop): () => Promise<void> {
    this.#held.push(node);
    const instance = this.instances.get(node);
    const stopped = instance && this.stop(instance, how);
    return async () => {
      await stopped;
      this.#held.splice(this.#held.indexOf(node), 1);
    };
  }

  /** Restarts nodes together, and waits until they take requests. */
  async restart(nodes: readonly string[], how: Stop): Promise<void> {
    await Promise.all(nodes.map((node) => this.hold(node, how)()));
    for (const node of nodes) await this.pick([node]);
  }

  async stop({ node, process }: Incarnation, how: Stop): Promise<void> {
    const instance = this.instances.get(node);
    if (instance?.process !== process || process.isDead) return;
    instance.phase = 'stopping';
    await this.world.stop(instance, how, GRACE_MS);
    for (const listener of instance.onEnd) listener();
  }

  setClockError(node: string, ms: number): void {
    this.#clockErrors.set(node, ms);
    const process = this.instances.get(node)?.process;
    if (process) process.wallOffsetMs = this.#epochMs + ms;
  }

  /** Sets all clocks ahead, so that keys and tombstones expire. No request may be open. */
  skipDays(days: number): void {
    this.#epochMs += days * 86_400_000;
    this.app.oracle.distrustClocks()();
    for (const node of this.nodes) this.setClockError(node, 0);
  }

  async #supervise(node: string): Promise<void> {
    const { world, plan } = this;
    const named = plan.store === 'replicated' ? plan.nodes : [];
    const wire = { peers: Object.fromEntries(named.map((peer) => [peer, world.network.hostNameOf(peer)])) };
    for (;;) {
      await world.sleep(this.#random.between(50, 1_000));
      if (this.#held.includes(node)) continue;
      if (plan.store === 'database' && this.#random.chance(0.3)) world.network.move(node);
      const incarnation = await world.start(node, {
        wire,
        log: (entry) => this.onLog(node, entry),
        hasTransport: plan.store !== 'local' && node !== READER,
      });
      const instance: Instance = {
        ...incarnation,
        version: this.version,
        isHost: plan.nodes.includes(node),
        kinds: new Map(),
        onEnd: new Set(),
        logged: new Set(),
        phase: 'starting',
      };
      world.note(`${node} starts with version ${this.version}`);
      this.instances.set(node, instance);
      this.setClockError(node, this.#clockErrors.get(node) ?? 0);
      world.background(async () => {
        const error = await this.open(instance).then(
          () => instance.system.closed,
          (thrown) => thrown,
        );
        if (instance.phase === 'stopping') return;
        if (!EXPECTED.includes(error?.code)) throw error;
        await this.stop(instance, 'crash');
      });
      await new Promise<void>((resolve) => instance.onEnd.add(resolve));
    }
  }

  protected onLog(node: string, { level, code, text, error }: LogEntry): void {
    this.instances.get(node)?.logged.add(code);
    if (level === 'error' && !EXPECTED.includes(code) && !text.includes('simulated'))
      this.world.fail('no unexpected error', `${node} logs ${code}: ${text}\n${(error as Error | undefined)?.stack}`);
  }

  /** Opens the kinds of the app. */
  protected async open(instance: Instance): Promise<void> {
    const { plan, app } = this;
    const { isHost, system, version, process } = instance;
    const options = {
      ...plan.options,
      system,
      machine: journalMachine(version, app.hooksFor(instance)),
      uncheckedShape: true,
      store: this.storeCalls.wrap(this.storeOf(instance), instance),
      host: isHost,
      ...(app.has('history') && {
        historyMs: app.has('short history') ? 30_000 : 365 * 86_400_000,
        fields: ({ context }: { context: Journal }) => ({ notes: context.notes.length }),
      }),
      ...(version > 1 && { version, migrate: MIGRATIONS }),
      ...(plan.store === 'replicated' && { url: null }),
    };
    for (const name of app.kinds) {
      const opened = await entities({ ...options, name });
      opened.emitted$.subscribe(({ event }) => process.isDead || app.emitted(event.note));
      instance.kinds.set(name, opened);
    }
    if (instance.phase === 'starting') instance.phase = 'open';
  }

  protected storeOf({ node, process }: Instance): EntityStore {
    const { store, nodes } = this.plan;
    if (store === 'database') return this.database.storeFor(process);
    if (store === 'local') return localStore();
    // Small snapshots make nodes write their tables and copy them.
    const raft = this.plan.seed % 2 === 0 ? { snapshotBytes: 65_536 } : {};
    return replicatedStore({ peers: nodes.filter((each) => each !== node), raft });
  }
}
