import type { ActorRecord } from '@synod/statechart/internal/host';
import { firstTimerOf } from './unfinished.ts';
import type { EntityView } from './view.ts';

/**
 * Returns a stored record with a note of the timers that its `view` has gained or brought forward. The record still
 * fits the machine that has stored it. Undefined if those timers are on time without a new note.
 */
export function withGainedTimers(
  stored: ActorRecord,
  { actor, gainedStarts = [] }: EntityView,
): ActorRecord | undefined {
  const dueAt = firstTimerOf({ actor });
  const isNoted = ([id]: (typeof gainedStarts)[number]) => stored.gained?.starts.some(([noted]) => noted === id);
  if (dueAt >= firstTimerOf({ actor: stored }) && gainedStarts.every(isNoted)) return undefined;
  return { ...stored, gained: { dueAt, starts: gainedStarts } };
}
