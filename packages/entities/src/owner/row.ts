import { isSynodError, type SynodError } from '@synod/protocol';
import { wallTime } from '@synod/runtime/internal/hosting';
import { entityBusyError, entityLabel, entityTooLargeError, entityUnreadableError } from '../errors.ts';
import { idOfRow, isSideRowId, isUpgraded, pageRowId } from '../ids.ts';
import { MAX_ROW_BYTES } from '../store.ts';
import { MAX_VALUE_BYTES, packTransient } from '../values.ts';
import { NO_ANSWERS, packAnswers, unpackAnswers } from './answers.ts';
import { FencedRow, type RowValues } from './fenced-row.ts';
import { bytesOfMessage, Outbox, weightOfMessage } from './outbox.ts';
import { writeSideRow } from './side-rows.ts';
import {
  ABSENT_ENTITY,
  type EntityState,
  entityStatusOf,
  MIN_KEEP_MS,
  type OutboxMessage,
  PAGED_FORMAT,
  type RowContent,
  stateOfRow,
  statePathsOf,
  wakeTimeOf,
} from './state.ts';

/** A step may fill a row up to this size. The rest is for an error, for receipts, and for the step's own pages. */
const MAX_STEP_BYTES = MAX_ROW_BYTES - 32_768;

/** Space for the field names of messages, pages and answers. */
const NAMES_BYTES = 512;

/** The most that an entity's unsent messages may weigh. Backpressure on requests and messages begins far below. */
const MAX_OUTBOX_WEIGHT = 64 * 1_048_576;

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

  update(change: Partial<EntityState>): Promise<void> {
    this.state = Object.assign({}, this.state, change);
    this.#packed = undefined;
    return this.write();
  }

  /** Stores a step. @throws SynodError `ENTITY_TOO_LARGE` or `ENTITY_BUSY` at once; nothing has changed then. */
  step(state: EntityState, messages: readonly OutboxMessage[]): Promise<void> {
    const packed = packTransient(state);
    if (packed.length > MAX_VALUE_BYTES || messages.length > 0 || this.unsent > 0)
      this.#checkSize(state, packed.length, messages);
    this.state = state;
    this.#packed = packed;
    if (messages.length > 0) this.addMessages(messages);
    return this.write();
  }

  removeMessages(messages: readonly OutboxMessage[]): void {
    for (const message of messages) this.outbox?.remove(message);
    void this.write();
  }

  delete(): Promise<void> {
    this.state = ABSENT_ENTITY;
    return this.write({ status: null, states: [], wakeAt: null, data: null });
  }

  protected encode(): RowValues | Promise<unknown> {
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
    return { status: entityStatusOf(state), states: statePathsOf(state), wakeAt: wakeTimeOf(state, this.unsent), data };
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
