import { Sequence } from '@synod/protocol';
import { canonical } from '@synod/protocol/internal';
import { ActorStandIn } from '@synod/statechart/internal';
import type { FileConstants } from './constants.ts';
import { splitGuardedInput } from './guarded-input.ts';
import { anything, instance } from './instance.ts';
import { isStub } from './returns.ts';

/** The line width of generated code, matching this project's formatter. */
export const GENERATED_LINE_WIDTH = 120;

/** A value that cannot be written as source code. */
export interface UnwritableValue {
  /** The value's path, such as `event.card.owner`. */
  readonly place: string;
  /** A description, such as `an instance of Card` or `a function`. */
  readonly what: string;
}

/** The helper functions and classes that generated code may import. */
export type TestHelperName = 'actor' | 'returns' | 'instance' | 'anything' | 'withGuards' | 'immutable' | 'Sequence';

/** The source code of a value, and the parts that could not be written. */
export interface SourceLiteral {
  readonly text: string;
  readonly unwritable: readonly UnwritableValue[];
  /** The helpers of this package that the text uses. */
  readonly helpers: ReadonlySet<TestHelperName>;
}

interface LiteralOptions {
  /** The value's path, for reporting unwritable parts. */
  readonly place?: string;
  /** The indentation in columns. `before` is the column at which the value starts. */
  readonly indent?: number;
  readonly before?: number;
  /**
   * Whether the value is only compared, not passed to the machine. If so, it may use `instance('Card', { … })` for class instances and
   * `anything` for unwritable parts.
   */
  readonly expected?: boolean;
  /** The constants that replace recurring parts. */
  readonly constants?: FileConstants | undefined;
}

/**
 * Formats a value as TypeScript, including dates, maps, sets, bigints, bytes, errors and special numbers. Unwritable parts are listed, and
 * appear as `undefined`, or as `anything` in an expectation.
 */
export function literal(value: unknown, options: LiteralOptions = {}): SourceLiteral {
  const { constants, expected = false } = options;
  if (constants && !expected) keepRepeatedPartsInline(value, constants);
  const writer = new Writer(expected, constants);
  const text = writer.of(value, options.indent ?? 0, options.before ?? 0, options.place ?? '');
  return { text, unwritable: writer.unwritable, helpers: writer.helpers };
}

/** As a constant, equal parts of one payload would be the same object, and a machine that mutates one row of a board would change all. */
function keepRepeatedPartsInline(payload: unknown, constants: FileConstants): void {
  const seen = new Set<string>();
  const use: FileConstants['use'] = ({ text, format }) => {
    if (seen.has(text)) constants.keepInline(text);
    seen.add(text);
    return format(0, 0);
  };
  new Writer(false, { use }).of(payload, 0, 0, '');
}

/** Formats a value for messages. Unwritable parts appear as `anything`. */
export const displayValue = (value: unknown): string => literal(value, { expected: true }).text;

