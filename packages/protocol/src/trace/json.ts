import { assert, checkOptions, describeIssues, isPromise, SynodError } from '@synod/statechart/internal';
import * as v from 'valibot';
import { SecretPolicy } from '../secrets/policy.ts';
import { type TypeNote, typeNotes } from './exact.ts';
import { faultEventSchema } from './fault.ts';
import { inDoubtReportSchema } from './in-doubt.ts';
import { plainJson, type TraceLimits } from './plain-json.ts';
import { TRACE_VERSION, type TraceHeader, type TraceRecord } from './trace.ts';

/** Limits for a stream to a viewer, so that transitions do not carry whole logs and stores. */
export const VIEWER_LIMITS: TraceLimits = { depth: 5, items: 24, characters: 240, values: 2_000 };

/** Builds the first line of a trace. */
export const traceHeader = (about: Readonly<Record<string, unknown>> = {}): TraceHeader => ({
  type: 'header',
  format: 'synod-trace',
  version: TRACE_VERSION,
  about,
});

/**
 * Fields that limits do not shorten, because readers need them complete.
 * The engine bounds `guards`, and the host `inDoubt`.
 */
const WHOLE = new Set(['chart', 'clock', 'draws', 'fault', 'guards', 'hidden', 'inDoubt', 'state']);

/** The key of a record's function that returns the record without the secrets of its entities. */
export const BEFORE_ENCODING = Symbol.for('synod.beforeEncoding');

const prepared = <T extends object>(record: T): T =>
  (record as { [BEFORE_ENCODING]?: (record: T) => T })[BEFORE_ENCODING]?.(record) ?? record;

/**
 * Encodes a record as one line of JSON, without the line break. `limits` do not apply to charts, clocks, faults, guards
 * and states. The machine's input is omitted, because only a recording needs it.
 */
export function encodeTrace(record: TraceRecord | TraceHeader, limits: TraceLimits = {}): string {
  checkOptions('encodeTrace', limits, 'characters depth items values');
  return encodeWith(prepared(record), limits, SecretPolicy.of());
}

/** As `encodeTrace`, for a record that was read from a file. */
export const encodeSavedRecord = (record: TraceRecord): string => encodeWith(record, {}, SecretPolicy.ofSavedTraces());

function encodeWith(record: TraceRecord | TraceHeader, limits: TraceLimits, policy: SecretPolicy): string {
  const entries = Object.entries(record)
    .filter(([key]) => key !== 'input')
    .map(([key, value]) => [key, WHOLE.has(key) ? value : plainJson(value, limits, policy)]);
  return JSON.stringify(Object.fromEntries(entries));
}

/** Builds the first line of a recording. `changed`: as in `encodeRecording`. */
export const recordingHeader = (
  about: Readonly<Record<string, unknown>> = {},
  changed: TraceLimits = VIEWER_LIMITS,
): TraceHeader => ({ ...traceHeader(about), recording: { changed } });

/** Fields that a replay feeds to a machine, and therefore needs exactly. */
const EXACT: Readonly<Partial<Record<TraceRecord['type'], readonly string[]>>> = {
  spawn: ['context', 'input'],
  receive: ['event'],
};

/**
 * Encodes a record as one line of JSON from which the run can be validated. The inputs of machines are complete, and
 * `types` describes what JSON cannot represent. The changes of a step are only compared, so the limits `changed` apply
 * to them; otherwise every step would write a growing log again.
 */
export function encodeRecording(record: TraceRecord, changed: TraceLimits = VIEWER_LIMITS): string {
  checkOptions('encodeRecording', changed, 'characters depth items values');
  const fields = prepared(record) as unknown as Readonly<Record<string, unknown>>;
  const notes = (EXACT[record.type] ?? []).flatMap((field) => typeNotes(fields[field], [field]));
  const entries = Object.entries(fields).map(([key, value]) => [
    key,
    WHOLE.has(key) ? value : plainJson(value, key === 'changed' ? changed : {}),
  ]);
  return JSON.stringify({ ...Object.fromEntries(entries), ...(notes.length > 0 && { types: notes }) });
}

