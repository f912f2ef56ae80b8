import type { OwnershipMember } from '@synod/machines/internal/shard-ownership';
import type { EntityStore, EntityTable, InboxRow, LoadCheck, StorePart } from './store.ts';

/** The first waiting messages of one receiver, in their order. */
export interface InboxPage {
  readonly id: string;
  /** The store's epoch at the load; see `LoadCheck`. */
  readonly epoch: string | undefined;
  /** To keep a result small, a page may be empty although it `hasMore`. */
  readonly rows: readonly InboxRow[];
  readonly hasMore: boolean;
}

/** What a load tells an owner beside the rows. The public type `LoadCheck` does not show the part about the inbox. */
export type Standing = Parameters<LoadCheck['found']>[0] & {
  /** Ids of rows for which no message was waiting at the instant of the load. It need not have all of them. */
  readonly withoutMessages?: readonly string[] | null;
};

/** The number of waiting messages, and the age of the oldest. */
export interface Backlog {
  readonly count: number;
  readonly seconds: number;
}

/** The messages that the app has committed for the entities of one name. Its ids are those of entities, not of rows. */
export interface EntityInbox {
  /** The schema of the routines that add messages. */
  readonly schema: string;
  /**
   * Reports the receivers of all later commits, until the returned function is called.
   * Without `ids`, any receiver may have new messages.
   */
  watch(onSent: (ids?: readonly string[]) => void): () => void;
  /** Returns the receivers after an id, in a fixed order. Only the last page has fewer ids than `limit`. */
  receivers(after: string, limit: number): Promise<readonly string[]>;
  /** Like `receivers`, for the messages that were sent `before` a time. Each id comes with its earliest time. */
  lateReceivers(query: { before: number; after: string; limit: number }): Promise<readonly [string, number][]>;
  /** Returns one page for each id, in the order of `ids`. */
  load(ids: readonly string[]): Promise<readonly InboxPage[]>;
  /** Deletes the rows of pages. It rejects for a page of another epoch, whose steps may be lost. */
  remove(pages: readonly InboxPage[]): Promise<void>;
  /** Returns a receiver's first messages after a `sequence`. The result is empty only if there are none. */
  waitingFor(id: string, after: number): Promise<readonly InboxRow[]>;
  /** Replaces `message` and `data` of those rows that still wait. */
  replace(rows: readonly InboxRow[]): Promise<void>;
  /** Reads all messages, in the order of their receivers. */
  all(): AsyncIterable<readonly InboxRow[]>;
  backlog(): Promise<Backlog>;
  /** The members of the ownership table, whose hosts deliver the messages. It needs no write access. */
  members(): Promise<readonly OwnershipMember[]>;
}

/** A store with an inbox also dumps and restores its messages. The public type `StorePart` does not show them. */
export type DumpedPart = StorePart | { readonly type: 'inbox'; readonly messages: readonly InboxRow[] };

export const restoresInbox = (store: EntityStore): boolean => 'hasInbox' in store;

/** Only the PostgreSQL store has an inbox. */
export const inboxOf = (table: EntityTable): EntityInbox | undefined => (table as { inbox?: EntityInbox }).inbox;
