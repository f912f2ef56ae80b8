import { SynodError } from '@synod/protocol';
import { isPlainObject } from '@synod/protocol/internal/values';
import { isMap, isSet } from '@synod/statechart/internal';
import type { IdNames } from '../steps/implementation.ts';
import type { Expectation, Stimulus } from '../steps/test-case.ts';
import { isError } from '../values/equality.ts';
import { anything } from '../values/instance.ts';

export type Id = string | number | bigint;

/** The keys that lead to a value. The items of a list or Set have the path of their collection. */
export type ValuePath = readonly string[];

export interface KindedId {
  readonly id: Id;
  readonly kind: string;
  readonly key: string;
}

export type IdReplacer = (id: Id, kind: string) => unknown;

interface Replacers {
  readonly id: IdReplacer;
  readonly message: (error: Error) => string;
}

/** Empty text and negative numbers stand for "none". */
export const isId = (value: unknown): value is Id =>
  typeof value === 'string' ? value !== '' : (typeof value === 'number' || typeof value === 'bigint') && value >= 0;

/** Identifies an id by its text, because a number becomes text as the key of a record. */
export const keyOfId = (id: Id, kind: string): string => `${kind}\n${id}`;

export const isKeyed = (value: unknown): value is object => isMap(value) || isPlainObject(value);

export const entriesOf = (value: object): [unknown, unknown][] => (isMap(value) ? [...value] : Object.entries(value));

/** Finds the places that an adapter names in `idFields`. */
export class IdFields {
  /** Longest first. */
  readonly #patterns: readonly { readonly kind: string; readonly keys: ValuePath }[];

  /** @throws SynodError `ADAPTER_INCOMPLETE`. */
  constructor(names: IdNames = []) {
    const kinds: [string, unknown][] = isPlainObject(names) ? Object.entries(names) : [['', names]];
    this.#patterns = kinds
      .flatMap(([kind, list]) => {
        if (Array.isArray(list) && list.every((name) => typeof name === 'string' && name !== ''))
          return list.map((name: string) => ({ kind, keys: name.split('.') }));
        throw new SynodError(
          'ADAPTER_INCOMPLETE',
          'The adapter\'s "idFields" is invalid; give a list of field names, or an object with a list for each kind of id.',
        );
      })
      .sort((a, b) => b.keys.length - a.keys.length);
  }

  get isEmpty(): boolean {
    return this.#patterns.length === 0;
  }

  /** Returns the kind of the ids at a path, or undefined if it holds none. */
  kindAt(path: ValuePath): string | undefined {
    return this.#patterns.find(
      ({ keys }) =>
        keys.length <= path.length && keys.every((key, at) => key === '*' || key === path.at(at - keys.length)),
    )?.kind;
  }

  /** Replaces each id in a value. Parts without a change are shared. */
  map<T>(value: T, path: ValuePath, id: IdReplacer, message = (error: Error) => error.message): T {
    return this.isEmpty ? value : (this.#map(value, path, { id, message }, []) as T);
  }

  /** Lists the ids in a value. */
  list(value: unknown, path: ValuePath): readonly KindedId[] {
    const found: KindedId[] = [];
    this.map(value, path, (id, kind) => found.push({ id, kind, key: keyOfId(id, kind) }) && id);
    return found;
  }

  inContext({ context }: { readonly context?: unknown }): readonly KindedId[] {
    return this.list(context, ['context']);
  }

  inStimulus(stimulus: Stimulus): readonly KindedId[] {
    const event = 'send' in stimulus ? stimulus.send : 'relay' in stimulus ? stimulus.event : undefined;
    return 'wait' in stimulus ? [] : this.list(event ?? stimulus, event?.type.split('.') ?? []);
  }

  /** The path of an event's field begins with the event's type. */
  mapStimulus(stimulus: Stimulus, replace: IdReplacer): Stimulus {
    if ('send' in stimulus)
      return { ...stimulus, send: this.map(stimulus.send, stimulus.send.type.split('.'), replace) };
    if ('relay' in stimulus)
      return { ...stimulus, event: this.map(stimulus.event, stimulus.event.type.split('.'), replace) };
    return 'wait' in stimulus ? stimulus : this.map(stimulus, [], replace);
  }

  #map(value: unknown, path: ValuePath, replace: Replacers, around: readonly object[]): unknown {
    const kind = this.kindAt(path);
    if (kind !== undefined && isId(value)) return replace.id(value, kind);
    if (!hasParts(value) || around.includes(value)) return value;
    const inside = [...around, value];
    if (isList(value)) {
      const items = [...value].map((item) => this.#map(item, path, replace, inside));
      if ([...value].every((item, at) => Object.is(item, items[at]))) return value;
      return isSet(value) ? new Set(items) : items;
    }
    const hasIdKeys = kind !== undefined && isKeyed(value) && !isList(around.at(-1));
    const before = entriesOf(value);
    const after = before.map(([key, part]): [unknown, unknown] => [
      hasIdKeys && isId(key) ? replace.id(key, kind) : key,
      this.#map(part, [...path, String(key)], replace, inside),
    ]);
    const isSame = after.every(([key, part], at) => key === before[at]?.[0] && Object.is(part, before[at]?.[1]));
    if (isError(value)) return errorWith(value, replace.message(value), isSame ? undefined : Object.fromEntries(after));
    if (isSame) return value;
    if (isMap(value)) return new Map(after);
    return Object.setPrototypeOf(Object.fromEntries(after), Object.getPrototypeOf(value));
  }
}

function errorWith(error: Error, message: string, fields: object | undefined): Error {
  if (!fields && message === error.message) return error;
  const copy = Object.setPrototypeOf({ ...error, ...fields }, Object.getPrototypeOf(error));
  return Object.defineProperties(copy, { name: { value: error.name }, message: { value: message } });
}

export const isList = (value: unknown): value is unknown[] | Set<unknown> => Array.isArray(value) || isSet(value);

export const hasParts = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && value !== anything && !ArrayBuffer.isView(value);

/** Omits the state, whose regions may be named like a field that holds ids. */
export const dataOfExpectation = ({ state: _, ...data }: Expectation): Expectation => data;
