import { processWide } from '@synod/statechart/internal';
import type { AnyActorRef } from 'xstate';
import type { AttemptProgress, WithOthers } from '../progress/logs.ts';
import { entityInvalidError } from '../shared/errors.ts';

/** Reports the progress of one attempt. No function waits for a reader. Items and values travel as JSON. */
export interface ProgressReporter<TValue = unknown, TItem = unknown> {
  /** Adds to the text. Null and undefined add nothing. */
  readonly append: (text: string | null | undefined) => void;
  /** Adds an item. */
  readonly push: (item: TItem) => void;
  /** Replaces the value. */
  readonly set: (value: TValue) => void;
}

interface AttemptUpdate extends AttemptProgress {
  /** The part of `text` and `items` that this subscriber has not had before. */
  readonly added: Pick<AttemptProgress, 'text' | 'items'>;
}

/** The progress of an entity's promises, by their names in `actors`. */
export type EntityProgress = Readonly<Partial<Record<string, WithOthers<AttemptUpdate>>>>;

/** The property of a signal that has its reporter. All copies of Synod share it. */
export const REPORTER = Symbol.for('synod.progressReporter');

/** The property of an entity's actor system that reads its progress. */
export const PROGRESS_READER = Symbol.for('synod.progressReader');

/** The hosts of this process whose promises have taken a signal. Each logs a call of `progressOf` with another one. */
export const signalGivers = (): Set<{ noteOtherSignal(): void }> => processWide('progressHosts', () => new Set());

const ignore = (): void => {};

/**
 * Returns the reporter for the `signal` that the function of `fromPromise` or `fromSql` gets.
 * Progress reaches subscribers, and is not stored; see `reportedProgress`.
 * Outside an entity, the reporter does nothing.
 * @throws SynodError `ENTITY_INVALID`
 */
export function progressOf<TValue = unknown, TItem = unknown>(signal: AbortSignal): ProgressReporter<TValue, TItem> {
  if (typeof signal?.aborted !== 'boolean')
    throw entityInvalidError('argument of progressOf', 'pass the signal of fromPromise(async ({ signal }) => { … })');
  const reporter = (signal as { [REPORTER]?: ProgressReporter })[REPORTER];
  if (reporter) return reporter;
  for (const host of signalGivers()) host.noteOtherSignal();
  return { append: ignore, push: ignore, set: ignore };
}

type ReportedProgress = Readonly<Partial<Record<string, WithOthers<AttemptProgress>>>>;

/**
 * Gives an action a copy of what the entity's promises have reported so far, by their names in `actors`. It includes
 * those that the current step ends, so `assign` can keep their text. Outside an entity, the result is empty.
 * @example assign({ text: ({ self }) => reportedProgress(self).write?.text ?? '' })
 * @throws SynodError `ENTITY_INVALID`
 */
export function reportedProgress(self: Pick<AnyActorRef, 'system'>): ReportedProgress {
  if (typeof (self as AnyActorRef | undefined)?.send !== 'function')
    throw entityInvalidError('argument of reportedProgress', 'pass the self of assign(({ self }) => …)');
  return (self.system as { [PROGRESS_READER]?: () => ReportedProgress } | undefined)?.[PROGRESS_READER]?.() ?? {};
}
