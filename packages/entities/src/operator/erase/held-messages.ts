import { LOAD_PAGE } from '../../catalog/rows.ts';
import { kindsOf } from '../../contract/kinds.ts';
import type { DueRow } from '../../contract/store.ts';
import { rowsWithMessages } from '../../row/kept.ts';
import { type OutboxMessage, type RowContent, stateIfReadable } from '../../row/state.ts';
import { rowIdOf } from '../../values/ids.ts';
import type { EditedRows } from '../row-editor.ts';
import { openKind } from '../store-access.ts';

/** A kind that may hold messages. `revalidate` makes this instance drop its outdated copies of the kind's rows. */
export type HoldingKind = EditedRows & { revalidate?(): void };

/** The kinds whose messages an erasure reaches, and the names of the others, if the store can list them. */
export type Kinds = Pick<HeldMessages, 'open' | 'closed'>;

/** Lists the further kinds of a store, and opens them while `work` runs if that is allowed. */
export async function withKinds<T>(
  { access }: EditedRows,
  open: Kinds['open'],
  mayOpen: boolean,
  work: (kinds: Kinds) => Promise<T>,
): Promise<T> {
  const closed = (await kindsOf(access.store, access.system))?.filter((name) =>
    open.every((kind) => kind.name !== name),
  );
  if (!closed || !mayOpen) return work({ open, closed });
  const listed = { ...access, kinds: async () => closed };
  const next = (opened: Kinds['open'], [name, ...rest]: readonly string[]): Promise<T> =>
    name ? openKind(listed, name, (kind) => next([...opened, kind], rest)) : work({ open: opened, closed: [] });
  return next(open, closed);
}

/** The messages in a row, each with its sender if the row names one. */
const messagesIn = ({ kept, page, outbox }: RowContent): readonly OutboxMessage[] =>
  kept ? [{ ...kept.message, from: kept.from }] : (page?.messages ?? outbox);

/** Finds the messages to an entity in all kinds, and its own dead letters, through the index of `wakeAt`. */
export class HeldMessages {
  readonly open: readonly HoldingKind[];
  readonly closed: readonly string[] | undefined;
  /** The names of the kinds with an unreadable row, and of those with an unsent message that concerns the entity. */
  readonly unreadable = new Set<string>();
  readonly sending = new Set<string>();
  /** The revisions of rows that have no such message. Each is loaded once. */
  readonly #foreign = new Set<string>();
  readonly #name: string;
  readonly #id: string;

  constructor(name: string, id: string, { open, closed }: Kinds) {
    this.open = open;
    this.closed = closed;
    this.#name = name;
    this.#id = id;
  }

  concerns(kind: HoldingKind, { name, id, from }: OutboxMessage): boolean {
    return (name === this.#name && id === this.#id) || (kind.name === this.#name && from === this.#id);
  }

  /** Returns the ids of the rows with such messages. The row of a sender follows its pages. */
  async rowsOf(kind: HoldingKind): Promise<string[]> {
    const ids: string[] = [];
    const load = async (id: string) => {
      const content = stateIfReadable(await kind.table.load(id));
      if (!content) this.unreadable.add(kind.name);
      return { content, has: !!content && messagesIn(content).some((message) => this.concerns(kind, message)) };
    };
    const note = async ({ id, revision }: DueRow) => {
      const key = `${kind.name} ${revision} ${id}`;
      if (this.#foreign.has(key) || (kind.name === this.#name && id === rowIdOf(this.#id))) return;
      const { content, has } = await load(id);
      const pages: string[] = [];
      for (const page of content?.pages ?? []) if ((await load(page.id)).has) pages.push(page.id);
      if (!has && pages.length === 0) return void this.#foreign.add(key);
      if (!content?.kept) this.sending.add(kind.name);
      ids.push(...pages, id);
    };
    // An unsent message may become a dead letter meanwhile.
    for (const isUnsent of [true, false])
      for await (const page of rowsWithMessages(kind.table, kind.opened.shards, isUnsent))
        for (let at = 0; at < page.length; at += LOAD_PAGE) await Promise.all(page.slice(at, at + LOAD_PAGE).map(note));
    return ids;
  }
}
