import { SynodError } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { invalidError } from './errors.ts';
import type { StoredRow, StoredRows } from './types.ts';

// Checks the app's `load` and `save`, and what they return.

export type AnyRows = StoredRows<AnyStateMachine, unknown, unknown>;

export function checkRows(what: string, rows: AnyRows): void {
  if (typeof rows?.load !== 'function' || typeof rows.save !== 'function')
    throw invalidError(what, 'give the functions load and save');
}

export function checkLoaded(name: string, loaded: StoredRow | null | undefined): StoredRow | undefined {
  if (loaded === undefined || loaded === null) return undefined;
  // Taking a misshapen row for an empty one would let `create` overwrite it.
  const lacking = !('snapshot' in Object(loaded)) ? 'snapshot' : loaded.revision === undefined && 'revision';
  if (!lacking) return loaded;
  const what = `result of load for "${name}": it has no field "${lacking}"`;
  throw invalidError(what, 'return { snapshot, revision }, or undefined if there is no row');
}

/** The row, unless it has no snapshot yet. */
export const withSnapshot = (row: StoredRow | undefined): StoredRow | undefined =>
  row?.snapshot === undefined || row.snapshot === null ? undefined : row;

export function checkSaved(isSaved: unknown): boolean {
  if (typeof isSaved === 'boolean') return isSaved;
  const text = 'Invalid result of save; return true if it has written the row, and false if the revision has changed.';
  throw new SynodError('STORED_INVALID', text, { definite: false });
}
