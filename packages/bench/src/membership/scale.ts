import { nextRandom } from '@synod/protocol';
import { type Fault, simulate } from '@synod/simulator';
import { seedFrom } from '@synod/statechart/internal';
import { mean, standardDeviation } from 'simple-statistics';
import { describeFit, fitLog, type LogFit } from './fit.ts';
import { MemberObserver } from './observer.ts';
import { numberedNodeNames, PERIOD_MS, PROBE_MS, swimCluster } from './swim-cluster.ts';
import { formatBenchTable, formatNumber, type ProgressCallback } from './table.ts';

/** A number of runs, and the number of crashes in each. */
interface Runs {
  readonly runs: number;
  readonly crashes: number;
}

/** The measurements for one cluster size. */
export interface ScalePlan {
  readonly members: number;
  /** Measures the time until the first member notices a crash: many crashes, observed for a short time. */
  readonly detection: Runs;
  /**
   * Measures the time until all members know of a crash: few crashes, because messages have limited room for updates.
   */
  readonly spread: Runs;
}

export const SCALE_PLANS: readonly ScalePlan[] = [
  { members: 10, detection: { runs: 500, crashes: 1 }, spread: { runs: 100, crashes: 1 } },
  { members: 100, detection: { runs: 100, crashes: 5 }, spread: { runs: 50, crashes: 2 } },
  { members: 1_000, detection: { runs: 10, crashes: 50 }, spread: { runs: 10, crashes: 2 } },
  { members: 10_000, detection: { runs: 1, crashes: 200 }, spread: { runs: 1, crashes: 3 } },
];

/** Length of the phase without faults, and of the phase in which members crash at random times. In milliseconds. */
const CALM_MS = 3_000;
const CRASHING_MS = 10_000;

/** Observation time after the last crash. The probability that a crashed member is not probed in this time is e⁻¹⁰. */
const DETECTING_MS = 10_000;
/** Observation time until all survivors have also confirmed the suspicion. */
const SPREADING_MS = 45_000;

export interface ScaleRow {
  readonly members: number;
  readonly seeds: readonly [first: number, last: number];
  readonly crashes: number;
  /** Messages per member and second without faults. */
  readonly messages: number;
  /**
   * From a crash to the first failed probe, in protocol periods, rounded up: mean and standard error. The theoretical
   * value is e/(e−1).
   */
  readonly probedPeriods: number;
  readonly probedError: number;
  /** From a crash to the first suspicion, in periods. */
  readonly suspectedPeriods: number;
  /** From a crash until the first survivor considers the member dead, in periods. */
  readonly deadPeriods: number;
  /** From the first suspicion until all survivors know of it, in periods: mean and maximum. */
  readonly spreadPeriods: number;
  readonly spreadMost: number;
  /** From a crash until all survivors consider the member dead, in periods: mean and maximum. */
  readonly allDeadPeriods: number;
  readonly allDeadMost: number;
  /** Crashes that some survivors had not noticed at the end. */
  readonly unknown: number;
  /** Running members that any other member considered dead. */
  readonly mistakes: number;
  readonly wallSeconds: number;
}

export interface ScaleReport {
  readonly rows: readonly ScaleRow[];
  readonly spread: LogFit;
}

/** One crash from the view of the survivors. */
interface Crash {
  readonly probed: number;
  readonly suspected: number;
  readonly dead: number;
  readonly spread: number;
  readonly allDead: number;
  readonly known: boolean;
}

/** Measures messages and detection times of SWIM for each cluster size. */
export function measureScale(plans: readonly ScalePlan[], seed: number, progress: ProgressCallback): ScaleReport {
  const rows = plans.map((plan) => measureSize(plan, seed, progress));
  return { rows, spread: fitLog(rows.map(({ members, spreadPeriods }) => [members, spreadPeriods])) };
}

function measureSize({ members, detection, spread }: ScalePlan, seed: number, progress: ProgressCallback): ScaleRow {
  const began = performance.now();
  const tell = (what: string): void => progress(`swim, ${members} members: ${what}`);
  tell('no faults');
  const messages = messagesWhenWell(members, seed);
  const first = crashRuns(members, detection, seed, DETECTING_MS, tell);
  const all = crashRuns(members, spread, seed, SPREADING_MS, tell);
  const probed = first.crashes.map((each) => each.probed);
  const spreads = all.crashes.map((each) => each.spread);
  const allDead = all.crashes.map((each) => each.allDead);
  return {
    members,
    seeds: [seed, seed + Math.max(detection.runs, spread.runs) - 1],
    crashes: probed.length,
    messages,
    probedPeriods: mean(probed),
    probedError: standardDeviation(probed) / Math.sqrt(probed.length),
    suspectedPeriods: mean(first.crashes.map(({ suspected }) => suspected)),
    deadPeriods: mean(all.crashes.map(({ dead }) => dead)),
    spreadPeriods: mean(spreads),
    spreadMost: Math.max(...spreads),
    allDeadPeriods: mean(allDead),
    allDeadMost: Math.max(...allDead),
    unknown: all.crashes.filter(({ known }) => !known).length,
    mistakes: first.mistakes + all.mistakes,
    wallSeconds: (performance.now() - began) / 1_000,
  };
}

