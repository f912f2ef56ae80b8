import type { KvChange } from './changes.ts';
import { positionInvalid } from './errors.ts';

// A position says which changes a watch has seen. It has a cursor for each shard, with dots between them.
// The cursor `7` stands after all changes up to revision 7, and `7-2` after the first two of that revision.

/** A revision, or the `position` of a list or a change. */
export type KvPosition = number | string;

const CURSOR = /^\d{1,16}(-\d{1,6})?$/;

/** The position from which a watch resumes after a change. */
export const positionOf = (change: KvChange): string => change.position ?? String(change.revision);

export const joinCursors = (cursors: readonly KvPosition[]): string => cursors.join('.');

export const isPosition = (text: string): boolean => text.split('.').every((cursor) => CURSOR.test(cursor));

/** @throws SynodError `KV_POSITION_INVALID`. */
export function cursorsIn(position: KvPosition): string[] {
  if (!isPosition(String(position))) throw positionInvalid();
  return String(position).split('.');
}

export const partialCursor = (revision: number, seen: number): string => `${revision}-${seen}`;

/** `seen` is the number of the revision's changes that were delivered. */
export function parseCursor(cursor: KvPosition): { revision: number; seen: number } {
  const [revision = 0, seen = Number.POSITIVE_INFINITY] = String(cursor).split('-').map(Number);
  return { revision, seen };
}

/** The result of a read. Its `position` is not enumerable, so that results compare and print by their content. */
export type Positioned<T> = T & {
  /**
   * A watch from this position receives every later change of the keys that were read. Nodes of an early release send
   * none for a transaction.
   */
  readonly position?: string;
};

export const withPosition = <T extends object>(result: T, position: string | undefined): Positioned<T> =>
  Object.defineProperty(result, 'position', { value: position, writable: true, configurable: true });
