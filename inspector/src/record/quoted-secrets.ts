import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import { isError, isMap, isSet } from '@synod/statechart/internal';
import { encodeLeafObject } from './leaf-values.ts';
import { type EncodingOptions, policyOf } from './options.ts';
import { itemsOf, ownValue, readable } from './quiet-reads.ts';

/** The shortest excerpt of a hidden text that is found. `JSON.parse` quotes at least 10 characters of a long text. */
const EXCERPT = 8;
/** A shorter value would match parts of most messages. */
const MIN_LENGTH = 3;
const MAX_OBJECTS = 20_000;
/** A hidden value is searched for texts at each step that changes it. */
const MAX_NOTED_OBJECTS = 100;

/** The texts of errors that quote a hidden value, each with its replacement. An app may copy such a text later. */
const replacements = new Map<string, string>();

/** Hides the credentials in a text, and the hidden values that an error has quoted. */
export function withoutSecrets(text: string, options: EncodingOptions): string {
  let shown = text;
  for (const [quoting, replacement] of replacements) shown = shown.replaceAll(quoting, () => replacement);
  return policyOf(options).text(shown, (secret) => options.copies?.add(secret));
}

/** Hides the credentials in an object's key, and the hidden texts of the step. */
export function keyWithoutSecrets(key: string, position: number, options: EncodingOptions): string {
  const shown = policyOf(options).key(key, position);
  return options.copies?.key(shown, position) ?? shown;
}

/**
 * Returns the placeholder for a value. Its texts are noted, so that their copies in the same step are hidden too.
 * For any value but a text, the fields of its `path` are noted.
 */
export function hideValue(value: unknown, options: EncodingOptions, path: readonly string[] = []): string {
  let left = MAX_NOTED_OBJECTS;
  options.copies?.add(value, (holder) => (left-- > 0 ? quietPartsOf(holder) : []));
  if (typeof value !== 'string')
    for (const key of path.slice(1)) if (/\D/.test(key)) options.nonTextFields?.add(withoutSecrets(key, options));
  return SECRET_PLACEHOLDER;
}

function quietPartsOf(given: object): Iterable<unknown> {
  const holder = readable(given, false);
  if (!holder || encodeLeafObject(holder)) return [];
  if (isMap(holder)) return Array.from(itemsOf(holder), (entry) => (entry as unknown[])[1]);
  return isSet(holder) ? itemsOf(holder) : Object.keys(holder).map((key) => ownValue(holder, key));
}

/**
 * The strings and numbers in a value, without an error's stack.
 * An error's own text does not show that a value is public.
 */
function textsIn(root: unknown, readsErrors = false): Set<string> {
  const texts = new Set<string>();
  const all = new Set<unknown>([root]);
  let objects = 0;
  for (const each of all) {
    if (['string', 'number', 'bigint'].includes(typeof each)) texts.add(String(each));
    const value = typeof each === 'object' && each && objects++ < MAX_OBJECTS && readable(each, false);
    if (!value || ArrayBuffer.isView(value) || encodeLeafObject(value)) continue;
    if (!readsErrors && (isError(value) || ownValue(value, '$') === 'error')) continue;
    if (isMap(value) || isSet(value)) all.add([...itemsOf(value)]);
    const keys = isError(value) ? Object.getOwnPropertyNames(value) : Object.keys(value);
    for (const key of keys) if (key !== 'stack') all.add(ownValue(value, key));
  }
  return texts;
}

function* excerptsOf(texts: Iterable<string>): Generator<string> {
  for (const text of texts) for (let at = 0; at + EXCERPT <= text.length; at++) yield text.slice(at, at + EXCERPT);
}

function masked(text: string, excerpts: ReadonlySet<string>, short: readonly string[]): string {
  const marks = text.split('');
  for (let at = 0; at < text.length; at++)
    if (excerpts.has(text.slice(at, at + EXCERPT))) marks.fill('\0', at, at + EXCERPT);
  for (const word of short)
    for (let at = text.indexOf(word); at >= 0; at = text.indexOf(word, at + 1))
      if (!/\w/.test(text.charAt(at - 1) + text.charAt(at + word.length))) marks.fill('\0', at, at + word.length);
  if (!marks.includes('\0')) return text;
  // `JSON.parse` also names the character at which it failed.
  return marks
    .join('')
    .replace(/(?<=Unexpected token ').(?=')/s, '\0')
    .replace(/\0+/g, SECRET_PLACEHOLDER);
}

/** Returns a test of whether a value holds a copy of a part of `values` which `encoded` lacks. */
export function copyTestOf(values: unknown, encoded: unknown): (value: unknown) => boolean {
  const all = textsIn(values);
  const shown = textsIn(encoded);
  return (value) => [...textsIn(value)].some((text) => text !== '' && all.has(text) && !shown.has(text));
}

/** Removes the beginning and the end of a text, if a record shows them around an earlier error's quotation. */
function hiddenPartOf(text: string, shown: ReadonlySet<string>, options: EncodingOptions): string {
  const visible = withoutSecrets(text, options);
  if (!shown.has(visible) || visible === policyOf(options).text(text)) return text;
  const [start = '', ...rest] = visible.split(SECRET_PLACEHOLDER);
  return text.slice(start.length, text.length - (rest.at(-1)?.length ?? 0));
}

/** Notes the texts of errors that quote a part of `values` which `encoded` lacks, so that `withoutSecrets` hides it. */
export function noteQuotedSecrets(errors: unknown, values: unknown, encoded: unknown, options: EncodingOptions): void {
  const texts = textsIn(errors, true);
  const shown = textsIn(encoded);
  const hidden = [...textsIn(values)]
    .filter((text) => text.length >= MIN_LENGTH && !shown.has(text))
    .map((text) => hiddenPartOf(text, shown, options) || text);
  const candidates = new Set(excerptsOf(texts));
  const quoted = new Set<string>();
  for (const excerpt of excerptsOf(hidden)) if (candidates.has(excerpt)) quoted.add(excerpt);
  for (const excerpt of excerptsOf(shown)) quoted.delete(excerpt);
  const short = hidden.filter(({ length }) => length < EXCERPT);
  for (const text of texts) {
    const plain = policyOf(options).text(text);
    const replacement = masked(plain, quoted, short);
    if (replacement !== plain) replacements.set(text, replacement);
  }
}
