import { nextRandom } from '@synod/protocol';
import { type Fault, simulate } from '@synod/simulator';
import { seedFrom } from '@synod/statechart/internal';
import { MemberObserver } from './observer.ts';
import { numberedNodeNames, swimCluster } from './swim-cluster.ts';
import { formatBenchTable, formatNumber, type ProgressCallback } from './table.ts';

// False positives with and without Lifeguard, following the interval experiment of its paper (§V): some members of a
// cluster of 128 are slow.
// For two minutes, all slow members alternate between D milliseconds in which they are blocked before each send and
// after each receive, and I milliseconds in which they work normally. Their timers keep running, so a slow member
// suspects healthy ones.

/** The cluster size of the paper. */
export const MEMBER_COUNT = 128;

/** Length of a run, and of the time without faults before it, in milliseconds. */
const RUN_MS = 120_000;
const CALM_MS = 5_000;

export interface FaultScenario {
  readonly name: string;
  /** The probability that a message is lost. */
  readonly loss: number;
  /** Percentage of slow members. */
  readonly slowPercent: number;
  /** How long slow members are blocked, and how long they work normally in between. */
  readonly blockedMs: number;
  readonly freeMs: number;
  /** `run`: blocked with running timers, as in the paper. `stop`: the whole process is paused, including its timers. */
  readonly timers: 'run' | 'stop';
}

const LOSSES = [0, 0.01, 0.02, 0.05, 0.1];
const calm = { slowPercent: 0, blockedMs: 0, freeMs: 0, timers: 'run' } as const;
const percent = (share: number): string => `${Math.round(share * 100)} %`;

/** Message loss only. */
export const LOSS_SCENARIOS: readonly FaultScenario[] = LOSSES.map((loss) => ({
  name: `loss ${percent(loss)}`,
  loss,
  ...calm,
}));

/** 5 % slow members, with the intervals of the paper. */
export const SLOW_SCENARIOS: readonly FaultScenario[] = [2_048, 8_192, 16_384, 32_768].flatMap((blockedMs) =>
  [64, 1_024, 4_096, 16_384].map((freeMs): FaultScenario => slow(0, blockedMs, freeMs, 'run')),
);

/** 5 % slow members and message loss, with one pair of intervals. */
export const LOSSY_SLOW_SCENARIOS: readonly FaultScenario[] = LOSSES.map((loss) => slow(loss, 16_384, 1_024, 'run'));

/** The process is paused, as by SIGSTOP: messages and timers wait and are processed in order afterwards. */
export const STOPPED_SCENARIOS: readonly FaultScenario[] = [
  ...[2_048, 8_192, 32_768].map((blockedMs) => slow(0, blockedMs, 1_024, 'stop')),
  ...LOSSES.map((loss) => slow(loss, 16_384, 1_024, 'stop')),
];

function slow(loss: number, blockedMs: number, freeMs: number, timers: 'run' | 'stop'): FaultScenario {
  const what = timers === 'run' ? 'blocked' : 'stopped';
  const name = `5 % ${what} ${blockedMs} ms, free ${freeMs} ms${loss > 0 ? `, loss ${percent(loss)}` : ''}`;
  return { name, loss, slowPercent: 5, blockedMs, freeMs, timers };
}

/** How often running members were considered dead, summed over all observers. */
export interface FalsePositives {
  /** Healthy members considered dead: FP in the paper. */
  readonly aboutHealthy: number;
  /** The subset of `aboutHealthy` whose observer was healthy: FP⁻ in the paper. */
  readonly amongHealthy: number;
  /** Slow members considered dead. */
  readonly aboutSlow: number;
  /** Suspicions of healthy members, whether confirmed or not. */
  readonly suspicions: number;
}

export interface LifeguardRow {
  readonly trouble: FaultScenario;
  readonly without: FalsePositives;
  readonly with: FalsePositives;
}

export interface LifeguardReport {
  readonly members: number;
  readonly seeds: readonly [first: number, last: number];
  /** Length of each run after the faults begin. */
  readonly seconds: number;
  readonly rows: readonly LifeguardRow[];
  readonly sum: { readonly without: FalsePositives; readonly with: FalsePositives };
}

const NONE: FalsePositives = { aboutHealthy: 0, amongHealthy: 0, aboutSlow: 0, suspicions: 0 };

const add = (a: FalsePositives, b: FalsePositives): FalsePositives => ({
  aboutHealthy: a.aboutHealthy + b.aboutHealthy,
  amongHealthy: a.amongHealthy + b.amongHealthy,
  aboutSlow: a.aboutSlow + b.aboutSlow,
  suspicions: a.suspicions + b.suspicions,
});

