import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import type { TraceEvent } from '@synod/protocol/internal/trace';
import { isPlain } from '@synod/protocol/internal/values';
import type { AnyActor } from 'xstate';
import type { RecordingOptions } from './options.ts';
import { GETTER, ownValue, readable } from './quiet-reads.ts';
import { copyTestOf } from './quoted-secrets.ts';
import { encodeRooted, latestDraws, type Rooted } from './step-draws.ts';

/** At most this many objects of one value are hidden field by field. */
const MAX_OBJECTS = 100;

/** Whether an encoding may hide more than texts and numbers. The keys and flags of such a value are secret too. */
function hidesObject(source: unknown, encoded: unknown): boolean {
  if (encoded === SECRET_PLACEHOLDER) return typeof source !== 'string' && typeof source !== 'number';
  if (typeof encoded !== 'object' || !encoded) return false;
  const holder = readable(Object(source), false) ?? {};
  return Object.entries(encoded).some(([key, inner]) => hidesObject(ownValue(holder, key), inner));
}

/** Replaces the innermost parts of plain data that hold a copy. Any other value that holds one is replaced whole. */
function withoutCopies(value: unknown, isCopy: (value: unknown) => boolean, seen = new Set<unknown>()): unknown {
  if (value === GETTER) return SECRET_PLACEHOLDER;
  if (!isCopy(value)) return value;
  const holder = typeof value === 'object' && value && readable(value, false);
  if (!holder || !isPlain(holder) || seen.has(holder) || seen.size >= MAX_OBJECTS) return SECRET_PLACEHOLDER;
  seen.add(holder);
  const fields = Object.keys(holder).map((key) => [key, withoutCopies(ownValue(holder, key), isCopy, seen)]);
  return Array.isArray(holder) ? Object.assign([], Object.fromEntries(fields)) : Object.fromEntries(fields);
}

/** Hides the parts of `value` that copy a hidden value of the actor or of one above it. */
function unlessCopied(value: unknown, actor: AnyActor, options: RecordingOptions): unknown {
  const sources: Rooted[] = [];
  for (let each: AnyActor | undefined = actor; each; each = each.options.parent as AnyActor | undefined) {
    sources.push(['context', each.getSnapshot().context], ...(latestDraws(each)?.sources ?? []));
    if (!each.options.parent) sources.push(['context', { input: each.options.input }]);
  }
  const encoded = sources.map((each) => encodeRooted(each, options));
  const values = sources.map(([, source]) => source);
  const isCopy = copyTestOf(values, encoded);
  if (!isCopy(value)) return value;
  return options.serialize || hidesObject(values, encoded) ? SECRET_PLACEHOLDER : withoutCopies(value, isCopy);
}

/** Adds a child's input to the record of its start, and a machine's output to the record of its end. */
export function withPassedValue(record: TraceEvent, actor: AnyActor, options: RecordingOptions): TraceEvent {
  // A filter may omit the events from which these values come.
  if (options.filter || (record.type !== 'spawn' && record.type !== 'stop')) return record;
  if (record.type === 'stop') {
    const { output, machine } = actor.getSnapshot();
    return machine && output !== undefined ? { ...record, output: unlessCopied(output, actor, options) } : record;
  }
  const { input, parent } = actor.options;
  const hasInput = parent && !record.resumed && input !== undefined && input !== null;
  return hasInput ? { ...record, startedWith: unlessCopied(input, actor, options) } : record;
}
