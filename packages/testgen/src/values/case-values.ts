// Saved runs and written tests have no credential of the cases. They have the path of each within the cases.

import { SynodError } from '@synod/protocol';
import { isPlainObject } from '@synod/protocol/internal/values';
import { unlessThrown } from '@synod/statechart/internal';
import { asRecord } from './as-record.ts';
import { DerivedCredential } from './derived-credential.ts';
import { encodeReplayValue, TAG } from './encode.ts';

/** A text or a number within a value. */
export type Leaf = string | number;

/** The options of a check that may have cases. */
export interface CaseOptions {
  readonly cases?: unknown;
  readonly deploy?: unknown;
}

/** One case, as the JSON of `encodeReplayValue`. */
interface EncodedCase {
  readonly path: readonly string[];
  readonly json: unknown;
  /** The type of the event, which a case may leave out. */
  readonly type?: string;
}

const MAX_DEPTH = 8;

/** Encodes the parts of a value that a file can store. Of a class instance, those are its fields. */
export function encodeStorable(value: unknown, depth = MAX_DEPTH): unknown {
  const whole = unlessThrown(() => encodeReplayValue(value));
  if (whole !== undefined || depth === 0 || typeof value !== 'object' || value === null) return whole;
  // A reference to an actor leads to its whole system.
  if (!isPlainObject(value) && 'getSnapshot' in value) return undefined;
  const inner = (part: unknown) => encodeStorable(part, depth - 1);
  if (Array.isArray(value)) return value.map(inner);
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, inner(part)]));
}

/** Lists the cases, and the inputs of deployed machines. A schema or an arbitrary has none. */
export function casesOf({ cases, deploy }: CaseOptions, above: readonly string[] = []): readonly EncodedCase[] {
  const listed = (list: unknown, ...path: string[]): EncodedCase[] =>
    Array.isArray(list)
      ? list.map((each, at) => ({ path: [...above, 'cases', ...path, String(at)], json: encodeStorable(each) }))
      : [];
  const { inputs, callers, events, actors } = asRecord(cases);
  return [
    ...listed(inputs, 'inputs'),
    ...listed(callers, 'callers'),
    ...Object.entries(asRecord(events)).flatMap(([type, list]) =>
      listed(list, 'events', type).map((each) => ({ ...each, type })),
    ),
    ...Object.entries(asRecord(actors)).flatMap(([name, lists]) =>
      Object.entries(asRecord(lists)).flatMap(([kind, list]) => listed(list, 'actors', name, kind)),
    ),
    ...(Array.isArray(deploy) ? deploy : []).flatMap((each, at) => [
      ...casesOf({ cases: each.cases }, ['deploy', String(at)]),
      { path: ['deploy', String(at), 'input'], json: encodeStorable(each.input) },
    ]),
  ];
}

/** The texts and numbers of the cases, each with its path. */
export function leavesOfCases(options: CaseOptions): (readonly [Leaf, readonly string[]])[] {
  const leavesOf = (json: unknown, path: readonly string[]): (readonly [Leaf, readonly string[]])[] => {
    if (typeof json === 'string' || typeof json === 'number') return [[json, path]];
    return Object.entries(asRecord(json)).flatMap(([key, inner]) =>
      key === TAG ? [] : leavesOf(inner, [...path, key]),
    );
  };
  return casesOf(options).flatMap(({ json, path }) => leavesOf(json, path));
}

/**
 * Returns a function that reads a credential from the cases, by a path such as `cases.events.LOGIN.0.password`.
 * `deploy` is the option of a check, whose machines have cases of their own.
 * Written tests call it in place of each credential. It throws the SynodError `RUN_NOT_REPEATABLE` for an unknown path.
 * Its `derived` matches a secret value that the machine made, by the value's fingerprint. `shown` is for the reader.
 */
export function credentialsOf(
  cases: unknown,
  deploy?: unknown,
  // biome-ignore lint/suspicious/noExplicitAny: a call stands where a test needs a text, a number or any other value
): { (path: string): any; derived(shown: string, fingerprint: string): any } {
  let leaves: ReadonlyMap<string, Leaf> | undefined;
  const credential = (path: string) => {
    leaves ??= new Map(leavesOfCases({ cases, deploy }).map(([leaf, keys]) => [keys.join('.'), leaf]));
    if (leaves.has(path)) return leaves.get(path);
    throw new SynodError(
      'RUN_NOT_REPEATABLE',
      `The run needs the credential ${path}, which is missing. Use the cases that recorded the run, or check the machine again.`,
    );
  };
  const derived = (shown: string, fingerprint: string) => new DerivedCredential(shown, fingerprint);
  return Object.assign(credential, { derived });
}
