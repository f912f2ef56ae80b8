// Looks for a value in place of an invented one, with which a run takes the same transitions and gets past its error.

import { isPlain, isPlainObject } from '@synod/protocol/internal/values';
import { functionsOn, isMap, isSet, machineAndDescendants } from '@synod/statechart/internal';
import { tryReadProperty } from '../../code/term.ts';
import { minimiseSteps } from '../../explore/minimise.ts';
import { collectionKeys, collectionValues } from '../../payloads/lookup.ts';
import type { TypeShape } from '../../payloads/types/shape.ts';
import type { Part } from '../../payloads/vary.ts';
import { constantsUsedBy, membersUsedBy } from '../../summary/used.ts';
import { asRecord } from '../../values/as-record.ts';
import type { AppState } from '../model/state.ts';
import type { TakenRun } from '../search/confirm.ts';
import { contextsOf } from '../search/describe.ts';
import type { Guess } from '../search/search.ts';
import { runningFunctionsOf } from '../steps/effects.ts';
import {
  doubtfulValuesOf,
  guessOfValue,
  type InventedSource,
  isInvented,
  keepsRoute,
  variationsOf,
  withKnownKey,
} from './invented-values.ts';
import { isDeclared, isUntyped, keysIn, partAt, partsIn, typesOf, withUsedFields } from './parts.ts';
import { failureOf, type RunError } from './run-error.ts';

/** JavaScript's errors for a text that lacks a format, each with a text that has it. */
const FORMATS = [
  [/JSON/, '{}'],
  [/Invalid time value/, '2024-01-01'],
  [/convert (?!null|undefined).* to a BigInt/, '1'],
  [/Invalid URL/, 'https://example.com'],
] as const;

const MAX_KEYS = 60;
/** Keys are tried for this many parts of a value. */
const MAX_KEYED_PARTS = 8;

/** Tries the value of the last step, or else the earlier ones. Each kind of replacement has its own limit on work. */
export function replacementIn(error: RunError, steps: 'last' | 'earlier'): Guess | undefined {
  for (const find of [formatIn, sampleIn, danglingIdIn, untypedPartIn, absentFieldIn, keyIn])
    for (const source of doubtfulValuesOf(error).filter(({ isLast }) => isLast === (steps === 'last'))) {
      const guess = find(error, source);
      if (guess) return guess;
    }
  return undefined;
}

/**
 * Whether the run gets past its error with another value. If code has failed on an unset field of the context, the
 * value must set that field. Otherwise it has only led around a real fault.
 */
function passesWith(error: RunError, source: InventedSource, value: unknown, mayThrowAnother = false): boolean {
  const again = source.runWith(value);
  const failure = failureOf(again);
  const field = error.read?.unsetField;
  if (!keepsRoute(error.run, again) || (mayThrowAnother ? failure === failureOf(error.run) : failure)) return false;
  const contexts = again.slice(-2).flatMap(({ state }) => contextsOf(state));
  return !field || contexts.some((context) => field.reduce(tryReadProperty, context) != null);
}

/** Finds the texts of a value that need a format, such as a start and an end date. */
function formatIn(error: RunError, source: InventedSource): Guess | undefined {
  const [, example] = FORMATS.find(([pattern]) => pattern.test(error.message)) ?? [];
  if (!example) return undefined;
  const repaired = (value: unknown, paths: readonly string[]) =>
    paths.reduce((whole, path) => {
      const part = partAt(whole, path);
      return typeof part?.value === 'string' ? part.replace(example) : whole;
    }, value);
  const passes = (paths: readonly string[]) => passesWith(error, source, repaired(source.value, paths), true);
  const all = partsIn(source.value).flatMap((part) => (isInvented(error, source, part) ? part.path : []));
  const enough = [all, ...all.map((path) => [path])].find(passes);
  const paths = enough && minimiseSteps(enough, passes);
  return paths && guessOfValue(source, paths, (given) => [repaired(given, paths)]);
}

/** Tries the parts of the other samples, and the first indexes. */
function sampleIn(error: RunError, source: InventedSource): Guess | undefined {
  const numbers = partsIn(source.value).filter(({ value }) => typeof value === 'number');
  const indexes = numbers.flatMap((part) => [0, 1].map((other) => ({ part, other })));
  // With an empty value, an earlier step may only have failed to do its work.
  const mayBeEmpty = source.isLast || !(error.isDeliberate || error.isWrongKind);
  const changes = [...indexes, ...variationsOf(source)].filter(({ other }) => other || mayBeEmpty);
  return firstPassing(error, source, changes);
}

