import { readFileSync, statSync } from 'node:fs';
import { parseFilePath, usageError, wholeNumber } from '@synod/terminal/options';
import type { Output } from '@synod/terminal/output';
import type { Command } from 'commander';
import { casesOption, withSetupOption } from '../commands/machine-options.ts';

const MACHINE_ONLY = ['properties', 'cases', 'outside', 'maxEvents', 'maxValues'];
const SHARED = 'setup dom crashes drops maxDepth maxStates maxSeconds first trace save json'.split(' ');

/** Adds the options with which `check` and `sim` take an ordinary machine. */
export const withAppOptions = (command: Command): Command =>
  withSetupOption(command)
    .option('--properties <module>', 'MODULE#EXPORT of its properties; default: the export "properties"', parseFilePath)
    .addOption(casesOption)
    .option('--outside <types>', 'the events that come from outside, separated by commas', (text) =>
      text.split(',').filter(Boolean),
    )
    .option('--max-events <count>', 'events from outside or from callbacks in one run', wholeNumber(0, 1_000_000))
    .option('--max-values <count>', 'values to try per event without cases; default: 3', wholeNumber(1, 10_000));

/** Runs `check` or `sim` if the argument names an ordinary machine. Returns false for a protocol. */
export async function runIfMachine(reference: string, command: Command, output: Output): Promise<boolean> {
  const isApp = await namesMachine(reference);
  const allowed = [...MACHINE_ONLY, ...SHARED, ...(command.name() === 'sim' ? ['seed', 'seeds'] : [])];
  for (const option of command.options) {
    const name = option.attributeName();
    if (command.getOptionValueSource(name) === 'cli' && (isApp ? !allowed.includes(name) : MACHINE_ONLY.includes(name)))
      throw usageError(`${option.long} does not apply to ${isApp ? 'an ordinary machine' : 'a protocol'}; remove it.`);
  }
  if (!isApp) return false;
  const { runAppCheck } = await import('./run.ts');
  process.exitCode = await runAppCheck(reference, command.name(), command.opts(), output);
  return true;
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