/** Formats a value for messages, on a single line. */
export const displayValueOnOneLine = (value: unknown): string =>
  displayValue(value)
    .replaceAll(/,\n\s*\}/g, ' }')
    .replaceAll(/,\n\s*([\])])/g, '$1')
    .replaceAll(/([[(])\n\s*/g, '$1')
    .replaceAll(/\n\s*/g, ' ');

/** Formats a string literal with single quotes, or with double quotes if that avoids escapes. */
export function stringLiteral(text: string): string {
  const json = JSON.stringify(text);
  if (text.includes("'") && !text.includes('"')) return json;
  return `'${json.slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'")}'`;
}

/** Formats a property key, with quotes only if it is not an identifier. */
const propertyName = (key: string): string => (/^[A-Za-z_$][\w$]*$/.test(key) ? key : stringLiteral(key));

interface Part {
  readonly open: string;
  readonly items: readonly string[];
  readonly close: string;
  /** Whether the single-line form has spaces inside the brackets. */
  readonly spaced: boolean;
}

class Writer {
  readonly unwritable: UnwritableValue[] = [];
  readonly helpers = new Set<TestHelperName>();
  readonly #expected: boolean;
  readonly #around: object[] = [];
  readonly #constants: Pick<FileConstants, 'use'> | undefined;

  constructor(expected: boolean, constants?: Pick<FileConstants, 'use'>) {
    this.#constants = constants;
    this.#expected = expected;
  }

  of(value: unknown, indent: number, before: number, place: string): string {
    switch (typeof value) {
      case 'string':
        return stringLiteral(value);
      case 'number':
        return Object.is(value, -0) ? '-0' : String(value);
      case 'bigint':
        return `${value}n`;
      case 'symbol':
        return this.#symbol(value, place);
      case 'function':
        if (isStub(value)) return this.#call('returns', [value.result, value.except], indent, before, place);
        return this.#not(place, value.name === '' ? 'a function' : `the function ${value.name}`);
      case 'object':
        if (value === anything) return this.#not(place, 'another in each run');
        return value === null ? 'null' : this.#object(value, indent, before, place);
      default:
        return String(value);
    }
  }

  #helper(name: TestHelperName): string {
    this.helpers.add(name);
    return name;
  }

  /** Formats a call of a helper, omitting trailing undefined arguments. */
  #call(name: TestHelperName, args: readonly unknown[], indent: number, before: number, place: string): string {
    const given = args.slice(0, args.findLastIndex((each) => each !== undefined) + 1);
    const all = given.map((each) => this.of(each, indent, before + name.length + 2, place));
    return `${this.#helper(name)}(${all.join(', ')})`;
  }

  #symbol(value: symbol, place: string): string {
    const key = Symbol.keyFor(value);
    return key === undefined ? this.#not(place, `the symbol ${String(value)}`) : `Symbol.for(${stringLiteral(key)})`;
  }

  #not(place: string, what: string): string {
    this.unwritable.push({ place, what });
    return this.#expected ? this.#helper('anything') : 'undefined';
  }

  #object(value: object, indent: number, before: number, place: string): string {
    if (this.#around.includes(value)) return this.#not(place, 'an object that contains itself');
    this.#around.push(value);
    try {
      const format = (margin: number, column: number) => this.#inside(value, margin, column, place);
      if (!this.#constants) return format(indent, before);
      const { text } = literal(value, { expected: this.#expected });
      const word = place.split('.').findLast((key) => /[a-z]/i.test(key)) ?? '';
      return this.#constants.use({ text, word: word === 'send' ? 'event' : word, format }, indent, before);
    } finally {
      this.#around.pop();
    }
  }

  #inside(value: object, indent: number, before: number, place: string): string {
    if (Array.isArray(value)) return this.#list('[', value, ']', indent, before, place);
    const { guards, input } = splitGuardedInput(value);
    if (guards) return this.#call('withGuards', [guards, input], indent, before, place);
    const prototype: unknown = Object.getPrototypeOf(value);
    if (prototype === Object.prototype || prototype === null) return this.#record(value, indent, before, place);
    if (value instanceof Date) {
      return Number.isNaN(value.getTime()) ? 'new Date(Number.NaN)' : `new Date(${stringLiteral(value.toISOString())})`;
    }
    if (value instanceof RegExp) return String(value);
    if (value instanceof URL) return `new URL(${stringLiteral(value.href)})`;
    if (value instanceof Map) return this.#list('new Map([', [...value], '])', indent, before, place);
    if (value instanceof Set) return this.#list('new Set([', [...value], '])', indent, before, place);
    if (value instanceof Error) return this.#error(value, indent, before, place);
    if (value instanceof ActorStandIn) return this.#call('actor', [value.id, value.context], indent, before, place);
    if (ArrayBuffer.isView(value) && !(value instanceof DataView)) {
      const items = [...(value as unknown as Iterable<unknown>)];
      return this.#list(`new ${value.constructor.name}([`, items, '])', indent, before, place);
    }
    return this.#instance(value, indent, before, place);
  }

  #error(value: Error, indent: number, before: number, place: string): string {
    const known: readonly ErrorConstructor[] = [Error, TypeError, RangeError, SyntaxError, ReferenceError];
    const made = known.find((each) => Object.getPrototypeOf(value) === each.prototype);
    // Errors are compared by name and message, but a machine may read their other fields.
    if (made && !this.#expected && Object.keys(value).length > 0) {
      const open = `Object.assign(new ${made.name}(${stringLiteral(value.message)}), `;
      return `${open}${this.#record(value, indent, before + open.length, place)})`;
    }
    if (made && value.name === made.name) return `new ${made.name}(${stringLiteral(value.message)})`;
    if (this.#expected)
      return `Object.assign(new Error(${stringLiteral(value.message)}), { name: ${stringLiteral(value.name)} })`;
    return this.#not(place, `an instance of ${value.constructor.name}`);
  }

  /** Formats a class instance as an expression that is equal to it by value. */
  #instance(value: object, indent: number, before: number, place: string): string {
    const name = value.constructor?.name ?? '';
    const flags = value as Readonly<Record<string, unknown>> & Iterable<unknown>;
    // Immutable.js maps and sets are compared by content, so native ones can represent them.
    if (this.#expected && flags['@@__IMMUTABLE_KEYED__@@'] === true && flags['@@__IMMUTABLE_ORDERED__@@'] !== true)
      return this.#inside(new Map(flags as Iterable<[unknown, unknown]>), indent, before, place);
    if (this.#expected && flags['@@__IMMUTABLE_SET__@@'] === true && flags['@@__IMMUTABLE_ORDERED__@@'] !== true)
      return this.#inside(new Set(flags), indent, before, place);
    const holds = Symbol.iterator in value ? [...flags] : { ...value };
    const start = value instanceof Sequence ? value.start : 0;
    // `instance` cannot express the start index of a `Sequence`.
    const call = this.#expected && start === 0 ? undefined : madeBy(value, name);
    if (call) {
      this.helpers.add(call.helper);
      const close = start === 0 ? '])' : `], ${start})`;
      return this.#list(`${call.text}([`, holds as unknown[], close, indent, before, place);
    }
    if (this.#expected && name !== '' && canonical(value) === canonical(instance(name, holds))) {
      const open = `${this.#helper('instance')}(${stringLiteral(name)}, `;
      const inner = this.of(holds, indent, before + open.length, place);
      return `${open}${inner})`;
    }
    return this.#not(place, name === '' ? 'an object of no known class' : `an instance of ${name}`);
  }

  #list(
    open: string,
    values: readonly unknown[],
    close: string,
    indent: number,
    before: number,
    place: string,
  ): string {
    if (values.length === 0 && (open === 'new Map([' || open === 'new Set([')) return open.replace('([', '()');
    const items = values.map((part, index) => this.of(part, indent + 2, indent + 2, within(place, String(index))));
    return layOutItems({ open, items, close, spaced: false }, indent, before);
  }

  #record(value: object, indent: number, before: number, place: string): string {
    const items = Object.entries(value).map(([key, part]) => {
      const name = `${propertyName(key)}: `;
      return `${name}${this.of(part, indent + 2, indent + 2 + name.length, within(place, key))}`;
    });
    return layOutItems({ open: '{', items, close: '}', spaced: true }, indent, before);
  }
}

