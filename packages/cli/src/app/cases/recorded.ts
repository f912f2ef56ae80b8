// Takes the entries of a file of cases from a recorded run of the real app.
import { gunzipSync } from 'node:zlib';
import { readText } from '@synod/files/internal';
import { FILE_LIMITS } from '@synod/files/internal/text';
import { decodeWith, isTaggedValue, RUN_ELEMENT_ID, splitAxisTimePrefix } from '@synod/inspector/internal';
import { type Chart, chartOf, SynodError, type TraceRecord } from '@synod/protocol';
import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import type { RecordedLine } from '@synod/protocol/internal/trace';
import { isPlain } from '@synod/protocol/internal/values';
import { invocationsOf, machineAndDescendants, unlessThrown } from '@synod/statechart/internal';
import { type App, distinctByValue, spaceOfSlot, withoutType } from '@synod/testgen/internal';
import { decodeTraceLine } from '@synod/trace/internal';
import { restoreRecordValues } from '@synod/validator/internal';
import { openTraceFile, traceRecords } from '@synod/workbench/saved-runs/trace-file';
import { type CasesEntry, whyUnwritable } from './entries.ts';

type Spawn = Extract<TraceRecord, { type: 'spawn' }>;

interface RecordedPayload {
  readonly path: readonly string[];
  readonly record: RecordedLine;
  /** The transitions that it has caused. */
  outcome?: string;
}

const MAX_VALUES = 5;
const STAND_IN = 'stand-in-text';

/**
 * Lists the inputs, events, results and errors that the checked machine and its children got in a run.
 * @throws SynodError `FILE_UNREADABLE`, `RUN_FILE_UNKNOWN`, `TRACE_INVALID`, `RECORDING_UNFIT`.
 */
export function recordedEntriesOf(file: string, app: App): readonly CasesEntry[] {
  const all = payloadsIn(file, app).map((each) => ({ ...each, ...decodePayload(each, app) }));
  const filled = all.filter(({ path, value }) => path[0] !== 'events' || Object.keys(Object(value)).length > 0);
  return distinctByValue(filled.map(({ path }) => path)).flatMap((path) => {
    const own = filled.filter((each) => `${each.path}` === `${path}`);
    // One value for each outcome comes first, so that guards keep their results.
    const ranked = [...distinctByValue(own, ({ outcome = '' }) => outcome), ...own];
    const values = distinctByValue(ranked.map(({ value }) => value)).slice(0, MAX_VALUES);
    if (values.every((each) => each === undefined)) return [];
    return { path, values, reason: whyUnwritable(values), hasStandIns: own.some((each) => each.hasStandIns) };
  });
}

/** Reads a trace, or the run within a page that the inspector has saved. */
function recordsOf(file: string): Iterable<RecordedLine> {
  if (openTraceFile(file)) return traceRecords(file);
  const [, packed = ''] = new RegExp(`id="${RUN_ELEMENT_ID}">([^<]*)<`).exec(readText(file, FILE_LIMITS.run)) ?? [];
  const text = unlessThrown(() =>
    gunzipSync(Buffer.from(packed, 'base64'), { maxOutputLength: FILE_LIMITS.run.bytes }),
  );
  if (!text?.length)
    throw new SynodError(
      'RUN_FILE_UNKNOWN',
      `${file} has no recorded run; give a page that the inspector has saved, or a trace.`,
    );
  const [, ...lines] = String(text).trimEnd().split('\n');
  return lines
    .map((line, at) => decodeTraceLine(splitAxisTimePrefix(line).json, file, at + 2))
    .filter((each) => each.type !== 'header');
}

/** Machines without an id can only be told apart by their states. */
const identityOf = ({ id, root }: Chart): string => (id === '(machine)' ? `${root.states?.map(({ key }) => key)}` : id);

