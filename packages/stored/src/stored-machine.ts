import { checkOptions } from '@synod/statechart/internal';
import type { AnyStateMachine, EventObject } from 'xstate';
import { Call } from './call.ts';
import { invalidError } from './errors.ts';
import { checkRows, readSettings, type Settings } from './settings.ts';
import type { Task } from './step.ts';
import type { StoredCallOptions, StoredMachine, StoredMachineOptions, StoredResult } from './types.ts';

const MAX_KEY_LENGTH = 256;

type AnyCallOptions = StoredCallOptions<AnyStateMachine, unknown, unknown>;

/**
 * Takes the steps of a machine in the app's own rows, through the app's `load` and `save`.
 * It keeps nothing between calls, so any number of processes can use the same rows.
 * @throws SynodError `STORED_INVALID`, `MIGRATION_INVALID`.
 */
export function storedMachine<TMachine extends AnyStateMachine, TRevision = unknown, TId = string>(
  options: StoredMachineOptions<TMachine, TRevision, TId>,
): StoredMachine<TMachine, TRevision, TId> {
  const settings = readSettings(options as never);
  const stored: StoredMachine<AnyStateMachine, unknown, unknown> = {
    async create(id, input, given) {
      checkOptions('create', given, 'rows defer');
      return perform(settings, id, { kind: 'create', input }, given);
    },
    async send(id, event: EventObject, given) {
      checkOptions('send', given, 'key rows defer');
      const key = given?.key;
      if (typeof event?.type !== 'string') throw invalidError('event', "send an object such as { type: 'PAY' }");
      if (key !== undefined && (typeof key !== 'string' || key === '' || key.length > MAX_KEY_LENGTH))
        throw invalidError('option key', `use text of 1 to ${MAX_KEY_LENGTH} characters`);
      return perform(settings, id, { kind: 'event', event, key }, given) as never;
    },
    async wake(id, given) {
      checkOptions('wake', given, 'rows defer');
      return perform(settings, id, { kind: 'wake' }, given);
    },
    async retry(id, given) {
      checkOptions('retry', given, 'discardResults rows defer');
      return perform(settings, id, { kind: 'retry', discardResults: given?.discardResults === true }, given);
    },
  };
  return stored as never;
}

async function perform(
  settings: Settings,
  id: unknown,
  task: Task,
  options: AnyCallOptions = {},
): Promise<StoredResult> {
  const { rows, defer } = options;
  if (defer !== undefined && typeof defer !== 'function') throw invalidError('option defer', 'use a function');
  if (rows) checkRows('option rows', rows);
  if (rows && !defer) throw invalidError('options', 'with rows, pass defer too, and run the effects after the COMMIT');
  const call = new Call(settings, id);
  // The steps of overdue timers stay stored if the task fails, so their effects must run in either case.
  const effects = () => (rows ? call.runCommittedEffects() : call.runEffects());
  const finish = () => (defer ? void defer(effects) : effects());
  const { isRepeat = false, outcome } = await call.commit(task, rows ?? undefined).finally(finish);
  return { ...(call.latest as NonNullable<Call['latest']>), isRepeat, ...(outcome && { outcome }) };
}
