import { randomInt } from 'node:crypto';
import { rm, rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import { writeText } from '@synod/files/internal';
import { interruptible, untilAborted } from '@synod/terminal/interrupt';
import { usageError } from '@synod/terminal/options';
import { EXIT, formatCount, type Output, paint } from '@synod/terminal/output';
import { createStatusLine } from '@synod/terminal/progress';
import { prepareRunDirectory } from '../directory.ts';
import { abortAfter } from '../end.ts';
import { parseFaultKinds } from '../faults.ts';
import { runFaults, sleep } from '../nemesis.ts';
import { runSecondsOf, type TortureOptions } from '../options.ts';
import { type PlannedFault, planFaultsFrom } from '../plan.ts';
import { judgeWallets, missingOperations } from '../wallets/judge.ts';
import { FaultyDatabase } from './database.ts';
import { DATABASE_FAULTS, ENTITY_FAULTS } from './faults.ts';
import { InstanceFleet } from './fleet.ts';
import { type EntityHistory, judgeEntities, missingCoverage } from './judge.ts';
import { describeEntityTorture, type EntityTortureReport } from './report.ts';
import { APP_SLOT, WalletWorkload } from './wallet-workload.ts';
import { PaymentWorkload } from './workload.ts';

export interface EntityTortureOptions
  extends Pick<TortureOptions, 'minutes' | 'seconds' | 'faults' | 'nodes' | 'seed' | 'data' | 'json'> {
  readonly store: 'replicated' | 'postgres';
  readonly transport?: 'websocket' | 'postgres';
  /** Payments a second. */
  readonly rate: number;
  readonly asyncStandby?: boolean;
}

/**
 * The gap between the starts of two faults, in milliseconds.
 * A failover waits for a lease, so shorter gaps would let little work through.
 */
const GAP_MS = [1_000, 10_000] as const;

/** A run with wallets begins with these faults, and needs each that was selected for a verdict. */
const WALLET_FAULTS = ['kill', 'pause', 'db-crash'];

const NO_HISTORY: EntityHistory = { payments: [], accounts: [], version: 1, parked: [], stuck: [] };

/** Moves money between entities under faults, and checks their guarantees. Returns the exit code. */
export async function runEntityTorture(options: EntityTortureOptions, output: Output): Promise<number> {
  const { store, nodes, rate, asyncStandby = false, seed = randomInt(2 ** 31) } = options;
  const seconds = runSecondsOf(options);
  const lengthMs = seconds * 1_000;
  const table = { ...ENTITY_FAULTS, ...(store === 'postgres' && DATABASE_FAULTS) };
  const kinds = parseFaultKinds(options.faults, Object.keys(table));
  if (asyncStandby && !kinds.includes('db-failover'))
    throw usageError('--async-standby needs --store postgres and the fault db-failover.');
  const isTransport = options.transport === 'postgres';
  if (isTransport && store !== 'postgres') throw usageError('--transport postgres needs --store postgres.');
  const weighted = asyncStandby ? [...kinds, 'db-failover', 'db-failover'] : kinds;
  const slots = Array.from({ length: nodes }, (_, at) => `n${at + 1}`);
  const first = store === 'postgres' ? WALLET_FAULTS.filter((kind) => kinds.includes(kind)) : [];
  const plan = planFaultsFrom(table, { seed, nodes: slots, kinds: weighted, first, lengthMs, gapMs: GAP_MS });
  const directory = await prepareRunDirectory(options.data);
  const repeat = `synod torture entities --store ${store}${isTransport ? ' --transport postgres' : ''}${asyncStandby ? ' --async-standby' : ''} --seconds ${seconds} --faults ${kinds.join(',') || 'none'} --nodes ${nodes} --rate ${rate} --seed ${seed}`;
  output.remark(`${repeat}\nData in ${directory}. Ctrl-C ends the faults and checks what was done so far.`);
  const run = new EntityTortureRun({
    store,
    isTransport,
    asyncStandby,
    slots,
    plan,
    directory,
    seed,
    rate,
    lengthMs,
    output,
  });
  const { history, walletHistory, records, ...result } = await run.run().catch(async (error: unknown) => {
    // This removes only an empty directory.
    if (options.data === undefined) await rmdir(directory).catch(() => {});
    throw error;
  });
  const { covered, problems: violations } = judgeEntities(history);
  const wallets = walletHistory && judgeWallets(walletHistory);
  const problems = [...run.problems, ...violations, ...(wallets?.problems.map(({ text }) => text) ?? [])];
  // After a fault, an instance may repeat a request, and a repeated key gets the current snapshot.
  if (records.length === 0 && covered.laterSnapshots > 0)
    problems.push(`${covered.laterSnapshots} payments got the snapshot of a later step, without any fault`);
  const faults: Record<string, number> = {};
  for (const record of records) if (record.type === 'fault') faults[record.kind] = (faults[record.kind] ?? 0) + 1;
  const missing = missingCoverage(covered, history.version > 1);
  if (kinds.length > 0 && records.length === 0) missing.push('fault');
  if (wallets) missing.push(...missingOperations(wallets.covered), ...first.filter((kind) => !faults[kind]));
  if (asyncStandby && result.lossyFailovers === 0) missing.push('failover that lost commits');
  const verdict = problems.length > 0 ? 'violated' : result.isComplete && missing.length === 0 ? 'ok' : 'unknown';
  const data = options.data !== undefined || problems.length > 0 ? directory : null;
  if (data)
    writeText(
      join(data, 'history.json'),
      JSON.stringify({ startedAt: run.startedAt, faults: records, ...history, wallets: walletHistory }),
    );
  else await rm(directory, { recursive: true, force: true });
  const report: EntityTortureReport = {
    verdict,
    ...{ problems, missing, covered, faults, ...result, accounts: history.accounts.length },
    ...{ version: history.version, store, asyncStandby, seed, data, repeat },
    wallets: wallets?.covered ?? null,
  };
  output.result(describeEntityTorture(report), report);
  return { ok: EXIT.ok, violated: EXIT.failed, unknown: EXIT.unknown }[verdict];
}

interface EntityRunOptions extends Pick<EntityTortureOptions, 'store' | 'rate'> {
  readonly isTransport: boolean;
  readonly asyncStandby: boolean;
  readonly slots: readonly string[];
  readonly plan: readonly PlannedFault<InstanceFleet>[];
  readonly directory: string;
  readonly seed: number;
  readonly lengthMs: number;
  readonly output: Output;
}

class EntityTortureRun {
  /** The problems found during the run, before the history is checked. */
  readonly problems = new Set<string>();
  /** The Unix time at which the payments began, in milliseconds. */
  startedAt = Date.now();
  readonly #options: EntityRunOptions;
  readonly #status;
  readonly #controller = new AbortController();
  #fleet: InstanceFleet | undefined;
  #wallets: WalletWorkload | undefined;

  constructor(options: EntityRunOptions) {
    this.#options = options;
    this.#status = createStatusLine(options.output);
  }

  run() {
    return interruptible((signal) => this.#withInstances(signal), {
      controller: this.#controller,
      signals: ['SIGINT', 'SIGTERM', 'SIGHUP'],
      force: () => void this.#fleet?.kill(),
    });
  }

  async #withInstances(signal: AbortSignal) {
    const { store, isTransport, asyncStandby, slots, plan, directory, seed } = this.#options;
    const problem = (text: string) => {
      if (!this.problems.has(text)) this.#print(`problem: ${text}`);
      this.problems.add(text);
    };
    const needsStandby = plan.some(({ kind }) => kind === 'db-failover');
    const mode = asyncStandby ? 'async' : needsStandby ? 'sync' : undefined;
    const database = store === 'postgres' ? await FaultyDatabase.start([...slots, APP_SLOT], mode) : undefined;
    const fleet = new InstanceFleet({ slots, directory, database, isTransport, problem });
    this.#fleet = fleet;
    // Ctrl-C also stops the database, which the final reads need.
    const restartDatabase = () => void database?.restart().catch(() => {});
    signal.addEventListener('abort', restartDatabase);
    try {
      const workload = new PaymentWorkload(fleet, seed, problem, asyncStandby);
      await Promise.race([fleet.restart(), untilAborted(signal)]);
      const isOpen = await workload.open(signal);
      if (isOpen) this.#wallets = await WalletWorkload.open(fleet, seed, problem);
      const records = isOpen ? await this.#injectFaults(fleet, workload, signal) : [];
      const isComplete = !signal.aborted;
      const history = (isOpen && (await workload.finish())) || NO_HISTORY;
      const { errors, largestBytes } = workload;
      return {
        history,
        walletHistory: await this.#wallets?.finish(asyncStandby),
        records,
        isComplete,
        errors,
        largestBytes,
        starts: fleet.starts,
        failovers: database?.failovers ?? 0,
        lossyFailovers: database?.lossyFailovers ?? 0,
      };
    } finally {
      signal.removeEventListener('abort', restartDatabase);
      this.#status.stop();
      await fleet.close();
      await database?.close();
      await this.#wallets?.close();
    }
  }

  async #injectFaults(fleet: InstanceFleet, workload: PaymentWorkload, signal: AbortSignal) {
    const { plan, rate, lengthMs } = this.#options;
    this.startedAt = Date.now();
    const over = abortAfter(signal, lengthMs);
    const now = () => Date.now() - this.startedAt;
    const faults = runFaults({ target: fleet, plan, signal: over, now, tell: (text) => this.#print(text) });
    const work = Promise.all([faults, workload.run(rate, over), this.#wallets?.run(rate, over)]);
    work.catch(() => this.#controller.abort());
    while (!over.aborted) {
      this.#status.update(
        `${this.#time()} ${formatCount(workload.acknowledged)} of ${formatCount(workload.payments.length)} payments acknowledged`,
      );
      await sleep(process.stderr.isTTY ? 200 : 10_000, over);
    }
    this.#print('end all faults, and wait for timers, promises and messages');
    // Heal first: a deployment or a request may be waiting for a paused instance.
    await fleet.healAll();
    await work;
    await fleet.restart();
    return faults;
  }

  #time(): string {
    return `[${((Date.now() - this.startedAt) / 1_000).toFixed(1)} s]`;
  }

  #print(text: string): void {
    this.#status.stop();
    this.#options.output.remark(`${paint('dim', this.#time())} ${text}`);
  }
}
