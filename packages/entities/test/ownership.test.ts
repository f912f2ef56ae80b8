import { emptyOwnershipTable, type OwnershipUpdate, updateOwnership } from '@synod/machines/internal/shard-ownership';
import { createSystem, createVirtualClock } from '@synod/runtime';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type OwnershipOptions, type ShardServer, startOwnership } from '../src/hosts/ownership.ts';

const SHARDS = 32;
const DRAIN_MS = 20;
const ENDLESS = { leaseMs: Number.MAX_SAFE_INTEGER };

/** Instances on one virtual clock, with one table. */
class Deployment {
  readonly clock = createVirtualClock();
  table = emptyOwnershipTable(SHARDS);
  readonly updates: OwnershipUpdate[] = [];
  /** The nodes whose updates fail. */
  readonly cutOff = new Set<string>();
  readonly logged: string[] = [];
  delayMs = 1;
  #starts = 0;

  sleep = (ms: number) => new Promise<void>((resolve) => this.clock.setTimer(resolve, ms));

  /** Advances the clock, and fails unless the promise has settled by then. */
  async within<T>(ms: number, promise: Promise<T>): Promise<T> {
    await this.clock.advance(ms);
    return Promise.race([promise, Promise.reject(new Error(`pending after ${ms} ms`))]);
  }

  update = async (update: OwnershipUpdate) => {
    this.updates.push(update);
    await this.sleep(this.delayMs);
    if (this.cutOff.has(update.member.node)) throw new Error('unreachable');
    this.table = updateOwnership(this.table, update);
    return structuredClone(this.table);
  };

  async start(node: string, options: Partial<OwnershipOptions> = {}) {
    const system = await createSystem({ node, clock: this.clock, log: ({ code }) => this.logged.push(code) });
    onTestFinished(() => system.kill());
    const tokens = new Map<number, number>();
    const lost: number[] = [];
    const server: ShardServer = {
      acquire: (shard, token) => void tokens.set(shard, token),
      drain: async (shards) => {
        await this.sleep(DRAIN_MS);
        for (const shard of shards) expect(this.table.shards[shard]?.token).toBe(tokens.get(shard));
        for (const shard of shards) tokens.delete(shard);
      },
      revalidate: vi.fn(),
      lose: (shards) => void lost.push(...shards.filter((shard) => tokens.delete(shard))),
    };
    const member = { id: `${node}.${++this.#starts}`, url: null, version: 1, leaseMs: 5_000 };
    const starting = startOwnership({
      system,
      name: 'order',
      shards: SHARDS,
      server,
      update: this.update,
      ...member,
      ...options,
    });
    return { system, server, tokens, lost, ownership: await this.within(10, starting) };
  }
}

async function pair() {
  const deployment = new Deployment();
  const a = await deployment.start('a');
  const b = await deployment.start('b');
  await deployment.clock.advance(2_500);
  return { deployment, clock: deployment.clock, a, b };
}

describe('a single instance with an endless lease', () => {
  it('owns all shards after two updates, and then has no timer', async () => {
    const deployment = new Deployment();
    const { tokens, ownership } = await deployment.start('a', ENDLESS);
    expect([tokens.size, deployment.updates.length, deployment.clock.pending]).toEqual([SHARDS, 2, 0]);
    expect(ownership.table$.value).toEqual(deployment.table);
  });

  it('replaces its killed predecessor at once', async () => {
    const deployment = new Deployment();
    const first = await deployment.start('a', ENDLESS);
    await first.system.kill();
    expect(first.lost).toHaveLength(SHARDS);
    await deployment.within(
      0,
      first.ownership.handOver().then(() => first.ownership.close()),
    );
    expect([...(await deployment.start('a', ENDLESS)).tokens.values()]).toEqual(Array(SHARDS).fill(2));
  });

  it('shuts down although its store fails', async () => {
    const deployment = new Deployment();
    const { ownership, tokens } = await deployment.start('a', ENDLESS);
    deployment.cutOff.add('a');
    await deployment.within(
      10,
      ownership.handOver().then(() => ownership.close()),
    );
    expect([tokens.size, deployment.clock.pending]).toEqual([0, 0]);
  });
});

describe('hand-over', () => {
  it('moves shards to an instance that joins, and back when it leaves', async () => {
    const { deployment, clock, a, b } = await pair();
    expect(a.tokens.size + b.tokens.size).toBe(SHARDS);
    expect(Math.min(a.tokens.size, b.tokens.size)).toBeGreaterThan(SHARDS / 4);
    await deployment.within(DRAIN_MS + 5, b.ownership.handOver());
    await deployment.within(5, b.ownership.close());
    a.ownership.refresh();
    await clock.advance(5);
    expect([a.tokens.size, a.lost, b.lost, deployment.table.members.length]).toEqual([SHARDS, [], [], 1]);
  });

  it('completes when the lease expires if the store is unreachable', async () => {
    const { deployment, b } = await pair();
    deployment.cutOff.add('b');
    await deployment.within(5_000, b.ownership.handOver());
    expect(b.tokens.size).toBe(0);
  });

  it('gives shards to an older version only when no newer one is left', async () => {
    const deployment = new Deployment();
    const a = await deployment.start('a', { version: 2 });
    const b = await deployment.start('b');
    await deployment.clock.advance(3_000);
    expect(b.tokens.size).toBe(0);
    await deployment.within(1_100, a.ownership.handOver());
    expect(b.tokens.size).toBe(SHARDS);
  });

  it('leaves no member behind if an update is in flight at the close', async () => {
    const { deployment, clock, b } = await pair();
    deployment.delayMs = 100;
    b.ownership.refresh();
    await clock.advance(1);
    deployment.delayMs = 1;
    await deployment.within(200, b.ownership.close());
    expect(deployment.table.members.map(({ node }) => node)).toEqual(['a']);
  });
});

