import type { KvNode } from '../node.ts';
import type { ShardedKvNode } from '../shards/types.ts';
import { shardsOf } from './shards.ts';

/** A node's health, which is readable without authentication. */
export interface KvHealth {
  /** False once the node has ended. Only then does a restart help. */
  readonly alive: boolean;
  /** Whether it can serve requests now. */
  readonly ready: boolean;
  /** Why it is not ready. */
  readonly reason?: 'stopped' | 'disk-failed' | 'no-leader' | 'no-majority' | 'no-member' | 'lagging';
}

/** The timeout of the readiness read. It is below the one second that health probes wait by default. */
const TIMEOUT_MS = 800;

/**
 * The number of shards to read. One answer is enough; otherwise a single leaderless shard would take every node out
 * of service.
 */
const TRIED_SHARDS = 3;

const succeeds = (work: unknown): Promise<boolean> =>
  Promise.resolve(work).then(
    () => true,
    () => false,
  );

/**
 * Finds out whether a node is ready by a linearizable read, which needs a majority,
 * and by whether its own replicas keep up.
 */
export class HealthCheck {
  readonly #node: KvNode | ShardedKvNode;
  readonly #keys = new Map<number, string>();
  #alive = true;
  #inFlight: Promise<KvHealth> | undefined;

  constructor(node: KvNode) {
    this.#node = node;
  }

  get alive(): boolean {
    return this.#alive;
  }

  ended(): void {
    this.#alive = false;
  }

  /** Callers share one read, so unauthenticated clients cannot keep the cluster busy. */
  check(): Promise<KvHealth> {
    this.#inFlight ??= this.#reason()
      .then((reason) => ({ alive: this.#alive, ready: !reason, ...(reason && { reason }) }))
      .finally(() => {
        this.#inFlight = undefined;
      });
    return this.#inFlight;
  }

  async #reason(): Promise<KvHealth['reason']> {
    if (!this.#alive) return 'stopped';
    const status = this.#node.status();
    if (status.disk.state === 'failed') return 'disk-failed';
    const { voters, learners } = status.members;
    if (![...voters, ...learners].includes(status.node)) return 'no-member';
    const led = shardsOf(status).filter(({ leader }) => leader !== null);
    // A removed node may never learn of its removal.
    // It has given up its shards, and the directory's leader no longer contacts it.
    const isDetached = status.leader === null && led.every(({ nodes }) => !nodes.includes(status.node));
    if (led.length === 0 || isDetached) return 'no-leader';
    const options = { timeoutMs: TIMEOUT_MS };
    const probes = led.flatMap(({ shard }, at) => {
      const caughtUp = this.#node.catchUp?.(shard, options);
      if (!caughtUp && at >= TRIED_SHARDS) return [];
      // While the local replica lags, the leader answers the read.
      const isRead = succeeds(this.#node.get(this.#keyIn(shard), options));
      return { isRead, isLagging: succeeds(caughtUp).then((isCurrent) => !isCurrent && isRead) };
    });
    if ((await Promise.all(probes.map(({ isLagging }) => isLagging))).includes(true)) return 'lagging';
    for (const { isRead } of probes) if (await isRead) return undefined;
    return 'no-majority';
  }

  #keyIn(shard: number): string {
    const node = this.#node;
    for (let number = 0; !this.#keys.has(shard); number++) {
      const key = `synod-health-${number}`;
      this.#keys.set('shardOf' in node ? node.shardOf(key) : shard, key);
    }
    return this.#keys.get(shard) as string;
  }
}
