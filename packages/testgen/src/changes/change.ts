import { entryOf } from '../values/memoize.ts';

/** The kinds of change, in report order. */
const KINDS = ['lost', 'throws', 'target', 'effect', 'new', 'newly-tested'] as const;

/** A difference between the tests of a generated file and the current machine. */
export interface BehaviourChange {
  readonly kind: (typeof KINDS)[number];
  /** The transitions or states that show the change. */
  readonly places: readonly string[];
  readonly detail: string;
  /** The shortest run among the tests that shows the change. Empty if only the chart shows it. */
  readonly run: readonly string[];
}

/** One appearance of a change in a test. */
export interface Occurrence extends Omit<BehaviourChange, 'places'> {
  readonly place: string;
  /** Occurrences with the same cause are one change. */
  readonly cause: string;
}

/** Merges the occurrences that have one cause, and then those that have the same detail. Losses come first. */
export function changesOf(occurrences: readonly Occurrence[]): readonly BehaviourChange[] {
  const firsts = new Map<string, Occurrence>();
  const changes = new Map<string, BehaviourChange & { readonly places: string[] }>();
  for (const each of occurrences.toSorted((a, b) => a.run.length - b.run.length)) {
    const { kind, cause, detail, run } = entryOf(firsts, `${each.kind} ${each.cause}`, () => each);
    const key = `${kind} ${kind === 'lost' || detail === '' ? cause : detail}`;
    const { places } = entryOf(changes, key, () => ({ kind, places: [], detail, run }));
    if (!places.includes(each.place)) places.push(each.place);
  }
  return [...changes.values()].sort((a, b) => KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind));
}
