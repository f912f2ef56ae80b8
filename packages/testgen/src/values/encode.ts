import { SynodError } from '@synod/protocol';
import { isPlainObject } from '@synod/protocol/internal';
import { ActorStandIn } from '@synod/statechart/internal';
import { type FunctionStub, isStub, returns } from './returns.ts';

/** The key that tags values which JSON cannot represent. */
const TAG = '$synod';

type Tagged = { readonly [TAG]: string; readonly value?: unknown };

/**
 * Encodes a value as JSON data for `decodeReplayValue`. Supports dates, maps, sets, bigints, errors, bytes, regular expressions, URLs, stand-ins
 * and special numbers, but not other class instances, functions or symbols.
 * @throws SynodError `VALUE_UNWRITABLE`, naming the class.
 */
export function encodeReplayValue(value: unknown): unknown {
  const tagged = (tag: string, inner?: unknown): Tagged => ({
    [TAG]: tag,
    ...(inner !== undefined && { value: inner }),
  });
  if (isStub(value)) return tagged('returns', encodeReplayValue([value.result, value.except]));
  switch (typeof value) {
    case 'undefined':
      return tagged('undefined');
    case 'bigint':
      return tagged('bigint', String(value));
    case 'number':
      return Number.isFinite(value) && !Object.is(value, -0)
        ? value
        : tagged('number', Object.is(value, -0) ? '-0' : String(value));
    case 'function':
    case 'symbol':
      throw unwritable(`a ${typeof value}`);
    case 'object':
      break;
    default:
      return value;
  }
  if (value === null) return null;
  if (Array.isArray(value)) return value.map(encodeReplayValue);
  if (value instanceof Date) return tagged('Date', Number.isNaN(value.getTime()) ? null : value.toISOString());
  if (value instanceof URL) return tagged('URL', value.href);
  if (value instanceof ActorStandIn) return tagged('actor', encodeReplayValue([value.id, value.context]));
  if (value instanceof Map) return tagged('Map', [...value].map(encodeReplayValue));
  if (value instanceof Set) return tagged('Set', [...value].map(encodeReplayValue));
  if (value instanceof RegExp) return tagged('RegExp', [value.source, value.flags]);
  if (value instanceof Uint8Array) return tagged('Uint8Array', [...value]);
  if (value instanceof Error)
    return tagged('Error', encodeReplayValue({ ...value, name: value.name, message: value.message }));
  if (!isPlainObject(value)) throw unwritable(`an instance of ${value.constructor?.name ?? 'a class'}`);
  const fields = Object.fromEntries(Object.entries(value).map(([key, part]) => [key, encodeReplayValue(part)]));
  return TAG in value ? tagged('object', fields) : fields;
}

const unwritable = (what: string): SynodError =>
  new SynodError(
    'VALUE_UNWRITABLE',
    `A replay file cannot store ${what}; use plain data instead, or repeat the run with its seed.`,
  );

/** The inverse of `encodeReplayValue`. */
export function decodeReplayValue(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(decodeReplayValue);
  if (!(TAG in value)) return decodeFields(value);
  const { [TAG]: tag, value: inner } = value as Tagged;
  const list = (): unknown[] => (decodeReplayValue(inner) as unknown[] | undefined) ?? [];
  switch (tag) {
    case 'undefined':
      return undefined;
    case 'bigint':
      return BigInt(String(inner));
    case 'number':
      return Number(inner);
    case 'Date':
      return new Date((inner as string | null) ?? Number.NaN);
    case 'URL':
      return new URL(String(inner));
    case 'actor':
      return new ActorStandIn(String(list()[0]), list()[1]);
    case 'returns':
      return returns(list()[0], list()[1] as FunctionStub['except']);
    case 'Map':
      return new Map(list() as [unknown, unknown][]);
    case 'Set':
      return new Set(list());
    case 'RegExp':
      return new RegExp(String(list()[0]), String(list()[1]));
    case 'Uint8Array':
      return Uint8Array.from(list() as number[]);
    case 'Error': {
      const { name, message, ...rest } = decodeReplayValue(inner) as { name: string; message: string };
      return Object.assign(new Error(message), name === 'Error' ? {} : { name }, rest);
    }
    case 'object':
      return decodeFields(inner as object);
    default:
      throw new SynodError(
        'PROPERTY_REPLAY_INVALID',
        `The replay file contains a value of the unknown kind "${tag}"; record the run again.`,
      );
  }
}

const decodeFields = (value: object): object =>
  Object.fromEntries(Object.entries(value).map(([key, part]) => [key, decodeReplayValue(part)]));