export interface LifeguardOptions {
  readonly members: number;
  readonly seed: number;
  readonly runs: number;
  readonly runMs?: number;
}

/** Runs each scenario without and with Lifeguard, on the same seeds. */
export function measureLifeguard(
  troubles: readonly FaultScenario[],
  options: LifeguardOptions,
  progress: ProgressCallback,
): LifeguardReport {
  const { members, seed, runs, runMs = RUN_MS } = options;
  const rows = troubles.map((trouble): LifeguardRow => {
    progress(`false positives: ${trouble.name}`);
    const total = (lifeguard: boolean): FalsePositives =>
      Array.from({ length: runs }, (_, run) => run).reduce(
        (sum, run) => add(sum, falsePositives(trouble, lifeguard, { ...options, seed: seed + run })),
        NONE,
      );
    return { trouble, without: total(false), with: total(true) };
  });
  const sum = (which: 'without' | 'with') => rows.reduce((all, row) => add(all, row[which]), NONE);
  const seeds = [seed, seed + runs - 1] as const;
  return { members, seeds, seconds: runMs / 1_000, rows, sum: { without: sum('without'), with: sum('with') } };
}

function falsePositives(trouble: FaultScenario, lifeguard: boolean, options: LifeguardOptions): FalsePositives {
  const { members, seed, runMs = RUN_MS } = options;
  const slowOnes = drawSlow(members, trouble.slowPercent, seed);
  const endMs = CALM_MS + runMs;
  let counted = NONE;
  const observer = new MemberObserver((by, node, status, atMs) => {
    if (atMs > endMs) return;
    const healthy = !slowOnes.has(node);
    const dead = status === 'dead';
    counted = add(counted, {
      aboutHealthy: dead && healthy ? 1 : 0,
      amongHealthy: dead && healthy && !slowOnes.has(by) ? 1 : 0,
      aboutSlow: dead && !healthy ? 1 : 0,
      suspicions: status === 'suspect' && healthy ? 1 : 0,
    });
  });
  simulate(swimCluster({ lifeguard }), {
    nodes: members,
    seed,
    seconds: endMs / 1_000,
    schedule: slowOnes.size > 0 ? cycles(trouble, [...slowOnes], endMs) : [],
    network: { loss: trouble.loss },
    coverage: false,
    onEmit: observer.onEmit,
  });
  return counted;
}

/** The alternating pauses of the slow members. */
function cycles({ blockedMs, freeMs, timers }: FaultScenario, nodes: readonly string[], endMs: number): Fault[] {
  const faults: Fault[] = [];
  for (let atMs = CALM_MS; atMs < endMs; atMs += blockedMs + freeMs) {
    faults.push({ kind: 'pause', atMs, forMs: blockedMs, nodes: [...nodes], timers });
  }
  return faults;
}

function drawSlow(members: number, slowPercent: number, seed: number): ReadonlySet<string> {
  let state = seedFrom(`${seed}/slow/${members}`);
  const left = numberedNodeNames(members);
  const slow = new Set<string>();
  while (slow.size < Math.round((members * slowPercent) / 100)) {
    const [value, next] = nextRandom(state);
    state = next;
    slow.add(...(left.splice(Math.floor(value * left.length), 1) as [string]));
  }
  return slow;
}

/** The report as text. */
export function describeLifeguard(title: string, { members, seeds, seconds, rows, sum }: LifeguardReport): string {
  const cells = (name: string, without: FalsePositives, withIt: FalsePositives): string[] => [
    name,
    String(without.aboutHealthy),
    String(withIt.aboutHealthy),
    fewer(without.aboutHealthy, withIt.aboutHealthy),
    String(without.amongHealthy),
    String(withIt.amongHealthy),
    fewer(without.amongHealthy, withIt.amongHealthy),
    String(without.aboutSlow),
    String(withIt.aboutSlow),
    String(without.suspicions),
    String(withIt.suspicions),
  ];
  const head = [
    '',
    'FP',
    'with',
    'fewer',
    'FP⁻',
    'with',
    'fewer',
    'slow considered dead',
    'with',
    'suspicions',
    'with',
  ];
  const body = rows.map((row) => cells(row.trouble.name, row.without, row.with));
  const all = rows.length > 1 ? [cells('all', sum.without, sum.with)] : [];
  return `${title}; ${members} members, seeds ${seeds.join('–')}, ${seconds} s each; "with" columns: with Lifeguard
${formatBenchTable(head, [...body, ...all])}`;
}

const fewer = (without: number, withIt: number): string => {
  if (without === 0) return '–';
  return withIt === 0 ? 'none left' : `${formatNumber(without / withIt)}×`;
};
