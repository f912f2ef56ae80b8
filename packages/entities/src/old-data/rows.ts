import type { EntityWrite } from '../contract/store.ts';
import { unpackBytes } from '../values/values.ts';

// Converts the rows of 0.3.0 to 0.8.0, which have the formats 1 to 6.
//
// Those releases ran beside each other. An owner kept the fields that it did not know, but did not update them. So each
// later field was stored with the revision, or the deletion, for which it held.

export const LAST_OLD_FORMAT = 6;

/** The fields that an old row has in another form than today's. All others are the same. */
interface OldRow {
  readonly revision: number;
  readonly actor: unknown;
  readonly deletedAt?: number;
  /** The messages and the callers of 0.3.0 have no revision. */
  readonly outbox: readonly object[];
  readonly callers: readonly { readonly revision?: number; readonly at: number }[];
  readonly forgottenAt: number;
  readonly failures?: readonly { readonly id: string; readonly since?: number }[];
  readonly runs?: unknown;
  readonly runsRevision?: number;
  readonly loops?: readonly { readonly id: string; readonly actor: string }[];
  readonly loopsRevision?: number;
  readonly dropped?: unknown;
  readonly droppedAfter?: number;
  readonly updatedAt?: number;
  readonly enteredAt?: unknown;
  readonly creation?: readonly [at: number, deletedAt: number];
  readonly timedRevision?: number;
  readonly errorCause?: { readonly revision: number; readonly text: string };
  readonly answers?: { readonly revision: number; readonly patches: unknown };
}

/**
 * An old row does not say what has followed its last failure. That gets the mark, unless the row shows a later request.
 * The path of its promise stands in for the name of the actor, which only a loop has stored.
 */
function markedFailures({ failures, callers, forgottenAt, revision, loops }: OldRow) {
  const last = failures?.at(-1);
  if (!failures || !last) return failures;
  const { id, since = Infinity } = last;
  if (forgottenAt > since || callers.some((caller) => caller.revision === revision || caller.at > since))
    return failures;
  return failures.with(-1, Object.assign({ markedActor: loops?.find((loop) => loop.id === id)?.actor ?? id }, last));
}

/** Returns the content of an old row in today's form, apart from its `format`. It throws for a damaged row. */
export function upgradeRow(old: object): { readonly createdAt?: number } {
  const { runs, runsRevision, loops, loopsRevision, dropped, droppedAfter, ...others } = old as OldRow;
  const { updatedAt, enteredAt, creation, timedRevision, errorCause, answers, ...row } = others;
  const { revision, actor, deletedAt } = row;
  const holds = (storedAt = revision) => storedAt === revision;
  const upgraded = {
    outbox: row.outbox.map((message) => ({ revision: actor ? revision : 0, ...message })),
    // No instance of an old release repeats a request any more.
    callers: row.callers.filter((caller) => caller.revision !== undefined),
    failures: markedFailures(old as OldRow),
    runs: holds(runsRevision) ? runs : undefined,
    loops: holds(loopsRevision) ? loops : undefined,
    dropped: actor && droppedAfter === deletedAt ? dropped : undefined,
    ...(holds(timedRevision) && { updatedAt, enteredAt }),
    createdAt: holds(timedRevision) && creation?.[1] === (deletedAt ?? 0) ? creation[0] : undefined,
    errorCause: errorCause?.revision === revision ? errorCause.text : undefined,
    answers: answers?.revision === revision ? answers.patches : undefined,
  };
  return {
    ...row,
    ...Object.fromEntries(Object.entries(upgraded).filter(([, value]) => value !== undefined)),
  } as object;
}

/** Begins the name of the field with the time of creation, in all formats. */
const CREATION_FIELD = Buffer.from('creat');

/** Copies the time of creation from a row's data, if its details lack it. Releases up to 0.5.0 left it out. */
export function withCreationTime<Row extends Pick<EntityWrite, 'data' | 'details'>>(row: Row): Row {
  const { data, details } = row;
  if (!data || !details || details.createdAt !== undefined) return row;
  // The search is much faster than decoding.
  if (!Buffer.from(data.buffer, data.byteOffset, data.length).includes(CREATION_FIELD)) return row;
  try {
    const content = unpackBytes(data) as { readonly format: number; readonly createdAt?: number };
    const { createdAt } = content.format > LAST_OLD_FORMAT ? content : upgradeRow(content);
    return createdAt === undefined ? row : { ...row, details: { ...details, createdAt } };
  } catch {
    // The owner reports the damage when it loads the row.
    return row;
  }
}
