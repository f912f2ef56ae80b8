import { describeError } from '@synod/statechart/internal';
import { type ProgressReporter, REPORTER, signalGivers } from '../api/progress.ts';
import { ProgressBuffer } from '../progress/buffer.ts';
import { progressIdOf } from '../progress/cursor.ts';
import { attemptOf, progressByName } from '../progress/logs.ts';
import type { EntityState } from '../row/state.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { attached } from '../shared/attached.ts';
import { entityInvalidError } from '../shared/errors.ts';

/** The most bytes of progress of one entity, and of all kinds of a system. The first must fit into one message. */
const MAX_ENTITY_BYTES = 1_000_000;
const MAX_HOST_BYTES = 64_000_000;

const usageOn = attached('progressBytes', () => ({ bytes: 0 }));

interface ProgressServer {
  readonly context: EntitySettings;
  serves(shard: number): boolean;
  nextId(): string;
  progressed(rowId: string): void;
}

/** One attempt of a promise. */
export interface ProgressSource {
  readonly rowId: string;
  readonly shard: number;
  /** The id of its `RunRecord`. */
  readonly run: string;
  describe(): { readonly name: string; readonly id: string };
  hasEnded(): boolean;
}

interface RowProgress {
  readonly shard: number;
  /** By the id of the run. */
  readonly buffers: Map<string, ProgressBuffer>;
  bytes: number;
}

function jsonOf(method: string, value: unknown): string {
  try {
    const json = JSON.stringify(value);
    if (json === undefined) throw new Error(`its type is ${typeof value}`);
    return json;
  } catch (error) {
    throw entityInvalidError(`argument of progress.${method} (${describeError(error)})`, 'pass a JSON value');
  }
}

/** The progress of a host's entities. It lies outside them, because a call can go on while its entity is reloaded. */
export class HostProgress {
  readonly #server: ProgressServer;
  readonly #usage: { bytes: number };
  readonly #rows = new Map<string, RowProgress>();

  constructor(server: ProgressServer) {
    this.#server = server;
    this.#usage = usageOn(server.context.system);
  }

  buffersOf(rowId: string): ProgressBuffer[] {
    return [...(this.#rows.get(rowId)?.buffers.values() ?? [])];
  }

  /** A copy of the progress of the promises that a state runs. That state need not be stored yet. */
  reportedIn(rowId: string, { runs = [] }: EntityState) {
    const logs = runs.flatMap(({ id }) => this.#rows.get(rowId)?.buffers.get(id)?.log ?? []);
    return progressByName(logs, (log) => structuredClone(attemptOf(log)));
  }

  /** Makes `progressOf(signal)` report for an attempt. */
  attach(signal: AbortSignal, source: ProgressSource): void {
    let buffer: ProgressBuffer | undefined;
    const report = (method: keyof ProgressReporter, value: unknown) => {
      if (signal.aborted || source.hasEnded() || !this.#server.serves(source.shard)) return;
      if (method === 'append' && typeof value !== 'string')
        throw entityInvalidError(`argument of progress.append (its type is ${typeof value})`, 'pass a string');
      const text = method === 'append' ? (value as string) : jsonOf(method, value);
      buffer ??= this.#open(source);
      if (buffer !== this.#rows.get(source.rowId)?.buffers.get(source.run)) return;
      buffer[method](text);
      this.#server.progressed(source.rowId);
    };
    const reporter: ProgressReporter = {
      append: (text) => report('append', text ?? ''),
      push: (item) => report('push', item),
      set: (value) => report('set', value),
    };
    Object.defineProperty(signal, REPORTER, { value: reporter });
    signalGivers().add(this);
  }

  noteOtherSignal(): void {
    this.#server.context.warn(
      'ENTITY_INVALID',
      "progressOf has got a signal that is not that of an entity's promise, so its reports do nothing; pass the promise's own signal, and not one from AbortSignal.any.",
    );
  }

  close(): void {
    signalGivers().delete(this);
  }

  /** Call it before each attempt. */
  restart(rowId: string, run: string): void {
    if (this.#drop(rowId, run)) this.#server.progressed(rowId);
  }

  /** Drops the progress of the promises that a stored state no longer has. If there are any, returns all as it was. */
  follow(rowId: string, state: EntityState): ProgressBuffer[] | undefined {
    const row = this.#rows.get(rowId);
    if (!row) return undefined;
    const before = [...row.buffers.values()];
    const running = new Set(state.actor && state.error === null ? state.runs?.map(({ id }) => id) : []);
    for (const run of row.buffers.keys()) if (!running.has(run)) this.#drop(rowId, run);
    return row.buffers.size < before.length ? before : undefined;
  }

  /** Goes on counting the result of `follow`, which a watcher has yet to read. Returns the function that ends this. */
  retain(rowId: string, buffers: readonly ProgressBuffer[]): () => void {
    const bytes = buffers.reduce((sum, each) => sum + each.bytes, 0) - (this.#rows.get(rowId)?.bytes ?? 0);
    this.#usage.bytes += bytes;
    return () => {
      this.#usage.bytes -= bytes;
    };
  }

  /** Call it when shards have left. */
  dropUnserved(): void {
    for (const [rowId, { shard, buffers }] of this.#rows)
      if (!this.#server.serves(shard)) for (const run of buffers.keys()) this.#drop(rowId, run);
  }

  #open({ rowId, shard, run, describe }: ProgressSource): ProgressBuffer {
    const row = this.#rows.get(rowId) ?? { shard, buffers: new Map(), bytes: 0 };
    const identity = { ...describe(), attempt: progressIdOf(run) + progressIdOf(this.#server.nextId()) };
    const buffer = new ProgressBuffer(identity, (bytes) => this.#reserve(row, identity.name, bytes));
    row.buffers.set(run, buffer);
    this.#rows.set(rowId, row);
    return buffer;
  }

  #reserve(row: RowProgress, promise: string, bytes: number): boolean {
    const fitsEntity = row.bytes + bytes <= MAX_ENTITY_BYTES;
    if (fitsEntity && this.#usage.bytes + bytes <= MAX_HOST_BYTES) {
      row.bytes += bytes;
      this.#usage.bytes += bytes;
      return true;
    }
    const { warn, name } = this.#server.context;
    const limit = fitsEntity ? `${MAX_HOST_BYTES} bytes for a host` : `${MAX_ENTITY_BYTES} bytes for an entity`;
    const text = `The progress of a promise "${promise}" of the entities "${name}" is cut at the limit of ${limit}.`;
    warn('ENTITY_PROGRESS_TRUNCATED', text);
    return false;
  }

  #drop(rowId: string, run: string): boolean {
    const row = this.#rows.get(rowId);
    const buffer = row?.buffers.get(run);
    if (!row || !buffer) return false;
    row.bytes -= buffer.bytes;
    this.#usage.bytes -= buffer.bytes;
    row.buffers.delete(run);
    if (row.buffers.size === 0) this.#rows.delete(rowId);
    return true;
  }
}
