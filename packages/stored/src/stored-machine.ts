import { checkOptions, fingerprintOf } from '@synod/statechart/internal';
import { ArgumentSchemas } from '@synod/statechart/internal/host';
import type { AnyStateMachine, EventObject } from 'xstate';
import { Call, type CallOptions, type Shared } from './call.ts';
import { Draft } from './draft.ts';
import { invalidError } from './errors.ts';
import { nameOf } from './ids.ts';
import { chartOf, Process } from './process.ts';
import { checkLoaded, checkRows, withSnapshot } from './rows.ts';
import { readSettings } from './settings.ts';
import type { Task } from './step.ts';
import type { StoredMachine, StoredMachineOptions, StoredResult } from './types.ts';

const MAX_KEY_LENGTH = 256;

const thisProcess = new Process();

/**
 * Takes the steps of a machine in the app's own rows, through the app's `load` and `save`.
 * It keeps no state between calls, so any number of processes can use the same rows.
 * @throws SynodError `STORED_INVALID`, `MIGRATION_INVALID`, `SHAPE_MISSING`, `SHAPE_OUTDATED`.
 */
export function storedMachine<TMachine extends AnyStateMachine, TRevision = unknown, TId = string>(
  options: StoredMachineOptions<TMachine, TRevision, TId>,
): StoredMachine<TMachine, TRevision, TId> {
  return storedMachineIn(thisProcess, options);
}

/** As `storedMachine`. A test can give each a process of its own. */
export function storedMachineIn<TMachine extends AnyStateMachine, TRevision, TId>(
  process: Process,
  options: StoredMachineOptions<TMachine, TRevision, TId>,
): StoredMachine<TMachine, TRevision, TId> {
  const settings = readSettings(options as never);
  const shared: Shared = { settings, process, chart: chartOf(settings.machine) };
  const schemas = ArgumentSchemas.of(settings.machine, { code: 'STORED_INVALID' });
  const stored: StoredMachine<AnyStateMachine, unknown, unknown> = {
    async create(id, input, given) {
      checkOptions('create', given, 'rows defer');
      const parsed = schemas ? schemas.parseInput(`"${nameOf(id)}"`, input) : input;
      return perform(shared, id, { kind: 'create', input: parsed }, given) as never;
    },
    async send(id, event: EventObject, given) {
      checkOptions('send', given, 'if key by rows defer');
      const { key, by, if: condition } = given ?? {};
      // XState's own events would let a request stop the machine, or stand in for a timer or a promise.
      if (typeof event?.type !== 'string' || event.type.startsWith('xstate.'))
        throw invalidError('event', `send an object such as { type: 'PAY' }, whose type does not begin with "xstate."`);
      if (key !== undefined && (typeof key !== 'string' || key === '' || key.length > MAX_KEY_LENGTH))
        throw invalidError('option key', `use text of 1 to ${MAX_KEY_LENGTH} characters`);
      if (condition !== undefined && typeof condition !== 'function') throw invalidError('option if', 'use a function');
      const parsed = schemas?.parseEvent(`"${nameOf(id)}"`, event) ?? event;
      const fingerprint = key && fingerprintOf(event);
      return perform(shared, id, { kind: 'event', event: parsed, by, key, fingerprint, condition }, given) as never;
    },
    async get(id, given) {
      checkOptions('get', given, 'rows');
      const rows = given?.rows ?? settings.rows;
      checkRows('option rows', rows);
      checkId(id);
      const name = nameOf(id);
      const row = withSnapshot(checkLoaded(name, await rows.load(id)));
      if (!row) return undefined;
      const draft = new Draft(settings, name, settings.now(), { row });
      draft.close();
      return { snapshot: draft.live.snapshot, error: draft.work.error };
    },
    async wake(id, given) {
      checkOptions('wake', given, 'rows defer');
      return perform(shared, id, { kind: 'wake' }, given);
    },
    async retry(id, given) {
      checkOptions('retry', given, 'discardResults rows defer');
      return perform(shared, id, { kind: 'retry', discardResults: given?.discardResults === true }, given);
    },
  };
  return stored as never;
}

/** Some libraries ignore a condition whose value is missing, and would load another's row. */
function checkId(id: unknown): void {
  if (id === undefined || id === null) throw invalidError('id', `pass the id of a row, not ${id}`);
}

function perform(shared: Shared, id: unknown, task: Task, options: CallOptions = {}): Promise<StoredResult> {
  const { rows, defer } = options;
  checkId(id);
  if (defer !== undefined && typeof defer !== 'function') throw invalidError('option defer', 'use a function');
  if (rows) checkRows('option rows', rows);
  if (rows && !defer) throw invalidError('options', 'with rows, pass defer too, and run the effects after the COMMIT');
  return new Call(shared, id).perform(task, options);
}
