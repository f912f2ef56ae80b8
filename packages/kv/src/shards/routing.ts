import { replicaProtocol } from '@synod/machines/gossip';
import type { RaftContext } from '@synod/machines/raft';
import { actorOf, address } from '@synod/protocol';
import type { Members } from '@synod/replicated/internal/replica';
import type { Actor, System } from '@synod/runtime';
import { type Observable, Subject } from 'rxjs';
import * as v from 'valibot';
import { countSchema } from '../schemas.ts';

const names = v.pipe(v.array(v.string()), v.readonly());

const leading = v.object({
  term: countSchema,
  revision: countSchema,
  voters: names,
  learners: names,
  /** Sizes and counts of the state. */
  figures: v.record(v.string(), v.number()),
  /** The id of the disk of the leader's directory, which shows its store. */
  disk: v.optional(countSchema),
});

/** The status that a shard's leader publishes. */
export type LeaderReport = v.InferOutput<typeof leading>;

/** A node's gossip entry for a shard that it holds; null if it is not the leader. */
const fact = v.pipe(v.string(), v.parseJson(), v.nullable(leading));

interface RoutingParts {
  readonly system: System;
  readonly name: string;
  readonly intervalMs: number;
  readonly directory: { readonly members$: Observable<Members>; readonly context: RaftContext };
}

type Route = LeaderReport & { readonly leader: string };

/** Tracks the holders and the leader of each shard. Each node publishes its own replicas by gossip. */
export class ShardRouting {
  /** Emits a shard's number when its routing information changes. */
  readonly changed$ = new Subject<number>();
  readonly #actor: Actor<typeof replicaProtocol.machine>;
  readonly #holders = new Map<number, Set<string>>();
  readonly #directory: RoutingParts['directory'];
  /** By shard, the last report of each node that has led it. */
  readonly #reports = new Map<number, Map<string, Route>>();
  readonly #latest = new Map<number, Route | undefined>();
  readonly #announced = new Map<number, string | null>();

  private constructor(actor: Actor<typeof replicaProtocol.machine>, directory: RoutingParts['directory']) {
    this.#actor = actor;
    this.#directory = directory;
    actor.emitted$.subscribe((event) => {
      if (event.type === 'factChanged') this.#learn(Number(event.key), event.node, event.value);
    });
  }

  static async start({ system, name, intervalMs, directory }: RoutingParts): Promise<ShardRouting> {
    const actor = await system.spawn(name, replicaProtocol, { input: { intervalMs } });
    const routing = new ShardRouting(actor, directory);
    directory.members$.subscribe(({ voters, learners }) => {
      const peers = [...voters, ...learners].map((node) => address(name, node));
      actor.send({ type: 'gossip.peers', peers, complete: true });
      for (const shard of routing.#reports.keys()) routing.#choose(shard);
    });
    return routing;
  }

  /** The latest report from this store's leader with the highest term. */
  latest(shard: number): Route | undefined {
    return this.#latest.get(shard);
  }

  holds(node: string, shard: number): boolean {
    return this.#holders.get(shard)?.has(node) ?? false;
  }

  /** Announces that this node holds a shard, with a report if it is the leader. */
  announce(shard: number, report: LeaderReport | null): void {
    this.#put(shard, JSON.stringify(report && { ...report, disk: this.#directory.context.identity?.id }));
  }

  /** Announces that this node no longer holds a shard. */
  retract(shard: number): void {
    this.#put(shard, null);
  }

  close(): Promise<void> {
    return this.#actor.stop();
  }

  #put(shard: number, value: string | null): void {
    if (this.#announced.get(shard) === value) return;
    this.#announced.set(shard, value);
    this.#actor.send({ type: 'gossip.put', key: String(shard), value });
  }

  #learn(shard: number, node: string, value: string | null): void {
    const holders = this.#holders.get(shard) ?? new Set();
    this.#holders.set(shard, holders);
    if (value === null) holders.delete(node);
    else holders.add(node);
    const { success, output: report } = v.safeParse(fact, value);
    const reports = this.#reports.get(shard) ?? new Map<string, Route>();
    if (success && report) this.#reports.set(shard, reports.set(node, { ...report, leader: node }));
    this.#choose(shard);
  }

  #choose(shard: number): void {
    let latest: Route | undefined;
    for (const route of this.#reports.get(shard)?.values() ?? [])
      if (route.term >= (latest?.term ?? 0) && this.#isOurs(route)) latest = route;
    this.#latest.set(shard, latest);
    this.changed$.next(shard);
  }

  /** A node with another disk than the directory has recorded may lead a store that was founded by mistake. */
  #isOurs({ leader, disk }: Route): boolean {
    const { self, configurations, settings } = this.#directory.context;
    const { voters, oldVoters, learners } = configurations.at(-1) ?? {};
    const known = { ...oldVoters, ...voters, ...learners }[address(actorOf(self), leader)];
    return disk === undefined || !settings.identities || known === null || known?.id === disk;
  }
}
