import { Sequence, SynodError, type TraceRecord } from '@synod/protocol';
import type { RecordedLine, TypeNote } from '@synod/protocol/internal/trace';
import { temporalFrom } from '@synod/statechart/internal';
import { Map as ImmutableMap, Set as ImmutableSet, List, OrderedMap, OrderedSet } from 'immutable';

/**
 * A record with restored values, and a list of those that could not be restored,
 * for example `context.quorum (an instance of Grid)`.
 */
export interface RestoredRecord {
  readonly record: TraceRecord;
  readonly opaque: readonly string[];
}

type Holder = Record<string | number, unknown>;

/**
 * Restores the values of a recorded line that JSON cannot represent.
 * @throws SynodError `TRACE_INVALID` when the type notes refer to missing values.
 */
export function restoreRecordValues(line: RecordedLine): RestoredRecord {
  const { types, ...record } = line;
  if (!types) return { record: line, opaque: [] };
  const opaque: string[] = [];
  // Parents are listed before their children, so the reverse order restores children first.
  for (const [path, kind, detail] of [...types].reverse()) {
    if (kind === 'opaque') {
      opaque.push(`${path.join('.')} (${String(detail)})`);
      continue;
    }
    const [holder, key] = placeOf(record, path);
    holder[key] = build(kind, holder[key], detail, path);
  }
  return { record: record as unknown as TraceRecord, opaque };
}

function placeOf(record: object, path: TypeNote[0]): readonly [Holder, string | number] {
  let holder = record as Holder;
  for (const key of path.slice(0, -1)) {
    const inner = Object.hasOwn(holder, key) ? holder[key] : undefined;
    if (typeof inner !== 'object' || inner === null) throw invalid(path);
    holder = inner as Holder;
  }
  const last = path.at(-1);
  if (last === undefined || last === '__proto__' || (!Object.hasOwn(holder, last) && !Array.isArray(holder)))
    throw invalid(path);
  return [holder, last];
}

function build(kind: TypeNote[1], plain: unknown, detail: unknown, path: TypeNote[0]): unknown {
  try {
    switch (kind) {
      case 'bigint':
        return BigInt(String(plain).replace(/n$/, ''));
      case 'number':
        return Number(detail);
      case 'undefined':
        return undefined;
      case 'Date':
        return new Date(detail === null ? Number.NaN : Number(detail));
      case 'Temporal':
        return temporalFrom(detail, plain);
      case 'bytes':
        return Uint8Array.from(atob(String(detail)), (character) => character.charCodeAt(0));
      default:
        return collect(kind, plain, detail, path);
    }
  } catch {
    throw invalid(path);
  }
}

function collect(kind: TypeNote[1], plain: unknown, detail: unknown, path: TypeNote[0]): unknown {
  if (kind === 'Map' || kind === 'ImmutableMap' || kind === 'ImmutableOrderedMap') {
    const fields = plain as Readonly<Record<string, unknown>>;
    const entries = (detail as readonly unknown[]).map((key): [unknown, unknown] => [key, fields[String(key)]]);
    if (kind === 'Map') return new Map(entries);
    return kind === 'ImmutableMap' ? ImmutableMap(entries) : OrderedMap(entries);
  }
  if (!Array.isArray(plain)) throw invalid(path);
  const items: readonly unknown[] = plain;
  switch (kind) {
    case 'Sequence':
      return Sequence.from(items, detail as number | undefined);
    case 'Set':
      return new Set(items);
    case 'ImmutableList':
      return List(items);
    case 'ImmutableSet':
      return ImmutableSet(items);
    case 'ImmutableOrderedSet':
      return OrderedSet(items);
    default:
      throw invalid(path);
  }
}

const invalid = (path: TypeNote[0]): SynodError =>
  new SynodError(
    'TRACE_INVALID',
    `A line of the trace has a type for "${path.join('.')}" that does not match the value; check whether the file was edited.`,
  );

/** Lists the values that a file could not store. Users rarely know that a field's name can make it a secret. */
export const describeOpaque = (opaque: RestoredRecord['opaque']): string =>
  opaque.join(', ') +
  (opaque.some((each) => each.endsWith('(a secret)'))
    ? '; a trace hides each field with the name of a credential, so rename one that is none'
    : '');