/** Tries the keys of the context, and those of the outer tables that code uses, such as a catalogue. */
function keyIn(error: RunError, source: InventedSource): Guess | undefined {
  const machines = error.app.rootsAndSpawned.flatMap(machineAndDescendants);
  const handlers = machines.flatMap((machine) => functionsOn(machine, source.type ?? '')).map(({ fn }) => fn);
  const ofTables: readonly unknown[] = [handlers, runningFunctionsOf(error.app)].flatMap(keysOfTables);
  const keys = new Set([...[...keysIn(source.state)].slice(0, MAX_KEYS), ...ofTables]);
  const changes = partsIn(source.value)
    .filter((part) => ['string', 'number'].includes(typeof part.value) && isInvented(error, source, part))
    .slice(0, MAX_KEYED_PARTS)
    .flatMap((part) => [...keys].flatMap((other) => (typeof other === typeof part.value ? { part, other } : [])));
  // With a key of a table, a step that the check must leave out has got past the error too.
  const isLeftOut = (part: Part, other: unknown) =>
    source.isLast && ofTables.includes(other) && source.runWith(part.replace(other)).length < error.run.length;
  return firstPassing(error, source, changes, isLeftOut);
}

function firstPassing(
  error: RunError,
  source: InventedSource,
  changes: readonly { part: Part; other: unknown }[],
  passesToo?: (part: Part, other: unknown) => boolean,
) {
  const passes = (part: Part, other: unknown) =>
    passesWith(error, source, part.replace(other)) || passesToo?.(part, other);
  // If any other text passes, the code has singled out this very text.
  const isNamed = (part: Part) =>
    !error.isDeliberate && typeof part.value === 'string' && part.value !== '' && passes(part, `${part.value}a`);
  const found = changes.find(
    ({ part, other }) => isInvented(error, source, part) && passes(part, other) && !isNamed(part),
  );
  return found && guessOfValue(source, [found.part.path], repairOf(error.run, source, found.part, found.other));
}

/** Returns a function that puts `other` in place of each part which is as unfit as `part`. */
function repairOf(run: TakenRun, source: InventedSource, part: Part, other: unknown) {
  const isKey = typeof part.value === typeof other && keysIn(source.state).has(other);
  const isSingle = !part.value || isDeclared(source.shape, part);
  const isUnfit = (value: unknown) =>
    Array.isArray(part.value)
      ? Array.isArray(value) && value.length === part.value.length
      : Object.is(value, part.value) || (!isSingle && typeof value === typeof part.value);
  return (given: unknown, state: AppState): readonly unknown[] => {
    if (isKey) return withKnownKey(run, part.path, given, state, other);
    const same = partAt(given, part.path);
    return [same && isUnfit(same.value) ? same.replace(other) : given];
  };
}

/** Lists the keys of the fields, or of a list's first item, whose type says nothing, such as `any`. */
function untypedKeysOf(type: TypeShape): readonly string[] {
  if (type.kind === 'list') return type.item.kind === 'unknown' ? ['0'] : [];
  const fields = type.kind === 'object' ? [...type.fields] : [];
  return fields.flatMap(([key, { shape }]) => (shape.kind === 'unknown' ? key : []));
}

/** Tries values of other kinds for the parts that have no type. Such a part may be absent. */
function untypedPartIn(error: RunError, source: InventedSource): Guess | undefined {
  const { value, shape, type, field, samples } = source;
  const fields = partsIn(value).flatMap((part) => {
    const keys = new Set(isPlain(part.value) ? typesOf(shape, part).flatMap(untypedKeysOf) : []);
    return [...keys].flatMap((key) => partAt(value, `${part.path}.${key}`) ?? []);
  });
  const outermost = partsIn(value).filter(({ path }) => path.split('.').length <= (type === undefined ? 1 : 2));
  const filled = withUsedFields(error.app);
  const absent = source.isLast || error.isWrongKind ? [undefined] : [];
  for (const part of [...outermost.filter((each) => isUntyped(shape, each)), ...fields]) {
    if (part.path === '.type' && type !== undefined) continue;
    const passes = (other: unknown, isFurther: boolean) => passesWith(error, source, part.replace(other), isFurther);
    const others =
      part.path !== ''
        ? [{}, [], { type: 'an event' }, ...absent]
        : type === undefined && field !== 'input'
          ? samples
          : [];
    // Another error may only mean that the first value was the better one, unless the new value adds to it.
    const adds = part.value == null || isPlainObject(part.value);
    const isCause =
      passes({ ...filled, ...(adds && asRecord(part.value)) }, adds) ||
      others.some((other) => passes(other, error.isWrongKind));
    if (isCause) return guessOfValue(source, [part.path]);
  }
  return undefined;
}

