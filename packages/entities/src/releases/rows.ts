// The rows of 0.3.0. Its owners read only format 1, so they refuse a row with pages instead of losing its messages.
// They keep the optional fields that they do not know, but do not update them.
// They delete an entity without its history.

/**
 * Whether the times or the kept answers that were written at `revision` still hold.
 * An owner of 0.3.0 may have taken steps since.
 */
export const stillHolds = (revision: number | undefined, row: { readonly revision: number }): boolean =>
  (revision ?? row.revision) === row.revision;

/**
 * An owner of 0.3.0 records no revision for a caller, and keeps no answers.
 * A repeated request then gets the current snapshot.
 */
export const hasKeptAnswers = (caller: { readonly revision?: number }): boolean => caller.revision !== undefined;

/** The messages of 0.3.0 have no revision. */
export const withRevisions = <Message>(row: { outbox: readonly Message[]; actor: unknown; revision: number }) =>
  row.outbox.map((message) => ({ revision: row.actor ? row.revision : 0, ...message }));