/** All crashes of several runs. */
function crashRuns(members: number, { runs, crashes }: Runs, seed: number, watchedMs: number, tell: ProgressCallback) {
  const seen: Crash[] = [];
  let mistakes = 0;
  for (let run = 0; run < runs; run++) {
    if (run % Math.ceil(runs / 5) === 0) tell(`${crashes} crashes, run ${run + 1} of ${runs}`);
    const result = crashRun(members, crashes, seed + run, watchedMs);
    seen.push(...result.crashes);
    mistakes += result.mistakes;
  }
  return { crashes: seen, mistakes };
}

/** Messages per member and second without faults. */
function messagesWhenWell(members: number, seed: number): number {
  const seconds = 10;
  const options = { nodes: members, seed, seconds, faults: [], coverage: false };
  return simulate(swimCluster({ lifeguard: true }), options).messages / members / seconds;
}

function crashRun(members: number, crashes: number, seed: number, watchedMs: number) {
  const victims = drawCrashes(members, crashes, seed);
  const deaths = new Map(victims);
  const mistaken = new Set<string>();
  const observer = new MemberObserver((_, node, status, atMs) => {
    if (status === 'dead' && atMs < (deaths.get(node) ?? Number.POSITIVE_INFINITY)) mistaken.add(node);
  });
  const endMs = CALM_MS + CRASHING_MS + watchedMs;
  const schedule = victims.map(([node, atMs]): Fault => ({ kind: 'crash', atMs, forMs: endMs - atMs, nodes: [node] }));
  simulate(swimCluster({ lifeguard: true }), {
    nodes: members,
    seed,
    // Crashed members stay down until the end of the run.
    seconds: endMs / 1_000,
    schedule,
    coverage: false,
    onEmit: (member, event, atMs) => {
      if (atMs < endMs) observer.onEmit(member, event, atMs);
    },
  });
  const survivors = numberedNodeNames(members).filter((node) => !deaths.has(node));
  const seen = victims.flatMap(([node, atMs]) => crashSeen(observer, node, atMs, survivors) ?? []);
  return { crashes: seen, mistakes: mistaken.size };
}

/** When the survivors noticed a crash. Undefined if none did. */
function crashSeen(
  observer: MemberObserver,
  node: string,
  crashedMs: number,
  survivors: readonly string[],
): Crash | undefined {
  const suspected = observer.sighting(node, 'suspect');
  if (!suspected) return undefined;
  const sinceCrash = (atMs: number): number => (atMs - crashedMs) / PERIOD_MS;
  const dead = observer.sighting(node, 'dead');
  return {
    // Round up to whole periods, as the paper counts rounds. A ping in flight at the crash counts as period 1.
    probed: Math.max(1, Math.ceil(sinceCrash(suspected.firstMs - PROBE_MS))),
    suspected: sinceCrash(suspected.firstMs),
    dead: dead ? sinceCrash(dead.firstMs) : Number.NaN,
    spread: (suspected.lastMs - suspected.firstMs) / PERIOD_MS,
    allDead: dead ? sinceCrash(dead.lastMs) : Number.NaN,
    known: dead !== undefined && survivors.every((survivor) => dead.by.has(survivor)),
  };
}

/** Draws the members that crash, and when. */
function drawCrashes(members: number, crashes: number, seed: number): [node: string, atMs: number][] {
  let state = seedFrom(`${seed}/crashes/${members}`);
  const draw = (): number => {
    const [value, next] = nextRandom(state);
    state = next;
    return value;
  };
  const left = numberedNodeNames(members);
  return Array.from({ length: crashes }, () => {
    const [node = ''] = left.splice(Math.floor(draw() * left.length), 1);
    return [node, CALM_MS + Math.floor(draw() * CRASHING_MS)];
  });
}

/** The report as text. */
export function describeScale({ rows, spread }: ScaleReport): string {
  const head = [
    'members',
    'seeds',
    'crashes',
    'messages/member/s',
    'first failed probe',
    'first suspicion',
    'first declared dead',
  ];
  const cells = rows.map((row) => [
    String(row.members),
    row.seeds.join('–'),
    String(row.crashes),
    formatNumber(row.messages),
    `${formatNumber(row.probedPeriods)} ± ${formatNumber(row.probedError)}`,
    formatNumber(row.suspectedPeriods),
    formatNumber(row.deadPeriods),
    formatNumber(row.spreadPeriods),
    formatNumber(row.spreadMost),
    formatNumber(row.allDeadPeriods),
    formatNumber(row.allDeadMost),
    String(row.unknown),
    String(row.mistakes),
    formatNumber(row.wallSeconds),
  ]);
  return `SWIM without message loss; times since the crash in protocol periods of ${PERIOD_MS} ms; expected first failed probe: 1.58 (e/(e−1))
${formatBenchTable([...head, 'suspected by all', 'max', 'dead for all', 'max', 'not known to all', 'false positives', 'wall s'], cells)}suspected by all, since the first suspicion: ${describeFit(spread)} periods
`;
}
