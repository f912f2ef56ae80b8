import { isDeepStrictEqual } from 'node:util';
import { SynodError } from '@synod/protocol';
import { internalsOf } from '@synod/runtime/internal/hosting';
import type { EraseOptions, EraseResult } from '../../api/erase-types.ts';
import { LOAD_PAGE } from '../../catalog/rows.ts';
import { inboxOf } from '../../contract/inbox.ts';
import type { EntityFields, EntityRow } from '../../contract/store.ts';
import type { HistoryEntry, HistoryMark } from '../../history/format.ts';
import { droppedRowsOf } from '../../row/dropped.ts';
import { keptRows, resentRecordOf } from '../../row/kept.ts';
import { identityOf } from '../../row/late-event.ts';
import { type RowContent, stateIfReadable, stateOfRow } from '../../row/state.ts';
import { entityBusyError, entityInvalidError, entityLabel, entityNotFoundError } from '../../shared/errors.ts';
import { checkEntityId, rowIdOf } from '../../values/ids.ts';
import { packBytes, packCaller, unpackBytes } from '../../values/values.ts';
import { type EditedKind, type RowEdit, rowEditor } from '../row-editor.ts';
import { editWith, erasedRow } from './entity-row.ts';
import { Eraser } from './eraser.ts';
import { erasedContent } from './parts.ts';
import { erasedBatches, erasedChains, type Source } from './records.ts';
import { listOf, unreachedPlaces } from './unreached.ts';

/** A busy owner often writes between the load and the write of an edit. */
const MAX_TRIES = 200;

export interface ErasureHooks {
  /** Called before each read or write of many records, with the number of records that have changed. It may throw. */
  onProgress?(records: number): void;
  /** Makes the owner of a shard drop its copies, and returns true, if that is this instance. */
  revalidate?(shard: number): boolean;
  /** Computes the fields for lists. It returns undefined if this instance cannot. */
  fieldsOf?(rowId: string, state: RowContent): EntityFields | null | undefined;
}

const copiesError = (label: string, names: Iterable<string>) =>
  new SynodError(
    'ENTITY_HAS_COPIES',
    `Nothing was erased, because the fields ${listOf(names)} of ${label} also have a text that would be erased; name those that are copies too, and set the option copies (--copies) to "keep" or "erase" for the others.`,
  );

const namedSideRows = (state: RowContent): string[] => [
  ...(state.pages ?? []).map(({ id }) => id),
  ...droppedRowsOf(state),
];

/**
 * One erasure. It first reads everything, to learn the values. It then erases their copies, and only then the fields
 * themselves. So after an interruption, a repeat still finds the values of all copies that remain.
 */
