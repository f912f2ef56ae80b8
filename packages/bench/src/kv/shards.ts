import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { median } from 'simple-statistics';
import { Book } from './book.ts';
import { type Case, nameOf } from './cases.ts';
import { type Measured, measure, type Target, warmUp } from './load.ts';
import type { Plan } from './plan.ts';
import { leaderClients, SynodClient, SynodCluster } from './synod.ts';

const WORKER = fileURLToPath(new URL('./sharing-worker.js', import.meta.url));

/** The numbers of shards that are compared. */
const COUNTS = [1, 8] as const;

export const SHARD_CASES: readonly Case[] = (['put', 'get'] as const).flatMap((operation) =>
  [1, 16, 64, 256].map((clients) => ({ operation, clients, bytes: 64 })),
);

/** Where a client sends its requests: all to one node, or each to the leader of its key. */
const WAYS = ['any node', 'leaders'] as const;
type Way = (typeof WAYS)[number];

/** Of one shard, and of eight. */
type Pair<T> = readonly [T, T];

/** What the groups of a node share, for each node. */
export interface Sharing {
  readonly idleFramesPerSecond: number;
  readonly idleMessagesPerSecond: number;
  readonly commitsPer1000Puts: number;
}

export interface ShardsCompared {
  readonly cases: readonly {
    readonly load: Case;
    readonly to: Way;
    readonly results: Pair<Pick<Measured, 'perSecond' | 'cpuUs' | 'errors'>>;
    /** Operations per second of eight shards to those of one: the median of the rounds. */
    readonly ratio: number;
  }[];
  readonly sharing: Pair<Sharing>;
}

const pair = async <T>(make: (at: 0 | 1) => Promise<T>): Promise<Pair<T>> => [await make(0), await make(1)];

async function warmed(cluster: SynodCluster, cases: readonly Case[], seconds: number): Promise<Target> {
  await cluster.start();
  const pids = (await cluster.servers()).map(({ pid }) => pid);
  const connect = (endpoint: string) => new SynodClient(endpoint);
  const target = { connect, endpoints: cluster.endpoints, pids, book: new Book() };
  await warmUp(target, cases, seconds);
  return target;
}

/** Three servers with one shard and three with eight take turns, so that both meet the same state of the machine. */
export async function measureShards(plan: Plan, cases: readonly Case[], seconds: number): Promise<ShardsCompared> {
  const clusters = await pair(async (at) => new SynodCluster(plan.site, COUNTS[at]));
  const samples = WAYS.flatMap((to) => cases.map((load) => ({ load, to, rounds: [] as Pair<Measured>[] })));
  try {
    plan.progress('starting and warming up both clusters');
    const targets = await pair((at) => warmed(clusters[at], cases, seconds));
    for (let round = 1; round <= plan.rounds; round++) {
      for (const { load, to, rounds } of samples) {
        const isTurned = round % 2 === 0;
        const [first, second] = await pair((at) => run(targets[isTurned ? 1 - at : at] as Target, load, to, seconds));
        const both: Pair<Measured> = isTurned ? [second, first] : [first, second];
        rounds.push(both);
        const rates = both.map(({ perSecond }, at) => `${perSecond.toFixed(0)}/s with ${COUNTS[at]}`);
        plan.progress(`round ${round}, shards: ${nameOf(load)}, to ${to}: ${rates.join(', ')}`);
      }
    }
  } finally {
    for (const cluster of clusters) await cluster.kill();
  }
  return {
    cases: samples.map(({ rounds, ...sample }) => ({ ...sample, ...summary(rounds) })),
    sharing: await pair((at) => sharingOf(at, seconds)),
  };
}

async function run(target: Target, load: Case, to: Way, seconds: number): Promise<Measured> {
  return measure(
    to === 'leaders' ? { ...target, connect: await leaderClients(target.endpoints) } : target,
    load,
    seconds,
  );
}

function summary(rounds: readonly Pair<Measured>[]): Pick<ShardsCompared['cases'][number], 'results' | 'ratio'> {
  const of = (at: 0 | 1) => ({
    perSecond: median(rounds.map((both) => both[at].perSecond)),
    cpuUs: median(rounds.map((both) => both[at].cpuUs)),
    errors: rounds.reduce((sum, both) => sum + both[at].errors, 0),
  });
  return {
    results: [of(0), of(1)],
    ratio: median(rounds.map(([one, eight]) => eight.perSecond / one.perSecond)),
  };
}

async function sharingOf(at: 0 | 1, seconds: number): Promise<Sharing> {
  const { stdout } = await promisify(execFile)(process.execPath, [WORKER, String(COUNTS[at]), String(seconds)]);
  return JSON.parse(stdout) as Sharing;
}
