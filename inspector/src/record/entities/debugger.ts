import { actorOf, type TraceRecord } from '@synod/protocol';
import type { DebuggerQuery } from '../../model/system/one-entity.ts';
import { historyTest } from './history-test.ts';
import { LiveSteps } from './live-steps.ts';
import type { EntitySource } from './source.ts';
import { historyPage, historyRecord } from './stored-history.ts';

/** The number of most recently selected entities whose live steps are kept. */
const MAX_LIVE = 10;

/** A larger answer would not fit into a frame, and would end the connection. */
const MAX_ANSWER_BYTES = 4_000_000;

type Trace = { subscribe(next: (record: TraceRecord) => void): { unsubscribe(): void } };

const actorNameOf = (record: TraceRecord): string => ('actor' in record && record.actor ? actorOf(record.actor) : '');

/** Answers the queries about the steps of one entity. */
export class EntityDebugger {
  readonly #trace$: Trace;
  readonly #permitsHistory: boolean;
  readonly #live = new Map<string, LiveSteps>();

  constructor(trace$: Trace, permitsHistory: boolean) {
    this.#trace$ = trace$;
    this.#permitsHistory = permitsHistory;
  }

  /** Takes each record of the trace. */
  next(record: TraceRecord): void {
    if (this.#live.size === 0) return;
    try {
      this.#live.get(actorNameOf(record))?.next(record);
    } catch {
      // A getter in a context may throw, which must not reach the app. The next query starts the list again.
      this.#live.delete(actorNameOf(record));
    }
  }

  /** Call it when the trace is interrupted. */
  clear(): void {
    this.#live.clear();
  }

  async answer(source: EntitySource, query: DebuggerQuery): Promise<unknown> {
    const answer = await this.#read(source, query);
    if (Buffer.byteLength(JSON.stringify(answer)) > MAX_ANSWER_BYTES)
      throw new Error('The values are too large for the page. Read them with history().');
    return answer;
  }

  #read(source: EntitySource, query: DebuggerQuery): unknown {
    if (query.kind === 'history') return historyPage(source, query.id, query.before);
    if (query.kind === 'record') return historyRecord(source, query.id, query.sequence);
    if (query.kind === 'test') return historyTest(source, query.id, query.sequence);
    const steps = this.#follow(source, source.actorName(query.id));
    return query.kind === 'liveRecord' ? steps.record(query.sequence) : steps.page;
  }

  #follow(source: EntitySource, name: string): LiveSteps {
    const steps = this.#live.get(name) ?? new LiveSteps(source, this.#permitsHistory);
    const isNew = !this.#live.delete(name);
    this.#live.set(name, steps);
    // A new subscriber gets the current state of all running actors at once.
    if (isNew) this.#trace$.subscribe((record) => actorNameOf(record) === name && this.next(record)).unsubscribe();
    for (const oldest of this.#live.keys()) if (this.#live.size > MAX_LIVE) this.#live.delete(oldest);
    return steps;
  }
}
