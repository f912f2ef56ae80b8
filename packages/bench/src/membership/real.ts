import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { quantile } from 'simple-statistics';
import type { FromBenchWorker, ResourceUsage, ToBenchWorker } from './real-messages.ts';
import { formatBenchTable, formatNumber, type ProgressCallback } from './table.ts';

// SWIM over real sockets: the members run in two processes, each with its own actor system and loopback WebSockets.
// The bench kills one process and measures when the survivors notice, and the resource usage.

export interface RealClusterOptions {
  /** Number of members in both processes together. Default: 100. */
  readonly members?: number;
  /**
   * Time before the measurement, in which the members probe and connect to each other.
   * Default: 110 s, one round of probes.
   */
  readonly warmUpSeconds?: number;
  /** Time in which CPU usage and messages are measured. Default: 60. */
  readonly steadySeconds?: number;
  /** Timeout for each event that the bench waits for. Default: 180. */
  readonly patienceSeconds?: number;
}

/** Resource usage of one process while no member fails. */
export interface RealClusterUsage {
  /** CPU usage as a part of one core. */
  readonly cpuShare: number;
  readonly rssMb: number;
  /** Longest event-loop delay since its start. */
  readonly stallMs: number;
  readonly messagesPerMemberSecond: number;
  readonly connections: number;
}

export interface RealClusterReport {
  readonly members: number;
  readonly steadySeconds: number;
  /** From the start of the first member until every member sees all others as alive. */
  readonly joinedMs: number;
  readonly usage: readonly RealClusterUsage[];
  readonly survivors: number;
  /** How often a survivor considered a member dead before the kill. */
  readonly mistakes: number;
  /**
   * From the kill until any member is declared dead, and until the first,
   * the median and the last survivor considers all killed members dead.
   */
  readonly firstDeathMs: number;
  readonly allDeadMs: { readonly first: number; readonly median: number; readonly last: number };
}

/** A forked process and its messages. */
class Worker {
  readonly #child: ChildProcess;
  readonly #heard: FromBenchWorker[] = [];
  #wake: () => void = () => {};

  constructor() {
    this.#child = fork(fileURLToPath(new URL('./real-worker.js', import.meta.url)), { stdio: 'inherit' });
    this.#child.on('message', (message: FromBenchWorker) => {
      this.#heard.push(message);
      this.#wake();
    });
    this.#child.on('exit', () => this.#wake());
  }

  tell(message: ToBenchWorker): void {
    this.#child.send(message);
  }

  /** Waits for the next message of a type. Throws after the timeout, or if the process exits. */
  async hear<T extends FromBenchWorker['type']>(
    type: T,
    seconds: number,
  ): Promise<Extract<FromBenchWorker, { type: T }>> {
    const deadline = Date.now() + seconds * 1_000;
    for (;;) {
      const at = this.#heard.findIndex((each) => each.type === type || each.type === 'failed');
      const [found] = at < 0 ? [] : this.#heard.splice(at, 1);
      if (found?.type === 'failed') throw new Error(found.why);
      if (found) return found as Extract<FromBenchWorker, { type: T }>;
      const left = deadline - Date.now();
      if (left <= 0 || this.#child.exitCode !== null)
        throw new Error(`the process exited or sent no "${type}" within ${seconds} s`);
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, left);
        this.#wake = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
  }

  /** Sends SIGKILL. */
  async kill(): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return;
    const gone = once(this.#child, 'exit');
    this.#child.kill('SIGKILL');
    await gone;
  }
}

/** Starts the members, kills half of them and observes the others. Always kills its processes at the end. */
export async function measureRealCluster(
  options: RealClusterOptions,
  progress: ProgressCallback,
): Promise<RealClusterReport> {
  const workers = [new Worker(), new Worker()] as const;
  try {
    return await measure(workers, options, progress);
  } finally {
    await Promise.all(workers.map((worker) => worker.kill()));
  }
}

