import { isRecordObject } from '../lists.ts';
import type { TraceStore } from '../store/trace-store.ts';
import { RECORD_KIND_CODES } from '../system/read.ts';

const MAX_FOUND = 1_000;

/** Looks up single context fields in a trace. */
export class ContextFieldReader {
  readonly #trace: TraceStore;
  /** Caches the last lookup of each actor's context field, so that the next backward search can stop there. */
  readonly #found = new Map<string, { readonly index: number; readonly value: unknown }>();

  constructor(trace: TraceStore) {
    this.#trace = trace;
  }

  /** The value of a context field after a record. Avoids `systemAt`, which would parse a whole block of records. */
  read(index: number, field: string): unknown {
    const key = `${this.#trace.actor(index)} ${field}`;
    const value = this.#search(index, field, this.#found.get(key));
    if (this.#found.size >= MAX_FOUND) this.#found.clear();
    this.#found.set(key, { index, value });
    return value;
  }

  #search(index: number, field: string, last?: { readonly index: number; readonly value: unknown }): unknown {
    const trace = this.#trace;
    const { index: known, world: system } = trace.keyframe(index + 1);
    const actor = trace.number('actor', index);
    for (let at = index; at >= Math.max(known, trace.first); at--) {
      if (at === last?.index) return last.value;
      const kind = trace.number('actor', at) === actor ? trace.number('kind', at) : -1;
      if (
        kind !== RECORD_KIND_CODES.spawn &&
        (kind !== RECORD_KIND_CODES.transition || !trace.json(at).includes(`"${field}"`))
      )
        continue;
      const record = trace.peekRecord(at);
      if (record.type === 'spawn') return isRecordObject(record.context) ? record.context[field] : undefined;
      if (record.type === 'transition' && isRecordObject(record.changed) && field in record.changed)
        return record.changed[field];
    }
    return system[trace.node(index)]?.actors[trace.actor(index)]?.context[field];
  }
}
