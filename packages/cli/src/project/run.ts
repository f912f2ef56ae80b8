import { availableParallelism } from 'node:os';
import { join, parse, resolve } from 'node:path';
import { compileForOthers, remoteCompiler } from '@synod/files/internal/modules';
import { forTerminal } from '@synod/terminal/escape';
import { interruptible } from '@synod/terminal/interrupt';
import { countWithNoun, EXIT, type Output } from '@synod/terminal/output';
import { createProgressBar } from '@synod/terminal/progress';
import { type FoundMachine, findMachines } from '@synod/testgen/internal';
import { TypeProcess } from '@synod/testgen/internal/types';
import type { AppCommandOptions } from '@synod/workbench/check/app';
import { CheckProcess, type MachineOutcome } from '@synod/workbench/check/process';
import { INTERRUPTED } from '@synod/workbench/process/task-process';
import { printReport } from '../app/diagnostics.ts';
import { checkShapesBelow } from '../shape/check.ts';
import { VERDICT_EXIT } from '../verdict.ts';
import {
  describeProject,
  diagnosticsOfRow,
  failsStrictly,
  type MachineRow,
  type ProjectReport,
  verdictOfRow,
} from './report.ts';

/** Each search can take a gigabyte of memory. */
const MAX_PROCESSES = 4;

/** Runs `synod check` on the machines below a folder. Returns the exit code. */
export async function runProjectCheck(folder: string, flags: AppCommandOptions, output: Output): Promise<number> {
  await checkShapesBelow(folder);
  // The first process starts while this one finds the machines. What is compiled for that serves their checks too.
  const first = new CheckProcess();
  remoteCompiler.compile = compileForOthers;
  const { machines: found, files, excluded } = findMachines(folder);
  const searched: number[] = [];
  const machines = await interruptible((signal) => checkAll(found, first, flags, signal, output, searched));
  const verdict = verdictOfFolder(machines);
  const report: ProjectReport = { folder, verdict, files, excluded, machines };
  const diagnostics = machines.flatMap(diagnosticsOfRow);
  printReport({ lines: describeProject(report, flags, searched), json: report, diagnostics }, flags, output);
  if (verdict === 'violated' || machines.some(failsStrictly)) return EXIT.failed;
  return machines.some(hasInvalidSettings) ? EXIT.usage : VERDICT_EXIT[verdict];
}

/** Whether a machine was not checked because of its rules, cases or options. */
const hasInvalidSettings = (row: MachineRow): boolean =>
  row.verdict === 'unchecked' && /^(CHECK_OPTIONS$|OPTION_|PAYLOAD_|PROPERTY_)/.test(row.code ?? '');

/** A folder gets the weakest verdict of its machines. */
function verdictOfFolder(machines: readonly MachineRow[]): ProjectReport['verdict'] {
  const verdicts = new Set(machines.map(verdictOfRow));
  if (verdicts.has('violated')) return 'violated';
  if (verdicts.size === 0 || verdicts.has('unknown') || verdicts.has('unchecked')) return 'unknown';
  return verdicts.has('passed') ? 'passed' : 'holds';
}

async function checkAll(
  machines: readonly FoundMachine[],
  first: CheckProcess,
  flags: AppCommandOptions,
  signal: AbortSignal,
  output: Output,
  searched: number[],
): Promise<readonly MachineRow[]> {
  const bar = createProgressBar(output, machines.length, 'machines');
  const types = startTypes(machines, flags);
  const files = runFilesOf(machines, typeof flags.save === 'string' ? flags.save : 'synod-check.json');
  const rows: MachineRow[] = [];
  let done = 0;
  const check = async (machine: FoundMachine, save: string | false, checker: CheckProcess): Promise<MachineOutcome> => {
    const { file, name, reason } = machine;
    if (reason !== undefined || signal.aborted) return { verdict: 'unchecked', reason: reason ?? INTERRUPTED };
    const module = name === undefined ? file : `${file}#${name}`;
    bar.update(done, `loading ${file}`);
    return checker.check({ module, flags: { ...flags, save } }, types, ({ states, warning }) => {
      if (states !== undefined) searched[machines.indexOf(machine)] = states;
      if (states !== undefined) bar.update(done, `${name ?? file}, ${countWithNoun(states, 'state')}`);
      if (warning !== undefined) output.remark(forTerminal(`${file}: ${warning}`));
    });
  };
  const waiting = machines.entries();
  const work = async (checker: CheckProcess): Promise<void> => {
    signal.addEventListener('abort', () => checker.stop());
    for (const [index, machine] of waiting) {
      const save = flags.save !== false && (files[index] as string);
      rows[index] = { ...machine, ...(await check(machine, save, checker)) };
      done++;
    }
    checker.stop();
  };
  const count = Math.min(availableParallelism(), MAX_PROCESSES, machines.length);
  const others = Array.from({ length: count - 1 }, () => new CheckProcess());
  await Promise.all([first, ...others].map(work)).finally(bar.stop);
  types.stop();
  return rows;
}

/** Lets the compiler read the project while the other processes start. A setup module may write files for it first. */
function startTypes(machines: readonly FoundMachine[], { setup }: AppCommandOptions): TypeProcess {
  const loadable = machines.flatMap(({ file, name, reason }) => (reason ? [] : { file: resolve(file), name }));
  const types = new TypeProcess(loadable.map(({ file }) => file));
  const typed = loadable.find(({ file }) => /\.[cm]?tsx?$/.test(file));
  if (typed && setup === undefined) types.read({ of: 'machine', ...typed }).catch(() => {});
  return types;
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
