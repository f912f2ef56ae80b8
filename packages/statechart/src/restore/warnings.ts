import type { OptionLog } from '../base/option-names.ts';
import { describeNaN } from '../values/numbers.ts';
import { type ContextPath, KEEP_DROPPED_DAYS } from '../versions/dropped.ts';
import { describeUnhandled } from '../versions/fit-timers.ts';
import { describeInput } from '../versions/fit-values.ts';
import type { RestoreResult } from './result.ts';

export const describeRemaining = ({ actor, version, path }: ContextPath): string =>
  `migrate.${version} names "${path}" in "drops", but the context of ${actor} still has it; remove it in "context"`;

export const describeUnrecovered = ({ actor, version, path }: ContextPath): string =>
  `"recover" has not put back all of "${path}", which migrate.${version} has dropped from the context of ${actor}; get it back with a function in "recover", or erase it with "drops"`;

/** The keys within a field may be data, so this names only the field. */
const describeDrop = ({ actor, version, path: [field = '', inner] }: ContextPath): string =>
  `migrate.${version} drops ${inner ? 'a part of ' : ''}"${field}" from the context of ${actor}. Each actor keeps that for ${KEEP_DROPPED_DAYS} days; get it back with "recover", or erase it with "drops"`;

/** Field names may be data too, so the warnings of a machine are limited. */
const MAX_WARNINGS = 100;

const warnedBySystem = new WeakMap<object, WeakMap<object, Set<string>>>();

/** Whether `text` is a new warning for a machine in `system`. */
export function isNewWarning(system: object, machine: object, text: string): boolean {
  const machines = warnedBySystem.get(system) ?? new WeakMap<object, Set<string>>();
  const warned = machines.get(machine) ?? new Set();
  if (warned.has(text) || warned.size >= MAX_WARNINGS) return false;
  warnedBySystem.set(system, machines.set(machine, warned.add(text)));
  return true;
}

/**
 * Logs what a restore has found that may be a mistake in a migration, but may also be intended.
 * The findings that most of its actors would share are logged once for each machine in `system`.
 */
export function warnOfRestore(name: string, restored: RestoreResult, log: OptionLog, system: object): void {
  const { unhandled, notNumbers, unjudged, timerDoubts, schemaDoubts, contexts, actor } = restored;
  const warn = (code: string, text: string) => log.warn(code, `The stored actor "${name}" is restored, but ${text}.`);
  const once = (code: string, text: string) => isNewWarning(system, actor.root.logic, text) && warn(code, text);
  for (const type of unhandled) warn('MACHINE_CHANGED', describeUnhandled(type));
  for (const key of restored.skippedSchedules)
    warn('SCHEDULE_SKIPPED', `null in "delays" makes its schedule "${key}" skip a past time; map it to itself instead`);
  for (const text of restored.unstarted) warn('SNAPSHOT_INCOMPLETE', text);
  for (const path of notNumbers) warn('MIGRATION_INVALID', describeNaN(path));
  for (const text of [...timerDoubts, ...schemaDoubts]) once('MACHINE_CHANGED', text);
  for (const id of unjudged) once('MIGRATION_INVALID', describeInput(id));
  for (const each of contexts?.undeclared ?? []) once('CONTEXT_DROPPED', describeDrop(each));
  for (const each of contexts?.unrecovered ?? []) once('CONTEXT_DROPPED', describeUnrecovered(each));
  for (const each of contexts?.remaining ?? []) once('MIGRATION_INVALID', describeRemaining(each));
}

/** Logs what a restore without a new version has added. */
export function warnOfAdditions(machine: string, { added }: RestoreResult, log: OptionLog): void {
  const text = `A stored actor of the machine "${machine}" got what it lacked: ${added.join(', ')}`;
  if (added.length > 0)
    log.warn(
      'MACHINE_CHANGED',
      `${text}. If that is intended, raise its version, so that earlier code does not run it.`,
    );
}