const within = (place: string, key: string): string => (place === '' ? key : `${place}.${key}`);

/** Puts the items on one line if they fit, otherwise one per line. */
export function layOutItems({ open, items, close, spaced }: Part, indent: number, before: number): string {
  if (items.length === 0) return open + close;
  const space = spaced ? ' ' : '';
  const flat = `${open}${space}${items.join(', ')}${space}${close}`;
  // Reserve two columns for a trailing comma or bracket.
  if (!flat.includes('\n') && Math.max(indent, before) + flat.length + 2 <= GENERATED_LINE_WIDTH) return flat;
  const margin = ' '.repeat(indent + 2);
  return `${open}\n${items.map((item) => `${margin}${item},\n`).join('')}${' '.repeat(indent)}${close}`;
}

/** Returns the factory call for a `Sequence` or an Immutable.js collection. */
function madeBy(value: object, name: string): { readonly helper: TestHelperName; readonly text: string } | undefined {
  if (value instanceof Sequence) return { helper: 'Sequence', text: 'Sequence.from' };
  const known = ['Map', 'List', 'Set', 'OrderedMap', 'OrderedSet', 'Stack'];
  const isImmutable = '@@__IMMUTABLE_ITERABLE__@@' in value && !('@@__IMMUTABLE_RECORD__@@' in value);
  return isImmutable && known.includes(name) ? { helper: 'immutable', text: `immutable.${name}` } : undefined;
}