/** A record read from a file, with descriptions of the values that JSON cannot represent. */
export type RecordedLine = TraceRecord & { readonly types?: readonly TypeNote[] };

const text = v.string();
const base = {
  seq: v.pipe(v.number(), v.integer(), v.minValue(0)),
  at: v.number(),
  node: text,
  clock: v.record(text, v.number()),
  hidden: v.optional(v.array(text)),
};
const event = v.looseObject({ type: text });
const optional = <T extends v.GenericSchema>(schema: T) => v.optional(schema);
const reference = optional(v.object({ $: v.literal('actor'), text, name: optional(text) }));
const types = optional(v.array(v.tupleWithRest([v.array(v.union([text, v.number()])), text], v.unknown())));

const place = v.object({ file: text, line: v.number(), column: v.number(), name: optional(text) });
const position = optional(place);
const places = optional(
  v.array(v.object({ owner: text, kind: text, field: optional(text), name: optional(text), position: place })),
);
const flag = optional(v.literal(true));
const numbers = optional(v.array(v.number()));
const draws = optional(
  v.object({
    random: numbers,
    uuid: optional(v.array(text)),
    bytes: optional(v.array(v.array(v.number()))),
    order: optional(v.array(v.array(v.number()))),
    now: numbers,
    date: numbers,
    performanceNow: numbers,
    omitted: optional(text),
  }),
);
const guards = optional(
  v.array(
    v.object({
      transition: text,
      condition: text,
      outcome: v.boolean(),
      reads: optional(v.array(v.object({ path: v.array(text), value: v.unknown() }))),
      code: optional(text),
      definedAt: position,
      threw: flag,
    }),
  ),
);

/** The schema of a trace record in JSON. Formats that embed a trace also use it. */
export const traceRecordSchema: v.GenericSchema = v.variant('type', [
  v.object({
    ...base,
    type: v.literal('spawn'),
    actor: text,
    protocol: text,
    chart: v.looseObject({ id: text, root: v.looseObject({ id: text }) }),
    state: v.unknown(),
    context: v.unknown(),
    recovered: v.boolean(),
    input: optional(v.record(text, v.unknown())),
    parent: optional(text),
    identity: optional(v.object({ id: text, name: text, src: optional(text), systemId: optional(text) })),
    exported: optional(
      v.object({
        file: text,
        name: optional(text),
        provided: optional(v.array(text)),
        drawingFiles: optional(v.array(text)),
      }),
    ),
    load: optional(v.object({ module: text, number: v.number() })),
    missingActions: optional(v.array(text)),
    places,
    namedActions: optional(v.array(v.object({ name: text, code: optional(text), definedAt: position }))),
    serialized: flag,
    resumed: flag,
    history: optional(v.record(text, v.array(text))),
    startedWith: optional(v.unknown()),
    draws,
    outer: optional(v.array(text)),
    timeZone: optional(text),
    filtered: flag,
    simulated: flag,
    types,
  }),
  v.object({
    ...base,
    type: v.literal('receive'),
    receivedAt: v.exactOptional(v.number()),
    actor: text,
    event,
    id: optional(text),
    from: optional(text),
    sentFrom: position,
    inexact: optional(text),
    fromSelf: flag,
    sentDuring: optional(v.number()),
    draws,
    types,
  }),
  v.object({
    ...base,
    type: v.literal('transition'),
    actor: text,
    event: text,
    state: v.unknown(),
    transitions: v.array(text),
    changed: v.record(text, v.unknown()),
    inPlace: optional(v.array(text)),
    guards,
    actions: optional(v.array(text)),
    missingActions: optional(v.array(text)),
    enqueued: optional(v.array(v.object({ name: text, definedAt: position, places }))),
    idleActions: optional(v.array(v.looseObject({ action: text }))),
    targets: optional(v.array(v.object({ action: text, name: text, actor: reference, event: optional(event) }))),
    params: optional(v.array(v.object({ action: text, params: optional(v.unknown()) }))),
    inferred: flag,
  }),
  v.object({ ...base, type: v.literal('send'), id: text, from: text, to: text, message: event }),
  v.object({ ...base, type: v.literal('deliver'), id: text, from: text, to: text, message: text }),
  v.object({
    ...base,
    type: v.literal('drop'),
    reason: text,
    id: optional(text),
    from: optional(text),
    to: optional(text),
    message: optional(text),
    detail: optional(text),
    event: optional(event),
    sentFrom: position,
    inexact: optional(text),
  }),
  v.object({
    ...base,
    type: v.literal('timer.set'),
    actor: text,
    id: text,
    delayMs: v.number(),
    delayed: optional(v.object({ to: optional(text), actor: reference, event: optional(event) })),
  }),
  v.object({ ...base, type: v.picklist(['timer.fired', 'timer.cancelled']), actor: text, id: text }),
  v.object({
    ...base,
    type: v.literal('durable'),
    actor: text,
    fields: v.array(
      v.object({ field: text, from: optional(v.number()), count: optional(v.number()), start: optional(v.number()) }),
    ),
  }),
  v.object({ ...base, type: v.literal('emit'), actor: text, event }),
  v.object({
    ...base,
    type: v.literal('crash'),
    actor: optional(text),
    reason: text,
    error: optional(v.unknown()),
    thrownAt: position,
    guards,
  }),
  v.object({ ...base, type: v.literal('restart'), actor: text, attempt: v.number() }),
  v.object({ ...base, type: v.literal('stop'), actor: text, output: optional(v.unknown()) }),
  v.object({ ...base, ...faultEventSchema.entries }),
  v.object({
    ...base,
    type: v.literal('note'),
    text,
    code: optional(text),
    actor: optional(text),
    inDoubt: optional(inDoubtReportSchema),
  }),
]);

