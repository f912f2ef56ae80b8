import type { TraceRecord } from '@synod/protocol';
import { IN_DOUBT_NOTE } from '@synod/protocol/internal/trace';
import { formatStateValue } from '../chart/active.ts';
import { IMPORTANCE_LEVELS, type RecordImportance } from './block.ts';

/** Codes of the notes that repeat for each message, or each second. */
const REPEATED = new Set<string | undefined>(['DELAYED', 'DUPLICATED', IN_DOUBT_NOTE]);
const DETAILS = new Set<string>(['deliver', 'timer.set', 'timer.fired', 'timer.cancelled', 'durable']);

/** Classifies records by importance. Tracks each actor's state to detect state changes. */
export class ImportanceClassifier {
  readonly #states = new Map<string, string>();
  /** Actors with a fired timer whose event they have not processed yet. */
  readonly #fired = new Set<string>();

  classify(record: TraceRecord): number {
    return IMPORTANCE_LEVELS.indexOf(this.#of(record));
  }

  #of(record: TraceRecord): RecordImportance {
    if (record.type === 'send') return 'message';
    if (record.type === 'timer.fired') this.#fired.add(record.actor);
    if (record.type === 'receive') {
      const isOwn = this.#fired.delete(record.actor) || record.event.type.startsWith('xstate.');
      // An external event has no send record, so its receive record counts as the message.
      return record.from === undefined && !isOwn ? 'message' : 'detail';
    }
    if (DETAILS.has(record.type) || (record.type === 'note' && REPEATED.has(record.code))) return 'detail';
    if (record.type !== 'transition' && record.type !== 'spawn') return 'rare';
    const state = formatStateValue(record.state);
    const before = this.#states.get(record.actor);
    this.#states.set(record.actor, state);
    // If the previous state is unknown, the step does not count as a change.
    return record.type === 'spawn' || (before !== undefined && before !== state) ? 'rare' : 'detail';
  }
}
