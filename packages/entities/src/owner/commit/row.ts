import { isSynodError, type SynodError } from '@synod/protocol';
import { wallTime } from '@synod/runtime/internal/hosting';
import {
  entityBusyError,
  entityLabel,
  entityTooLargeError,
  entityUnreadableError,
  storeUnavailableError,
} from '../../errors.ts';
import { type HistoryMark, MAX_HISTORY_BYTES } from '../../history/format.ts';
import { idOfRow, isSideRowId, pageRowId } from '../../ids.ts';
import { isUpgraded } from '../../releases/hosts.ts';
import { NO_ANSWERS, packAnswers, unpackAnswers } from '../../row/answers.ts';
import { detailsOf, fieldsOf, stampTimes } from '../../row/details.ts';
import { bytesOfMessage, Outbox, weightOfMessage } from '../../row/outbox.ts';
import { type MarkedRecord, type RecordedChange, recordChange } from '../../row/recording.ts';
import { wakeColumnOf } from '../../row/retention.ts';
import {
  ABSENT_ENTITY,
  type EntityDraft,
  type EntityState,
  entityStatusOf,
  MIN_KEEP_MS,
  type OutboxMessage,
  PAGED_FORMAT,
  type RowContent,
  stateOfRow,
  statePathsOf,
} from '../../row/state.ts';
import { type HistoryRow, MAX_ROW_BYTES } from '../../store.ts';
import { MAX_VALUE_BYTES, packTransient } from '../../values.ts';
import { FencedRow, type RowValues } from './fenced-row.ts';
import { PendingHistory } from './pending-history.ts';
import { writeSideRow } from './side-rows.ts';

/** A step may fill a row up to this size. The rest is for an error, for receipts, and for the step's own pages. */
const MAX_STEP_BYTES = MAX_ROW_BYTES - 32_768;

/** Space for the field names of messages, pages and answers. */
const NAMES_BYTES = 512;

/** The most that an entity's unsent messages may weigh. Backpressure on requests and messages begins far below. */
const MAX_OUTBOX_WEIGHT = 64 * 1_048_576;

const NO_RECORDS: readonly MarkedRecord[] = [];

/** The owner's copy of one entity's row. */
export class CachedRow extends FencedRow {
  /** The newest state, which may not be stored yet. */
  state = ABSENT_ENTITY;
  /** Created for the first message. */
  outbox: Outbox | undefined;
  answers = NO_ANSWERS;
  /** Set if the row cannot be decoded. */
  damage: SynodError | undefined;
  /** The encoded `state`, from its step until its write. */
  #packed: Uint8Array | undefined;
  #history: PendingHistory | undefined;
  /** Earlier states that need writes of their own, because their records fill a commit. */
  #sealed: (RowValues | Promise<unknown>)[] | undefined;

  get isRecording(): boolean {
    const { historyMs, table } = this.host.context;
    return historyMs > 0 && table.keepsHistory;
  }

  get historyBytes(): number {
    return this.#sealed?.length ? MAX_HISTORY_BYTES : (this.#history?.bytes ?? 0);
  }

  get label(): string {
    return entityLabel(this.host.context.name, idOfRow(this.id));
  }

  get unsent(): number {
    return this.outbox?.size ?? 0;
  }

