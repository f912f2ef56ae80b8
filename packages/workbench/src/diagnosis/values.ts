import { Sequence } from '@synod/protocol';
import { isAddress } from '@synod/protocol/internal/define';
import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import { truncateText } from '@synod/protocol/internal/trace';
import { canonical, isObject } from '@synod/protocol/internal/values';
import { isDate, isTemporal } from '@synod/statechart/internal';
import { asRecord } from '@synod/testgen/internal/as-record';

const MAX_ITEMS = 6;
const MAX_INNER_TEXT = 20;
const MAX_DEPTH = 4;
const MAX_CHARACTERS = 400;

const isMap = (value: object): value is Iterable<[unknown, unknown]> =>
  value instanceof Map || '@@__IMMUTABLE_KEYED__@@' in value;
const isList = (value: unknown): value is Iterable<unknown> =>
  isObject(value) && Symbol.iterator in value && !isMap(value);

function entriesOf(value: object): [string, unknown][] {
  if (isMap(value)) return Array.from(value, ([key, item]) => [describeValue(key), item]);
  const start = value instanceof Sequence ? value.start : 0;
  return isList(value) ? Array.from(value, (item, at) => [`${start + at}`, item]) : Object.entries(value);
}

const isRecord = (value: unknown): value is Record<string, unknown> =>
  isObject(value) && Object.getPrototypeOf(value) === Object.prototype;

/** Compares by value. It skips the parts that both values share, so that a step's cost does not grow with its log. */
export function isSameValue(a: unknown, b: unknown, depth = 0): boolean {
  if (a === b) return true;
  if (depth > MAX_DEPTH) return canonical(a) === canonical(b);
  if (a instanceof Sequence && b instanceof Sequence) {
    const shared = Sequence.shared(a, b);
    return a.start === b.start && isSameValue(a.slice(shared), b.slice(shared), depth);
  }
  if (Array.isArray(a) && Array.isArray(b))
    return a.length === b.length && a.every((item, at) => isSameValue(item, b[at], depth + 1));
  if (isRecord(a) && isRecord(b))
    return Object.keys({ ...a, ...b }).every((key) => isSameValue(a[key], b[key], depth + 1));
  return canonical(a) === canonical(b);
}

/** Formats a value for a report: `Transfer (amount 10)`. Of a long list, it shows the end. */
export function describeValue(value: unknown, depth = 0): string {
  if (value === null || value === undefined) return 'none';
  if (typeof value === 'number') return String(Math.abs(value) < 1 ? +value.toPrecision(3) : +value.toFixed(3));
  if (typeof value === 'function') return 'a function';
  if (isDate(value) || isTemporal(value)) return Object(value).toJSON();
  // Hashes are abbreviated as in Git.
  if (depth > 0 && typeof value === 'string' && /^[\da-f]{32,}$/.test(value)) return value.slice(0, 7);
  if (!isObject(value))
    return truncateText(String(value), depth > 0 && !isAddress(value) ? MAX_INNER_TEXT : MAX_CHARACTERS) || '""';
  if (depth > MAX_DEPTH) return '…';
  const entries = entriesOf(value).filter(([, item]) => item !== undefined);
  if (entries.length === 0) return 'empty';
  // A reference to a peer reads best as its name.
  if (entries.length === 2 && 'id' in value && isAddress(value.address)) return value.address;
  if (isList(value)) {
    const items = entries.slice(-MAX_ITEMS).map(([, item]) => describeValue(item, depth + 1));
    return `[${entries.length > MAX_ITEMS ? `${entries.length - MAX_ITEMS} more, ` : ''}${items.join(', ')}]`;
  }
  const type = entries.find(([key, item]) => key === 'type' && typeof item === 'string');
  const fields = entries
    .filter((entry) => entry !== type)
    .map(([key, item]) => `${key}${/[\d@]/.test(key) ? ':' : ''} ${describeValue(item, depth + 1)}`);
  const text = truncateText(fields.join(', '), MAX_CHARACTERS);
  if (type) return `${type[1]}${text && ` (${text})`}`;
  return depth > 0 ? `(${text})` : text;
}

/** A part in which two values differ, with the text of both. */
export interface DescribedDifference {
  readonly label: string;
  readonly one: string;
  readonly other: string;
}

const labelOfPart = (label: string, whole: object, key: string): string =>
  isList(whole) ? `${label}[${key}]` : `${label}${label && '.'}${key}`;

/** The part of a value that `describeDifferences` gives the label `part`. */
export function partOf(value: unknown, label: string, part: string): unknown {
  if (label === part) return value;
  if (!isObject(value) || !part.startsWith(label)) return undefined;
  return entriesOf(value)
    .map(([key, item]) => partOf(item, labelOfPart(label, value, key), part))
    .find((found) => found !== undefined);
}

/** Values up to this length are shown whole. */
const SHORT = 44;

/**
 * Lists where two values differ. Long values are narrowed down to the parts that differ. The values themselves are
 * compared, and the results of `redact` are shown.
 */
export function describeDifferences(
  label: string,
  a: unknown,
  b: unknown,
  redact: (value: unknown, label: string) => unknown = (value) => value,
): DescribedDifference[] {
  return differences(label, { value: a, shown: redact(a, label) }, { value: b, shown: redact(b, label) });
}

/** A value, and how it and its key appear in a report. */
interface Part {
  readonly value?: unknown;
  readonly shown?: unknown;
  readonly name?: string;
}

function partsOf(value: unknown, shown: object): Map<string, Part> {
  const entries = entriesOf(asRecord(value));
  return new Map(
    entriesOf(shown).map(([name, item], at) => {
      const [key, inner] = entries[at] ?? [name, item];
      return [key, { value: inner, shown: item, name }];
    }),
  );
}

function differences(label: string, a: Part = {}, b: Part = {}): DescribedDifference[] {
  if (isSameValue(a.value, b.value)) return [];
  const one = describeValue(a.shown);
  const other = describeValue(b.shown);
  const isShort = label !== '' && one !== other && Math.max(one.length, other.length) <= SHORT;
  const whole = a.shown;
  if (isShort || !isObject(whole) || !isObject(b.shown)) {
    // Two values that differ only in a secret look equal after redaction, so the second gets a mark.
    const marked = other === SECRET_PLACEHOLDER ? '(another secret)' : `${other} (with another secret)`;
    return [{ label, one, other: isSameValue(whole, b.shown) ? marked : other }];
  }
  const ours = partsOf(a.value, whole);
  const theirs = partsOf(b.value, b.shown);
  return [...new Map([...ours, ...theirs])].flatMap(([key, { name = '' }]) =>
    differences(labelOfPart(label, whole, name), ours.get(key), theirs.get(key)),
  );
}
