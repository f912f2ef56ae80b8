import { SynodError } from '@synod/protocol';
import { shortValueText } from '../same.ts';

/** The values of a line: its JSON, or the named groups of a regular expression. */
export type LineValues = Readonly<Record<string, unknown>>;

/** One `{path}`, `{path:type}` or `{path?}` in a rule. */
export interface Placeholder {
  /** The placeholder's path in the rule, such as `context.people`. */
  readonly place: string;
  /** The placeholder as it is written. */
  readonly text: string;
  readonly isOptional: boolean;
  /**
   * Whether the placeholder is the whole template and declares no type. Its text is then converted to the type of the
   * machine's value.
   */
  readonly isUntyped: boolean;
  /** Undefined if the line has no value for it. */
  readonly value: unknown;
}

export const invalidMappingError = (what: string): SynodError =>
  new SynodError('MAPPING_INVALID', `The mapping is invalid: ${what}.`);

/** A parser for each type. It returns undefined for invalid text. */
export const TYPE_PARSERS = {
  string: (text: string): unknown => text,
  number: (text: string): unknown => (text.trim() === '' || Number.isNaN(Number(text)) ? undefined : Number(text)),
  boolean: (text: string): unknown => (/^(true|false)$/i.test(text) ? text.toLowerCase() === 'true' : undefined),
  json(text: string): unknown {
    try {
      return JSON.parse(text);
    } catch {
      return undefined;
    }
  },
} as const;

const PLACEHOLDER = /\{([^{}]+?)(?::(string|number|boolean|json))?(\?)?\}/gu;

/**
 * Replaces the placeholders in a template by the values of a line, and appends each to `found`.
 * Fields without a value are left out.
 * @throws SynodError `MAPPING_INVALID` for a value that is not of the placeholder's type.
 */
export function fillTemplate(template: unknown, facts: LineValues, found: Placeholder[], place = ''): unknown {
  if (typeof template === 'string') return fillText(template, facts, found, place);
  if (typeof template !== 'object' || template === null) return template;
  const entries = Object.entries(template).map(
    ([key, value]) => [key, fillTemplate(value, facts, found, place === '' ? key : `${place}.${key}`)] as const,
  );
  if (Array.isArray(template)) return entries.map(([, value]) => value);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

/** At these paths, null counts as a missing value. */
const NOT_NULL: readonly string[] = ['at', 'state', 'event', 'event.type'];

function fillText(template: string, facts: LineValues, found: Placeholder[], place: string): unknown {
  let whole: Placeholder | undefined;
  const joined = template.replace(
    PLACEHOLDER,
    (text, path: string, type?: keyof typeof TYPE_PARSERS, optional?: string) => {
      const raw = valueAtPath(facts, path);
      const value = raw === null && NOT_NULL.includes(place) ? undefined : converted(raw, type, text);
      const each = { place, text, value, isOptional: optional !== undefined, isUntyped: !type && text === template };
      found.push(each);
      if (text !== template) return String(value ?? '');
      whole = each;
      return '';
    },
  );
  return whole ? whole.value : joined;
}

function converted(value: unknown, type: keyof typeof TYPE_PARSERS | undefined, placeholder: string): unknown {
  if (!type || value === undefined || value === null) return value;
  const result = TYPE_PARSERS[type](typeof value === 'string' ? value : JSON.stringify(value));
  if (result !== undefined) return result;
  throw invalidMappingError(`${placeholder} has the value "${shortValueText(value)}", which is not of that type`);
}

/** Returns the value at a dotted path. A dot may separate nested fields or be part of a field's name. */
export function valueAtPath(value: unknown, path: string): unknown {
  if (typeof value !== 'object' || value === null) return undefined;
  const field = (name: string): unknown => (Object.hasOwn(value, name) ? (value as LineValues)[name] : undefined);
  for (let dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', dot + 1)) {
    const inner = valueAtPath(field(path.slice(0, dot)), path.slice(dot + 1));
    if (inner !== undefined) return inner;
  }
  return field(path);
}

/**
 * Converts each string at an `untyped` path of `value` to a number or boolean, if `like` has that type at the same
 * path.
 */
export function coerceUntypedStrings(
  value: unknown,
  like: unknown,
  place: string,
  untyped: readonly string[],
): unknown {
  if (typeof value === 'string') {
    const type = typeof like;
    return untyped.includes(place) && (type === 'number' || type === 'boolean')
      ? (TYPE_PARSERS[type](value) ?? value)
      : value;
  }
  if (typeof value !== 'object' || value === null || !untyped.some((each) => each.startsWith(`${place}.`)))
    return value;
  const entries = Object.entries(value).map(
    ([key, inner]) =>
      [key, coerceUntypedStrings(inner, (like as LineValues | undefined)?.[key], `${place}.${key}`, untyped)] as const,
  );
  return Array.isArray(value) ? entries.map(([, inner]) => inner) : Object.fromEntries(entries);
}
