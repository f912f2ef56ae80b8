// The progress of promises, and its increments. Owners, handlers and pages share this format.

/** The progress of one attempt of a promise. */
export interface AttemptProgress<TValue = unknown, TItem = unknown> {
  /** The id of the promise's actor. Within a child machine, it begins with the child's id and a slash. */
  readonly id: string;
  /** Differs for each attempt. */
  readonly attempt: string;
  /** The texts of `append`, joined. */
  readonly text: string;
  /** The items of `push`. */
  readonly items: readonly TItem[];
  /** The latest value of `set`. */
  readonly value: TValue | undefined;
  /** True if a report was dropped at a limit. */
  readonly truncated: boolean;
}

/** `others` has the further promises that run under the same name. */
export type WithOthers<TAttempt> = TAttempt & { readonly others: readonly TAttempt[] };

export interface ProgressLog extends AttemptProgress {
  /** The promise's name in `actors`. */
  readonly name: string;
  /** The number of calls of `set`. */
  readonly sets: number;
}

/** How much of one log a reader has. */
export type ProgressPosition = readonly [
  attempt: string,
  characters: number,
  items: number,
  sets: number,
  truncated: boolean,
];

/**
 * Gives one log. It continues the reader's log with the index `from`, or else is new. `text` and `items` are appended.
 * A string is text that continues the log with the change's own index.
 */
export type ProgressChange = string | (Partial<ProgressLog> & { readonly from?: number });

export const positionOf = (log: ProgressLog): ProgressPosition => [
  log.attempt,
  log.text.length,
  log.items.length,
  log.sets,
  log.truncated,
];

function changeOf(known: readonly ProgressPosition[], log: ProgressLog, index: number): ProgressChange {
  const from = known.findIndex(([attempt]) => attempt === log.attempt);
  if (from < 0) return log;
  const [, characters, items, sets, truncated] = known[from] as ProgressPosition;
  const text = log.text.slice(characters);
  const rest = {
    ...(log.items.length > items && { items: log.items.slice(items) }),
    ...(log.sets > sets && { sets: log.sets, value: log.value }),
    ...(log.truncated && !truncated && { truncated: true }),
  };
  return from === index && Object.keys(rest).length === 0 ? text : { from, ...(text && { text }), ...rest };
}

/** Returns one change for each log. A reader that is ahead of a log keeps what it has. */
export const changesSince = (known: readonly ProgressPosition[], logs: readonly ProgressLog[]): ProgressChange[] =>
  logs.map((log, index) => changeOf(known, log, index));

export const changesNothing = (known: readonly ProgressPosition[], changes: readonly ProgressChange[]): boolean =>
  known.length === changes.length && changes.every((change) => change === '');

/** An unchanged log keeps its identity. The items are frozen, because later changes build on them. */
export function applyChanges(logs: readonly ProgressLog[], changes: readonly ProgressChange[]): ProgressLog[] {
  return changes.map((change, index) => {
    if (change === '') return logs[index] as ProgressLog;
    const { from, text = '', items, ...rest } = typeof change === 'string' ? { from: index, text: change } : change;
    const old = logs[from ?? -1] ?? { text: '', items: [] };
    const allItems = items ? Object.freeze([...old.items, ...items]) : old.items;
    return { ...old, ...rest, text: old.text + text, items: allItems } as ProgressLog;
  });
}

export function attemptOf({ id, attempt, text, items, value, truncated }: ProgressLog): AttemptProgress {
  return { id, attempt, text, items, value, truncated };
}

/** Gives logs the form that apps get. */
export function progressByName<TAttempt>(
  logs: readonly ProgressLog[],
  show: (log: ProgressLog) => TAttempt,
): Record<string, WithOthers<TAttempt>> {
  const named = new Map<string, TAttempt & { others: TAttempt[] }>();
  for (const log of logs) {
    const first = named.get(log.name);
    if (first) first.others.push(show(log));
    else named.set(log.name, { ...show(log), others: [] });
  }
  return Object.fromEntries(named);
}
