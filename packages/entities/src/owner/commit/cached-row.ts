import { isSynodError, type SynodError } from '@synod/protocol';
import { type EntityRow, type HistoryRow, MAX_ROW_BYTES } from '../../contract/store.ts';
import type { HistoryMark } from '../../history/format.ts';
import { NO_ANSWERS, packAnswers, unpackAnswers } from '../../row/answers.ts';
import { detailsOf, fieldsOf } from '../../row/details.ts';
import { droppedRowsOf, dropsFields, loadDropped, spillDropped } from '../../row/dropped.ts';
import { Outbox } from '../../row/outbox.ts';
import type { RecordedChange } from '../../row/recording.ts';
import { withSqlResult } from '../../row/results.ts';
import { wakeColumnOf } from '../../row/retention.ts';
import {
  ABSENT_ENTITY,
  type EntityState,
  entityStatusOf,
  MIN_KEEP_MS,
  type OutboxMessage,
  type RowContent,
  stateOfRow,
  statePathsOf,
} from '../../row/state.ts';
import { entityLabel, entityUnreadableError } from '../../shared/errors.ts';
import { idOfRow, isSideRowId, pageRowId } from '../../values/ids.ts';
import { PartPacker } from '../../values/part-packer.ts';
import type { EntityHost, RowLocation, RowView } from '../context.ts';
import { noteStep, type RowStep } from '../step/step.ts';
import { PendingHistory } from './pending-history.ts';
import type { RowCommit, RowValues } from './row-writer.ts';

/** Space for the field names of messages, pages and answers. */
const NAMES_BYTES = 512;

/** The owner's copy of one entity's row. It turns steps into the writes of the next commit. */
export class CachedRow implements RowView {
  readonly id: string;
  readonly location: RowLocation;
  readonly host: EntityHost;
  /** The newest state, which may not be stored yet. */
  state = ABSENT_ENTITY;
  outbox: Outbox | undefined;
  answers = NO_ANSWERS;
  packer = new PartPacker();
  epoch: string | undefined;
  timeline: string | undefined;
  /** Set if the row cannot be decoded. */
  damage: SynodError | undefined;
  /** The columns of the last load or write. */
  wakeAt: number | null = null;
  details: EntityRow['details'];
  #hasChanged = false;
  #packed: Uint8Array | undefined;
  #history: PendingHistory | undefined;
  #commit: RowCommit | undefined;
  /** The rows with dropped fields that the last load or write has named. */
  #droppedRows: readonly string[] | undefined;

  constructor(host: EntityHost, location: RowLocation) {
    this.id = location.id;
    this.location = location;
    this.host = host;
  }

  get hasWrites(): boolean {
    return this.#hasChanged || this.#commit !== undefined;
  }

