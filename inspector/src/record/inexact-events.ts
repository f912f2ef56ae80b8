import type { TraceEvent } from '@synod/protocol/internal/trace';
import { BUILT_IN_ERRORS } from '@synod/protocol/internal/values';
import { isError, isMap, isPlainDate, isSet, isTemporal, localPrototypeOf } from '@synod/statechart/internal';
import { fieldCode } from '../model/app/generated-values.ts';
import { MAX_EVENT_BYTES } from '../model/app/resend.ts';
import { classNameOf } from './leaf-values.ts';
import type { RecordingOptions } from './options.ts';
import { isVueRef, itemsOf, ownValue, readable, vueRefValue } from './quiet-reads.ts';

const RESTORED = new Set<unknown>([Map, Set, RegExp, URL, ...BUILT_IN_ERRORS].map((each) => each.prototype));

/** Marks a record whose event has a property that the encoding drops without a trace. The page does not resend it. */
export function markInexact(record: TraceEvent, { untrack }: RecordingOptions): TraceEvent {
  if (record.type !== 'receive' && record.type !== 'drop') return record;
  try {
    const inexact = record.event && inexactPartOf(record.event, untrack !== undefined);
    return inexact ? { ...record, inexact } : record;
  } catch {
    return { ...record, inexact: 'event could not be read' };
  }
}

/** Names only the event's own field, because deeper names may be hidden. */
function inexactPartOf(event: object, isUntracked: boolean): string | undefined {
  /** The objects to visit, and the field of the event that holds each. */
  const found = new Map<object, string | undefined>().set(event, undefined);
  // A lower bound of the event's size in JSON.
  let bytes = 0;
  for (const [given, field] of found) {
    const value = readable(given, isUntracked);
    if (!value) continue;
    if (bytes + 2 * countOf(value) > MAX_EVENT_BYTES) return `it is larger than ${MAX_EVENT_BYTES / 1000} kB`;
    const dropped = droppedOf(value);
    if (dropped) return `${pathOf(field)} has ${dropped}`;
    const parts = partsOf(value);
    for (const key of isError(parts) ? Object.getOwnPropertyNames(parts) : Object.keys(parts)) {
      bytes += Array.isArray(parts) ? 2 : key.length + 5;
      const part = ownValue(parts, key);
      if (typeof part !== 'object' || part === null) continue;
      if (found.has(part)) return `${pathOf(field ?? key)} has a second reference to an object`;
      found.set(part, field ?? key);
    }
  }
  return undefined;
}

const pathOf = (field: string | undefined): string => (field === undefined ? 'event' : fieldCode('event', field));

function countOf(value: object): number {
  if (Array.isArray(value)) return value.length;
  const prototype = localPrototypeOf(value);
  return prototype === Map.prototype || prototype === Set.prototype ? (value as Set<unknown>).size : 0;
}

function partsOf(value: object): object {
  if (isMap(value) || isSet(value)) return [...itemsOf(value)];
  return isVueRef(value) ? [vueRefValue(value)] : value;
}

function droppedOf(value: object): string | undefined {
  const prototype = localPrototypeOf(value);
  if (prototype === null) return 'an object without a prototype';
  if (isTemporal(value)) return undefined;
  const isPlain = prototype === Object.prototype;
  if (!isPlain && prototype !== Array.prototype && !RESTORED.has(prototype) && !isPlainDate(value))
    return isVueRef(value) ? undefined : `an instance of ${classNameOf(value)}`;
  if (Object.getOwnPropertySymbols(value).length > 0) return 'a symbol key';
  if (isError(value)) return undefined;
  const names = Object.getOwnPropertyNames(value);
  if (Array.isArray(value))
    return names.length === value.length + 1 && names.at(-1) === 'length'
      ? undefined
      : 'an array with holes or extra fields';
  const restored = isPlain ? Object.keys(value).length : Number(value instanceof RegExp && value.lastIndex === 0);
  return names.length === restored ? undefined : 'a field that was not recorded';
}
