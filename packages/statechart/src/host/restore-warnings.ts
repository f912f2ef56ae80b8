import type { OptionLog } from '../check-options.ts';
import { describeNaN } from './fit-numbers.ts';
import type { RestoreResult } from './restore.ts';

export const describeUnhandled = (type: string): string =>
  `no transition takes its delayed event ${type}; convert it in "events" of a migration, or return it unchanged there to drop it`;

/** Logs what a restore has found that may be a mistake in a migration, but may also be intended. */
export function warnOfRestore(name: string, { unhandled, notNumbers }: RestoreResult, log: OptionLog): void {
  const warn = (code: string, text: string) => log.warn(code, `The stored actor "${name}" is restored, but ${text}.`);
  for (const type of unhandled) warn('MACHINE_CHANGED', describeUnhandled(type));
  for (const path of notNumbers) warn('MIGRATION_INVALID', describeNaN(path));
}

/** Logs what a restore without a new version has added. */
export function warnOfAdditions(machine: string, { added }: RestoreResult, log: OptionLog): void {
  const text = `A stored actor of the machine "${machine}" got what it lacked: ${added.join(', ')}`;
  if (added.length > 0) log.warn('MACHINE_CHANGED', `${text}. If that is intended, raise its version.`);
}