  /** The size of the records in the next write. */
  get historyBytes(): number {
    return (this.#commit?.writes[0]?.history ?? this.#history)?.weight ?? 0;
  }

  get isRecording(): boolean {
    const { historyMs, table } = this.host.context;
    return historyMs > 0 && table.hasHistory;
  }

  get label(): string {
    return entityLabel(this.host.context.name, idOfRow(this.id));
  }

  get unsent(): number {
    return this.outbox?.size ?? 0;
  }

  get now(): number {
    return this.host.context.wallTime();
  }

  /** The column `status`. Lists show an unreadable row as parked until its data is repaired. */
  get status(): EntityRow['status'] {
    return this.damage && !isSideRowId(this.id) ? 'parked' : entityStatusOf(this.state);
  }

  /** Decodes a row, and loads its pages. */
  async adopt(stored: EntityRow | undefined): Promise<void> {
    this.wakeAt = stored?.wakeAt ?? null;
    this.details = stored?.details;
    this.packer = new PartPacker();
    try {
      await this.#decode(stateOfRow(stored, this.label));
    } catch (error) {
      if (isSynodError(error, 'ENTITY_STORE_UNAVAILABLE')) throw error;
      this.damage = isSynodError(error, 'ENTITY_UNREADABLE') ? error : entityUnreadableError(this.label, error);
      this.state = { ...ABSENT_ENTITY, revision: stored?.revision ?? 0, hasSpilled: true };
      this.outbox = undefined;
      this.host.context.warn(this.damage.code, this.damage.message);
    }
  }

  apply({ state, packed, history, answers, messages, removed }: RowStep): void {
    if (state === this.state) return;
    let mark: HistoryMark | undefined;
    for (const record of history) {
      this.putRecord(record.row, mark);
      mark = record.mark;
    }
    const mayStoreAnswers = answers.length === 0 || !dropsFields(this.state, state, this.host.context);
    this.#setState(state);
    this.#packed = packed;
    this.answers = mayStoreAnswers ? answers : answers.map((each) => ({ ...each, isOnlyInMemory: true }));
    for (const message of removed) this.removeMessage(message);
    for (const message of messages) this.#addMessage(message);
  }

  note(change: Partial<EntityState>, reason?: RecordedChange): void {
    this.apply(noteStep(this, change, this.now, reason));
  }

  /** Adds a result that the last write has stored. Returns false if a write without it is encoded already. */
  adoptSqlResult(id: string, result: Uint8Array): boolean {
    this.state = withSqlResult(this.state, id, result);
    this.#packed = undefined;
    return !this.#commit;
  }

  removeMessage(message: OutboxMessage): void {
    this.outbox?.remove(message);
    this.#hasChanged = true;
  }

  /** `mark` covers the records before this one, if the current state's does not. */
  putRecord(record: HistoryRow, mark?: HistoryMark): void {
    if (this.#history?.hasRoomFor(record) === false) {
      if (mark) this.#setState({ ...this.state, history: mark });
      this.#encode();
    }
    this.#history ??= new PendingHistory();
    this.#history.put(record);
  }

  /** Prepares the deletion of an unreadable row, whose history has an unknown extent. */
  discardDamage(): void {
    if (this.damage) this.deleteRecords(Number.MAX_SAFE_INTEGER);
    this.damage = undefined;
  }

  /**
   * Queues a write of the loaded row, which uses up the next revision and so serves as the fence. If there was no row,
   * the write in doubt may be a creation, so a blank row takes revision 1.
   */
  rewrite(stored: EntityRow | undefined): void {
    // A store may return a Buffer, which no transport accepts.
    if (stored) this.#addWrite({ ...stored, status: this.status, data: new Uint8Array(stored.data) });
    else this.note({ expiresAt: this.#expiry });
  }

  /** Queues the deletion of the row, and of any records that its entity has left behind. */
  delete(): void {
    if (this.state.history) this.deleteRecords(this.state.history.next);
    this.state = ABSENT_ENTITY;
    this.#addWrite({ status: null, states: [], wakeAt: null, data: null, history: this.#history });
  }

  /** Returns the writes for all changes since the last call. */
  takeCommit(): RowCommit {
    if (this.#hasChanged) this.#encode();
    const commit = this.#commit as RowCommit;
    this.#commit = undefined;
    const pages = this.outbox?.unusedPages.splice(0);
    if (pages) commit.unusedPages = commit.unusedPages?.concat(pages) ?? pages;
    return commit;
  }

  get #expiry(): number {
    return Math.ceil(this.now) + MIN_KEEP_MS;
  }

  #setState(state: EntityState): void {
    const first = state.history?.first ?? 0;
    const count = first - (this.state.history?.first ?? 1);
    if (count > 0 && !state.history?.hasRemains) this.deleteRecords(first, count);
    this.state = state;
    this.#packed = undefined;
    this.#hasChanged = true;
  }

  #addMessage(message: OutboxMessage): void {
    this.outbox ??= new Outbox();
    this.outbox.add(message);
  }

  deleteRecords(before: number, count = 0): void {
    if (!this.host.context.table.hasHistory) return;
    this.#history ??= new PendingHistory();
    this.#history.deleteBefore(before, count);
  }

  #addWrite(values: RowValues): void {
    if (this.#commit) this.#commit.writes.push(values);
    else this.#commit = { writes: [values], unusedPages: undefined };
    this.wakeAt = values.wakeAt;
    this.details = values.details;
    this.#packed = this.#history = undefined;
    this.#hasChanged = false;
  }

  #encode(): void {
    let data = this.#packed ?? this.packer.pack(this.state);
    const spilled =
      this.state.dropped &&
      spillDropped(this.state, data.length, this.#droppedRows ?? [], () => pageRowId(this.host.nextId()));
    if (spilled) [this.state, data] = [spilled.state, this.packer.pack(spilled.state)];
    const { state, outbox, answers } = this;
    const { context } = this.host;
    let pages: RowValues['pages'] = spilled?.rows;
    let content: RowContent = state;
    if (this.unsent > 0 || answers.length > 0) {
      const free = () =>
        MAX_ROW_BYTES - NAMES_BYTES - data.length - (outbox ? outbox.inlineBytes + outbox.referenceBytes : 0);
      outbox?.compact(free());
      if (outbox?.inline.size && (free() < 0 || outbox.wantsPages))
        pages = [...(pages ?? []), ...this.#pagesOf(outbox)];
      content = {
        ...state,
        // A message gets its `version` in place, which the packer would miss.
        ...(outbox && { outbox: Array.from(outbox.inline, (message) => ({ ...message })) }),
        ...(outbox?.referenceBytes && { pages: outbox.pages }),
        ...(answers.length > 0 && { answers: packAnswers(answers, state, free()) }),
      };
      data = this.packer.pack(content);
    }
    const wakeAt = wakeColumnOf(context, state, this.unsent);
    this.#addWrite({
      status: this.status,
      states: statePathsOf(state),
      // The column is stored with the state that it describes, so no crash can hide work from the next owner's scan.
      wakeAt,
      data,
      content,
      details: detailsOf(state, fieldsOf(context, this.id, state, this.details), context.redact, wakeAt),
      history: this.#history,
      pages,
    });
    if (spilled || this.#droppedRows) this.#releaseDroppedRows(this.#commit as RowCommit);
  }

  #releaseDroppedRows(commit: RowCommit): void {
    const named = droppedRowsOf(this.state);
    const unused = this.#droppedRows?.filter((id) => !named.includes(id)) ?? [];
    commit.unusedPages = [...(commit.unusedPages ?? []), ...unused];
    this.#droppedRows = named.length > 0 ? named : undefined;
  }

