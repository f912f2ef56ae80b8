import { replicaProtocol } from '@synod/machines/gossip';
import { address } from '@synod/protocol';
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
});

/** The status that a shard's leader publishes. */
export type LeaderReport = v.InferOutput<typeof leading>;

/** A node's gossip entry for a shard that it holds; null if it is not the leader. */
const fact = v.pipe(v.string(), v.parseJson(), v.nullable(leading));

interface RoutingParts {
  readonly system: System;
  readonly name: string;
  readonly intervalMs: number;
  readonly members$: Observable<Members>;
}

/** Tracks the holders and the leader of each shard. Each node publishes its own replicas by gossip. */
export class ShardRouting {
  /** Emits a shard's number when its routing information changes. */
  readonly changed$ = new Subject<number>();
  readonly #actor: Actor<typeof replicaProtocol.machine>;
  readonly #holders = new Map<number, Set<string>>();
  readonly #latest = new Map<number, LeaderReport & { readonly leader: string }>();
  readonly #announced = new Map<number, string | null>();

  private constructor(actor: Actor<typeof replicaProtocol.machine>) {
    this.#actor = actor;
    actor.emitted$.subscribe((event) => {
      if (event.type === 'factChanged') this.#learn(Number(event.key), event.node, event.value);
    });
  }

  static async start({ system, name, intervalMs, members$ }: RoutingParts): Promise<ShardRouting> {
    const actor = await system.spawn(name, replicaProtocol, { input: { intervalMs } });
    const routing = new ShardRouting(actor);
    members$.subscribe(({ voters, learners }) => {
      const peers = [...voters, ...learners].map((node) => address(name, node));
      actor.send({ type: 'gossip.peers', peers, complete: true });
    });
    return routing;
  }

  /** The latest report from the leader with the highest term. */
  latest(shard: number): (LeaderReport & { readonly leader: string }) | undefined {
    return this.#latest.get(shard);
  }

  holds(node: string, shard: number): boolean {
    return this.#holders.get(shard)?.has(node) ?? false;
  }

  /** Announces that this node holds a shard, with a report if it is the leader. */
  announce(shard: number, report: LeaderReport | null): void {
    this.#put(shard, JSON.stringify(report));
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
    if (success && report && report.term >= (this.#latest.get(shard)?.term ?? 0))
      this.#latest.set(shard, { ...report, leader: node });
    this.changed$.next(shard);
  }
}