async function measure(
  workers: readonly [Worker, Worker],
  { members = 100, warmUpSeconds = 110, steadySeconds = 60, patienceSeconds = 180 }: RealClusterOptions,
  progress: ProgressCallback,
): Promise<RealClusterReport> {
  const names = Array.from({ length: members }, (_, index) => `n${index + 1}`);
  const halves = [names.slice(0, Math.ceil(members / 2)), names.slice(Math.ceil(members / 2))] as const;
  const [survivor, victim] = workers;
  const cluster = 'bench';

  progress(`real: ${members} members join`);
  const began = Date.now();
  survivor.tell({ type: 'start', cluster, nodes: halves[0], others: halves[1], seeds: [] });
  const { first } = await survivor.hear('started', patienceSeconds);
  victim.tell({ type: 'start', cluster, nodes: halves[1], others: halves[0], seeds: [first] });
  await Promise.all(workers.map((worker) => worker.hear('complete', patienceSeconds)));
  const joinedMs = Date.now() - began;

  progress(`real: all members joined; ${warmUpSeconds} s warm-up, then ${steadySeconds} s of measurement`);
  await sleep(warmUpSeconds);
  const before = await usages(workers);
  await sleep(steadySeconds);
  const after = await usages(workers);

  progress('real: one process is killed');
  const killed = Date.now();
  await victim.kill();
  const knewMs = new Map<string, number>();
  let firstDeathMs = Number.NaN;
  let mistakes = 0;
  while (knewMs.size < halves[0].length) {
    const { by, atMs, all } = await survivor.hear('dead', patienceSeconds);
    if (atMs < killed) mistakes++;
    else if (Number.isNaN(firstDeathMs)) firstDeathMs = atMs - killed;
    if (all && !knewMs.has(by)) knewMs.set(by, atMs - killed);
  }
  const knew = [...knewMs.values()].sort((a, b) => a - b);
  return {
    members,
    steadySeconds,
    joinedMs,
    usage: halves.map(({ length }, half) =>
      usageOf(before[half] as ResourceUsage, after[half] as ResourceUsage, length),
    ),
    survivors: knew.length,
    mistakes,
    firstDeathMs,
    allDeadMs: { first: knew[0] as number, median: quantile(knew, 0.5), last: knew.at(-1) as number },
  };
}

const sleep = (seconds: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, seconds * 1_000));

function usages(workers: readonly Worker[]): Promise<ResourceUsage[]> {
  for (const worker of workers) worker.tell({ type: 'usage' });
  return Promise.all(workers.map(async (worker) => (await worker.hear('usage', 30)).usage));
}

function usageOf(before: ResourceUsage, after: ResourceUsage, members: number): RealClusterUsage {
  const seconds = (after.atMs - before.atMs) / 1_000;
  return {
    cpuShare: (after.cpuMs - before.cpuMs) / 1_000 / seconds,
    rssMb: after.rssMb,
    stallMs: Math.max(before.stallMs, after.stallMs),
    messagesPerMemberSecond: (after.messages - before.messages) / members / seconds,
    connections: after.connections,
  };
}

/** The report as text. */
export function describeRealCluster(report: RealClusterReport): string {
  const { members, usage, steadySeconds, joinedMs, mistakes, firstDeathMs, allDeadMs, survivors } = report;
  const seconds = (ms: number): string => formatNumber(ms / 1_000);
  const rows = usage.map(({ cpuShare, rssMb, stallMs, messagesPerMemberSecond, connections }, index) => [
    `process ${index + 1}`,
    `${(cpuShare * 100).toFixed(1)} %`,
    formatNumber(messagesPerMemberSecond),
    String(connections),
    formatNumber(rssMb),
    formatNumber(stallMs),
  ]);
  return `SWIM over real sockets: ${members} members in two processes; all joined after ${seconds(joinedMs)} s
${formatBenchTable([`over ${steadySeconds} s`, 'CPU of one core', 'messages/member/s', 'connections', 'memory MB', 'longest stall ms'], rows)}false positives before the kill: ${mistakes}
one process killed: first member declared dead after ${seconds(firstDeathMs)} s;
all killed members considered dead by the first survivor after ${seconds(allDeadMs.first)} s, by half of the survivors after ${seconds(allDeadMs.median)} s, by all ${survivors} after ${seconds(allDeadMs.last)} s
`;
}
