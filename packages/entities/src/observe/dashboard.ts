import { describeError } from '@synod/statechart/internal';
import type { HistoryRecord } from '../api/history-types.ts';
import type { EntityTrouble } from '../api/trouble-types.ts';
import { countsOfGroups } from '../catalog/results.ts';
import { groupRows, LOAD_PAGE, pagesOfRows, searchRows } from '../catalog/rows.ts';
import type { TroubledRow } from '../catalog/troubled-rows.ts';
import { INBOX_ACTOR } from '../catalog/waiting-messages.ts';
import { entryTimeOf, longestStays } from '../contract/filter.ts';
import type { EntityFields, EntityRow, EntitySummary, RowFilter, SearchQuery } from '../contract/store.ts';
import { decodeRecord } from '../history/format.ts';
import { untakenResultsOf } from '../row/results.ts';
import { type EntityState, stateIfReadable, stateOfRow, versionOf } from '../row/state.ts';
import { loadWaiting } from '../row/waiting.ts';
import { entityInvalidError, entityLabel } from '../shared/errors.ts';
import { idOfRow, rowIdOf } from '../values/ids.ts';
import { decodeStored } from '../values/values.ts';
import { countCauses, createCauseFinder } from './causes.ts';
import { shownFailedCalls } from './failed-calls.ts';
import { type InspectedEntities, shownValue } from './inspected.ts';

// The scans behind the inspector's dashboard. `inspector/src/model/system/entity-scans.ts` describes their results.

export interface DashboardFilter extends Pick<RowFilter, 'state' | 'status' | 'version'> {
  readonly cause?: string;
  readonly trouble?: EntityTrouble;
  /** The names and values of fields, as a person has typed them. */
  readonly where?: readonly (readonly [string, string])[];
}

export type DashboardSearch = Pick<SearchQuery, 'after' | 'limit'> & {
  readonly filter: DashboardFilter;
  readonly permitsHistory?: boolean;
};

/** Keeps an answer below the inspector's limit for a frame. */
const MAX_IDS_BYTES = 2_000_000;

/** The most promises and messages that a row of the list names. */
const MAX_WAITS = 3;

export async function countEntities({ settings, table, rows }: InspectedEntities) {
  const groups = await groupRows(rows, {});
  const states = new Map<string, { path: string; count: number; parked: number; done: number; since?: number }>();
  for (const { states: paths, status, count, details } of groups)
    for (const [index, path] of paths.entries()) {
      const state = states.get(path) ?? { path, count: 0, parked: 0, done: 0 };
      states.set(path, state);
      state.count += count;
      if (status !== 'active') state[status] += count;
      const at = details?.enteredAt[index];
      if (at !== undefined && status !== 'done') state.since = Math.min(at, state.since ?? at);
    }
  const { total, statuses, versions } = countsOfGroups(groups);
  const causes = statuses.parked > 0 ? await countCauses(settings, pagesOfRows(table, { status: 'parked' })) : [];
  for (const cause of causes) {
    const [row] = await table.load([cause.example]);
    cause.error = shownValue(settings, cause.error, stateIfReadable(row)?.actor) as string | undefined;
  }
  return { total, ...statuses, versions, states: [...states.values()], causes };
}

/** The values that a typed text may mean: `20` is a text or a number. */
function meaningsOf(text: string): EntityFields[string][] {
  if (['true', 'false', 'null'].includes(text)) return [text, JSON.parse(text)];
  return /^-?\d+(\.\d+)?$/.test(text) && Number.isFinite(Number(text)) ? [text, Number(text)] : [text];
}

/**
 * The disjoint filters of the store that together select these rows.
 * Without a condition, they select the unfinished ones.
 */
function rowFiltersOf({ settings }: InspectedEntities, filter: DashboardFilter): RowFilter[] {
  const { state, version, cause, trouble, where = [], status = cause === undefined ? undefined : 'parked' } = filter;
  if ((state ?? status ?? version ?? trouble ?? where[0]) === undefined)
    return [{ status: 'parked' }, { status: 'active' }];
  let filters: RowFilter[] = [{ state, status, version }];
  for (const [name, text] of new Map(where)) {
    // A search would confirm a guess of the secret.
    if (JSON.stringify(shownValue(settings, { [name]: text })).includes('(secret)'))
      throw entityInvalidError(`search for ${JSON.stringify(name)}`, 'use a field that is not secret');
    filters = filters.flatMap((each) =>
      meaningsOf(text).map((value) => ({ ...each, where: { ...each.where, [name]: value } })),
    );
  }
  return filters;
}

async function* matchingPages(entities: InspectedEntities, filter: DashboardFilter) {
  const causeOf = createCauseFinder(entities.settings);
  const filters = rowFiltersOf(entities, filter);
  const pagesOf = (each: RowFilter) => (each.where ? entities.exactPages([each]) : pagesOfRows(entities.rows, each));
  const sources = filter.trouble ? [entities.pagesInTrouble(filter.trouble, filters)] : filters.map(pagesOf);
  for (const pages of sources)
    for await (const page of pages)
      yield page.filter((row) => filter.cause === undefined || causeOf(row) === filter.cause);
}

async function* withRows({ table }: InspectedEntities, summaries: readonly EntitySummary[]) {
  for (let from = 0; from < summaries.length; from += LOAD_PAGE) {
    const page = summaries.slice(from, from + LOAD_PAGE);
    const ids = page.map(({ id }) => id);
    const rows = await table.load(ids, () => {});
    // The store may have postponed a large row.
    for (const summary of page)
      yield { summary, row: rows.find(({ id }) => id === summary.id) ?? (await table.load([summary.id]))[0] };
  }
}

