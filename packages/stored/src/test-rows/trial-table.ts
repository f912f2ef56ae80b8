import { describeError } from '@synod/statechart/internal';
import { storedMachine } from '../stored-machine.ts';
import type { StoredChange, StoredRow } from '../types.ts';
import type { AnyTestOptions } from './types.ts';

/** A fault of the app's functions. Its message says what was seen, and what to change. */
export class Fault extends Error {}

/** The field that each write adds to the context. */
const PROBE = 'synodTest';

/** Values that a column or a mapper may change. The keys are sorted neither by their letters nor by their lengths. */
export const VALUES = {
  text: 'ß 漢 🦉 "a" \'b\' \\n \n ',
  numbers: [0, -1, 0.1, Number.MAX_SAFE_INTEGER],
  nothing: null,
  emptyObject: {},
  isSet: false,
  emptyList: [],
};

/** No job wakes a row of the test, and the column must still hold a real time. */
const YEAR_MS = 365 * 86_400_000;

/** The field `PROBE` of a loaded row. */
export const probeOf = (row: StoredRow | undefined): { write?: unknown; values?: unknown } | undefined =>
  Object(Object(row?.snapshot).context)[PROBE];

async function call<T>(what: string, work: () => T | PromiseLike<T>): Promise<T> {
  try {
    return await work();
  } catch (cause) {
    throw new Fault(`${what}: ${describeError(cause)}`, { cause });
  }
}

/** The app's table during a test. */
export class TrialTable {
  readonly options: AnyTestOptions;
  readonly #ids: unknown[] = [];
  #writes = 0;

  constructor(options: AnyTestOptions) {
    this.options = options;
  }

  /** Returns a row without a snapshot, and the revision that `create` would pass to `save`. */
  async newRow(): Promise<{ row: TrialRow; revision: unknown }> {
    const { newId = () => crypto.randomUUID() } = this.options;
    const id = await call('newId has thrown', newId);
    const row = new TrialRow(this, id, await this.#firstChange(id));
    const loaded = await row.load();
    if (Object(loaded?.snapshot).synod)
      throw new Fault('load has found a snapshot for a new id. It must select by the id, and newId must not repeat.');
    this.#ids.push(id);
    return { row, revision: loaded?.revision };
  }

  nextWrite(): number {
    return ++this.#writes;
  }

  async clear(): Promise<void> {
    for (const id of this.#ids) {
      // Some libraries throw for a row that is gone. The check of deletions has seen whether `remove` works.
      await call('remove has thrown', () => this.options.remove(id)).catch(() => {});
    }
  }

  /** What `create` gives to `save`. */
  async #firstChange(id: unknown): Promise<StoredChange> {
    const changes: StoredChange[] = [];
    const { machine, input } = this.options;
    const stored = storedMachine<typeof machine, unknown, unknown>({
      machine,
      // Nothing restores this snapshot.
      uncheckedShape: true,
      load: () => undefined,
      save: (_id, change) => changes.push(change) > 0,
    });
    await stored.create(id, input?.(id), { defer() {} });
    return changes[0] as StoredChange;
  }
}

/** One row of the test. Each write has a number in its snapshot, so a load shows which write the row has. */
export class TrialRow {
  readonly first: StoredChange;
  readonly #table: TrialTable;
  readonly #id: unknown;

  constructor(table: TrialTable, id: unknown, first: StoredChange) {
    this.#table = table;
    this.#id = id;
    this.first = first;
  }

  async load(): Promise<StoredRow | undefined> {
    const row = (await call('load has thrown', () => this.#table.options.load(this.#id))) ?? undefined;
    if (row !== undefined && (!('snapshot' in Object(row)) || row.revision === undefined))
      throw new Fault('load must return { snapshot, revision }, or undefined if there is no row.');
    return row;
  }

  /** Calls `save`, and returns the number of that write and the answer. */
  async save(revision: unknown): Promise<{ write: number; answer: boolean }> {
    const write = this.#table.nextWrite();
    const { snapshot, state } = this.first;
    const context = { ...snapshot.context, [PROBE]: { write, values: structuredClone(VALUES) } };
    const change: StoredChange = {
      ...this.first,
      ...(revision !== undefined && { before: state, event: undefined, emitted: [] }),
      snapshot: { ...snapshot, context },
      wakeAt: write % 2 === 0 ? null : Date.now() + YEAR_MS,
    };
    const what = `save has thrown for an ${revision === undefined ? 'insert' : 'update'}, instead of returning true or false`;
    const answer: unknown = await call(what, () => this.#table.options.save(this.#id, change, revision));
    if (typeof answer === 'boolean') return { write, answer };
    throw new Fault(`save has returned a value of the type ${typeof answer}. It must return true or false.`);
  }

  async remove(): Promise<void> {
    await call('remove has thrown', () => this.#table.options.remove(this.#id));
  }
}
