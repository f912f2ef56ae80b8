import type { PendingWrite } from '../../batched-table.ts';
import { storeUnavailableError } from '../../errors.ts';
import { isFullError } from '../../full-disk.ts';
import type { EntityRow, EntityWrite } from '../../store.ts';
import type { EntityHost } from '../context.ts';
import type { RowLocation } from './side-rows.ts';

/** The part of a write that depends on the entity. */
export interface RowValues extends Pick<EntityWrite, 'status' | 'states' | 'wakeAt' | 'data'> {
  readonly details?: EntityWrite['details'] | undefined;
  readonly history?: EntityWrite['history'] | undefined;
  /** Whether a further write has the rest of the changes. */
  readonly isPartial?: boolean;
}

const STORED = Promise.resolve();

const outdated = () =>
  storeUnavailableError('another instance has taken the entity over, or the store has lost a write.');

/**
 * Orders the writes of one row, and fences those of unknown outcome. A failed write ends it: the failure is reported
 * once, and its pending writes never settle.
 */
export abstract class FencedRow implements PendingWrite {
  readonly id: string;
  readonly location: RowLocation;
  readonly host: EntityHost;
  /** Resolves when all changes so far are stored. */
  stored = STORED;
  isClosed = false;
  /** The clock time at which the store last had this copy's revision. */
  confirmedAt = -Infinity;
  /** The stored columns. */
  wakeAt: number | null = null;
  details: EntityWrite['details'];
  readonly #onFailure: (error: unknown) => void;
  #needsFence: boolean;
  #revision = 0;
  #writing: EntityWrite | undefined;
  /** The values of the next write, if they do not come from `encode`. */
  #given: RowValues | undefined;
  /** The resolve functions of the next write and of the write in progress. */
  #resolveNext: (() => void) | undefined;
  #resolveCurrent: (() => void) | undefined;

  /** `needsFence`: an earlier copy of the row was closed while `isInDoubt`, under the same token. */
  constructor(host: EntityHost, location: RowLocation, needsFence: boolean, onFailure: (error: unknown) => void) {
    this.host = host;
    this.id = location.id;
    this.location = location;
    this.#needsFence = needsFence;
    this.#onFailure = onFailure;
  }

  get isStored(): boolean {
    return !this.#resolveNext && !this.#resolveCurrent;
  }

  /** Whether a write may still take effect. */
  get isInDoubt(): boolean {
    return this.#needsFence || this.#writing !== undefined;
  }

  get exists(): boolean {
    return this.#revision > 0;
  }

  /** Returns the values to write, or a promise after which to ask again. */
  protected abstract encode(): RowValues | Promise<unknown>;

  /**
   * Loads the row. After a write of unknown outcome, it stores the row again at the next revision, or `blank()` if
   * there is none. That write can then no longer take effect. If it already has, it is now known to be durable.
   */
  protected async read(
    blank: () => RowValues,
    skipsFence: boolean,
  ): Promise<(RowValues & Pick<EntityRow, 'data' | 'revision'>) | undefined> {
    const row = await this.host.context.table.load(this.id);
    this.#revision = row?.revision ?? 0;
    this.wakeAt = row?.wakeAt ?? null;
    this.details = row?.details;
    if (!this.#needsFence || skipsFence) return row;
    // A store may return a Buffer, which no transport accepts.
    const values = row ? { ...row, data: new Uint8Array(row.data) } : blank();
    await this.write(values);
    return { ...values, data: values.data as Uint8Array, revision: this.#revision };
  }

  /** Rejects if the store has another revision. An answer that stores nothing needs this check, since no commit fences it. */
  async verify(): Promise<void> {
    const least = this.#revision;
    const revision = (await this.host.context.table.load(this.id))?.revision ?? 0;
    this.confirmedAt = this.host.context.clock.now();
    if (revision >= least) return this.verifyReached(revision);
    this.host.revalidate();
    throw outdated();
  }

  /** Waits for the pending writes. Rejects if this copy then lacks a revision that the store has reported. */
  async verifyReached(revision: number): Promise<void> {
    await this.stored;
    // An expired row may have been deleted since the report.
    if (revision > this.#revision && (this.exists || (await this.host.context.table.load(this.id)))) throw outdated();
  }

  protected write(values?: RowValues): Promise<void> {
    this.#given = values;
    if (this.#resolveNext) return this.stored;
    this.stored = new Promise((resolve) => {
      this.#resolveNext = resolve;
    });
    if (!this.#resolveCurrent) this.host.context.table.write(this);
    return this.stored;
  }

  take(): EntityWrite | undefined {
    if (this.isClosed) return undefined;
    const values = this.#given ?? this.encode();
    if (values instanceof Promise) {
      values.then(
        () => this.host.context.table.write(this),
        (error: unknown) => this.failed(error),
      );
      return undefined;
    }
    const { id, shard, token } = this.location;
    const { status, states, wakeAt, data, details, history, isPartial } = values;
    if (!isPartial) {
      this.#resolveCurrent = this.#resolveNext;
      this.#resolveNext = this.#given = undefined;
    }
    const revision = this.#revision + 1;
    this.#writing = details
      ? { id, shard, token, revision, status, states, wakeAt, data, details }
      : { id, shard, token, revision, status, states, wakeAt, data };
    if (history) Object.assign(this.#writing, { history });
    return this.#writing;
  }

  committed(isStored: boolean): void {
    const { revision, wakeAt, data, details } = this.#writing as EntityWrite;
    this.#writing = undefined;
    if (!isStored || this.isClosed) return this.failed(outdated());
    this.#needsFence = false;
    this.confirmedAt = this.host.context.clock.now();
    this.#revision = data ? revision : 0;
    this.wakeAt = wakeAt;
    this.details = details;
    if (wakeAt) this.host.wakeBy(wakeAt);
    this.#resolveCurrent?.();
    this.#resolveCurrent = undefined;
    if (this.#resolveNext) this.host.context.table.write(this);
    else this.stored = STORED;
  }

  failed(error: unknown): void {
    if (isFullError(error)) this.#writing = undefined;
    if (!this.isClosed) this.#onFailure(error);
  }
}
