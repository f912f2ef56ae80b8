import { availableParallelism } from 'node:os';
import { join, parse } from 'node:path';
import { interruptible } from '@synod/terminal/interrupt';
import { countWithNoun, type Output } from '@synod/terminal/output';
import { createProgressBar } from '@synod/terminal/progress';
import { type FoundMachine, findMachines } from '@synod/testgen/internal';
import { TypeProcess } from '@synod/testgen/internal/types';
import type { AppCommandOptions } from '@synod/workbench/check/app';
import type { MachineOutcome } from '@synod/workbench/check/child';
import { checkInOwnProcess, INTERRUPTED } from '@synod/workbench/check/isolate';
import { VERDICT_EXIT } from '../verdict.ts';
import { describeProject, type MachineRow, type ProjectReport } from './report.ts';

/** Each search can take a gigabyte of memory. */
const MAX_PROCESSES = 4;
const PATIENCE_SECONDS = 30;

/** Runs `synod check` on the machines below a folder. Returns the exit code. */
export async function runProjectCheck(folder: string, flags: AppCommandOptions, output: Output): Promise<number> {
  const { machines: found, files, excluded } = findMachines(folder);
  const machines = await interruptible((signal) => checkAll(found, flags, signal, output));
  const verdicts = machines.map(({ verdict }) => verdict);
  const holds = verdicts.length > 0 && verdicts.every((each) => each === 'holds');
  const verdict = verdicts.includes('violated') ? 'violated' : holds ? 'holds' : 'unknown';
  const report: ProjectReport = { folder, verdict, files, excluded, machines };
  output.result(describeProject(report, flags), report);
  return VERDICT_EXIT[verdict];
}

async function checkAll(
  machines: readonly FoundMachine[],
  flags: AppCommandOptions,
  signal: AbortSignal,
  output: Output,
): Promise<readonly MachineRow[]> {
  const bar = createProgressBar(output, machines.length, 'machines');
  const patienceSeconds = Math.max(PATIENCE_SECONDS, flags.maxSeconds ?? 0);
  const files = runFilesOf(machines, typeof flags.save === 'string' ? flags.save : 'synod-check.json');
  const rows: MachineRow[] = [];
  let done = 0;
  const check = async (machine: FoundMachine, save: string | false, types: TypeProcess): Promise<MachineOutcome> => {
    const { file, name, reason } = machine;
    if (reason !== undefined || signal.aborted) return { verdict: 'unchecked', reason: reason ?? INTERRUPTED };
    const module = name === undefined ? file : `${file}#${name}`;
    const onProgress = (states: number) => bar.update(done, `${name ?? file}, ${countWithNoun(states, 'state')}`);
    bar.update(done, `loading ${file}`);
    const onWarning = (text: string) => output.remark(`${file}: ${text}`);
    const supervision = { types, signal, patienceSeconds, onProgress, onWarning };
    return checkInOwnProcess({ module, flags: { ...flags, save } }, supervision);
  };
  const waiting = machines.entries();
  const work = async (): Promise<void> => {
    const types = new TypeProcess();
    for (const [index, machine] of waiting) {
      rows[index] = { ...machine, ...(await check(machine, flags.save !== false && (files[index] as string), types)) };
      // The next machine must not wait for types that took too long.
      if (types.isBusy) types.stop();
      done++;
    }
    types.stop();
  };
  await Promise.all(Array.from({ length: Math.min(availableParallelism(), MAX_PROCESSES) }, work)).finally(bar.stop);
  return rows;
}

/** Adds each machine's name to a path. The paths differ, also where a file system ignores case. */
function runFilesOf(machines: readonly FoundMachine[], path: string): readonly string[] {
  const { dir, name: prefix, ext } = parse(path);
  const taken = new Set<string>();
  return machines.map(({ file, name = 'default' }) => {
    const base = (/^(default|machine)$/.test(name) ? parse(file).name : name).replaceAll(/[^\w.]+/g, '_');
    let unique = base;
    for (let count = 2; taken.has(unique.toLowerCase()); count++) unique = `${base}_${count}`;
    taken.add(unique.toLowerCase());
    return join(dir, `${prefix}-${unique}${ext}`);
  });
}
