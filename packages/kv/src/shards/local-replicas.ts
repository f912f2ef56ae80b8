import type { StateMachine } from '@synod/machines/raft';
import { type Replica, type ReplicaOptions, startReplica } from '@synod/replicated/internal/replica';
import { concat, defer, type Observable, Subject } from 'rxjs';
import { requestErrors } from '../request-errors.ts';
import { isPlacedOn, type ShardDirectory } from './directory.ts';
import { qualifiedName, type ShardLayout, writeLayout } from './layout.ts';
import { withoutNodes } from './placement.ts';
import type { ShardRouting } from './routing.ts';
import { type ScopedSystem, scopeSystem } from './scoped-system.ts';
import type { LocalReplica } from './types.ts';

interface LocalReplicasParts<State, Command, Response> {
  readonly machineOf: (shard: number) => StateMachine<State, Command, Response>;
  readonly options: ReplicaOptions;
  readonly directory: Pick<Replica<ShardDirectory, never, unknown>, 'state' | 'context' | 'catchUp'>;
  readonly routing: ShardRouting;
}

/** The replicas of one node. It starts those that the directory places here, and erases those that have moved away. */
export class LocalReplicas<State, Command, Response> {
  readonly started$: Observable<LocalReplica<State, Command, Response>>;
  readonly #started$ = new Subject<LocalReplica<State, Command, Response>>();
  readonly #parts: LocalReplicasParts<State, Command, Response>;
  readonly #running = new Map<number, LocalReplica<State, Command, Response> & ScopedSystem>();
  #layout: ShardLayout;
  #isClosed = false;

  constructor(parts: LocalReplicasParts<State, Command, Response>, layout: ShardLayout) {
    this.#parts = parts;
    this.#layout = layout;
    this.started$ = concat(
      defer(() => [...this.#running.values()]),
      this.#started$,
    );
    void parts.options.system.closed.then(() => {
      for (const { end } of this.#running.values()) end();
    });
  }

  get(shard: number): Replica<State, Command, Response> | undefined {
    return this.#running.get(shard)?.replica;
  }

  /** Starts the replicas that are stored on disk. */
  async recover(): Promise<void> {
    for (const shard of Object.keys(this.#layout.held)) await this.#start(Number(shard));
  }

  /** Starts and erases replicas to match the directory. Calls must not overlap. */
  async follow(): Promise<void> {
    const { directory, options } = this.#parts;
    if (this.#missing().length + this.#surplus().length === 0 && this.#layout.shards !== null) return;
    // After a restart, the local directory replica replays outdated placements.
    await directory.catchUp();
    const { shards } = directory.state.table;
    const mayFound = !options.join && !directory.context.identity?.joined;
    const foundersOf = (shard: number) => {
      const founders = shards[shard]?.founders ?? [];
      return mayFound && founders.includes(options.system.node) ? founders : [];
    };
    const missing = this.#missing();
    const added = Object.fromEntries(missing.map((shard) => [shard, foundersOf(shard)]));
    await this.#write({ ...added, ...this.#layout.held }, shards.length);
    for (const shard of missing) await this.#start(shard);
    for (const shard of this.#surplus()) await this.#erase(shard);
  }

  /** Stops all replicas at once, and keeps their data. `follow` starts them again. Calls of both must not overlap. */
  async suspend(): Promise<void> {
    const running = [...this.#running.values()];
    this.#running.clear();
    const stop = async ({ shard, replica, end }: (typeof running)[number]) => {
      await replica.actor.stop();
      await replica.close().then(end);
      this.#parts.routing.announce(shard, null);
    };
    await Promise.all(running.map(stop));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(Array.from(this.#running.values(), ({ replica, end }) => replica.close().then(end)));
    this.#started$.complete();
  }

  #isWanted(shard: number): boolean {
    const placement = this.#parts.directory.state.table.shards[shard];
    return !placement || isPlacedOn(placement, this.#parts.options.system.node);
  }

  #missing(): number[] {
    const all = [...this.#parts.directory.state.table.shards.keys()];
    return all.filter((shard) => this.#isWanted(shard) && !this.#running.has(shard));
  }

  #surplus(): number[] {
    return Object.keys(this.#layout.held)
      .map(Number)
      .filter((shard) => !this.#isWanted(shard));
  }

  async #start(shard: number): Promise<void> {
    if (this.#isClosed) return;
    const { machineOf, options, routing } = this.#parts;
    const founders = this.#layout.held[shard] ?? [];
    const peers = withoutNodes(founders, [options.system.node]);
    const { system, end } = scopeSystem(options.system);
    const own = { system, name: qualifiedName(options, shard), peers, join: founders.length === 0 };
    const replica = await startReplica(machineOf(shard), { ...options, ...own, recovery: { startsAlone: true } });
    if (this.#isClosed) return replica.close().then(end);
    this.#running.set(shard, { shard, replica, system, end });
    routing.announce(shard, null);
    this.#started$.next({ shard, replica, system });
  }

  async #erase(shard: number): Promise<void> {
    const { directory, options, routing } = this.#parts;
    const running = this.#running.get(shard);
    this.#running.delete(shard);
    await running?.replica.close().then(running.end);
    // The shard may have been reassigned here, and the replica may have voted again. It has stopped now, so this
    // second check is final.
    await directory.catchUp();
    if (this.#isWanted(shard) || this.#isClosed) return;
    // Clear the founders first, so that a crash after the erase cannot make the empty replica bootstrap a group.
    await this.#write({ ...this.#layout.held, [shard]: [] });
    await options.system.storage.erase(qualifiedName(options, shard));
    const { [shard]: _, ...rest } = this.#layout.held;
    await this.#write(rest);
    routing.retract(shard);
  }

  async #write(held: ShardLayout['held'], shards = this.#layout.shards): Promise<void> {
    const { options } = this.#parts;
    // A node that was killed leaves its storage open, and must not write to it.
    if (this.#isClosed) throw requestErrors.stopped(true);
    await writeLayout(options, { shards, held });
    this.#layout = { shards, held };
  }
}