describe('leases', () => {
  it('an instance that is cut off stops before another takes over, and rejoins later', async () => {
    const { deployment, clock, a, b } = await pair();
    const share = b.tokens.size;
    deployment.cutOff.add('b');
    await clock.advance(4_000);
    expect([b.tokens.size, b.ownership.failure]).toEqual([share, undefined]);
    await clock.advance(600);
    expect([a.tokens.size, b.tokens.size, b.ownership.failure]).toEqual([SHARDS - share, 0, new Error('unreachable')]);
    await clock.advance(1_500);
    expect(a.tokens.size).toBe(SHARDS);
    deployment.cutOff.clear();
    await clock.advance(2_500);
    expect([b.tokens.size, b.ownership.failure]).toEqual([share, undefined]);
  });

  it('after an outage of the store, nobody is evicted, and all shards have new tokens', async () => {
    const { deployment, clock, a } = await pair();
    const { shards } = deployment.table;
    deployment.cutOff.add('a').add('b');
    await clock.advance(20_000);
    deployment.cutOff.delete('a');
    await clock.advance(2_000);
    deployment.cutOff.clear();
    await clock.advance(300);
    expect(deployment.updates.flatMap(({ evict }) => evict)).toEqual([]);
    expect(deployment.table.shards).toEqual(shards.map((shard) => ({ ...shard, token: shard.token + 1 })));
    expect(a.tokens.size).toBe(a.lost.length);
  });

  it('an instance starts while the store is unreachable, and gets shards once it recovers', async () => {
    const deployment = new Deployment();
    deployment.cutOff.add('a');
    const { ownership, tokens } = await deployment.start('a');
    expect(ownership.failure).toEqual(new Error('unreachable'));
    deployment.cutOff.clear();
    await deployment.clock.advance(300);
    expect(tokens.size).toBe(SHARDS);
  });
});

describe('a store that may have lost writes', () => {
  it('gets higher tokens than were ever served, and loses the members that were gone', async () => {
    const { deployment, clock, a, b } = await pair();
    const backup = deployment.table;
    await b.system.kill();
    await clock.advance(8_000);
    const served = new Map(a.tokens);
    deployment.table = backup;
    await clock.advance(1_100);
    expect(a.lost).toEqual(b.lost);
    expect(a.lost.filter((shard) => Number(a.tokens.get(shard)) > Number(served.get(shard)))).toEqual(b.lost);
    expect(deployment.logged).toEqual(['ENTITY_STORE_REWOUND']);
    expect(a.server.revalidate).toHaveBeenCalledOnce();
  });

  it('makes the server check its rows after a failed update', async () => {
    const { deployment, clock, a } = await pair();
    deployment.cutOff.add('a');
    await clock.advance(1_000);
    deployment.cutOff.clear();
    await clock.advance(3_000);
    expect(a.server.revalidate).toHaveBeenCalledOnce();
  });
});

describe('load', () => {
  it('idle heartbeats are due together, whenever their instances started', async () => {
    const { deployment, clock } = await pair();
    deployment.updates.length = 0;
    while (deployment.updates.length === 0) await clock.advance(1);
    expect(deployment.updates).toHaveLength(2);
  });

  it('an instance that the store lists as leaving sends only its heartbeats', async () => {
    const deployment = new Deployment();
    await deployment.start('a', {
      update: (update) => deployment.update({ ...update, member: { ...update.member, isLeaving: true } }),
    });
    await deployment.clock.advance(2_000);
    expect(deployment.updates).toHaveLength(3);
  });

  it('repeated refresh calls read the table at most once per 40 ms', async () => {
    const { deployment, clock, a } = await pair();
    deployment.updates.length = 0;
    for (let ms = 0; ms < 190; ms += 2) {
      a.ownership.refresh();
      await clock.advance(2);
    }
    expect(deployment.updates).toHaveLength(5);
  });

  it('the trace has the shards only when members or owners change', async () => {
    const { deployment, clock, a } = await pair();
    let trace = '';
    a.system.trace$.subscribe((record) => {
      if (record.type !== 'spawn') trace += JSON.stringify(record);
    });
    await clock.advance(3_000);
    expect(trace).toContain('heartbeat');
    expect(trace).not.toContain('token');
    await deployment.start('c');
    await clock.advance(1_000);
    expect(trace).toContain('owner.table');
  });
});