  #pagesOf(outbox: Outbox): NonNullable<RowValues['pages']> {
    const blank = { ...ABSENT_ENTITY, expiresAt: this.#expiry };
    return outbox
      .moveToPages(() => pageRowId(this.host.nextId()))
      .map(({ id, messages }) => ({ id, content: { ...blank, page: { of: this.id, messages } } }));
  }

  async #decode({ pages, answers, ...content }: RowContent): Promise<void> {
    const state = { ...content, outbox: ABSENT_ENTITY.outbox };
    if (pages) {
      const rows = await Promise.all(pages.map(({ id }) => this.host.context.table.load(id)));
      this.outbox = new Outbox();
      for (const [at, reference] of pages.entries()) {
        const { page } = stateOfRow(rows[at], this.label);
        if (!page) throw new Error('a row with its unsent messages is missing');
        this.outbox.addPage(reference, page.messages);
      }
    }
    if (state.dropped) {
      await loadDropped(state, (id) => this.host.context.table.load(id));
      this.#droppedRows = droppedRowsOf(state);
    }
    for (const message of content.outbox) this.#addMessage(message);
    // An old row may have marks of messages that are gone, which only its pages can tell.
    if (state.unclaimed?.length)
      state.unclaimed = state.unclaimed.filter(([key]) => this.outbox?.messages.some((each) => each.key === key));
    const inherited = this.answers.filter(
      ({ snapshot: { revision } }) => revision >= (state.erasedAt ?? 0) && revision < state.revision,
    );
    this.answers = inherited.length > 0 ? inherited : unpackAnswers(answers, state);
    this.state = state;
  }
}
