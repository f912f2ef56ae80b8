import type { TraceRecord } from '@synod/protocol';
import { formatStateValue } from '../chart/active.ts';
import type { SystemState } from '../system/state.ts';
import type { StringTable } from './string-table.ts';

/** Follows the state of each actor from record to record. */
export class ActorStateTracker {
  readonly #names: StringTable;
  readonly #last = new Map<string, number>();

  constructor(names: StringTable, base: SystemState) {
    this.#names = names;
    this.begin(base);
  }

  /** Resets all actors to their states in `base`. */
  begin(base: SystemState): void {
    this.#last.clear();
    const names = this.#names;
    for (const { actors } of Object.values(base))
      for (const { address, state } of Object.values(actors))
        this.#last.set(address, names.number(formatStateValue(state)));
  }

  /** The id of the actor's state after `record`; 0 if unknown. */
  after(record: TraceRecord, actor: string | undefined): number {
    if (actor === undefined) return 0;
    if (record.type !== 'transition' && record.type !== 'spawn') return this.#last.get(actor) ?? 0;
    const number = this.#names.number(formatStateValue(record.state));
    this.#last.set(actor, number);
    return number;
  }
}
