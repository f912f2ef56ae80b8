import type { System } from '@synod/runtime';
import { type EntityInbox, type InboxPage, inboxOf } from '../contract/inbox.ts';
import type { EntityTable } from '../contract/store.ts';
import type { BatchedTable } from './batched-table.ts';
import { Batcher } from './batcher.ts';

/** The most receivers in one call. */
const MAX_RECEIVERS = 256;

interface PendingCall<Item, Result> {
  readonly id: string;
  readonly item: Item;
  resolve(result: Result): void;
  reject(error: unknown): void;
}

/** Joins calls for single receivers. `send` returns one result for each item. */
function joinCalls<Item extends { readonly id: string }, Result>(
  system: System,
  send: (items: readonly Item[], lane: string) => Promise<readonly Result[]>,
): (item: Item) => Promise<Result> {
  const batcher = new Batcher<PendingCall<Item, Result>, PendingCall<Item, Result>>(system, {
    take: (waiting) => [...waiting].slice(0, MAX_RECEIVERS).filter((call) => waiting.delete(call)),
    async send(calls, lane) {
      const items = calls.map(({ item }) => item);
      const results = await send(items, `inbox ${lane}`);
      for (const [at, { resolve }] of calls.entries()) resolve(results[at] as Result);
    },
    mayRepeat: () => true,
    fail: ({ reject }, error) => reject(error),
  });
  return (item) => new Promise((resolve, reject) => batcher.add({ id: item.id, item, resolve, reject }));
}

/** Joins the loads and removals of all receivers into few calls to the store, and limits the time of each call. */
const batchedInbox = (system: System, table: BatchedTable, inbox: EntityInbox) => ({
  store: inbox,
  receivers: (after: string, limit: number) => table.call(() => inbox.receivers(after, limit), 'inbox'),
  members: () => table.call(() => inbox.members(), 'inbox'),
  load: joinCalls(system, (receivers, lane) => table.call(() => inbox.load(receivers.map(({ id }) => id)), lane)),
  remove: joinCalls(system, async (pages: readonly InboxPage[], lane) => {
    await table.call(() => inbox.remove(pages), lane);
    return pages;
  }),
});
export type BatchedInbox = ReturnType<typeof batchedInbox>;

export function batchedInboxOf(system: System, table: BatchedTable, opened: EntityTable): BatchedInbox | undefined {
  const inbox = inboxOf(opened);
  return inbox && batchedInbox(system, table, inbox);
}
