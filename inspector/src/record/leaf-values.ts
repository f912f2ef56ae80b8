import { isDate, isPlainDate, isPromise, temporalTypeOf } from '@synod/statechart/internal';
import type { EncodedValue, TaggedValue } from '../model/app/values.ts';
import { inheritedValue } from './quiet-reads.ts';

export function classNameOf(value: object): string {
  const type = inheritedValue(Object.getPrototypeOf(value), 'constructor');
  return String(inheritedValue(type, 'name') || inheritedValue(value, Symbol.toStringTag) || 'Object');
}

/** Encodes a primitive value or a function. */
export function encodePrimitive(value: unknown): EncodedValue {
  switch (typeof value) {
    case 'undefined':
      return { $: 'undefined' };
    case 'number':
      if (Object.is(value, -0)) return { $: 'number', text: '-0' };
      return Number.isFinite(value) ? value : { $: 'number', text: String(value) };
    case 'bigint':
      return { $: 'bigint', text: String(value) };
    case 'symbol':
      return { $: 'symbol', text: String(value) };
    case 'function':
      return { $: 'function', text: value.name };
    default:
      return value as EncodedValue;
  }
}

interface DomNode {
  readonly nodeName: string;
  getAttribute?(name: string): string | null;
}

/** Encodes an object that is shown without its fields. Undefined for any other. */
export function encodeLeafObject(value: object): TaggedValue | undefined {
  // Subclasses such as `SvelteDate` and `SvelteURL` track the use of their own methods.
  if (isDate(value)) {
    const name = isPlainDate(value) ? 'Date' : classNameOf(value);
    return { $: 'date', text: new Date(value).toJSON() ?? 'Invalid Date', ...(name !== 'Date' && { name }) };
  }
  const type = temporalTypeOf(value);
  if (type) return { $: 'temporal', type, text: String(value) };
  if (value instanceof RegExp) return { $: 'regexp', text: String(value) };
  if (value instanceof URL) return { $: 'url', text: Reflect.get(URL.prototype, 'href', value) };
  if (value instanceof Blob)
    return { $: 'file', ...('name' in value && { name: String(value.name) }), size: value.size, type: value.type };
  if (value instanceof ArrayBuffer || value instanceof DataView)
    return { $: 'opaque', text: `${classNameOf(value)}(${value.byteLength})` };
  if (value === globalThis || isPromise(value) || value instanceof WeakMap || value instanceof WeakSet)
    return { $: 'opaque', text: classNameOf(value) };
  if ('nodeType' in value && 'nodeName' in value) return { $: 'node', text: startTagOf(value as DomNode) };
  if ('sessionId' in value && 'getSnapshot' in value && 'id' in value) return { $: 'actor', text: String(value.id) };
  return undefined;
}

function startTagOf(node: DomNode): string {
  if (!node.getAttribute) return node.nodeName;
  const attributes = ['id', 'class', 'name', 'type'].map((name) => {
    const text = node.getAttribute?.(name);
    return text ? ` ${name}="${text}"` : '';
  });
  return `<${node.nodeName.toLowerCase()}${attributes.join('')}>`;
}
