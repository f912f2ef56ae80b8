import type { Timer } from '@synod/runtime';
import type { OwnerContext } from '../context.ts';

/** How long the entities of one scan are counted, and when an unchanged count is logged again. In milliseconds. */
const GATHER_MS = 10_000;
const REPEAT_MS = 3_600_000;

/** Each scan for due rows finds the same parked entities again, so the log gets one line for all of them. */
export class UnfitTally {
  readonly #context: OwnerContext;
  readonly #rowIds = new Set<string>();
  #logged = { count: 0, at: -Infinity };
  #timer: Timer | undefined;

  constructor(context: OwnerContext) {
    this.#context = context;
  }

  /** Call it for a due entity that still does not fit the machine. */
  add(rowId: string, label: string): void {
    this.#rowIds.add(rowId);
    this.#timer ??= this.#context.clock.setTimer(() => this.#log(label), GATHER_MS);
  }

  cancel(): void {
    this.#timer = void this.#timer?.cancel();
    this.#rowIds.clear();
  }

  #log(example: string): void {
    const { clock, name, warn } = this.#context;
    const count = this.#rowIds.size;
    const at = clock.now();
    this.cancel();
    if (count === this.#logged.count && at < this.#logged.at + REPEAT_MS - GATHER_MS) return;
    this.#logged = { count, at };
    warn(
      'SNAPSHOT_MISMATCH',
      `${count} of the parked entities "${name}" on this host are due, but still do not fit the machine, such as ${example}. Its snapshot has the reason; correct the machine or the option migrate.`,
    );
  }
}
