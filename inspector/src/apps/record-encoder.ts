import type { ActionTarget, TracedGuard, TraceEvent } from '@synod/protocol/internal';
import { withoutCredentials } from '@synod/protocol/internal';
import type { EventObject } from 'xstate';
import type { RawRead } from './guard-reads.ts';
import { type EncodingOptions, type RecordingOptions, redactedNames } from './options.ts';
import { firstAppPosition } from './stack.ts';
import { type KeepOmitted, LARGE_SCALE, ValueEncoder } from './value-encoder.ts';

/** Encodes the values that a guard read. */
export function encodeGuard(each: TracedGuard, options: EncodingOptions, keep: KeepOmitted): TracedGuard {
  const reads = each.reads?.map((read) => ({
    path: read.path.map((key) => withoutCredentials(key, redactedNames(options))),
    value: new ValueEncoder(options, keep, read.path.slice(0, 1)).read(read as RawRead),
  }));
  return reads ? { ...each, reads } : each;
}

/** Replaces the app's values in a record with their encoding, so that the record is plain JSON. */
export function encodeAppValues(record: TraceEvent, options: RecordingOptions, keep: KeepOmitted): TraceEvent {
  const fields = (value: unknown, path: string[], isInput = false) =>
    new ValueEncoder(options, keep, path, isInput ? LARGE_SCALE : 1).fields(Object(value));
  const event = (value: EventObject, isInput = false) =>
    Object.assign(fields(value, ['event'], isInput), { type: String(value.type) });
  const guard = (each: TracedGuard) => encodeGuard(each, options, keep);
  // A filter may omit the sent event.
  const target = ({ event: sent, ...rest }: ActionTarget) =>
    sent && !options.filter ? { ...rest, event: event(sent) } : rest;
  switch (record.type) {
    case 'spawn': {
      const { input: _, startedWith: input, ...rest } = record;
      const context = fields(record.context, ['context'], record.resumed);
      return {
        ...rest,
        context,
        ...(options.serialize && { serialized: true }),
        ...(options.filter && { filtered: true }),
        ...(input !== undefined && { startedWith: fields({ input }, [], true).input }),
      };
    }
    case 'transition':
      return {
        ...record,
        changed: fields(record.changed, ['context']),
        ...(record.guards && { guards: record.guards.map(guard) }),
        ...(record.targets && { targets: record.targets.map(target) }),
      };
    case 'receive':
      return { ...record, event: event(record.event, !String(record.event.type).startsWith('xstate.done.')) };
    case 'emit':
    case 'drop':
      return record.event ? { ...record, event: event(record.event) } : record;
    case 'send':
      return { ...record, message: event(record.message) };
    case 'crash': {
      const { error, reason, guards = [] } = record;
      // XState replaces a guard's error with its own, whose stack lacks the guard.
      const thrownAt =
        guards.find(({ threw }) => threw)?.definedAt ??
        (error instanceof Error && firstAppPosition(String(error.stack)));
      const details = { ...fields({ error }, []), guards: guards.map(guard), ...(thrownAt && { thrownAt }) };
      return { ...record, reason: withoutCredentials(reason, redactedNames(options)), ...details };
    }
    default:
      return record;
  }
}
