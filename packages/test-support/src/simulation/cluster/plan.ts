import type { RaftSettings } from '@synod/machines/raft';
import type { SwimOptions } from '@synod/machines/swim';
import { streamOf, upTo } from '@synod/protocol';
import type { RandomStream } from '@synod/protocol/internal/values';
import type { ClusterSystemOptions, WebSocketTransportOptions } from '@synod/runtime';
import type { LinkQuality } from '../link.ts';

export const FAULTS = [
  'restart of one node',
  'restart of the seeds',
  'restart of all nodes',
  'partition',
  'cut link',
  'half-open connections',
  'slow link',
  'pause',
  'late timers',
  'clock drift',
  'full disk',
  'hung disk',
] as const;
export type Fault = (typeof FAULTS)[number];

/** The options that differ from the defaults. */
interface Settings {
  readonly wire: Partial<WebSocketTransportOptions>;
  readonly swim: SwimOptions;
  readonly raft: Partial<RaftSettings>;
  readonly leaseMs?: number;
}

/** The choices of a seed that stay the same during its run. */
export interface Plan extends Settings {
  readonly seed: number;
  /** Whether all options are the defaults, or values from the manual. */
  readonly isManual: boolean;
  /** The nodes that always return. */
  readonly nodes: readonly string[];
  /** The nodes that run Raft. */
  readonly replicas: readonly string[];
  readonly seeds: readonly string[];
  readonly layers: readonly ('membership' | 'replicate' | 'coordinate' | 'visitors')[];
  /** Where nodes get URLs: from `peers` as a list or as a function, or only from the seeds. */
  readonly addressing: 'list' | 'function' | 'seeds';
  readonly splitBrain: ClusterSystemOptions['splitBrain'];
  readonly links: LinkQuality;
  /** The links of the last replica, if it is far from the other nodes. */
  readonly farLinks: LinkQuality | undefined;
  readonly faults: readonly Fault[];
  readonly rounds: number;
  /** The number of groups that the replicas open after the rounds, each while a minority is dead. */
  readonly laterGroups: number;
  /** The size of the values that apps replicate. */
  readonly valueBytes: number;
  /** The number of members with new names that come and go during the run. */
  readonly pods: number;
  /** The number of short-lived names that one node registers in each period. */
  readonly namesPerPeriod: number;
  /** SWIM's period. The durations of faults and the bounds of membership are multiples of it. */
  readonly periodMs: number;
}

export const drawLinks = (random: RandomStream): LinkQuality => ({
  megabits: random.pick([1, 2, 8, 100]),
  roundTripMs: random.pick([20, 80, 160, 220, 300]),
});

const LAN: LinkQuality = { megabits: 1_000, roundTripMs: 1 };

/** With this period, days pass in seconds. */
const SLOW_PERIOD_MS = 60_000;

export function drawPlan(seed: number): Plan {
  const random = streamOf(seed, 'plan');
  const isManual = seed % 2 === 1;
  // Raft's heartbeats take most of the CPU time, so only runs without Raft are large or long.
  const hasRaft = random.chance(0.6);
  const isLong = !hasRaft && random.chance(0.12);
  const periodMs = isManual ? 1_000 : isLong && random.chance(0.4) ? SLOW_PERIOD_MS : random.pick([1_000, 2_000]);
  const hasMembership = !hasRaft || random.chance(0.4);
  const size = random.pick(hasRaft || isLong ? [3, 3, 3, 4, 5] : [2, 3, 3, 5, 5, 8, 12, 20]);
  const nodes = upTo(size).map((number) => `n${number}`);
  const pods = periodMs === SLOW_PERIOD_MS ? 1_600 : isLong ? 180 : hasMembership ? random.pick([0, 0, 6]) : 0;
  const addressing = random.pick(
    hasMembership ? (['list', 'function', 'seeds'] as const) : (['list', 'function'] as const),
  );
  // Without `trust`, a node with tokens admits only the nodes whose address is configured.
  const allowsTokens = addressing === 'function' || (addressing === 'list' && pods === 0);
  const strategies = [
    { strategy: 'keep-majority' },
    { strategy: 'keep-majority' },
    { strategy: 'keep-oldest' },
    { strategy: 'static-quorum', quorumSize: Math.floor(size / 2) + 1 },
    { strategy: 'down-all' },
  ] as const;
  return {
    seed,
    isManual,
    nodes,
    replicas: hasRaft ? nodes : [],
    seeds: nodes.slice(0, random.pick([1, 1, 2, 3])),
    layers: [
      ...(hasMembership ? (['membership'] as const) : []),
      ...(hasRaft ? random.pick([['replicate'], ['coordinate'], ['replicate', 'coordinate']] as const) : []),
      ...(random.chance(0.3) && allowsTokens ? (['visitors'] as const) : []),
    ],
    addressing,
    splitBrain:
      hasMembership && !isLong && periodMs === 1_000 && random.chance(0.4) ? random.pick(strategies) : undefined,
    links: random.chance(0.5) ? LAN : drawLinks(random),
    farLinks: random.chance(0.4) ? drawLinks(random) : undefined,
    faults: random.shuffle(FAULTS).filter((_, index) => index === 0 || random.chance(0.5)),
    rounds: random.integer(2, 4),
    laterGroups: streamOf(seed, 'later groups').pick([0, 1, 2]),
    valueBytes: random.pick([20, 2_000, 100_000]),
    pods,
    namesPerPeriod: isLong && pods < 1_000 ? random.pick([1, 30]) : 1,
    periodMs,
    ...(isManual ? manualSettings(random, seed) : variedSettings(random, periodMs)),
  };
}

const manualSettings = (random: RandomStream, seed: number): Settings => ({
  wire: {},
  // Few faults outlast the default suspicion, so most runs have a short one, and see deaths.
  swim: seed % 8 === 1 ? {} : { suspicionMinMs: 4_000 },
  // The guide to elections advises the longer timeout for slow links.
  raft: random.pick([{}, {}, { electionTimeoutMs: [1_000, 2_000] }]),
});

const variedSettings = (random: RandomStream, periodMs: number): Settings => ({
  wire: {
    heartbeatMs: random.pick([0.5, 1, 2]) * periodMs,
    idleMs: random.pick([3, 60]) * periodMs,
    forgetMs: random.pick([5_000, 60_000]),
    highWaterBytes: random.pick([16_384, 1_048_576]),
    backoff: {
      maxMs: random.pick([1_000, 10_000]),
      ...(periodMs === SLOW_PERIOD_MS && { minMs: periodMs, maxMs: periodMs }),
    },
  },
  swim: {
    periodMs,
    suspicionMinMs: 4 * periodMs,
    joinTimeoutMs: periodMs,
    pushPullMs: random.pick([5, 30]) * periodMs,
    ...(random.chance(0.5) && { retentionMs: 300 * periodMs }),
    gossip: { intervalMs: periodMs, retentionRounds: random.pick([60, 600]) },
  },
  raft: {
    ...random.pick([
      { electionTimeoutMs: [500, 1_000], heartbeatIntervalMs: 100 },
      { electionTimeoutMs: [1_000, 2_000], heartbeatIntervalMs: 200 },
    ] as const),
    preVote: random.chance(0.5),
    writesInParallel: random.chance(0.5),
    snapshotBytes: random.pick([2_000, 200_000, 4_194_304]),
    maxEntries: random.pick([16, 256]),
    ...(random.chance(0.3) && { leases: { clockDriftBound: 1.2 } }),
  },
  leaseMs: random.pick([3_000, 5_000, 8_000]),
});
