import { createReadStream } from 'node:fs';
import { rm } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { kvKind, type LaunchedKvCluster } from '@synod/cluster/launcher/cluster';
import { Launcher } from '@synod/cluster/launcher/launcher';
import { beginWrite, writeText } from '@synod/files/internal';
import { readKvBackup } from '@synod/kv';
import { interruptible, untilAborted } from '@synod/terminal/interrupt';
import { formatCount, type Output, paint } from '@synod/terminal/output';
import { createProgressBar, createStatusLine, type ProgressBar, type StatusLine } from '@synod/terminal/progress';
import { RestoreCheck } from './backups.ts';
import { BankWorkload } from './bank.ts';
import { NodeChanges } from './changes.ts';
import { ClientPlacement, KeyPool, OperationRecorder, runClients } from './clients.ts';
import { ReplicaComparisons } from './comparisons.ts';
import { describeTortureRun, exitCodeOf } from './describe.ts';
import { prepareRunDirectory } from './directory.ts';
import { abortAfter } from './end.ts';
import { readAllKeys, waitForAgreement } from './healed.ts';
import { encodeHistory, type HistoryRecord, readHistory, type TortureHistory } from './history.ts';
import { judgeRun, requireFaults, type TortureJudgement } from './judge.ts';
import { moveRandomShard } from './moves.ts';
import { runFaults, sleep, watchMajority } from './nemesis.ts';
import { repeatCommandOf, type TortureOptions, type TortureSettings, tortureSettingsOf } from './options.ts';
import { planFaults } from './plan.ts';
import { compareAppliedWrites } from './replicas.ts';
import { FaultTarget } from './target.ts';
import { TrackedWorkload } from './tracked/workload.ts';

/** When stderr is not a terminal, progress is printed after this many milliseconds without other output. */
const QUIET_MS = 10_000;
/** How many of the newest keys `k1`, `k2`, … are judged in each full backup. Older ones no longer change. */
const BACKUP_KEYS = 6;

/** Tortures a cluster, or judges the history of an earlier run. Returns the exit code. */
export async function runTorture(options: TortureOptions, output: Output): Promise<number> {
  if (options.judge !== undefined) {
    const history = readHistory(resolve(options.judge));
    const judgement = await judged(history, output);
    output.result(...describeTortureRun({ history, judgement }));
    return exitCodeOf(judgement, history);
  }
  const plan = tortureSettingsOf(options);
  const directory = await prepareRunDirectory(options.data);
  const file = options.out ?? join(directory, 'history.jsonl');
  // Fails now rather than after the run if the file cannot be written.
  beginWrite(resolve(file), { replaces: 'history' }).discard();
  output.remark(
    `${repeatCommandOf(plan)}\nData in ${directory}. Ctrl-C ends the faults and checks what was done so far.`,
  );
  const history = await new KvTortureRun(plan, directory, options, output).finished();
  writeText(resolve(file), encodeHistory(history), { replaces: 'history' });
  const judgement = requireFaults(await judged(history, output), history);
  const isKept = options.data !== undefined || judgement.verdict !== 'linearizable';
  if (!isKept) await rm(directory, { recursive: true, force: true });
  const places = { ...((options.out ?? isKept) && { file }), ...(isKept && { data: directory }) };
  output.result(...describeTortureRun({ history, judgement, ...places }));
  return exitCodeOf(judgement, history);
}

async function judged(history: TortureHistory, output: Output): Promise<TortureJudgement> {
  let progress: ProgressBar | undefined;
  const judgement = await judgeRun(history, (done, of) => {
    progress ??= createProgressBar(output, of, 'keys');
    progress.update(done, 'checking the operations on each key');
  });
  progress?.stop();
  return judgement;
}

/** One run on a cluster of its own. */
class KvTortureRun {
  readonly #plan: TortureSettings;
  readonly #directory: string;
  readonly #output: Output;
  readonly #status: StatusLine;
  readonly #controller = new AbortController();
  readonly #launcher: Launcher<LaunchedKvCluster>;
  readonly #keys = new KeyPool();
  /** Problems, moves, and the records of the tracked keys. */
  readonly #events: HistoryRecord[] = [];
  #recorder = new OperationRecorder();
  #tracked: TrackedWorkload | undefined;
  #printedAt = 0;

