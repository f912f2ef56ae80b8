import { isPlainObject } from '@synod/statechart/internal';
import type { StoredRow } from '../types.ts';
import { withStoppedClock } from './stopped-clock.ts';
import { Fault, probeOf, type TrialRow, type TrialTable, VALUES } from './trial-table.ts';

// Each check works on rows of its own, and throws the first fault that it finds.

/** How many saves overlap in a race, and how often it is repeated. */
const RACERS = 6;
const RACES = 3;

/** Enough writes that two of them fall into the same second of a database's clock. */
const QUICK_WRITES = 6;

/** JSON with sorted keys. A revision may be or contain a bigint. */
const textOf = (value: unknown): string | undefined =>
  JSON.stringify(value, (_key, part: unknown) => {
    if (typeof part === 'bigint') return String(part);
    return isPlainObject(part) ? Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1))) : part;
  });

const FALSE_AFTER_WRITE =
  'save has written the row, but returned false. Check the field in which your driver reports the number of rows.';
const TRUE_WITHOUT_WRITE =
  'save has returned true, but load does not return that snapshot. Return false if no row was written, and let load read no cache.';
const SECOND_INSERT =
  'save has returned true for a second insert of one id. Give the id a unique index, and return false if no row was written.';

/** Saves, and checks the answer against the row. Returns the row if the save has written it. */
async function attempt(row: TrialRow, revision: unknown): Promise<StoredRow | undefined> {
  const { write, answer } = await row.save(revision);
  const loaded = await row.load();
  if (typeof loaded?.snapshot === 'string')
    throw new Fault('load returns the snapshot as text. Return the result of JSON.parse.');
  if (answer && loaded?.snapshot && !probeOf(loaded) && Object(loaded.snapshot).synod)
    throw new Fault('load does not return a field of the context that save was given. Store all of the snapshot.');
  const hasWritten = probeOf(loaded)?.write === write;
  if (answer && !hasWritten && revision === undefined && probeOf(loaded)) throw new Fault(SECOND_INSERT);
  if (hasWritten !== answer) throw new Fault(hasWritten ? FALSE_AFTER_WRITE : TRUE_WITHOUT_WRITE);
  return hasWritten ? loaded : undefined;
}

/** Saves with the row's latest revision. */
async function write(row: TrialRow, revision: unknown): Promise<StoredRow> {
  const loaded = await attempt(row, revision);
  if (loaded) return loaded;
  throw new Fault(
    revision === undefined
      ? 'save does not insert a new row. If the app inserts its rows itself, do that in the option newId.'
      : 'save refuses the revision that load has just returned. Check its condition, and that load does not round the revision.',
  );
}

async function writtenRow(table: TrialTable): Promise<{ row: TrialRow; loaded: StoredRow }> {
  const { row, revision } = await table.newRow();
  return { row, loaded: await write(row, revision) };
}

/** The first write and a later one come back as they were given. */
export async function storesSnapshot(table: TrialTable): Promise<void> {
  const { row, loaded } = await writtenRow(table);
  for (const each of [loaded, await write(row, loaded.revision)]) {
    // `load` may fill the machine's own context from columns, and Synod adds the other fields if they are empty.
    const { context: _, status: __, ...expected } = row.first.snapshot;
    for (const [field, value] of Object.entries(expected))
      if (textOf(Object(each.snapshot)[field] ?? {}) !== textOf(value ?? {}))
        throw new Fault(`load does not return the snapshot's field "${field}" as it was saved. Store all of it.`);
    for (const [field, value] of Object.entries(VALUES)) {
      const found = textOf(Object(probeOf(each)?.values)[field]);
      if (found !== textOf(value))
        throw new Fault(`A value in the context was saved as ${textOf(value)}, and loaded as ${found}.`);
    }
  }
}

async function keepsOrderOfKeys(table: TrialTable): Promise<void> {
  if (table.options.allowReorderedKeys) return;
  const { row, loaded } = await writtenRow(table);
  for (const each of [loaded, await write(row, loaded.revision)])
    if (Object.keys(Object(probeOf(each)?.values)).join() !== Object.keys(VALUES).join())
      throw new Fault(
        "The keys of an object come back in another order, so Object.keys differs from XState. Use a column of text, or PostgreSQL's json instead of jsonb. If the machine never lists keys, pass allowReorderedKeys.",
      );
}

async function insertsOnce(table: TrialTable): Promise<void> {
  const { row, revision } = await table.newRow();
  await write(row, revision);
  // If the app has inserted the row, this save is an update, like those of `refusesOldRevisions`.
  if (revision === undefined && (await attempt(row, revision)))
    throw new Fault(
      'save overwrites an existing row when the revision is undefined. It must only insert then, and the id needs a unique index.',
    );
}

async function refusesOldRevisions(table: TrialTable): Promise<void> {
  const { row, revision: first } = await table.newRow();
  const revisions: unknown[] = first === undefined ? [] : [first];
  await withStoppedClock(async () => {
    for (let count = 0; count < QUICK_WRITES; count++) revisions.push((await write(row, revisions.at(-1))).revision);
  });
  if (new Set(revisions.map(textOf)).size < revisions.length)
    throw new Fault(
      'Two writes of a row have the same revision, so one can overwrite the other. Use a random number or a counter, and no time or state.',
    );
  for (const revision of revisions.slice(0, -1))
    if (await attempt(row, revision))
      throw new Fault('save writes although the revision has changed. Add the revision to its condition.');
}

/** Overlapping saves with one revision. Returns the revision after them. */
async function race(row: TrialRow, revision: unknown): Promise<unknown> {
  const started = Array.from({ length: RACERS }, () => row.save(revision));
  // No save may still be running when the test removes its rows.
  await Promise.allSettled(started);
  const saves = await Promise.all(started);
  const winners = saves.filter(({ answer }) => answer);
  if (winners.length > 1)
    throw new Fault(
      revision === undefined
        ? 'Several overlapping inserts of one id have returned true. Give the id a unique index, and check and write in one atomic statement.'
        : 'Several overlapping saves with one revision have returned true. Check and write in one atomic statement.',
    );
  const loaded = await row.load();
  const writer = saves.find((each) => each.write === probeOf(loaded)?.write);
  if (writer !== winners[0]) throw new Fault(writer ? FALSE_AFTER_WRITE : TRUE_WITHOUT_WRITE);
  return loaded?.revision;
}

async function isAtomic(table: TrialTable): Promise<void> {
  for (let count = 0; count < RACES; count++) {
    const { row, revision } = await table.newRow();
    await race(row, await race(row, revision));
  }
}

async function leavesOtherRows(table: TrialTable): Promise<void> {
  const other = await writtenRow(table);
  const { row, loaded } = await writtenRow(table);
  await row.save(loaded.revision);
  if (probeOf(await other.row.load())?.write !== probeOf(other.loaded)?.write)
    throw new Fault('save has changed the row of another id. Add the id to its condition.');
}

async function leavesDeletedRows(table: TrialTable): Promise<void> {
  const { row, loaded } = await writtenRow(table);
  await row.remove();
  if (probeOf(await row.load())) throw new Fault('load still returns a snapshot after remove.');
  if (await attempt(row, loaded.revision))
    throw new Fault('save brings a deleted row back. Insert only if the revision is undefined, and otherwise update.');
}

export const CHECKS = [
  keepsOrderOfKeys,
  insertsOnce,
  refusesOldRevisions,
  isAtomic,
  leavesOtherRows,
  leavesDeletedRows,
];
