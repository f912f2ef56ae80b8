import { join, parse, relative } from 'node:path';
import { writeText } from '@synod/files/internal';
import { isSynodError } from '@synod/protocol';
import { forTerminal } from '@synod/terminal/escape';
import { type Output, withSlashes } from '@synod/terminal/output';
import type { AppOptions } from '@synod/testgen';
import { credentialsOfRun, encodeSavedRun, remarksOnSecrets, type SavedRun } from '@synod/testgen/internal';
import type { AnyStateMachine } from 'xstate';
import type { MachineSource } from '../load/machine-source.ts';

const MODULE_FIELDS = ['module', 'properties', 'cases', 'adapter'] as const;

/** Names a machine in a file name: by its id, or else by its module and export. */
export function fileNameOf({ subject: { machine }, subjects: { module, name } }: MachineSource): string {
  const safe = (text = '') => text.replaceAll(/[^\w.-]+/g, '-').replaceAll(/^[.-]+|-+$/g, '');
  return safe(machine.config.id) || safe(`${relative('', module).replace(/\.\w+$/, '')}-${name}`.slice(-150));
}

/** Writes a run. Runs after the first get a number. Returns the path, or null if a file cannot store its values. */
export function saveMachineRun(
  first: string,
  index: number,
  run: SavedRun,
  { machine, options }: { readonly machine: AnyStateMachine; readonly options: AppOptions },
  output: Output,
): string | null {
  const { dir, name, ext } = parse(first);
  const path = join(dir, `${name}${index === 0 ? '' : `-${index + 1}`}${ext}`);
  // A run that was saved on Windows must also find its modules elsewhere.
  const modules = MODULE_FIELDS.flatMap((key) => (run[key] === undefined ? [] : [[key, withSlashes(run[key])]]));
  try {
    const credentials = credentialsOfRun(run, machine, options);
    writeText(path, encodeSavedRun({ ...run, ...Object.fromEntries(modules) }, credentials), { replaces: 'saved run' });
    for (const remark of remarksOnSecrets(credentials.inClear(run.steps))) output.remark(forTerminal(remark));
    return path;
  } catch (error) {
    if (!isSynodError(error, 'VALUE_UNWRITABLE')) throw error;
    output.remark(forTerminal(error.message));
    return null;
  }
}
