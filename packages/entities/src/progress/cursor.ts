import * as v from 'valibot';
import { fingerprint } from '../values/ids.ts';
import { countSchema, textSchema } from '../values/schemas.ts';
import { applyChanges, type ProgressLog, positionOf } from './logs.ts';

// A `poll` asks for progress with a cursor.

export const positionsSchema = v.array(v.strictTuple([textSchema, countSchema, countSchema, countSchema, v.boolean()]));

export const cursorSchema = v.object({
  known: v.array(v.pipe(positionsSchema.item, v.readonly())),
  /** Whether the watcher wants the last reports of a promise that has ended. */
  wantsEndings: v.boolean(),
});
export type ProgressCursor = v.InferOutput<typeof cursorSchema>;

export const cursorOf = (logs: readonly ProgressLog[], wantsEndings = false): ProgressCursor => ({
  known: logs.map(positionOf),
  wantsEndings,
});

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
export function keptProgress({ known }: ProgressCursor, snapshot: RunningPromises | null | undefined): string {
  const runs = (snapshot?.status === 'active' && snapshot.runs?.map(([run]) => progressIdOf(run))) || [];
  const kept = known.flatMap(([attempt], from) => (runs.some((run) => attempt.startsWith(run)) ? from : []));
  return JSON.stringify(kept.map((from, index) => (from === index ? '' : { from })));
}

/** Pages get this in place of an id, which names its host. An attempt begins with that of its run. */
export const progressIdOf = (id: string): string => fingerprint(id).slice(0, 11);
