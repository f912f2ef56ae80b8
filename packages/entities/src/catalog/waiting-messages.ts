import type { RetryingPromise } from '../api/trouble-types.ts';
import { inboxOf } from '../contract/inbox.ts';
import type { EntitySummary, TroubleSigns } from '../contract/store.ts';
import { rowsWithMessages } from '../row/kept.ts';
import { retriesOf } from '../row/marks.ts';
import { stateIfReadable } from '../row/state.ts';
import { isSideRowId, rowIdOf } from '../values/ids.ts';
import { LOAD_PAGE } from './rows.ts';
import type { Stranding, TroubleSource } from './trouble-source.ts';

// The index of failures has only entities, and only what their rows tell. So it lacks a deleted sender whose message
// still waits, and the receiver of a message that waits in the inbox.

/** Stands for a message from SQL in `retrying`. */
export const INBOX_ACTOR = 'entity_inbox';

const INBOX_ERROR = 'a message from SQL still waits; the log has the cause as ENTITY_UNDELIVERED.';

type RetryingRow = EntitySummary & { readonly retrying: readonly RetryingPromise[] };

/** By their ids, the rows with a message to a kind that is not open, or with one from SQL that was sent `before`. */
export async function rowsWithWaitingMessages(
  { table, shards }: TroubleSource,
  stranding: Stranding,
  before: number,
  signs?: TroubleSigns,
) {
  const found = new Map<string, RetryingRow>();
  if (signs?.messages === false) return found;
  async function add(id: string, since?: number) {
    const row = await table.load(id);
    const state = stateIfReadable(row);
    if (since === undefined && !state?.failuresToSend) return;
    if (row?.status && (row.status === 'parked' || (await stranding.has(row)))) return;
    const retrying = state ? retriesOf(state) : [];
    if (since !== undefined)
      retrying.push({ id: INBOX_ACTOR, actor: INBOX_ACTOR, failures: 1, error: INBOX_ERROR, since });
    // No status says that an id has no entity.
    const { status, states = [], details } = row ?? {};
    found.set(id, { id, status: status ?? 'done', states, ...(details && { details }), retrying });
  }
  for await (const page of rowsWithMessages(table, shards.length, true))
    await Promise.all(page.filter(({ id }) => !isSideRowId(id)).map(({ id }) => add(id)));
  for (let after: string | undefined = ''; after !== undefined;) {
    const query = { before, after, limit: LOAD_PAGE };
    const page: readonly (readonly [string, number])[] =
      (await table.call(async (store) => inboxOf(store)?.lateReceivers(query))) ?? [];
    await Promise.all(page.map(([id, since]) => add(rowIdOf(id), since)));
    after = page[LOAD_PAGE - 1]?.[0];
  }
  return found;
}
