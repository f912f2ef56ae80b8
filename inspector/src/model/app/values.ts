import type { ActorReference } from '@synod/protocol/internal/trace';
import { BUILT_IN_ERRORS, isObject } from '@synod/protocol/internal/values';
import { temporalFrom, unlessThrown } from '@synod/statechart/internal';

/** A value in an app's trace. JSON stands for itself, and any other value is an object with the key `$`. */
export type EncodedValue = null | boolean | number | string | readonly EncodedValue[] | EncodedFields | TaggedValue;

/**
 * An object's fields. The names `$`, `…`, `$$`, `$…` and so on get an extra `$` in front.
 * Omitted fields are under the key `…`.
 */
export interface EncodedFields {
  readonly [key: string]: EncodedValue;
}

/**
 * A part that exceeds the limits. With `count`, it is the rest of a list, set, map or object, and loads as more items,
 * entries or fields. Without, it is one whole value, which `text` summarises. The app keeps the part under `id`.
 */
export type OmittedValue = { readonly $: 'more'; readonly id: string; readonly count?: number; readonly text?: string };

export type TaggedValue =
  | OmittedValue
  | ActorReference
  | { readonly $: 'undefined' | 'cycle' }
  | {
      readonly $: 'number' | 'bigint' | 'symbol' | 'function' | 'regexp' | 'url' | 'node' | 'opaque';
      readonly text: string;
    }
  /** `name` is the class, if it is a subclass of `Date`. */
  | { readonly $: 'date'; readonly text: string; readonly name?: string }
  /** `type` is a class of Temporal, such as `Instant`. */
  | { readonly $: 'temporal'; readonly type: string; readonly text: string }
  /** `custom` marks a map or set of a library or a subclass. */
  | {
      readonly $: 'map';
      readonly custom?: true;
      /** The class of a custom map. */
      readonly name?: string;
      readonly entries: readonly (readonly [EncodedValue, EncodedValue] | OmittedValue)[];
    }
  /** A set, a typed array or another iterable. `name` is its class. `extendsSet` marks a subclass of `Set`. */
  | {
      readonly $: 'list';
      readonly name: string;
      readonly custom?: true;
      readonly extendsSet?: true;
      readonly items: readonly EncodedValue[];
    }
  | { readonly $: 'instance'; readonly name: string; readonly fields: EncodedFields }
  /** An error. Its `fields` include `cause`. */
  | {
      readonly $: 'error';
      readonly name: string;
      readonly message: string;
      readonly stack: string;
      readonly fields: EncodedFields;
    }
  /** A file, or a blob, which has no name. */
  | { readonly $: 'file'; readonly name?: string; readonly size: number; readonly type: string };

export const OMITTED_FIELDS_KEY = '…';

/** The fields that are recorded of a machine's snapshot. */
export const SNAPSHOT_FIELDS = ['status', 'value', 'context', 'output', 'error'];

export const isTaggedValue = (value: unknown): value is TaggedValue => isObject(value) && typeof value.$ === 'string';

export const encodeFieldName = (name: string): string =>
  name === '…' || (name[0] === '$' && /^\$+…?$/.test(name)) ? `$${name}` : name;

export const decodeFieldName = (key: string): string => key.replace(/^\$(?=\$*[$…]$)/, '');

export const isOmittedRest = (value: unknown): boolean => isTaggedValue(value) && 'count' in value;

/**
 * Restores the top level of a value, without an omitted rest.
 * `part` restores its parts, and `lost` replaces a value that cannot be restored.
 */
export function decodeWith(value: unknown, part: (value: unknown) => unknown, lost: (value: TaggedValue) => unknown) {
  if (Array.isArray(value)) return value.filter((item) => !isOmittedRest(item)).map((item) => part(item));
  if (!isObject(value)) return value;
  if (!isTaggedValue(value)) {
    const fields = Object.entries(value).filter(([, inner]) => !isOmittedRest(inner));
    return Object.fromEntries(fields.map(([key, inner]) => [decodeFieldName(key), part(inner)]));
  }
  if (value.$ === 'undefined') return undefined;
  if (value.$ === 'number') return Number(value.text);
  if (value.$ === 'bigint') return BigInt(value.text);
  if (value.$ === 'date') return new Date(part(value.text) as string);
  if (value.$ === 'temporal') return unlessThrown(() => temporalFrom(value.type, part(value.text))) ?? lost(value);
  if (value.$ === 'url' && isUrl(part(value.text) as string)) return new URL(value.text);
  if (value.$ === 'regexp') return new RegExp(value.text.replace(/^\/|\/\w*$/g, ''), value.text.split('/').at(-1));
  if (value.$ === 'map') return new Map(part(value.entries) as [unknown, unknown][]);
  if (value.$ === 'list' && (value.name === 'Set' || value.extendsSet)) return new Set(part(value.items) as unknown[]);
  if (value.$ !== 'error') return lost(value);
  const builtIn = BUILT_IN_ERRORS.find(({ name }) => name === value.name);
  const error = new (builtIn ?? Error)(part(value.message) as string);
  return Object.assign(error, !builtIn && { name: value.name }, part(value.fields));
}

/** The URL of an omitted value's JSON, relative to the page. The status is 410 if the app no longer has the value. */
export const omittedValueUrl = (node: string, { id }: OmittedValue): string =>
  `value?${new URLSearchParams({ node, id })}`;

/** React Native has no `URL.canParse`, and its `URL` accepts any text. */
const isUrl = (text: string): boolean => URL.canParse?.(text) ?? typeof text === 'string';
