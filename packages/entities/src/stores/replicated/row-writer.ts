import { firstStatePart } from '@synod/machines/internal/raft';
import { type Address, isSynodError } from '@synod/protocol';
import type { Clock } from '@synod/runtime';
import { FIRST_ROW_KEY, successor } from '../sorted/keys.ts';
import type { LayerRange } from './row-layers.ts';
import { AFTER_ROW_KEYS, type RowChunk, type RowTable, type RowTables } from './row-tables.ts';
import type { TableReplica } from './state.ts';

/** The pause after a failed write or request, in milliseconds. */
const RETRY_MS = 1_000;

/** The pause after a copy has failed on this node's disk. The leader compacts its log meanwhile. */
const COPY_RETRY_MS = 60_000;

/** How often a node that has a copy waits for the log, for 5 seconds each time. */
const CATCH_UP_ATTEMPTS = 24;

/**
 * How long the first chunk of a copy waits for the last snapshot's layers to reach the table, and how often it looks.
 */
const SETTLE_MS = 1_000;
const POLL_MS = 20;

export interface RowWriterParts {
  readonly replica: TableReplica;
  readonly tables: RowTables;
  readonly clock: Clock;
  fetchChunk(leader: Address, from: string): Promise<RowChunk>;
  failed(error: unknown): void;
}

/** The progress on the spare table. `next` is the key at which it continues. */
type SpareWork =
  | { readonly phase: 'clearing'; readonly next: string }
  | { readonly phase: 'empty' }
  | { readonly phase: 'copying'; readonly next: string; readonly layers: number };

const START_CLEARING: SpareWork = { phase: 'clearing', next: FIRST_ROW_KEY };

/**
 * Does all writes to a node's row tables, one at a time: it moves layers to the disk, copies the leader's table, and
 * deletes an outdated one. A table never gets ahead of the durable Raft snapshot, so a replay of the log after a crash
 * gives the same results.
 */
export class RowWriter {
  readonly #parts: RowWriterParts;
  /** The index of the last Raft snapshot that is known to be durable. */
  #durableIndex: number | undefined;
  /** The leader's snapshot that Raft has deferred, and how many entries this node had applied then. */
  #deferred: { readonly range: LayerRange; readonly lastApplied: number } | undefined;
  #spare = START_CLEARING;
  #copyAfter = Number.NEGATIVE_INFINITY;
  #isCatchingUp = false;
  #isBusy = false;
  #retry: { cancel(): void } | undefined;
  #isClosed = false;

  constructor(parts: RowWriterParts) {
    this.#parts = parts;
    parts.replica.actor.emitted$.subscribe((event) => {
      if (event.type === 'snapshotDeferred')
        this.#deferred = { range: event.part as LayerRange, lastApplied: parts.replica.context.lastApplied };
      else if (event.type !== 'snapshotTaken' && event.type !== 'snapshotInstalled') return;
      this.#durableIndex = event.index;
      if (!this.#isBusy) void this.#run();
    });
  }

  /** Whether this node is copying the leader's table, or the log entries that follow it. */
  get isBehind(): boolean {
    return this.#needsCopy || this.#isCatchingUp;
  }

  /** Reads a chunk for another node's copy. */
  async serveChunk(from: string): Promise<RowChunk> {
    const { replica, tables, clock } = this.#parts;
    const current = () => tables.select(replica.state.rows);
    tables.hold();
    for (let ms = 0; from === FIRST_ROW_KEY && ms < SETTLE_MS && current().layers < this.#savedLayers; ms += POLL_MS)
      await new Promise<void>((resolve) => clock.setTimer(resolve, POLL_MS));
    return current().table.chunkFrom(from);
  }

  /** The number of layers that were full when Raft took its last snapshot. */
  get #savedLayers(): number {
    return (firstStatePart(this.#parts.replica.context.snapshot) as LayerRange | undefined)?.open ?? 0;
  }

  get #needsCopy(): boolean {
    const { replica, tables } = this.#parts;
    return this.#deferred?.lastApplied === replica.context.lastApplied && !tables.has(this.#deferred.range);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#retry?.cancel();
    await this.#parts.tables.idle();
  }

  async #run(): Promise<void> {
    this.#isBusy = true;
    try {
      for (let step = this.#nextStep(); step; step = this.#nextStep()) await step;
      this.#isBusy = false;
    } catch (error) {
      if (this.#isClosed) return;
      // The system itself reports failures of the disk and the network.
      if (!isSynodError(error) || error.code === 'ACTOR_FORBIDDEN') this.#parts.failed(error);
      this.#retry = this.#parts.clock.setTimer(() => void this.#run(), RETRY_MS);
    }
  }

  /** Starts the most urgent step, if there is one. */
  #nextStep(): Promise<void> | undefined {
    const { replica, tables, clock } = this.#parts;
    const { lastIncludedIndex, leader } = replica.context;
    if (this.#isClosed || lastIncludedIndex !== this.#durableIndex) return undefined;
    const { rows } = replica.state;
    const { layers, spare } = tables.select(rows);
    const needsCopy = this.#needsCopy && clock.now() >= this.#copyAfter;
    if (spare.layers !== null && (spare.layers <= this.#savedLayers || needsCopy)) {
      this.#spare = START_CLEARING;
      return spare.write([], null);
    }
    if (layers < this.#savedLayers) return tables.moveLayer(rows);
    if (spare.layers !== null) return undefined;
    if (this.#spare.phase === 'copying' && !needsCopy) this.#spare = START_CLEARING;
    if (this.#spare.phase === 'clearing') return this.#clearBatch(spare, this.#spare.next);
    return needsCopy && leader ? this.#copyChunk(spare, leader) : undefined;
  }

  async #clearBatch(spare: RowTable, from: string): Promise<void> {
    const keys = spare.keysFrom(from);
    const deletions = keys.map((key) => [key, undefined] as const);
    await spare.write(deletions, null);
    const next = keys.at(-1);
    this.#spare = next === undefined ? { phase: 'empty' } : { phase: 'clearing', next };
  }

  /** Tables with the same number of layers are equal, so a copy can continue with another leader. */
  async #copyChunk(spare: RowTable, leader: Address): Promise<void> {
    const begun = this.#spare.phase === 'copying' ? this.#spare : undefined;
    const { layers, entries } = await this.#parts.fetchChunk(leader, begun?.next ?? FIRST_ROW_KEY);
    // The copy starts again if the leader's table has changed, or if the write fails.
    this.#spare = START_CLEARING;
    if (this.#isClosed || (begun && begun.layers !== layers)) return;
    const last = entries.at(-1);
    await spare.write(entries, last ? null : layers).catch((error: unknown) => {
      this.#copyAfter = this.#parts.clock.now() + COPY_RETRY_MS;
      throw error;
    });
    if (last) this.#spare = { phase: 'copying', next: successor(last[0]), layers };
    else void this.#catchUp(leader);
  }

  /** After a copy, asks for empty chunks until this node has caught up, so that the leader keeps its log. */
  async #catchUp(leader: Address): Promise<void> {
    const { replica, fetchChunk } = this.#parts;
    this.#deferred = undefined;
    this.#isCatchingUp = true;
    for (let attempt = 0; attempt < CATCH_UP_ATTEMPTS; attempt++) {
      const hasFailed = await replica.catchUp().catch(() => true);
      if (!hasFailed || this.#isClosed || this.#needsCopy) break;
      await fetchChunk(leader, AFTER_ROW_KEYS).catch(() => {});
    }
    this.#isCatchingUp = false;
  }
}
