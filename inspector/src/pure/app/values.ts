import { isObject } from '@synod/protocol/internal';

/** A value in an app's trace. JSON stands for itself, and any other value is an object with the key `$`. */
export type EncodedValue = null | boolean | number | string | readonly EncodedValue[] | EncodedFields | TaggedValue;

/** An object's fields. The names `$`, `…`, `$$`, `$…` and so on get an extra `$` in front. Omitted fields are under the key `…`. */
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
  | { readonly $: 'undefined' | 'cycle' }
  | {
      readonly $: 'number' | 'bigint' | 'symbol' | 'function' | 'date' | 'regexp' | 'url' | 'node' | 'actor' | 'opaque';
      readonly text: string;
    }
  | { readonly $: 'map'; readonly entries: readonly (readonly [EncodedValue, EncodedValue] | OmittedValue)[] }
  /** A set, a typed array or another iterable. `name` is its class. */
  | { readonly $: 'list'; readonly name: string; readonly items: readonly EncodedValue[] }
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

export const encodeFieldName = (name: string): string => (/^\$*[$…]$/.test(name) ? `$${name}` : name);

export const decodeFieldName = (key: string): string => key.replace(/^\$(?=\$*[$…]$)/, '');

/** The URL of an omitted value's JSON, relative to the page. The status is 410 if the app no longer has the value. */
export const omittedValueUrl = (node: string, { id }: OmittedValue): string =>
  `value?${new URLSearchParams({ node, id })}`;
