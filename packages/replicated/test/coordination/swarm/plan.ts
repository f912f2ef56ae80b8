import { streamOf, upTo } from '@synod/protocol';
import type { RandomStream } from '@synod/protocol/internal/values';

export const FAULTS = [
  'crash',
  'shutdown',
  'pause',
  'partition',
  'drift',
  'loss',
  'lost answers',
  'late commands',
  'late answers',
  'slow node',
] as const;
export type Fault = (typeof FAULTS)[number];

export const CALLS = ['lock', 'elect', 'singleton'] as const;

/** The length of the phase with faults. */
export const FAULTS_MS = 10_000;

const LEASES_MS = [400, 800, 1_500];

export const BLOCK_MS = 1_700;

/** Returns a random subset that is not empty. */
const someOf = <T>(stream: RandomStream, all: readonly T[]): T[] =>
  stream.shuffle(all).filter((_, index) => index === 0 || stream.chance(0.6));

/** Draws the parts of a run that do not change while it runs. */
export function drawPlan(seed: number) {
  const stream = streamOf(seed, 'plan');
  const nodes = upTo(stream.pick([1, 2, 2, 3, 3, 3, 3, 4, 5])).map((node) => `n${node}`);
  return {
    nodes,
    /** A node draws one of these at each start. */
    leasesMs: stream.chance(0.5) ? LEASES_MS : [stream.pick(LEASES_MS)],
    /** The rate of the fastest clock; that of the slowest is 1. */
    drift: stream.pick([1, 1.1, 1.5, 2]),
    latencyMs: stream.pick([1, 5, 20]),
    faults: someOf(stream, FAULTS),
    /** The longest time between two faults. */
    faultGapMs: stream.pick([400, 1_000, 2_000]),
    calls: someOf(stream, CALLS),
    names: upTo(stream.pick([1, 1, 2])).map((name) => `name${name}`),
    callers: stream.pick([1, 2, 3]),
    /** The longest time for which a caller keeps a name, and the longest between two of its calls. */
    workMs: stream.pick([150, 1_000, 4_000]),
    thinkMs: stream.pick([20, 500, 1_000]),
    /** The probability that a call is aborted, and that it has a time limit. */
    impatience: stream.pick([0, 0.1, 0.4]),
    /** These nodes stay cut off when all other faults have healed. */
    minority: stream.chance(0.4) ? stream.shuffle(nodes).slice(0, Math.floor((nodes.length - 1) / 2)) : [],
    /** The probability that a job blocks its process for longer than any lease, in each of its runs. */
    blocking: stream.pick([0, 0, 0, 0.15]),
    /** Whether some jobs finish their work although their signal is aborted. */
    hasStubbornJobs: stream.chance(0.5),
    /** Whether the run continues until the minority must have logged that it waits. */
    isOutageLong: stream.chance(0.2),
  };
}

export type CoordinationScenario = ReturnType<typeof drawPlan>;

/** Draws the options of one start of a node. */
export const drawOptions = (stream: RandomStream, { leasesMs, drift }: CoordinationScenario) => ({
  leaseMs: stream.pick(leasesMs),
  clockDriftBound: drift * stream.pick([1, 1, 1.1]),
  raft: { snapshotBytes: stream.pick([1_000, 4_194_304]), heartbeatIntervalMs: stream.pick([50, 70]) },
});
