import { filterOfQuery } from '../catalog/conditions.ts';
import { countsOfGroups, listedEntityOf } from '../catalog/results.ts';
import { countUnknownRows, groupRows, pagesOfRows } from '../catalog/rows.ts';
import type { EntityListQuery, ListedEntity } from '../catalog/types.ts';
import { entityLabel, entityNotFoundError } from '../errors.ts';
import { readHistory } from '../history/read.ts';
import { Redactor } from '../history/redact.ts';
import type { HistoryRecord } from '../history/types.ts';
import { checkEntityId, rowIdOf } from '../ids.ts';
import { stateOfRow, storedSnapshotOf, versionOf } from '../owner/state.ts';
import { loadWaiting } from '../owner/waiting.ts';
import type { StoredSnapshot } from '../requests.ts';
import type { EntityWaiting } from '../snapshot-types.ts';
import { decodeStored } from '../values.ts';
import type { StoredKind } from './store-access.ts';

/** A stored entity, without its credentials. */
export interface EntityReport extends ListedEntity {
  readonly revision: number;
  readonly value: unknown;
  readonly context: unknown;
  readonly output: unknown;
  readonly waiting: EntityWaiting;
  readonly history: readonly HistoryRecord[];
}

export const countStored = async ({ opened }: StoredKind, query: EntityListQuery) =>
  countsOfGroups(await groupRows(opened, filterOfQuery(query)));

export async function* listStored({ opened }: StoredKind, query: EntityListQuery): AsyncGenerator<ListedEntity[]> {
  for await (const page of pagesOfRows(opened, filterOfQuery(query)))
    if (page.length > 0) yield page.map((row) => listedEntityOf(row, query.state));
}

/** Says where the rows that a query selects may mislead. @throws SynodError `ENTITY_INVALID` for an unknown field. */
export async function warningsOf({ name, access, opened }: StoredKind, query: EntityListQuery): Promise<string[]> {
  const warnings: string[] = [];
  const unknown = await countUnknownRows(opened, filterOfQuery(query));
  if (unknown > 0)
    warnings.push(
      `The filter leaves out ${unknown} of the entities "${name}", which lack its fields or times; migrate them.`,
    );
  const { hosts = [], versions = [] } = (await access.deployment?.(name)) ?? {};
  const running = Math.max(...hosts.map(({ version }) => version));
  if (hosts.length > 0 && versions.some((version) => version > running))
    warnings.push(
      `The hosts of "${name}" are back at version ${running}. Entities of a later version cannot run, whatever their status.`,
    );
  return warnings;
}

/** `last` limits the history. `redact` adds to the secret names that the history has stored. */
export async function reportEntity(
  { name, opened, table }: StoredKind,
  id: string,
  { last, redact = [] }: { readonly last: number; readonly redact?: readonly string[] },
): Promise<EntityReport> {
  checkEntityId(id);
  const row = await table.load(rowIdOf(id));
  const state = stateOfRow(row, entityLabel(name, id));
  if (!row || !state.actor) throw entityNotFoundError(entityLabel(name, id));
  const redactor = new Redactor([...redact, ...(state.history?.redact ?? [])]);
  const { value, context, output, traits } = storedSnapshotOf({
    ...state,
    actor: redactor.actor(state.actor),
  }) as StoredSnapshot;
  const snapshot = decodeStored({ value, context, output }, traits) as Pick<
    EntityReport,
    'value' | 'context' | 'output'
  >;
  const listed = listedEntityOf(row);
  const texts = { fields: listed.fields, error: state.error ?? undefined, waiting: await loadWaiting(opened, state) };
  const history: HistoryRecord[] = [];
  if (state.history)
    for await (const { actor: _, target: __, ...record } of readHistory(table, name, id, { last }))
      history.push(record);
  return {
    ...listed,
    ...snapshot,
    // An error may quote a credential of the context.
    ...(redactor.entry({ kind: 'created', input: texts }).input as typeof texts),
    version: versionOf(state.actor),
    revision: state.revision,
    history,
  };
}