class Erasure implements Source {
  readonly table: Source['table'];
  readonly rowId: string;
  readonly label: string;
  readonly eraser: Eraser;
  readonly pause = () => new Promise<void>(internalsOf(this.#kind.access.system).host.later);
  /** The name of a field for each changed value outside the history, and the names for each changed record. */
  readonly #places: string[] = [];
  readonly #records = new Map<number, Set<string>>();
  readonly #kind: EditedKind;
  readonly #id: string;
  readonly #fields: readonly string[];
  readonly #copies: EraseOptions['copies'];
  readonly #hooks: ErasureHooks;
  readonly #editor: ReturnType<typeof rowEditor>;
  #identity: string | undefined;
  #erasedAt: number | undefined;

  constructor(kind: EditedKind, id: string, { fields, copies }: EraseOptions, hooks: ErasureHooks) {
    this.table = kind.table;
    this.rowId = rowIdOf(id);
    this.label = entityLabel(kind.name, id);
    this.eraser = new Eraser(fields, copies === 'erase');
    this.#kind = kind;
    this.#id = id;
    this.#fields = fields;
    this.#copies = copies;
    this.#hooks = hooks;
    this.#editor = rowEditor(kind);
  }

  async run(note: HistoryEntry): Promise<EraseResult> {
    const { eraser } = this;
    const row = (await this.table.load(this.rowId)) as EntityRow;
    const state = this.#stateOf(row);
    const kept = await this.#keptRows();
    await this.#survey(row, state, kept);
    if (eraser.hasMetValues && !this.#copies) {
      eraser.pass = 'copies';
      await this.#survey(row, state, kept);
      if (eraser.withCopies.size > 0) throw copiesError(this.label, eraser.withCopies);
    }
    if (eraser.hasMetValues)
      try {
        for (const pass of ['copies', 'all'] as const) {
          eraser.pass = pass;
          const erased = await this.#eraseRow(pass === 'copies' ? note : undefined);
          // The owner may have loaded the side rows in between. A further write makes it load them again.
          if (await this.#eraseSideRows([...namedSideRows(erased), ...kept])) await this.#eraseRow();
          if (erased.history) await this.#eraseHistory(erased.history);
        }
      } finally {
        // Without the announcement, the owner notices the change at its next read or write of the entity.
        if (!this.#hooks.revalidate?.(row.shard)) await this.#editor.announce().catch(() => {});
      }
    const inbox = inboxOf(this.#kind.opened);
    const [page] = inbox ? await this.table.call(() => inbox.load([this.#id])) : [];
    const hasInbox = !!page && (page.hasMore || page.rows.length > 0);
    const found = this.#fields.filter((field) => eraser.found.has(field));
    return {
      erased: found.map((field) => ({
        field,
        places: this.#places.filter((name) => name === field).length,
        records: [...this.#records.values()].filter((names) => names.has(field)).length,
      })),
      missing: this.#fields.filter((field) => !found.includes(field)),
      unreached: unreachedPlaces(eraser, state, hasInbox, await this.#hasOldFields()),
    };
  }

  /** Whether the stored fields for lists may differ from those of the erased entity. */
  async #hasOldFields(): Promise<boolean> {
    const row = await this.table.load(this.rowId);
    const fields = row?.details?.fields;
    return !!fields && !isDeepStrictEqual(fields, this.#hooks.fieldsOf?.(this.rowId, this.#stateOf(row)));
  }

  /** It throws if the entity is missing, or if another one has taken its id meanwhile. */
  #stateOf(row: EntityRow | undefined): RowContent {
    const state = stateOfRow(row, this.label);
    this.#identity ??= identityOf(state);
    if (!state.actor || identityOf(state) !== this.#identity) throw entityNotFoundError(this.label);
    return state;
  }

  /** The rows of this kind with a kept or resent message from or to the entity. */
  async #keptRows(): Promise<string[]> {
    const ids: string[] = [];
    const note = async ({ id }: { id: string }) => {
      const content = stateIfReadable(await this.table.load(id));
      const { from, message } = (content && (content.kept ?? resentRecordOf(content))) ?? {};
      if (from === this.#id || (message?.name === this.#kind.name && message.id === this.#id)) ids.push(id);
    };
    for (const resent of [false, true])
      for await (const page of keptRows(this.table, this.#kind.opened.shards, resent))
        for (let at = 0; at < page.length; at += LOAD_PAGE) await Promise.all(page.slice(at, at + LOAD_PAGE).map(note));
    return ids;
  }

  /** Shows the eraser all values. */
  async #survey(row: EntityRow, state: RowContent, kept: readonly string[]): Promise<void> {
    const { eraser } = this;
    erasedRow(row, state, eraser, 0);
    for (const id of [...namedSideRows(state), ...kept])
      erasedContent(stateOfRow(await this.table.load(id), this.label), eraser);
    if (state.history) for await (const _ of erasedChains(this, state.history)) this.#hooks.onProgress?.(0);
  }

  /** Returns why `plan` has stored nothing, or `changed`. */
  async #change(id: string, plan: (row: EntityRow, now: number) => RowEdit | 'unchanged' | 'outdated') {
    this.#hooks.onProgress?.(this.#records.size);
    let hits: readonly string[] = [];
    const countedPlan = (row: EntityRow, now: number) => {
      const [edit, changes] = this.eraser.counted(() => plan(row, now));
      hits = changes;
      return edit;
    };
    const outcome = await this.#editor.change(id, countedPlan, { maxTries: MAX_TRIES });
    if (outcome === 'changed') for (const name of hits) this.#places.push(name);
    return outcome;
  }

  async #eraseRow(note?: HistoryEntry): Promise<RowContent> {
    let last: ReturnType<typeof erasedRow> | undefined;
    const outcome = await this.#change(this.rowId, (row, now) => {
      last = erasedRow(row, this.#stateOf(row), this.eraser, now, note);
      const { details } = last.edit;
      const fields = details && this.#hooks.fieldsOf?.(this.rowId, last.state);
      return details && fields !== undefined ? { ...last.edit, details: { ...details, fields } } : last.edit;
    });
    if (outcome !== 'changed' || !last) throw entityNotFoundError(this.label);
    this.#erasedAt = last.state.erasedAt;
    for (const bytes of [Buffer.from(this.#id), last.edit.data as Uint8Array]) this.eraser.inspect(bytes);
    return last.state;
  }

  /** Returns whether any has changed. */
  async #eraseSideRows(ids: readonly string[]): Promise<boolean> {
    const plan = (row: EntityRow) => {
      const content = stateOfRow(row, this.label);
      const erased = erasedContent(content, this.eraser);
      this.eraser.inspect(packBytes(erased));
      return erased === content ? 'unchanged' : editWith(row, packBytes(erased));
    };
    let hasChanged = false;
    for (const id of ids) if ((await this.#change(id, plan)) === 'changed') hasChanged = true;
    return hasChanged;
  }

  async #eraseHistory({ first, oldestAt, next }: HistoryMark): Promise<void> {
    for await (const records of erasedBatches(this, { first, next })) {
      const put = records.map(({ row }) => row);
      let mark!: HistoryMark;
      const outcome = await this.#change(this.rowId, (row) => {
        const { history, erasedAt } = this.#stateOf(row);
        // These records may have values that the later erasure has removed.
        if (erasedAt !== this.#erasedAt) throw entityBusyError(`one erasure of ${this.label} at a time`);
        mark = history as HistoryMark;
        // An expiry has deleted or replaced some of these records since they were read.
        const hasExpired = mark.first !== first || mark.oldestAt !== oldestAt;
        if (hasExpired && put.some(({ sequence }) => sequence <= mark.first)) return 'outdated';
        return { ...editWith(row, new Uint8Array(row.data)), history: { put } };
      });
      if (outcome === 'unchanged') throw entityNotFoundError(this.label);
      if (outcome === 'outdated') return this.#eraseHistory({ ...mark, next });
      for (const { content, hits } of records)
        if (hits.length > 0 && !content.entry.erased)
          this.#records.set(content.sequence, new Set([...(this.#records.get(content.sequence) ?? []), ...hits]));
    }
  }
}

/** Erases fields of one entity in the store, beside its owner. */
export async function eraseStored(kind: EditedKind, id: string, options: EraseOptions, hooks: ErasureHooks = {}) {
  checkEntityId(id);
  const { fields, copies, by } = options ?? {};
  if (!Array.isArray(fields) || fields.length === 0 || !fields.every((name) => typeof name === 'string' && name))
    throw entityInvalidError('option fields', "give the names of the fields to erase, such as ['email']");
  if (fields.includes('type')) throw entityInvalidError('field "type"', 'events need it, so it cannot be erased');
  if (copies !== undefined && copies !== 'erase' && copies !== 'keep')
    throw entityInvalidError('option copies', "give 'erase' or 'keep'");
  const erased = [...new Set(fields)];
  const caller = by === undefined ? undefined : unpackBytes(packCaller(kind.name, by));
  return new Erasure(kind, id, { fields: erased, copies }, hooks).run({ kind: 'start', by: caller, erased });
}
