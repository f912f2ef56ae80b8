// A saved run has no credential of the cases. It has the path of each within the cases, which a replay loads anyway.
// The functions here work on the JSON of `encodeReplayValue`.

import { SynodError } from '@synod/protocol';
import { entryName, isCredentialField, SECRET_PLACEHOLDER, withoutCredentials } from '@synod/protocol/internal/secrets';
import { isPlainObject } from '@synod/protocol/internal/values';
import { unlessThrown } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { App } from '../app/app.ts';
import { followSteps } from '../app/confirm.ts';
import { contextsOf } from '../app/describe.ts';
import type { AppOptions } from '../app/options.ts';
import type { PayloadOptions } from '../payloads/options.ts';
import { asRecord } from '../values/as-record.ts';
import { encodeReplayValue, TAG } from '../values/encode.ts';
import { mapFields } from '../values/map-fields.ts';
import type { SavedRun } from './file.ts';

type Leaf = string | number;

/** Copies JSON with other texts and numbers. `isSecret` says whether a leaf is within a credential's field. */
function mapLeaves(
  json: unknown,
  map: (leaf: Leaf, isSecret: boolean, path: readonly string[]) => unknown,
  isSecret = false,
  path: readonly string[] = [],
): unknown {
  if (typeof json === 'string' || typeof json === 'number') return map(json, isSecret, path);
  if (typeof json !== 'object' || json === null) return json;
  const fields = Object.entries(json).map(([key, inner]) => {
    const hides = isSecret || isCredentialField(json, (key === '1' && entryName(json)) || key, inner);
    return [key, key === TAG ? inner : mapLeaves(inner, map, hides, [...path, key])];
  });
  return Array.isArray(json) ? fields.map(([, inner]) => inner) : Object.fromEntries(fields);
}

/** Encodes the parts of a value that a file can store, so not a schema, an arbitrary or a reference to an actor. */
const storable = (value: unknown, depth: number): unknown =>
  depth > 0 && (isPlainObject(value) || Array.isArray(value))
    ? Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, storable(inner, depth - 1)]))
    : unlessThrown(() => encodeReplayValue(value));

/** The texts and numbers of the cases, each with its path. */
function leavesOfCases({ cases, deploy = [] }: AppOptions): (readonly [Leaf, readonly string[]])[] {
  const listsOf = ({ inputs, callers, events, actors }: PayloadOptions = {}) => ({
    ...{ inputs: storable(inputs, 1), callers: storable(callers, 1) },
    ...{ events: storable(events, 2), actors: storable(actors, 3) },
  });
  const deployed = deploy.map((each) => ({ cases: listsOf(each.cases), input: storable(each.input, 1) }));
  const leaves: (readonly [Leaf, readonly string[]])[] = [];
  mapLeaves({ cases: listsOf(cases), deploy: deployed }, (leaf, _, path) => leaves.push([leaf, path]));
  return leaves;
}

/** The credentials of a run. A text may be recognised only by the field of a context that receives it. */
function credentialsOf(run: SavedRun, machine: AnyStateMachine, options: AppOptions): ReadonlySet<Leaf> {
  // The steps of `property` have the changes of the context.
  const taken = run.command === 'property' ? [] : followSteps(new App(machine, options), run.input, run.steps);
  const contexts = taken.flatMap(({ state }) => contextsOf(state)).map((context) => storable(context, 1));
  const found = new Set<Leaf>();
  mapLeaves([encodeReplayValue([run.input, run.steps, run.race]), contexts], (leaf, isSecret) => {
    if (leaf !== '' && (isSecret || withoutCredentials(String(leaf)) !== String(leaf))) found.add(leaf);
  });
  return found;
}

/** Matches a secret within a text. A short one must be a word of its own, and a very short one the whole text. */
function patternOf(secret: string): string {
  const text = secret.replace(/[^\w\s]/g, '\\$&');
  return secret.length >= 8 ? text : secret.length >= 3 ? `(?<!\\w)${text}(?!\\w)` : `^${text}$`;
}

/** Returns the function that replaces the credentials of the cases in the encoded parts of `run`. */
export function caseSecretHider(run: SavedRun, machine: AnyStateMachine, options: AppOptions) {
  const leaves = leavesOfCases(options);
  const credentials = leaves.length > 0 ? credentialsOf(run, machine, options) : new Set();
  const paths = new Map(leaves.filter(([leaf]) => credentials.has(leaf)).reverse());
  const texts = [...paths.keys()].filter((leaf) => typeof leaf === 'string').sort((a, b) => b.length - a.length);
  const pattern = new RegExp(`(${texts.map(patternOf).join('|') || '(?!)'})`);
  const hide = (leaf: Leaf, isSecret: boolean): unknown => {
    // A number elsewhere may be equal by chance.
    if (typeof leaf === 'number')
      return isSecret && paths.has(leaf) ? { [TAG]: 'case', value: [paths.get(leaf)] } : leaf;
    const parts = leaf.split(pattern).map((part, at) => (at % 2 === 1 ? paths.get(part) : part));
    return parts.length > 1 ? { [TAG]: 'case', value: parts.filter((part) => part !== '') } : leaf;
  };
  return {
    value: (json: unknown): unknown => mapLeaves(json, hide),
    // A saved page shows the message, so a replay does not restore it.
    message: (text: string) => withoutCredentials(text.replace(new RegExp(pattern, 'g'), SECRET_PLACEHOLDER)),
  };
}

/**
 * Puts the credentials of the cases back into the JSON of a saved run. Without options, it puts in a placeholder.
 * @throws SynodError `RUN_NOT_REPEATABLE` if the cases lack one.
 */
export function withCaseSecrets(json: unknown, options?: AppOptions): unknown {
  const leaves = new Map(leavesOfCases(options ?? {}).map(([leaf, path]) => [JSON.stringify(path), leaf]));
  const partOf = (part: unknown): unknown => {
    const leaf = Array.isArray(part) ? leaves.get(JSON.stringify(part)) : part;
    if (leaf !== undefined) return leaf;
    throw new SynodError(
      'RUN_NOT_REPEATABLE',
      `The run needs the credential ${[part].flat().join('.')}, which is missing. Use the cases that recorded the run, or check the machine again.`,
    );
  };
  const restore = (value: unknown): unknown => {
    if (typeof value !== 'object' || value === null) return value;
    const { [TAG]: tag, value: parts } = asRecord(value);
    if (tag === 'case' && Array.isArray(parts)) {
      if (!options) return SECRET_PLACEHOLDER;
      return parts.length === 1 ? partOf(parts[0]) : parts.map(partOf).join('');
    }
    const restored = mapFields(value, restore);
    // A URL or a bigint cannot be decoded from the placeholder.
    return !options && tag !== undefined && restored !== value ? SECRET_PLACEHOLDER : restored;
  };
  return restore(json);
}
