import type { AnyStateMachine } from 'xstate';
import type { Callable } from '../code/source.ts';
import type { FieldChange } from '../summary/actions.ts';
import { Reference } from '../summary/reference.ts';
import { internFunction } from '../values/refs.ts';
import { addOverhead, OVERHEAD } from './work.ts';

/** A change of a context field by an action or actor that was not run. */
export interface SkippedChange extends FieldChange {
  readonly machine: AnyStateMachine;
  readonly name: string;
  readonly code: Callable;
  count: number;
}

export function countChange(all: SkippedChange[], change: Omit<SkippedChange, 'count'>): void {
  const parts = ['machine', 'name', 'field', 'key', 'isLive'] as const;
  const known = all.find((each) => parts.every((part) => each[part] === change[part]));
  if (known) known.count++;
  else all.push({ ...change, count: 1 });
}

/** The values that one question may read on average. The app's own code rarely needs more. */
const USUAL_READS = 200;

/** Counts the values that a question about skipped code reads as work. */
export function withCountedReads<T>(ask: () => T): T {
  const { reads } = Reference;
  const answer = ask();
  addOverhead(OVERHEAD.read * (Reference.reads - reads));
  return answer;
}

/**
 * Asks one question about skipped code in step after step. Code that leads into a large library can make each answer
 * cost as much as a thousand steps, so the question is then asked less often.
 */
export class RepeatedQuestion {
  readonly #pauses = new Map<Callable, number>();

  /** Returns undefined if it has not asked. */
  about<T>(code: Callable, ask: () => T): T | undefined {
    const key = internFunction(code);
    const { reads } = Reference;
    const pause = this.#pauses.get(key) ?? 0;
    const answer = pause === 0 ? ask() : undefined;
    this.#pauses.set(key, pause === 0 ? Math.floor((Reference.reads - reads) / USUAL_READS) : pause - 1);
    return answer;
  }
}
