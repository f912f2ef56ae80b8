import type { StartingPoint } from '@synod/statechart/internal';
import { asRecord } from './as-record.ts';

/** The results of guards that the app provides later, by name. */
export type GuardResults = Readonly<Record<string, boolean>>;

/** Marks the result of `withGuards`. It is a string, so that the value can be copied and saved as plain data. */
const GUARDS = 'synod.guards';

/** Adds to a test's input the results of the provided guards that the machine evaluates while it starts. */
export const withGuards = (guards: GuardResults, input?: unknown): unknown => ({ [GUARDS]: guards, input });

/** The inverse of `withGuards`. Any other input has no `guards`. */
export function splitGuardedInput(given: unknown): { readonly input: unknown; readonly guards?: GuardResults } {
  const { [GUARDS]: guards } = asRecord(given) as { readonly [GUARDS]?: GuardResults };
  return guards ? { guards, input: (given as { readonly input?: unknown }).input } : { input: given };
}

const FROM = 'synod.from';

/** Adds a starting point to a test's input. `withGuards` may wrap the result. */
export const withStartingPoint = (from: StartingPoint, input: unknown): unknown => ({
  [FROM]: from,
  ...(input !== undefined && { input }),
});

/** Splits a test's input into the machine's input, the results of guards, and the starting point. */
export function splitInput(given: unknown): ReturnType<typeof splitGuardedInput> & { readonly from?: StartingPoint } {
  const outer = splitGuardedInput(given);
  const inner = asRecord(outer.input);
  return Object.hasOwn(inner, FROM) ? { ...outer, from: inner[FROM] as StartingPoint, input: inner.input } : outer;
}
