import type { Address, Evidence } from '@synod/protocol';

// Helpers for the sentences with which properties describe their violations.

/** Joins items as `n1, n2 and n3`. */
export const listOf = (items: readonly unknown[]): string =>
  items.length > 1 ? `${items.slice(0, -1).join(', ')} and ${items.at(-1)}` : String(items[0] ?? 'none');

export const namesOf = (views: readonly { readonly actor: Address }[]): string =>
  listOf(views.map(({ actor }) => actor));

/** The first description of an item. `describe` returns a falsy value for an item that is in order. */
export function describeFirst<T, R>(
  items: Iterable<T>,
  describe: (item: T) => R | false | null | undefined,
): R | undefined {
  for (const item of items) {
    const description = describe(item);
    if (description) return description;
  }
  return undefined;
}

/** Like `describeFirst`, for all ordered pairs of different items. */
export const describeFirstPair = <T, R>(
  items: readonly T[],
  describe: (one: T, other: T) => R | false | null | undefined,
) => describeFirst(items, (one) => describeFirst(items, (other) => one !== other && describe(one, other)));

/** Describes the holders of a resource that only one actor may hold. */
export const describeHolders = (holders: readonly { readonly actor: Address }[]): string =>
  `${namesOf(holders)} are in the critical section at the same time.`;

/** Describes a transaction in which some actors have committed and others have aborted, or would after a restart. */
export function describeSplitDecision(
  all: readonly { readonly actor: Address; readonly up: boolean; readonly decision: string | null }[],
): Evidence | undefined {
  const [committed = [], aborted = []] = ['commit', 'abort'].map((each) =>
    all.filter(({ decision }) => decision === each),
  );
  if (committed.length === 0 || aborted.length === 0) return undefined;
  const running = aborted.filter(({ up }) => up);
  const abort =
    running.length > 0 ? `${namesOf(running)} aborted it` : `${namesOf(aborted)} would restart with it aborted`;
  return {
    summary: `${namesOf(committed)} committed the transaction, but ${abort}.`,
    facts: all.map(({ actor, decision }) => ({
      actor,
      label: 'decision',
      value: decision,
      isWrong: decision !== null,
    })),
  };
}
