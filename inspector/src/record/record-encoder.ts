import { SECRET_PLACEHOLDER, SecretCopies } from '@synod/protocol/internal/secrets';
import type { IdleActionRecord, TracedGuard, TraceEvent } from '@synod/protocol/internal/trace';
import { isError } from '@synod/statechart/internal';
import type { AnyActor, EventObject } from 'xstate';
import { withoutCodeSecrets, withoutLiterals } from './code-secrets.ts';
import type { RawRead } from './guard-reads.ts';
import { type EncodingOptions, policyOf, type RecordingOptions } from './options.ts';
import { ownValue, readable } from './quiet-reads.ts';
import { copyTestOf, noteQuotedSecrets, withoutSecrets } from './quoted-secrets.ts';
import { firstAppPosition } from './stack.ts';
import { type KeepOmitted, LARGE_SCALE, ValueEncoder } from './value-encoder.ts';

/** Encodes a guard's code, and the values that it read. */
export function encodeGuard(
  each: TracedGuard,
  options: EncodingOptions,
  keep: KeepOmitted,
  eventType = '',
): TracedGuard {
  const reads = each.reads?.map((read) => ({
    path: read.path.map((key) => policyOf(options).text(key)),
    value: new ValueEncoder(options, keep, read.path.slice(0, 1)).read(read as RawRead),
  }));
  const code = each.code && withoutCodeSecrets(each.code, options, eventType);
  const readsSecret = JSON.stringify(reads ?? []).includes(SECRET_PLACEHOLDER);
  return { ...each, ...(reads && { reads }), ...(code && { code: readsSecret ? withoutLiterals(code) : code }) };
}

function errorsIn(record: TraceEvent): readonly unknown[] {
  if (record.type === 'crash') return [record.reason, record.error];
  const event = record.type === 'receive' ? record.event : record.type === 'send' && record.message;
  const holder = readable((record.type === 'transition' ? record.changed : event) || {}, false) ?? {};
  // A promise or an observable may fail with a value of any type.
  const field = /^xstate\.\w+\.(reject|error)$/.test(event ? String(event.type) : '') ? 'data' : 'error';
  return Object.keys(holder)
    .map((key) => [key, ownValue(holder, key)] as const)
    .flatMap(([key, value]) => (key === field || isError(value) ? [value] : []));
}

/**
 * The values from which a step can take a hidden one, and their encodings: its event, the inputs,
 * and the contexts above it.
 */
function sourcesOf(actor: AnyActor, event: unknown, changed: unknown, options: RecordingOptions) {
  const sources: [path: string[], value: unknown][] = [
    [['event'], event],
    [['context'], changed],
  ];
  for (let each: AnyActor | undefined = actor; each; each = each.options?.parent as AnyActor | undefined)
    sources.push([[], { input: each.options?.input }], [['context'], each.getSnapshot?.()?.context]);
  const copies = new SecretCopies();
  const encode = () =>
    sources.map(([path, value]) =>
      new ValueEncoder({ ...options, copies }, () => '', path, LARGE_SCALE).fields(Object(value)),
    );
  const first = encode();
  // A copy may come before its original, and must not make that count as public.
  const encoded = copies.size > 0 ? encode() : first;
  return [sources.map(([, value]) => value), encoded] as const;
}

/** Finds the hidden values that a record's errors quote, and removes the parameters of actions that copy one. */
export function withoutCopiedSecrets(record: TraceEvent, actor: AnyActor, event: unknown, options: RecordingOptions) {
  const errors = errorsIn(record);
  if (errors.some(Boolean)) noteQuotedSecrets(errors, ...sourcesOf(actor, event, {}, options), options);
  if (record.type !== 'transition' || !record.params) return record;
  const isCopy = copyTestOf(...sourcesOf(actor, event, record.changed, options));
  return { ...record, params: record.params.map((each) => (isCopy(each.params) ? { action: each.action } : each)) };
}

/** Replaces the app's values in a record with their encoding, so that the record is plain JSON. */
export function encodeAppValues(record: TraceEvent, options: EncodingOptions, keep: KeepOmitted): TraceEvent {
  const fields = (value: unknown, path: string[], isInput = false) =>
    new ValueEncoder(options, keep, path, isInput ? LARGE_SCALE : 1).fields(Object(value));
  const event = (value: EventObject, isInput = false) =>
    Object.assign(fields(value, ['event'], isInput), { type: String(value.type) });
  const guard = (each: TracedGuard) =>
    encodeGuard(each, options, keep, record.type === 'transition' ? record.event : '');
  // A filter may omit the sent event.
  const target = <T extends { readonly event?: EventObject }>({ event: sent, ...rest }: T) =>
    sent && !options.filter ? { ...rest, event: event(sent) } : rest;
  const withParams = ({ action, params }: { readonly action: string; readonly params?: unknown }) =>
    options.filter || params === undefined ? { action } : { action, params: fields({ params }, []).params };
  const idle = ({ action, ...values }: IdleActionRecord) => ({
    ...(!options.filter && fields(values, ['params'])),
    action,
  });
  switch (record.type) {
    case 'spawn': {
      const { input: _, startedWith: input, ...rest } = record;
      const context = fields(record.context, ['context'], record.resumed);
      return {
        ...rest,
        context,
        ...(options.serialize && { serialized: true }),
        ...(options.filter && { filtered: true }),
        ...(input !== undefined && { startedWith: fields({ input }, [], !record.parent).input }),
      };
    }
    case 'transition':
      return {
        ...record,
        changed: fields(record.changed, ['context']),
        ...(record.guards && { guards: record.guards.map(guard) }),
        ...(record.idleActions && { idleActions: record.idleActions.map(idle) }),
        ...(record.targets && { targets: record.targets.map(target) }),
        ...(record.params && { params: record.params.map(withParams) }),
      };
    case 'stop':
      return 'output' in record ? { ...record, ...fields({ output: record.output }, []) } : record;
    case 'timer.set':
      return record.delayed ? { ...record, delayed: target(record.delayed) } : record;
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
        guards.find(({ threw }) => threw)?.definedAt ?? (isError(error) && firstAppPosition(String(error.stack)));
      const details = { ...fields({ error }, []), guards: guards.map(guard), ...(thrownAt && { thrownAt }) };
      return { ...record, reason: withoutSecrets(reason, options), ...details };
    }
    default:
      return record;
  }
}
