import type { EntityRow } from '../../contract/store.ts';
import type { RowContent } from '../../row/state.ts';
import type { Eraser } from './eraser.ts';

const ALWAYS = [
  'backups and exports',
  "the database's log and old pages, or Raft's log and snapshots",
  'traces and log lines',
  'other entities, and the messages that they hold',
];

const listOf = (names: ReadonlySet<string>): string => [...names].map((name) => JSON.stringify(name)).join(', ');

/** Names the places that may still have an erased value, beginning with those that concern this entity. */
export function unreachedPlaces(eraser: Eraser, row: EntityRow, state: RowContent, hasInbox: boolean): string[] {
  const { hasLeftTexts, withShortValues, withKeys } = eraser;
  return [
    hasLeftTexts && 'an id, a key, a name or binary data of this entity, in which an erased text was found',
    hasInbox && 'the messages that wait for this entity in the inbox',
    state.runs?.length && 'the promises that were running, whose results are stored later',
    withShortValues.size > 0 &&
      `copies of ${listOf(withShortValues)} under other names, unless they are texts of at least 8 characters`,
    withKeys.size > 0 && `the keys of the objects in ${listOf(withKeys)}`,
    row.details?.fields &&
      "values that the option fields has computed from them, until the entity's next step or migrateAll",
    ...ALWAYS,
  ].filter((text) => typeof text === 'string');
}
