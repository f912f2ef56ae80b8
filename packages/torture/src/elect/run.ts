import { randomInt } from 'node:crypto';
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { kvKind, type LaunchedKvCluster } from '@synod/cluster/launcher/cluster';
import { Launcher } from '@synod/cluster/launcher/launcher';
import { interruptible, untilAborted } from '@synod/terminal/interrupt';
import { EXIT, failureLine, formatCount, type Output, paint, successLine } from '@synod/terminal/output';
import { RestoreCheck } from '../backups.ts';
import { NodeChanges } from '../changes.ts';
import { OperationRecorder } from '../clients.ts';
import { prepareRunDirectory } from '../directory.ts';
import { abortAfter } from '../end.ts';
import { parseFaultKinds } from '../faults.ts';
import { NO_FAULTS } from '../judge.ts';
import { runFaults } from '../nemesis.ts';
import { runSecondsOf, type TortureOptions } from '../options.ts';
import { planFaults } from '../plan.ts';
import { FaultTarget } from '../target.ts';
import { ELECT_FAULTS } from './faults.ts';
import { longestPause, readTurns, turnProblems } from './turns.ts';

export type ElectTortureOptions = Pick<
  TortureOptions,
  'minutes' | 'seconds' | 'faults' | 'nodes' | 'seed' | 'data' | 'json'
>;

/**
 * Lets all nodes compete for one job under faults, and checks that no two ran it at the same time.
 * Returns the exit code.
 */
export async function runElectTorture(options: ElectTortureOptions, output: Output): Promise<number> {
  const { nodes, seed = randomInt(2 ** 31) } = options;
  const lengthMs = runSecondsOf(options) * 1_000;
  const kinds = parseFaultKinds(options.faults, ELECT_FAULTS);
  const directory = await prepareRunDirectory(options.data);
  const repeat = `synod torture elect --seconds ${lengthMs / 1_000} --faults ${kinds.join(',') || 'none'} --nodes ${nodes} --seed ${seed}`;
  output.remark(`${repeat}\nData in ${directory}. Ctrl-C ends the faults and checks what was done so far.`);
  const { isComplete, names, faults, problems } = await torture({ directory, nodes, kinds, seed, lengthMs, output });
  const turns = readTurns(join(directory, 'jobs'), names);
  problems.push(...turnProblems(turns));
  if (turns.length < 2) problems.push('the job never moved; give the run more time');
  const isKept = options.data !== undefined || problems.length > 0;
  if (!isKept) await rm(directory, { recursive: true, force: true });
  const pause = longestPause(turns);
  const data = isKept ? directory : null;
  const isUntested = kinds.length > 0 && faults === 0;
  const text = [
    problems.length === 0
      ? successLine(
          `Never two at a time${isComplete ? '' : ' so far'}: ${formatCount(turns.length)} turns of ${names.length} nodes`,
        )
      : failureLine(
          `${formatCount(problems.length)} problems in ${formatCount(turns.length)} turns of ${names.length} nodes`,
        ),
    ...problems.slice(0, MOST_PROBLEMS).map((problem) => `${problem}.`),
    ...(isUntested ? [NO_FAULTS] : []),
    '',
    `faults      ${formatCount(faults)}`,
    `pause       ${pause.toFixed(1)} s was the longest time in which no node did the job`,
    ...(data ? [`data        ${data}`] : []),
    ...(problems.length > 0 ? [`repeat      ${repeat}`] : []),
  ];
  output.result(text.join('\n'), { problems, turns: turns.length, faults, pauseSeconds: pause, seed, data, repeat });
  if (problems.length > 0) return EXIT.failed;
  return isComplete && !isUntested ? EXIT.ok : EXIT.unknown;
}

const MOST_PROBLEMS = 10;

interface ElectRunOptions {
  readonly directory: string;
  readonly nodes: number;
  readonly kinds: readonly string[];
  readonly seed: number;
  readonly lengthMs: number;
  readonly output: Output;
}

/** Runs the cluster under faults. */
async function torture({ directory, nodes, kinds, seed, lengthMs, output }: ElectRunOptions) {
  const controller = new AbortController();
  const jobs = join(directory, 'jobs');
  await mkdir(jobs);
  const launcher = new Launcher<LaunchedKvCluster>({
    ...{ kind: kvKind, cluster: 'torture', directory: join(directory, 'nodes'), nodes, jobs },
    ...{ host: '127.0.0.1', port: 0, inspector: false, tell: () => {}, ended: () => controller.abort() },
  });
  const problems: string[] = [];
  const work = async (signal: AbortSignal) => {
    const cluster = await launcher.start();
    await Promise.race([cluster.leader(), untilAborted(signal)]);
    const recorder = new OperationRecorder();
    const now = () => recorder.now;
    const tell = (text: string) => output.remark(`${paint('dim', `[${(now() / 1_000).toFixed(1)} s]`)} ${text}`);
    const over = abortAfter(signal, lengthMs);
    const common = { signal: over, problem: (text: string) => void problems.push(text) };
    const changes = new NodeChanges({ cluster, directory, ...common });
    const target = new FaultTarget(cluster, {
      ...common,
      changes,
      backups: new RestoreCheck(directory, recorder, output),
    });
    const plan = planFaults({ seed, nodes: cluster.names, kinds, lengthMs });
    const faults = runFaults({ target, plan, signal: over, now, tell });
    faults.catch(() => controller.abort());
    await untilAborted(over);
    const isComplete = !signal.aborted;
    const records = await faults;
    await target.healAll();
    return { isComplete, names: cluster.names, faults: records.length, problems };
  };
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
  return interruptible((signal) => work(signal).finally(() => launcher.stop()), {
    ...{ controller, signals: [...signals], force: () => launcher.kill() },
  });
}
