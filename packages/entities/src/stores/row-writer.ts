import { firstStatePart } from '@synod/machines/raft';
import { type Address, isSynodError } from '@synod/protocol';
import type { Clock } from '@synod/runtime';
import type { TableReplica } from './replicated-state.ts';
import { changesOfLayer, type LayerRange, NO_LAYERS } from './row-layers.ts';
import { FIRST_ROW_KEY, type RowChunk, type RowTable, type RowTables } from './row-tables.ts';

/** The pause after a failed write or request, in milliseconds. */
const RETRY_MS = 1_000;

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

  /** Whether this node cannot catch up without a copy of the leader's table. */
  get needsCopy(): boolean {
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
    const { replica, tables } = this.#parts;
    const { lastIncludedIndex, snapshot, leader } = replica.context;
    if (this.#isClosed || lastIncludedIndex !== this.#durableIndex) return undefined;
    const durable = (firstStatePart(snapshot) as LayerRange | undefined) ?? NO_LAYERS;
    const { rows } = replica.state;
    const { table, layers, spare } = tables.select(rows);
    const { needsCopy } = this;
    if (spare.layers !== null && (spare.layers <= durable.open || needsCopy)) {
      this.#spare = START_CLEARING;
      return spare.write([], null);
    }
    if (layers < durable.open && !tables.isHeld(rows)) return table.write(changesOfLayer(rows, layers), layers + 1);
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
    await spare.write(entries, last ? null : layers);
    if (last) this.#spare = { phase: 'copying', next: `${last[0]}\x01`, layers };
    else this.#deferred = undefined;
  }
}
