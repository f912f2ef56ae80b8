import { existsSync, readFileSync, statSync } from 'node:fs';
import { parseFilePath, usageError, wholeNumber } from '@synod/terminal/options';
import type { Output } from '@synod/terminal/output';
import { isSpecificationName, specificationIn } from '@synod/workbench/load/specifications';
import { type Command, Option } from 'commander';
import { casesOption, withSetupOption } from '../commands/machine-options.ts';

const MACHINE_OR_FOLDER = ['maxEvents', 'maxValues', 'waits', 'complete', 'assumptions', 'lines'];
const MACHINE_ONLY = ['properties', 'cases', 'writeCases', 'from', 'outside', ...MACHINE_OR_FOLDER];
const SHARED = 'setup dom crashes drops maxDepth maxStates maxSeconds first trace save json strict draws'.split(' ');

/** Adds the options with which `check` and `sim` take an ordinary machine. */
export const withAppOptions = (command: Command): Command =>
  withSetupOption(command)
    .option('--properties <module>', 'MODULE#EXPORT of its properties; default: the export "properties"', parseFilePath)
    .addOption(casesOption)
    .option('--outside <types>', 'the events that come from outside, separated by commas', (text) =>
      text.split(',').filter(Boolean),
    )
    .option('--max-events <count>', 'events from outside or from callbacks in one run', wholeNumber(0, 1_000_000))
    .option('--max-values <count>', 'values to try per event without cases; default: 3', wholeNumber(1, 10_000))
    .option('--waits <ms>', 'pauses to try for code that reads the clock, separated by commas, or "none"', (text) =>
      text === 'none' ? [] : text.split(',').map((each) => wholeNumber(1, Number.MAX_SAFE_INTEGER)(each)),
    )
    .option(
      '--draws <count>',
      'sequences of random numbers to try in each step that draws; to check a protocol: searches, each with other random numbers and another time',
      wholeNumber(1, 10_000),
    )
    .option('--strict', "exit with status 1 on warnings too, and on a machine's unreached states")
    .option('--assumptions', 'print the full report, with each assumption and each built-in rule')
    .addOption(
      new Option('--lines', 'print only the findings, as "file:line: message", for editors').conflicts([
        'json',
        'assumptions',
      ]),
    );

const NO_MACHINE = 'a protocol, or to a module that exports no machine';

/** Runs `check` or `sim` if the argument names an ordinary machine. Returns false for a protocol. */
export async function runIfMachine(reference: string, command: Command, output: Output): Promise<boolean> {
  const isApp = await namesMachine(reference);
  const isSim = command.name() === 'sim';
  const allowed = [...MACHINE_ONLY, ...SHARED, ...(isSim ? ['seed', 'seeds'] : [])];
  if (isApp) refuseFlags(command, 'an ordinary machine', (name) => !allowed.includes(name));
  else refuseFlags(command, NO_MACHINE, (name) => MACHINE_ONLY.includes(name) || (name === 'draws' && isSim));
  if (!isApp) return false;
  const { runAppCheck } = await import('./run.ts');
  const { endWithGap } = await import('../limits.ts');
  process.exitCode = await runAppCheck(reference, command.name(), command.opts(), output).catch((error) =>
    endWithGap(error, output),
  );
  return true;
}

/** Runs `check` if the argument names a folder that is not a protocol's. */
export async function runIfProject(folder: string, command: Command, output: Output): Promise<boolean> {
  const isFolder = existsSync(folder) && statSync(folder).isDirectory();
  if (isSpecificationName(folder) || !isFolder || specificationIn(folder)) return false;
  refuseFlags(command, 'a folder of machines', (name) => ![...SHARED, ...MACHINE_OR_FOLDER].includes(name));
  const { runProjectCheck } = await import('../project/run.ts');
  process.exitCode = await runProjectCheck(folder, command.opts(), output);
  return true;
}

function refuseFlags(command: Command, subject: string, isRefused: (name: string) => boolean): void {
  for (const option of command.options) {
    const name = option.attributeName();
    if (command.getOptionValueSource(name) === 'cli' && isRefused(name))
      throw usageError(`${option.long} does not apply to ${subject}; remove it.`);
  }
}

async function namesMachine(reference: string): Promise<boolean> {
  if (!/[./\\]/.test(reference)) return false;
  const stats = statSync(reference, { throwIfNoEntry: false });
  if (!stats?.isFile()) return !stats && reference.includes('#');
  const { exportsMachine } = await import('@synod/testgen/internal/load');
  process.env.NODE_ENV ??= 'test';
  // If the module cannot be loaded, its text decides which loader reports that.
  return exportsMachine(reference).catch(() => !/\bspecification\b/.test(readFileSync(reference, 'latin1')));
}