export async function searchEntities(
  entities: InspectedEntities,
  { filter, after, limit, permitsHistory }: DashboardSearch,
) {
  const query = { state: filter.state, after: after && { ...after, id: rowIdOf(after.id) }, limit, isByStay: true };
  async function* firstPages() {
    for (const each of rowFiltersOf(entities, filter)) yield searchRows(entities.rows, { ...each, ...query });
  }
  const storeCanSearch = (filter.cause ?? filter.trouble ?? filter.where?.[0]) === undefined;
  const found = await longestStays(storeCanSearch ? firstPages() : matchingPages(entities, filter), query);
  const shown = [];
  for await (const { summary, row } of withRows(entities, found)) {
    const fields = shownFields(entities, row, summary);
    if (searchesHiddenField(filter, fields)) continue;
    shown.push({
      id: idOfRow(summary.id),
      status: summary.status,
      states: summary.states,
      enteredAt: summary.details?.enteredAt.length ? entryTimeOf(summary, filter.state) : undefined,
      fields,
      ...withInbox(summary, row && (await waitsOf(entities, row, permitsHistory))),
    });
  }
  return shown;
}

/** Only a list with the trouble `retrying` tells that a message from SQL waits. Its receiver may have no row. */
function withInbox({ retrying }: TroubledRow, waits: Awaited<ReturnType<typeof waitsOf>> | undefined) {
  const late = retrying?.find(({ actor }) => actor === INBOX_ACTOR);
  if (!late) return waits;
  const failed = [...(waits?.failed ?? []), { actor: late.actor, error: late.error }];
  return { waiting: { promises: [], messages: [], unsent: 0 }, ...waits, failed };
}

/** A field may copy a secret under another name. Only the entity's state tells. */
function shownFields(
  { settings }: InspectedEntities,
  row: EntityRow | undefined,
  { details }: EntitySummary,
): EntityFields {
  const actor = stateIfReadable(row)?.actor;
  return actor ? (shownValue(settings, details?.fields ?? {}, actor) as EntityFields) : {};
}

/** Such a row is left out, because it would confirm a guess of the secret. */
const searchesHiddenField = ({ where = [] }: DashboardFilter, shown: EntityFields): boolean =>
  where.some(([name]) => String(shown[name]).includes('(secret)'));

/** The type of the event in the newest record, if guards have refused it. */
async function refusedEvent({ table }: InspectedEntities, id: string, { history, revision }: EntityState) {
  if (history?.revision !== revision) return undefined;
  const [last] = (await table.history?.({ id, from: history.next - 1, limit: 1 })) ?? [];
  const record = last && (decodeStored(decodeRecord(last).entry) as HistoryRecord);
  return record?.outcome?.guards?.length ? record.event?.type : undefined;
}

async function withObstacle({ settings, peers }: InspectedEntities, message: { name: string; id: string }) {
  const peer = peers.get(message.name);
  if (!peer) return { ...message, obstacle: `${settings.system.node} has not opened the entities "${message.name}"` };
  const receiver = await peer.table.load(rowIdOf(message.id));
  return receiver?.status === 'parked' ? { ...message, obstacle: 'the receiver is parked' } : message;
}

async function waitsOf(entities: InspectedEntities, row: EntityRow, permitsHistory = false) {
  const { settings, table } = entities;
  try {
    const content = stateOfRow(row, entityLabel(settings.name, idOfRow(row.id)));
    const { timers, promises, messages, unsent } = await loadWaiting(table, content);
    const shown = (text: string | undefined) => shownValue(settings, text, content.actor);
    return {
      failed: shownFailedCalls(settings, content),
      version: versionOf(content.actor),
      error: shown(content.error ?? undefined),
      refusedCorrection: shown(content.refusedCorrection),
      // The entity's own panel reports a history that cannot be read.
      refused: permitsHistory ? await refusedEvent(entities, row.id, content).catch(() => undefined) : undefined,
      waiting: {
        dueAt: timers
          .map(({ dueAt }) => dueAt)
          .filter(Number.isFinite)
          .sort((a, b) => a - b)[0],
        promises: promises
          .toSorted((a, b) => (b.failures ?? 0) - (a.failures ?? 0))
          .slice(0, MAX_WAITS)
          .map(({ id: _, error, cause, ...promise }) => ({ ...promise, error: shown(error), cause: shown(cause) })),
        messages: await Promise.all(messages.slice(0, MAX_WAITS).map((each) => withObstacle(entities, each))),
        unsent,
      },
    };
  } catch (error) {
    return { error: shownValue(settings, describeError(error)) };
  }
}

/** `withResults` is the number of the `ids` whose entities have a result that `discardResults` would discard. */
export async function findParked(entities: InspectedEntities, filter: DashboardFilter) {
  const ids: string[] = [];
  let total = 0;
  let withResults = 0;
  let bytes = 0;
  for await (const page of matchingPages(entities, { ...filter, status: 'parked' }))
    for await (const { summary, row } of withRows(entities, page)) {
      const { id } = summary;
      if (filter.where?.length && searchesHiddenField(filter, shownFields(entities, row, summary))) continue;
      total++;
      bytes += Buffer.byteLength(JSON.stringify(id)) + 1;
      if (bytes > MAX_IDS_BYTES) continue;
      ids.push(idOfRow(id));
      const state = stateIfReadable(row);
      if (state && untakenResultsOf(state).some(({ kind }) => kind !== 'committed')) withResults++;
    }
  return { total, ids, withResults };
}
