// JSON Schema is converted to fast-check here, because the only library for that needs fast-check 1.

import { isObject } from '@synod/protocol/internal/values';
import { unlessThrown } from '@synod/statechart/internal';
import fc from 'fast-check';

/** A JSON Schema of draft 2020-12, draft 7 or OpenAPI 3.0. */
export type JsonSchema = Readonly<Record<string, unknown>> | boolean;

/** Beyond this nesting depth, only the smallest values of a schema are generated. */
const MAX_DEPTH = 4;
/** Default maximum sizes of collections and of strings. */
const MAX_ITEMS = 3;
const MAX_CHARACTERS = 12;

type Arbitrary = fc.Arbitrary<unknown>;
type Keywords = Readonly<Record<string, unknown>>;

/**
 * Converts a JSON Schema to an arbitrary.
 * Keywords that it cannot satisfy by construction, such as `not`, are enforced by later validation.
 */
export const jsonSchemaArbitrary = (schema: JsonSchema): Arbitrary => new Generator(schema).of(schema, 0);

/** A custom keyword for types that JSON lacks: `date`, `bigint`, `map`, `set` and `undefined`. */
export const CUSTOM_TYPE_KEYWORD = 'x-synod-type';

const anything = (): Arbitrary =>
  fc.oneof(
    fc.constantFrom<unknown>('a', 1, true, null),
    fc.date({ noInvalidDate: true }),
    fc.bigInt(),
    fc.jsonValue({ maxDepth: 1 }),
    fc
      .constantFrom<() => unknown>(
        () => new Map(),
        () => new Set(),
        () => undefined,
      )
      .map((make) => make()),
  );

const number = (value: unknown): number | undefined => (typeof value === 'number' ? value : undefined);
const list = (value: unknown): readonly JsonSchema[] | undefined => (Array.isArray(value) ? value : undefined);

class Generator {
  readonly #root: JsonSchema;
  readonly #anything = anything();

  constructor(root: JsonSchema) {
    this.#root = root;
  }

