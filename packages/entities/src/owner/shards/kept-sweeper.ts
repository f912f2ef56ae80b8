import type { Timer } from '@synod/runtime';
import { describeError } from '@synod/statechart/internal';
import type { DueRow } from '../../contract/store.ts';
import { KEEP_MS, keptRows, MAX_KEPT } from '../../row/kept.ts';
import { KEPT_FROM, stateIfReadable } from '../../row/state.ts';
import { eventTypeOf } from '../../row/waiting.ts';
import { groupOfKeptRow } from '../../values/ids.ts';
import type { OwnerContext } from '../context.ts';

/** The time until a sweep after a change, and between sweeps while any message is kept. In milliseconds. */
const SOON_MS = 60_000;
const LATER_MS = 3_600_000;

/** Deletes the kept messages of this instance's shards that are too old or too many. */
export class KeptSweeper {
  readonly #context: OwnerContext;
  readonly #tokens: ReadonlyMap<number, number>;
  #next: { readonly timer: Timer; readonly ms: number } | undefined;

  constructor(context: OwnerContext, tokens: ReadonlyMap<number, number>) {
    this.#context = context;
    this.#tokens = tokens;
  }

  schedule(ms = SOON_MS): void {
    if (this.#tokens.size === 0 || (this.#next && this.#next.ms <= ms)) return;
    const failed = (error: unknown) => {
      if (this.#tokens.size > 0) this.#context.warn('ENTITY_STORE_UNAVAILABLE', describeError(error));
      this.schedule();
    };
    this.cancel();
    this.#next = { ms, timer: this.#context.clock.setTimer(() => this.#sweep().catch(failed), ms) };
  }

  cancel(): void {
    this.#next = void this.#next?.timer.cancel();
  }

  async #sweep(): Promise<void> {
    const { table, shards, wallTime } = this.#context;
    const groups = new Map<string, DueRow[]>();
    this.#next = undefined;
    for await (const page of keptRows(table, shards)) {
      const outdated: DueRow[] = [];
      for (const row of page) {
        const group = groups.get(groupOfKeptRow(row.id)) ?? [];
        groups.set(groupOfKeptRow(row.id), group);
        if (row.wakeAt - KEPT_FROM + KEEP_MS <= wallTime()) outdated.push(row);
        else if (group.push(row) > MAX_KEPT) outdated.push(group.shift() as DueRow);
      }
      await Promise.all(outdated.map((row) => this.#delete(row)));
    }
    if (groups.size > 0) this.schedule(LATER_MS);
  }

  async #delete({ id, shard, revision }: DueRow): Promise<void> {
    const { table, name, warn } = this.#context;
    const token = this.#tokens.get(shard);
    if (token === undefined) return;
    const { message, from } = stateIfReadable(await table.load(id))?.kept ?? {};
    const take = () => ({
      id,
      shard,
      token,
      revision: revision + 1,
      status: null,
      states: [],
      wakeAt: null,
      data: null,
    });
    if (!(await new Promise((committed, failed) => table.write({ id, take, committed, failed })))) return;
    const route = message
      ? `"${eventTypeOf(message)}" from ${name}/${from} to ${message.name}/${message.id}`
      : `of "${name}"`;
    const text = `A kept message ${route} was deleted, because it was 30 days old or ${MAX_KEPT} of its type are newer.`;
    warn('ENTITY_MESSAGE_EXPIRED', text);
  }
}
