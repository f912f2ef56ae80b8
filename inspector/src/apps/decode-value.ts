import { SynodError } from '@synod/protocol';
import { isObject, SECRET_PLACEHOLDER } from '@synod/protocol/internal';
import { decodeFieldName, isTaggedValue } from '../pure/app/values.ts';

/** Restores a recorded value that the page sends again. @throws SynodError `EVENT_REFUSED` if the record lacks a part of it. */
export function decodeValue(value: unknown): unknown {
  if (value === SECRET_PLACEHOLDER) throw incompleteError();
  if (Array.isArray(value)) return value.map(decodeValue);
  if (!isObject(value)) return value;
  if (!isTaggedValue(value))
    return Object.fromEntries(Object.entries(value).map(([key, inner]) => [decodeFieldName(key), decodeValue(inner)]));
  if (value.$ === 'undefined') return undefined;
  if (value.$ === 'number') return Number(value.text);
  if (value.$ === 'bigint') return BigInt(value.text);
  if (value.$ === 'date') return new Date(value.text);
  if (value.$ === 'url') return new URL(value.text);
  if (value.$ === 'map') return new Map(decodeValue(value.entries) as [unknown, unknown][]);
  if (value.$ === 'list' && value.name === 'Set') return new Set(value.items.map(decodeValue));
  if (value.$ === 'error')
    return Object.assign(new Error(value.message), { name: value.name }, decodeValue(value.fields));
  throw incompleteError();
}

const incompleteError = (): SynodError =>
  new SynodError('EVENT_REFUSED', 'The event has a value that is hidden or cannot be restored. Send it from the app.');