  constructor(plan: TortureSettings, directory: string, { trace, nats }: TortureOptions, output: Output) {
    this.#plan = plan;
    this.#directory = directory;
    this.#output = output;
    this.#status = createStatusLine(output);
    this.#launcher = new Launcher<LaunchedKvCluster>({
      ...{ kind: kvKind, cluster: 'torture', directory, nodes: plan.options.nodes, shards: plan.options.shards },
      ...{ host: '127.0.0.1', port: 0, inspector: false, traces: trace && resolve(trace), nats },
      tell: () => {},
      ended: () => this.#controller.abort(),
    });
  }

  /** Runs, heals, and stops the cluster. */
  async finished(): Promise<TortureHistory> {
    const controller = this.#controller;
    const force = () => this.#launcher.kill();
    const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
    return interruptible(
      async (signal) => {
        try {
          return await this.#torture(signal);
        } finally {
          this.#status.stop();
          controller.abort();
          await this.#tracked?.close();
          await this.#launcher.stop();
        }
      },
      { controller, force, signals: [...signals] },
    );
  }

  async #torture(signal: AbortSignal): Promise<TortureHistory> {
    const cluster = await this.#launcher.start();
    await Promise.race([cluster.leader(), untilAborted(signal)]);
    const { seed, options } = this.#plan;
    const { shards = 1 } = options;
    if (shards > 1) await Promise.race([BankWorkload.open(cluster.apis), untilAborted(signal)]);
    this.#recorder = new OperationRecorder();
    const bank = shards > 1 ? new BankWorkload(this.#recorder) : undefined;
    const { names } = cluster;
    const apis = () => cluster.apis;
    const now = () => this.#recorder.now;
    const over = abortAfter(signal, options.seconds * 1_000);
    const problem = (text: string) => this.#problem(text);
    const changes = new NodeChanges({ cluster, shards, directory: this.#directory, signal: over, problem });
    const backups = new RestoreCheck(this.#directory, this.#recorder, this.#output, shards);
    const move = async (shard: number, chance: number) => {
      const moved = await moveRandomShard(cluster, shard, chance, now);
      if (moved) this.#events.push(moved);
    };
    const target = new FaultTarget(cluster, { signal: over, problem, changes, backups, move });
    const plan = planFaults({ seed, nodes: names, shards, kinds: options.faults, lengthMs: options.seconds * 1_000 });
    const clients = { seed, clients: options.clients, apis, recorder: this.#recorder, keys: this.#keys, signal: over };
    const tellers = Array.from({ length: options.clients }, (_, at) =>
      bank?.run(new ClientPlacement('b', at + 1, apis), clients),
    );
    const tracked = new TrackedWorkload({
      ...{ seed, shards, apis, now, problem, signal: over, records: this.#events },
      onFullBackup: (backup, request) => {
        this.#recorder.recordBackup(backup, this.#keys.used.slice(-BACKUP_KEYS), request);
        bank?.auditBackup(backup, request.invokedAt, request.returnedAt);
      },
    });
    this.#tracked = tracked;
    const working = Promise.all([runClients(clients), ...tellers, tracked.run()]);
    working.catch(() => this.#controller.abort());
    const faults = runFaults({ target, plan, signal: over, now, tell: (text) => this.#print(text) });
    faults.catch(() => this.#controller.abort());
    const majority = watchMajority(target, now, over);
    const comparisons = new ReplicaComparisons(apis, now);
    const comparing = comparisons.during(over);
    await this.#untilOver(over);
    const lengthMs = now();
    this.#print(signal.aborted ? 'interrupted: all faults end' : 'all faults end');
    const records = [...(await faults), ...(await majority)];
    await target.healAll();
    const healedAt = now();
    await Promise.all([working, comparing]);
    await this.#checkHealed(cluster.apis, comparisons);
    await tracked.close();
    await this.#checkBackup(backups, apis);
    for (const { file, begunAt: invokedAt, endedAt: returnedAt } of backups.taken)
      tracked.recordBackup(await readKvBackup(createReadStream(file)), {
        client: basename(file),
        invokedAt,
        returnedAt,
      });
    const unread = await bank?.close(cluster.apis);
    if (unread) problem(unread);
    const all = [
      ...this.#recorder.operations,
      ...(bank?.records ?? []),
      ...records,
      ...comparisons.records,
      ...this.#events,
    ] as HistoryRecord[];
    const header = { ...this.#plan, lengthMs, healedAt, isComplete: !signal.aborted };
    return { header: { format: 'synod-torture', version: 2, store: 'kv', ...header }, records: all };
  }

  async #untilOver(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      // Without a terminal, print progress only if no fault has been logged recently.
      const isQuiet = this.#recorder.now - this.#printedAt > QUIET_MS;
      if (process.stderr.isTTY || isQuiet) this.#status.update(`${this.#time()} ${this.#done()}`);
      await sleep(200, signal);
    }
  }

  /**
   * After all faults have ended, all nodes must agree, their replicas must be compared,
   * and every key must be readable through each node.
   */
  async #checkHealed(apis: Readonly<Record<string, string>>, comparisons: ReplicaComparisons): Promise<void> {
    const apart = await waitForAgreement(apis);
    if (apart) return this.#problem(apart);
    this.#print('all nodes are up and agree; reading all keys');
    await this.#tracked?.finish();
    const notCompared = await comparisons.atEnd();
    if (notCompared) this.#problem(notCompared);
    const unread = await readAllKeys(apis, this.#keys, this.#recorder);
    // The changes of several shards have no common order in which to compare them.
    const wrong = unread ?? (this.#plan.options.shards ? undefined : await compareAppliedWrites(apis, this.#recorder));
    if (wrong) this.#problem(wrong);
  }

  /** Checks that a cluster restored from the latest backup has a state that the history allows. */
  async #checkBackup(backups: RestoreCheck, apis: () => Readonly<Record<string, string>>): Promise<void> {
    if (!this.#plan.options.faults.includes('restore')) return;
    this.#print('founding a new cluster with the latest backup');
    const wrong = await backups.check(this.#keys.used, apis);
    if (wrong) this.#problem(wrong);
  }

  #problem(text: string): void {
    this.#events.push({ type: 'problem', at: this.#recorder.now, text });
    this.#print(paint('red', text));
  }

  #print(text: string): void {
    this.#printedAt = this.#recorder.now;
    this.#status.stop();
    this.#output.remark(`${paint('dim', this.#time())} ${text} ${paint('dim', `(${this.#done()})`)}`);
  }

  #time = (): string => `[${(this.#recorder.now / 1_000).toFixed(1)} s]`;
  #done = (): string => `${formatCount(this.#recorder.operations.length)} operations`;
}