  async load(skipsFence: boolean): Promise<void> {
    const row = await this.read(() => {
      const blank = { ...ABSENT_ENTITY, expiresAt: this.#expiry };
      return { status: null, states: [], wakeAt: blank.expiresAt, data: packTransient(blank) };
    }, skipsFence);
    if (!row) this.answers = NO_ANSWERS;
    if (!row) return;
    try {
      await this.#decode(stateOfRow(row, this.label));
    } catch (error) {
      if (isSynodError(error, 'ENTITY_STORE_UNAVAILABLE')) throw error;
      this.damage = isSynodError(error, 'ENTITY_UNREADABLE') ? error : entityUnreadableError(this.label, error);
      this.state = { ...ABSENT_ENTITY, revision: row.revision, hasSpilled: true };
      this.outbox = undefined;
      this.host.context.warn(this.damage.code, this.damage.message);
    }
    // Lists show an unreadable row as parked until its data is repaired.
    const status = this.damage && !isSideRowId(this.id) ? 'parked' : entityStatusOf(this.state);
    if (status !== row.status) await this.write({ ...row, status });
  }

  update(change: Partial<EntityState>, reason?: RecordedChange): Promise<void> {
    const state: EntityDraft = Object.assign({}, this.state, change);
    if (state.actor && state.timedRevision !== state.revision)
      stampTimes(state, state, wallTime(this.host.context.clock), false);
    this.#accept(state, this.#record(state, reason));
    return this.write();
  }

  /** Deletes the records before `mark.first`, and replaces that one by `start`. */
  expire(mark: HistoryMark, start: HistoryRow | undefined): Promise<void> {
    if (start) this.#put(start);
    return this.update({ history: mark });
  }

  /** Prepares the deletion of an unreadable row, whose history has an unknown extent. */
  discardDamage(): void {
    if (this.damage) this.#deleteRecords(Number.MAX_SAFE_INTEGER);
    this.damage = undefined;
  }

  /** Stores a step. @throws SynodError `ENTITY_TOO_LARGE` or `ENTITY_BUSY` at once; nothing has changed then. */
  step(state: EntityDraft, messages: readonly OutboxMessage[], reason: RecordedChange | undefined): Promise<void> {
    const records = this.#record(state, reason);
    const packed = packTransient(state);
    if (packed.length > MAX_VALUE_BYTES || messages.length > 0 || this.unsent > 0)
      this.#checkSize(state, packed.length, messages);
    this.#accept(state, records);
    this.#packed = packed;
    if (messages.length > 0) this.addMessages(messages);
    return this.write();
  }

  removeMessages(messages: readonly OutboxMessage[]): void {
    for (const message of messages) this.outbox?.remove(message);
    void this.write();
  }

  delete(): Promise<void> {
    // An owner of 0.3.0 deletes an entity without its history.
    if (this.state.history) this.#deleteRecords(this.state.history.next);
    this.state = ABSENT_ENTITY;
    return this.write({ status: null, states: [], wakeAt: null, data: null, history: this.#takeHistory() });
  }

  protected encode(): RowValues | Promise<unknown> {
    const values = this.#sealed?.shift() ?? this.#encodeState();
    if (values instanceof Promise || !values.history?.put.length || this.host.context.table.keepsHistory) return values;
    return Promise.reject(storeUnavailableError('it has stopped keeping history.'));
  }

  /** Sets the draft's `history`, and changes nothing else. */
  #record(draft: EntityDraft, reason: RecordedChange | undefined): readonly MarkedRecord[] {
    const { context } = this.host;
    if (draft.history && !(draft.actor && this.state.actor))
      draft.history = { ...draft.history, first: draft.history.next, oldestAt: null, digest: null };
    if (!reason || !draft.actor || !this.isRecording) return NO_RECORDS;
    return recordChange(draft, this.state, reason, context, wallTime(context.clock));
  }

  #accept(state: EntityState, records: readonly MarkedRecord[]): void {
    for (let at = 0; at < records.length; at++) this.#put((records[at] as MarkedRecord).row, records[at - 1]?.mark);
    const first = state.history?.first ?? 0;
    if (first > (this.state.history?.first ?? 1)) this.#deleteRecords(first);
    this.state = state;
    this.#packed = undefined;
  }

  /** `mark` covers the records before this one, if the current state's does not. */
  #put(row: HistoryRow, mark?: HistoryMark): void {
    if (this.#history?.hasRoomFor(row) === false) {
      if (mark) this.#accept({ ...this.state, history: mark }, NO_RECORDS);
      this.#seal();
    }
    this.#history ??= new PendingHistory();
    this.#history.put(row);
  }

