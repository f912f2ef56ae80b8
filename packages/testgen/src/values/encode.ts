import { SynodError } from '@synod/protocol';
import { isPlainObject } from '@synod/protocol/internal/values';
import {
  ActorStandIn,
  isBytes,
  isDate,
  isError,
  isMap,
  isSet,
  temporalFrom,
  temporalTypeOf,
} from '@synod/statechart/internal';
import { mapFields } from './map-fields.ts';
import { isStub, returns } from './returns.ts';

/** The key that tags values which JSON cannot represent. */
export const TAG = '$synod';

const tagged = (tag: string, inner: unknown) => ({ [TAG]: tag, value: encodeReplayValue(inner) });

/**
 * Encodes a value as JSON data for `decodeReplayValue`.
 * @throws SynodError `VALUE_UNWRITABLE` for a function, a symbol, or an instance of the user's class.
 */
export function encodeReplayValue(value: unknown): unknown {
  if (value === undefined) return { [TAG]: 'undefined' };
  if (Object.is(value, -0)) return tagged('number', '-0');
  if (value === null || typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value)) return value;
  if (typeof value === 'number' || typeof value === 'bigint') return tagged(typeof value, String(value));
  if (Array.isArray(value)) return Array.from(value, encodeReplayValue);
  if (isStub(value)) return tagged('returns', [value.result, value.except]);
  if (isDate(value)) return tagged('Date', value.toJSON());
  if (temporalTypeOf(value)) return tagged('Temporal', [temporalTypeOf(value), String(value)]);
  if (value instanceof URL) return tagged('URL', value.href);
  if (value instanceof ActorStandIn) return tagged('actor', [value.id, value.context]);
  if (value instanceof RegExp) return tagged('RegExp', [value.source, value.flags]);
  if (isError(value)) return tagged('Error', { ...value, name: value.name, message: value.message });
  if (isMap(value)) return tagged('Map', [...value]);
  if (isSet(value)) return tagged('Set', [...value]);
  if (isBytes(value)) return tagged('Uint8Array', [...value]);
  if (isPlainObject(value)) {
    const fields = mapFields(value, encodeReplayValue);
    return TAG in value ? { [TAG]: 'object', value: fields } : fields;
  }
  const what = typeof value === 'object' ? `an instance of ${value.constructor?.name}` : `a ${typeof value}`;
  throw new SynodError('VALUE_UNWRITABLE', `A replay file cannot store ${what}; use plain data instead.`);
}

const DECODERS: Readonly<Record<string, (inner: never) => unknown>> = {
  undefined: () => undefined,
  bigint: BigInt,
  number: Number,
  Date: (text: string | null) => new Date(text ?? Number.NaN),
  Temporal: ([type, text]: unknown[]) => temporalFrom(type, text),
  URL: (href: string) => new URL(href),
  actor: ([id, context]: unknown[]) => new ActorStandIn(String(id), context),
  returns: (args: Parameters<typeof returns>) => returns(...args),
  Map: (entries: [unknown, unknown][]) => new Map(entries),
  Set: (items: unknown[]) => new Set(items),
  RegExp: ([source, flags]: [string, string]) => new RegExp(source, flags),
  Uint8Array: (bytes: number[]) => new Uint8Array([...bytes]),
  Error: ({ name, message, ...rest }: Error) => Object.assign(new Error(message), name !== 'Error' && { name }, rest),
};

/** The inverse of `encodeReplayValue`. @throws Error for damaged data. */
export function decodeReplayValue(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(decodeReplayValue);
  if (!(TAG in value)) return mapFields(value, decodeReplayValue);
  const { [TAG]: tag, value: inner } = value as { readonly [TAG]: string; readonly value: object };
  if (tag === 'object') return mapFields(inner, decodeReplayValue);
  if (!Object.hasOwn(DECODERS, tag)) throw new Error(`unknown kind "${tag}"`);
  return DECODERS[tag]?.(decodeReplayValue(inner) as never);
}