function payloadsIn(file: string, app: App): readonly RecordedPayload[] {
  const family = machineAndDescendants(app.machine);
  const identity = identityOf(chartOf(app.machine));
  const actors = new Map<unknown, Spawn>();
  const found = [] as RecordedPayload[];
  const nameOf = (id: string, from: unknown) => {
    const src = family.flatMap(invocationsOf).find((each) => each.id === id)?.src ?? actors.get(from)?.identity?.src;
    if (src?.startsWith('xstate.invoke.')) return id;
    return family.some(({ implementations }) => Object.hasOwn(implementations.actors, src ?? '')) ? src : undefined;
  };
  for (const record of recordsOf(file)) {
    // Any other trace of the runtime is for viewers, and has shortened values.
    const isStart =
      record.type === 'spawn' && (record.identity ?? record.input) && identityOf(record.chart) === identity;
    if (record.type === 'spawn' && (isStart || actors.has(record.parent))) {
      if (!actors.has(record.parent) && !record.resumed) found.push({ path: ['inputs'], record });
      actors.set(record.actor, record);
    }
    const last = found.at(-1);
    if (record.type === 'transition' && last && actors.has(record.actor)) last.outcome ??= `${record.transitions}`;
    if (record.type !== 'receive' || !actors.has(record.actor) || record.fromSelf) continue;
    const { type } = record.event;
    const [, kind, id = ''] = /^xstate\.(done|error)\.actor\.(.*)$/s.exec(type) ?? [];
    const name = kind && nameOf(id, record.from);
    const sender = actors.get(record.from);
    // The check runs child machines itself.
    if (sender && family.some((each) => identityOf(chartOf(each)) === identityOf(sender.chart))) continue;
    if (name) found.push({ path: ['actors', name, kind === 'done' ? kind : 'fail'], record });
    else if (!type.startsWith('xstate.') && app.handles(type)) found.push({ path: ['events', type], record });
  }
  if (actors.size > 0) return found;
  throw new SynodError(
    'RECORDING_UNFIT',
    `${file} has no recorded start of the machine "${app.machine.id}"; record a run of it with the inspector or recordTrace.`,
  );
}

/** Decodes a payload. A hidden or missing part is taken from a sample, which fits the machine's types and code. */
function decodePayload({ path: [group, name = '', kind], record }: RecordedPayload, app: App) {
  const { slots, inputSpace } = app.main.payloads;
  const actor = { path: name, src: name, kind: 'promise', input: undefined } as const;
  const slot = group === 'actors' ? slots.actor(kind as 'done', actor) : group === 'events' && slots.event(name);
  const { record: restored, opaque } = restoreRecordValues(record);
  let hasStandIns = opaque.length > 0;
  const sampleAt = (keys: readonly string[]) => {
    hasStandIns = true;
    const samples = (slot ? spaceOfSlot(slot) : inputSpace)?.proposals(undefined) ?? [];
    return samples.map((sample) => keys.reduce((part, key) => Object(part)[key], sample)).find(Boolean);
  };
  const textOf = (text: string) => {
    hasStandIns ||= text.includes(SECRET_PLACEHOLDER);
    return text.replaceAll(SECRET_PLACEHOLDER, STAND_IN);
  };
  const decode = (value: unknown, keys: readonly string[]): unknown => {
    if (value === SECRET_PLACEHOLDER) {
      const sample = sampleAt(keys) ?? (record.hidden?.includes(keys.at(-1) ?? '') ? 1 : '');
      return typeof sample === 'string' ? STAND_IN : sample;
    }
    if (typeof value === 'string') return textOf(value);
    if (!isPlain(value)) return value;
    const lost = (part: object) =>
      [sampleAt(keys) ?? {}, 'fields' in part && decode(part.fields, keys)].findLast(Boolean);
    if (isTaggedValue(value))
      return decodeWith(
        value.$ === 'url' ? { ...value, text: textOf(value.text) } : value,
        (part) => decode(part, keys),
        lost,
      );
    const whole = decodeWith(value, (part) => part, lost) as object;
    if (Array.isArray(whole)) return whole.map((item) => decode(item, [...keys, '0']));
    return Object.fromEntries(Object.entries(whole).map(([key, part]) => [textOf(key), decode(part, [...keys, key])]));
  };
  const value = decode(rawValueOf(restored, kind), []);
  // The runtime records only the message of an error.
  return { value: kind === 'fail' && opaque[0] && typeof value === 'string' ? new Error(value) : value, hasStandIns };
}

function rawValueOf(record: TraceRecord, kind: string | undefined): unknown {
  if (record.type === 'receive')
    return kind ? Reflect.get(record.event, kind === 'done' ? 'output' : 'error') : withoutType(record.event);
  const { startedWith, input: { 'synod.hidden': _, ...input } = {} } = record as Spawn;
  return Object.keys(input).length > 0 ? input : startedWith;
}