/** Tries each field that code names, and that both an untyped input and the first context lack. */
function absentFieldIn(error: RunError, source: InventedSource): Guess | undefined {
  const { field, shape, value, state } = source;
  if (field !== 'input' || error.run.length === 1 || !error.message.includes('undefined')) return undefined;
  const keys = new Set(error.app.rootsAndSpawned.flatMap((each) => [...membersUsedBy(each)]));
  const withField = (given: unknown, key: string, part: unknown) => ({ [key]: part, ...asRecord(given) });
  for (const key of keys) {
    const part = partAt(value ?? {}, `.${key}`);
    if (!part || part.value !== undefined || !isUntyped(shape, part)) continue;
    if (contextsOf(state).some((context) => tryReadProperty(context, key) !== undefined)) continue;
    const other = [[], {}].find((each) => passesWith(error, source, withField(value, key, each), !Array.isArray(each)));
    if (other) return guessOfValue(source, [part.path], (given) => [withField(given, key, other)]);
  }
  return undefined;
}

/** Lists the values of an object's fields. It runs no getter, because the object may be a library's prototype. */
const dataOf = (owner: object): readonly unknown[] =>
  Object.values(Object.getOwnPropertyDescriptors(owner)).map(({ value }) => value);

/** Lists the texts that may name the first entry of each outer table which some functions use. */
function keysOfTables(functions: readonly unknown[]): readonly string[] {
  const tables = constantsUsedBy(functions).filter((each) => isPlain(each) || isMap(each) || isSet(each));
  const texts = tables.flatMap((table) => {
    const [first] = isPlainObject(table) ? dataOf(table) : collectionValues(table);
    return [collectionKeys(table)[0], ...(isPlainObject(first) ? dataOf(first) : [first])];
  });
  return [...new Set(texts.filter((each) => typeof each === 'string'))].filter(Boolean).slice(0, MAX_KEYS);
}

/** Finds an invented record that lacks an id which the same value names, as in `{ ids: ['a'], byId: {} }`. */
function danglingIdIn(error: RunError, source: InventedSource): Guess | undefined {
  const { value, shape, samples } = source;
  const textsIn = (whole: unknown) =>
    partsIn(whole).flatMap((part) => (typeof part.value === 'string' ? part.value : []));
  for (const part of partsIn(value)) {
    if (!isPlainObject(part.value) || !typesOf(shape, part).some((type) => 'others' in type && type.others)) continue;
    const [entry] = [value, ...samples].flatMap((each) => Object.values(asRecord(partAt(each, part.path)?.value)));
    // `idField` is a field of each entry that repeats its key.
    const withKeys = (given: unknown, keys: readonly string[], idField?: string) => {
      const record = partAt(given, part.path);
      if (!record || !isPlainObject(record.value)) return given;
      const all = { ...Object.fromEntries(keys.map((key) => [key, entry])), ...record.value };
      if (idField) for (const key in all) all[key] = { ...asRecord(all[key]), [idField]: key };
      return record.replace(all);
    };
    const passes = (other: unknown) => passesWith(error, source, other);
    const idFields = Object.keys(asRecord(entry)).filter((field) => typeof asRecord(entry)[field] === 'string');
    const found = [undefined, ...idFields]
      .map((idField) => ({ idField, complete: (given: unknown) => withKeys(given, textsIn(given), idField) }))
      .find(({ complete }) => passes(complete(value)));
    // If any other key passes too, the error concerns an empty record.
    if (!found || passes(withKeys(value, ['another key']))) continue;
    return guessOfValue(source, [part.path], (given) => [found.complete(given)]);
  }
  return undefined;
}