/** Deepest nesting of a record. Recursive functions can handle this depth. */
const MAX_DEPTH = 2_000;

const isDeeper = (value: unknown, levels: number): boolean =>
  typeof value === 'object' &&
  value !== null &&
  (levels === 0 || Object.values(value).some((inner) => isDeeper(inner, levels - 1)));

/**
 * Decodes one line of a trace. A trace of version 1 describes its faults in notes.
 * @throws SynodError `TRACE_VERSION` for an unsupported version, `TRACE_INVALID` for a line that is not a trace record.
 */
export function decodeTrace(line: string): RecordedLine | TraceHeader {
  let value: unknown;
  try {
    value = JSON.parse(line);
  } catch (cause) {
    throw new SynodError(
      'TRACE_INVALID',
      'A line of the trace is not valid JSON; check whether the file was truncated or edited.',
      {
        cause,
      },
    );
  }
  if (isHeader(value)) {
    if (value.version === TRACE_VERSION || value.version === 1) return value;
    throw new SynodError(
      'TRACE_VERSION',
      `The trace has version ${JSON.stringify(value.version)}, but this release reads versions 1 to ${TRACE_VERSION}; use the release that wrote it, or a later one.`,
    );
  }
  // Each level needs at least two brackets, so short lines need no check.
  if (line.length > 2 * MAX_DEPTH && isDeeper(value, MAX_DEPTH))
    throw new SynodError('TRACE_INVALID', `A line of the trace is nested deeper than ${MAX_DEPTH} levels.`);
  const result = traceRecordSchema['~standard'].validate(value);
  assert(!isPromise(result), 'the trace schema is synchronous');
  if (result.issues) {
    throw new SynodError(
      'TRACE_INVALID',
      `A line of the trace is not a record of version ${TRACE_VERSION}: ${describeIssues(result.issues)}.`,
    );
  }
  return result.value as RecordedLine;
}

const isHeader = (value: unknown): value is TraceHeader =>
  typeof value === 'object' &&
  value !== null &&
  (value as TraceHeader).type === 'header' &&
  (value as TraceHeader).format === 'synod-trace';
