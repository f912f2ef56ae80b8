import type { Storage } from '@synod/runtime';
import type { internalsOf } from '@synod/runtime/internal/hosting';
import { describeError } from '@synod/statechart/internal';
import { pack, unpack } from '../codec.ts';
import { backOffMs, type Scheduler, type Timer } from '../scheduler.ts';

type Table = ReturnType<NonNullable<Storage['table']>>;
type Runtime = ReturnType<typeof internalsOf>['host'];

/** Changes for which no effect waits join the next write, or get their own after this many milliseconds. */
const UNFORCED_MS = 10;

/** Changes that are written atomically, and the effects that wait for them. */
export class Write {
  readonly changes = new Map<string, unknown>();
  isDue = false;
  #effects: (() => void)[] | undefined = [];
  readonly #timer: Timer;
  readonly #onDue: () => void;

  constructor(scheduler: Scheduler, onDue: () => void) {
    this.#timer = scheduler.after(UNFORCED_MS, () => this.force());
    this.#onDue = onDue;
  }

  /** Effects run in the order of the calls. */
  whenDurable(effect: () => void): void {
    this.force();
    if (this.#effects) this.#effects.push(effect);
    else effect();
  }

  release(): void {
    this.changes.clear();
    for (const effect of this.#effects ?? []) effect();
    this.#effects = undefined;
  }

  force(): void {
    if (this.isDue) return;
    this.isDue = true;
    this.#timer.cancel();
    this.#onDue();
  }
}

/**
 * A table whose changes are readable at once, and become durable in order.
 * The changes of one synchronous run are atomic.
 * A failed write is repeated, so a broken disk only looks slow to the charts.
 */
export class Journal {
  /** Set while writes fail. */
  failure: { readonly error: unknown } | undefined;
  readonly #table: Table;
  readonly #runtime: Runtime;
  readonly #scheduler: Scheduler;
  #next: Write | undefined;
  #current: Write | undefined;
  readonly #watchers = new Set<() => void>();

  constructor(table: Table, runtime: Runtime, scheduler: Scheduler) {
    this.#table = table;
    this.#runtime = runtime;
    this.#scheduler = scheduler;
    scheduler.signal.addEventListener('abort', () => {
      for (const watcher of this.#watchers) watcher();
    });
  }

  /** The write after which all changes so far are durable. */
  get latest(): Write | undefined {
    return this.#next ?? this.#current;
  }

  /** Throws while the storage has failed. */
  get<T>(key: string): T | undefined {
    if (this.#next?.changes.has(key)) return this.#next.changes.get(key) as T;
    if (this.#current?.changes.has(key)) return this.#current.changes.get(key) as T;
    try {
      const bytes = this.#table.reader().get(key);
      return bytes && (unpack(bytes) as T);
    } catch (error) {
      // Another user of the storage may have seen it fail, and only `read` reopens it.
      this.#table.read(() => {}).catch(() => {});
      throw error;
    }
  }

  /** Lists keys on the disk, which may lack the latest changes. */
  keys(prefix: string, from: string, limit: number): Promise<string[]> {
    return this.#table.read((reader) => reader.keys(prefix, from, limit));
  }

  /** `undefined` deletes the key. The caller must not change the value afterwards. */
  set(key: string, value: unknown): void {
    this.#next ??= new Write(this.#scheduler, () => {
      if (!this.#current) this.#runtime.later(() => void this.#writeAll());
    });
    this.#next.changes.set(key, value);
  }

  whenDurable(effect: () => void): void {
    if (this.latest) this.latest.whenDurable(effect);
    else effect();
  }

  /** Resolves when all changes so far are durable, a write has failed, or the host has stopped. */
  settled(): Promise<void> {
    return new Promise((resolve) => {
      if (this.failure || this.#scheduler.isStopped) return resolve();
      const done = () => {
        this.#watchers.delete(done);
        resolve();
      };
      this.#watchers.add(done);
      this.whenDurable(done);
    });
  }

  async #writeAll(): Promise<void> {
    while (this.#next?.isDue && !this.#scheduler.isStopped) {
      const write = this.#next;
      [this.#current, this.#next] = [write, undefined];
      await this.#write(write);
      if (this.#scheduler.isStopped) return;
      write.release();
      this.#current = undefined;
    }
  }

  async #write({ changes }: Write): Promise<void> {
    const packed = Array.from(changes, ([key, value]) => [key, value === undefined ? value : pack(value)] as const);
    for (let failures = 0; ; failures++) {
      try {
        if (failures > 0) await this.#table.read(() => {});
        await this.#table.write(packed);
        this.failure = undefined;
        return;
      } catch (error) {
        if (this.#scheduler.isStopped) return;
        this.failure = { error };
        for (const watcher of this.#watchers) watcher();
        const text = `Transactions wait until the storage works again: ${describeError(error)}`;
        this.#runtime.warn('TRANSACTION_STORAGE_FAILED', text, error);
        await this.#scheduler.sleep(backOffMs(failures));
      }
    }
  }
}