  #seal(): void {
    const values = this.#encodeState();
    this.#sealed ??= [];
    this.#sealed.push(values instanceof Promise ? values : { ...values, isPartial: true });
    if (!(values instanceof Promise)) return;
    values.catch((error: unknown) => this.failed(error));
    this.#seal();
  }

  #deleteRecords(before: number): void {
    if (!this.host.context.table.hasHistory) return;
    this.#history ??= new PendingHistory();
    this.#history.deleteBefore(before);
  }

  #takeHistory(): RowValues['history'] {
    const write = this.#history?.write;
    this.#history = undefined;
    return write;
  }

  #encodeState(): RowValues | Promise<unknown> {
    const { state, outbox, answers } = this;
    this.#packed ??= packTransient(state);
    let data = this.#packed;
    if (this.unsent > 0 || answers.length > 0) {
      const free = () =>
        MAX_ROW_BYTES - NAMES_BYTES - data.length - (outbox ? outbox.inlineBytes + outbox.referenceBytes : 0);
      outbox?.compact(free());
      if (outbox?.inline.size && (free() < 0 || (outbox.wantsPages && this.#mayPage))) return this.#writePages(outbox);
      data = packTransient({
        ...state,
        ...(outbox && { outbox: [...outbox.inline] }),
        ...(outbox?.referenceBytes && { format: PAGED_FORMAT, pages: outbox.pages }),
        ...(answers.length > 0 && { answers: packAnswers(answers, state, free()) }),
      } satisfies RowContent);
    }
    this.#packed = undefined;
    if (outbox?.unusedPages.length) void this.#deletePages(outbox.unusedPages.splice(0));
    const { context } = this.host;
    return {
      status: entityStatusOf(state),
      states: statePathsOf(state),
      wakeAt: wakeColumnOf(context, state, this.unsent),
      data,
      details: detailsOf(state, state.actor && fieldsOf(context, this.id, state.actor, this.details), context.redact),
      history: this.#takeHistory(),
    };
  }

  get #mayPage(): boolean {
    return isUpgraded(this.host.context.ownership().members);
  }

  get #expiry(): number {
    return Math.ceil(wallTime(this.host.context.clock)) + MIN_KEEP_MS;
  }

  addMessages(messages: readonly OutboxMessage[]): void {
    this.outbox ??= new Outbox();
    for (const message of messages) this.outbox.add(message);
  }

  async #decode({ pages, answers, ...content }: RowContent): Promise<void> {
    const state = { ...content, format: pages ? ABSENT_ENTITY.format : content.format, outbox: ABSENT_ENTITY.outbox };
    if (pages) {
      const rows = await Promise.all(pages.map(({ id }) => this.host.context.table.load(id)));
      this.outbox = new Outbox();
      for (const [at, reference] of pages.entries()) {
        const { page } = stateOfRow(rows[at], this.label);
        if (!page) throw new Error('a row with its unsent messages is missing');
        this.outbox.addPage(reference, page.messages);
      }
    }
    // The messages of 0.3.0 have no revision.
    if (content.outbox.length > 0)
      this.addMessages(content.outbox.map((each) => ({ revision: state.actor ? state.revision : 0, ...each })));
    const inherited = this.answers.filter(({ snapshot }) => snapshot.revision < state.revision);
    this.answers = inherited.length > 0 ? inherited : unpackAnswers(answers, state);
    this.state = state;
  }

  /** A step that would fit if the earlier messages were gone gets `ENTITY_BUSY`, so that it is tried again. */
  #checkSize({ actor }: EntityState, bytes: number, messages: readonly OutboxMessage[]): void {
    const own = bytes > MAX_VALUE_BYTES ? packTransient(actor).length : 0;
    if (own > MAX_VALUE_BYTES) throw entityTooLargeError(`The entity ${this.label}`, own, MAX_VALUE_BYTES);
    const added = messages.reduce((sum, each) => sum + weightOfMessage(each), 0);
    if (added > MAX_OUTBOX_WEIGHT)
      throw entityTooLargeError(`The output of one step of ${this.label}`, added, MAX_OUTBOX_WEIGHT);
    const { weight = 0, referenceBytes = 0, inlineBytes = 0 } = this.outbox ?? {};
    const inline = this.#mayPage ? 0 : messages.reduce((sum, each) => sum + bytesOfMessage(each), inlineBytes);
    if (weight + added > MAX_OUTBOX_WEIGHT || bytes + referenceBytes + inline > MAX_STEP_BYTES)
      throw entityBusyError(`the space for unsent messages of ${this.label}`);
  }

  #writePages(outbox: Outbox): Promise<unknown> {
    const { host, location } = this;
    const blank = { ...ABSENT_ENTITY, format: PAGED_FORMAT, expiresAt: this.#expiry };
    return Promise.all(
      outbox
        .moveToPages(() => pageRowId(host.nextId()))
        .map(({ id, messages }) =>
          writeSideRow(host, { ...location, id }, { ...blank, page: { of: this.id, messages } }),
        ),
    );
  }

  /** A page that is not deleted here expires. */
  async #deletePages(ids: readonly string[]): Promise<void> {
    await this.stored;
    await Promise.allSettled(ids.map((id) => writeSideRow(this.host, { ...this.location, id }, null)));
  }
}