  of(schema: JsonSchema | undefined, depth: number): Arbitrary {
    if (!isObject(schema)) return this.#anything;
    if (typeof schema.$ref === 'string') return this.of(this.#find(schema.$ref), depth + 1);
    if ('const' in schema) return fc.constant(schema.const);
    if (Array.isArray(schema.enum)) return fc.constantFrom(...(schema.enum as unknown[]));
    const { allOf, ...rest } = schema;
    const merged = list(allOf)?.reduce<Keywords>((whole, part) => this.#merge(whole, part), rest);
    if (merged) return this.of(merged, depth);
    const some = list(schema.anyOf) ?? list(schema.oneOf);
    if (some) return this.#choice(some, schema, depth);
    const plain = this.#typed(schema, depth);
    return schema.nullable === true ? fc.oneof(plain, fc.constant(null)) : plain;
  }

  #find(ref: string): JsonSchema | undefined {
    const steps = ref.replace(/^#/, '').match(/[^/]+/g) ?? [];
    const keys = steps.map((step) => step.replaceAll('~1', '/').replaceAll('~0', '~'));
    return keys.reduce<unknown>((at, key) => (isObject(at) ? at[key] : undefined), this.#root) as
      | JsonSchema
      | undefined;
  }

  /** Approximates the intersection of two schemas. */
  #merge(a: Keywords, b: JsonSchema): Keywords {
    const other = isObject(b) && typeof b.$ref === 'string' ? this.#find(b.$ref) : b;
    if (!isObject(other)) return a;
    return {
      ...a,
      ...other,
      ...(isObject(a.properties) && {
        properties: { ...a.properties, ...(other.properties as Keywords | undefined) },
      }),
      ...(Array.isArray(a.required) && {
        required: [...a.required, ...((other.required as unknown[] | undefined) ?? [])],
      }),
    };
  }

  #choice(some: readonly JsonSchema[], { anyOf: _, oneOf: __, ...around }: Keywords, depth: number): Arbitrary {
    // At the depth limit, choose an alternative that does not recurse.
    const open = depth > MAX_DEPTH ? some.filter((each) => !isObject(each) || !('$ref' in each)).slice(0, 1) : some;
    const chosen = open.length > 0 ? open : some.slice(0, 1);
    const whole = Object.keys(around).some((key) => key === 'properties' || key === 'required');
    return fc.oneof(...chosen.map((each) => this.of(whole ? this.#merge(around, each) : each, depth + 1)));
  }

  #typed(schema: Keywords, depth: number): Arbitrary {
    const { type } = schema;
    if (Array.isArray(type)) return fc.oneof(...type.map((each) => this.#typed({ ...schema, type: each }, depth)));
    const custom = CUSTOM_TYPES[String(schema[CUSTOM_TYPE_KEYWORD] ?? '')];
    if (custom) return custom();
    switch (type ?? guess(schema)) {
      case 'null':
        return fc.constant(null);
      case 'boolean':
        return fc.boolean();
      case 'integer':
        return numeric(schema, true);
      case 'number':
        return numeric(schema, false);
      case 'string':
        return text(schema);
      case 'array':
        return this.#array(schema, depth);
      case 'object':
        return this.#object(schema, depth);
      default:
        return this.#anything;
    }
  }

  #array(schema: Keywords, depth: number): Arbitrary {
    // Before 2020-12, a tuple was a list in `items`.
    const tuple = list(schema.prefixItems) ?? list(schema.items);
    const minLength = number(schema.minItems) ?? 0;
    const most = depth > MAX_DEPTH ? minLength : Math.max(minLength, MAX_ITEMS);
    const maxLength = Math.min(number(schema.maxItems) ?? most, most);
    if (tuple) return fc.tuple(...tuple.map((each) => this.of(each, depth + 1)));
    const item = this.of(schema.items as JsonSchema | undefined, depth + 1);
    if (schema.uniqueItems === true)
      return fc.uniqueArray(item, { minLength, maxLength, selector: (value) => JSON.stringify(value) });
    return fc.array(item, { minLength, maxLength });
  }

  #object(schema: Keywords, depth: number): Arbitrary {
    const properties = Object.entries((schema.properties ?? {}) as Readonly<Record<string, JsonSchema>>);
    const required = new Set((schema.required as string[] | undefined) ?? []);
    const kept = depth > MAX_DEPTH ? properties.filter(([key]) => required.has(key)) : properties;
    const fields = Object.fromEntries(kept.map(([key, value]) => [key, this.of(value, depth + 1)]));
    const requiredKeys = kept.map(([key]) => key).filter((key) => required.has(key));
    const whole = fc.record(fields, { requiredKeys, noNullPrototype: true });
    const others = schema.additionalProperties;
    if (!isObject(others) && properties.length > 0) return whole;
    if (others === false || (others === undefined && schema.propertyNames === undefined)) return whole;
    const keys = isObject(schema.propertyNames) ? this.of({ type: 'string', ...schema.propertyNames }, depth) : KEY;
    const minKeys = number(schema.minProperties) ?? 0;
    const rest = fc.dictionary(keys as fc.Arbitrary<string>, this.of(others as JsonSchema, depth + 1), {
      minKeys,
      maxKeys: depth > MAX_DEPTH ? minKeys : Math.max(minKeys, MAX_ITEMS),
      noNullPrototype: true,
    });
    return fc.tuple(rest, whole).map(([extra, own]) => ({ ...extra, ...(own as object) }));
  }
}

const KEY = fc.constantFrom('a', 'b', 'c', 'd');

function guess(schema: Keywords): string | undefined {
  if ('properties' in schema || 'additionalProperties' in schema || 'required' in schema) return 'object';
  if ('items' in schema || 'prefixItems' in schema) return 'array';
  if ('pattern' in schema || 'minLength' in schema || 'maxLength' in schema || 'format' in schema) return 'string';
  return 'minimum' in schema || 'maximum' in schema || 'multipleOf' in schema ? 'number' : undefined;
}

/** Arbitraries for the values of `CUSTOM_TYPE_KEYWORD`. */
const CUSTOM_TYPES: Readonly<Record<string, () => Arbitrary>> = {
  date: () => fc.oneof(fc.constant(new Date(0)), fc.date({ noInvalidDate: true })).map((date) => new Date(date)),
  bigint: () => fc.bigInt({ min: -1_000n, max: 1_000n }),
  map: () => fc.array(fc.tuple(KEY, fc.nat()), { maxLength: MAX_ITEMS }).map((pairs) => new Map(pairs)),
  set: () => fc.array(KEY, { maxLength: MAX_ITEMS }).map((items) => new Set(items)),
  undefined: () => fc.constant(undefined),
};

const DATE_TIME = fc
  .date({ min: new Date('1970-01-01T00:00:00Z'), max: new Date('2099-12-31T00:00:00Z'), noInvalidDate: true })
  .map((date) => date.toISOString());

/** Arbitraries for string formats, by a pattern of their names. */
const FORMATS: readonly (readonly [names: RegExp, arbitrary: () => Arbitrary])[] = [
  [/^(idn-)?email$/, () => fc.oneof(fc.constant('a@example.com'), fc.constant('b@example.com'))],
  [/^(uri|url|iri|uri-reference)$/, () => fc.oneof(fc.constant('https://example.com'), fc.webUrl())],
  [/^uuid$/, () => fc.uuid({ version: 4 })],
  [/^date$/, () => DATE_TIME.map((text) => text.slice(0, 10))],
  [/^time$/, () => DATE_TIME.map((text) => text.slice(11))],
  [/^date-time$/, () => DATE_TIME],
  [/^ipv4$/, () => fc.ipV4()],
  [/^ipv6$/, () => fc.ipV6()],
  [/^(idn-)?hostname$/, () => fc.domain()],
  [/^duration$/, () => fc.constantFrom('PT1S', 'P1D', 'PT0S')],
  [/^(byte|base64)$/, () => fc.base64String()],
];

/** Generates numbers at and near the schema's bounds, or near 0 if it has none. */
function numeric(schema: Keywords, whole: boolean): Arbitrary {
  const step = number(schema.multipleOf);
  const unit = step ?? (whole ? 1 : 0.5);
  // Before draft 6, `exclusiveMinimum` was a boolean that modified `minimum`.
  const lowest = bound(schema.minimum, schema.exclusiveMinimum, unit);
  const highest = bound(schema.maximum, schema.exclusiveMaximum, -unit);
  const from = Math.ceil((lowest ?? Math.min(-1_000, (highest ?? 0) - 1_000)) / unit);
  const to = Math.floor((highest ?? Math.max(1_000, (lowest ?? 0) + 1_000)) / unit);
  const ends = [lowest ?? 0, highest ?? 0];
  if (from > to) return fc.double({ min: Math.min(...ends), max: Math.max(...ends), noNaN: true });
  const near = [0, 1, from, from + 1, to, to - 1].filter((value) => from <= value && value <= to);
  const max = Math.min(to, Number.MAX_SAFE_INTEGER);
  const min = Math.max(from, Number.MIN_SAFE_INTEGER);
  return fc.oneof(fc.constantFrom(...near), fc.integer({ min, max: Math.max(min, max) })).map((count) => count * unit);
}

function bound(inclusive: unknown, exclusive: unknown, unit: number): number | undefined {
  const limit = number(exclusive);
  if (limit !== undefined) return limit + unit;
  const value = number(inclusive);
  return value !== undefined && exclusive === true ? value + unit : value;
}

function text(schema: Keywords): Arbitrary {
  const minLength = number(schema.minLength) ?? 0;
  const maxLength = number(schema.maxLength) ?? Math.max(minLength, MAX_CHARACTERS);
  const fits = (value: string) =>
    value.length >= minLength && value.length <= (number(schema.maxLength) ?? value.length);
  const { format, pattern } = schema;
  const [, ofFormat] = FORMATS.find(([names]) => names.test(String(format))) ?? [];
  if (ofFormat) return ofFormat();
  // If fast-check does not support the pattern, validation filters the strings later.
  const matching = typeof pattern === 'string' && unlessThrown(() => fc.stringMatching(new RegExp(pattern, 'u')));
  if (matching) return matching.filter(fits);
  return fc.oneof(
    fc.string({ minLength, maxLength, unit: fc.constantFrom(...'abc1 ') }),
    fc.string({ minLength, maxLength }),
  );
}
