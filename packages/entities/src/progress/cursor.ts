import * as v from 'valibot';
import { fingerprint } from '../values/ids.ts';
import { countSchema, textSchema } from '../values/schemas.ts';
import { packBytes, unpackBytes } from '../values/values.ts';
import { applyChanges, type ProgressLog, positionOf } from './logs.ts';

// A `poll` asks for progress with a cursor in its field `input`. Relays of 0.5.0 would drop a new field.
// An owner of 0.5.0 ignores the cursor, and its answer means that there is no progress.

export const positionsSchema = v.array(v.strictTuple([textSchema, countSchema, countSchema, countSchema, v.boolean()]));

const cursorSchema = v.object({
  known: positionsSchema,
  /** Whether the watcher wants the last reports of a promise that has ended. */
  wantsEndings: v.boolean(),
});
export type ProgressCursor = v.InferOutput<typeof cursorSchema>;

export const packCursor = (logs: readonly ProgressLog[], wantsEndings = false): Uint8Array =>
  packBytes({ known: logs.map(positionOf), wantsEndings });

export const unpackCursor = (bytes: Uint8Array): ProgressCursor => v.parse(cursorSchema, unpackBytes(bytes));

/** Applies the answer to a poll whose cursor had `logs`. Returns `logs` itself if nothing has changed. */
export function progressAfter(
  logs: readonly ProgressLog[],
  answer: { readonly progress?: string },
): readonly ProgressLog[] {
  const next = applyChanges(logs, JSON.parse(answer.progress ?? '[]'));
  return next.length === logs.length && next.every((log, index) => log === logs[index]) ? logs : next;
}

interface RunningPromises {
  readonly status: string;
  readonly runs?: readonly (readonly [run: string, actor: string])[] | undefined;
}

/** Answers a cursor without the owner. The watcher keeps what it has of the promises that a snapshot still runs. */
export function keptProgress(cursor: Uint8Array, snapshot: RunningPromises | null | undefined): string {
  const runs = (snapshot?.status === 'active' && snapshot.runs?.map(([run]) => progressIdOf(run))) || [];
  const { known } = unpackCursor(cursor);
  const kept = known.flatMap(([attempt], from) => (runs.some((run) => attempt.startsWith(run)) ? from : []));
  return JSON.stringify(kept.map((from, index) => (from === index ? '' : { from })));
}

/** Pages get this in place of an id, which names its host. An attempt begins with that of its run. */
export const progressIdOf = (id: string): string => fingerprint(id).slice(0, 11);
