import { isDate, isError, isMap, isSet, localPrototypeOf, temporalTypeOf } from '@synod/statechart/internal';
import { isPlainObject } from './plain.ts';

/** The line width of generated code, matching this project's formatter. */
export const GENERATED_LINE_WIDTH = 120;

/** Where a value is written: the indentation of its line, its first column, and its path, such as `event.card`. */
export interface LiteralPosition {
  readonly indent: number;
  readonly before: number;
  readonly place: string;
}

/** Code that stands for a value: an expression, or with `args` a call of it. `text` is not escaped. */
export class SourceCode {
  readonly text: string;
  readonly args: readonly unknown[] | undefined;

  constructor(text: string, args?: readonly unknown[]) {
    this.text = text;
    this.args = args;
  }
}

/**
 * Formats a string literal with single quotes, or with double quotes if that avoids escapes.
 * It is also safe in a line comment.
 */
export function stringLiteral(text: string): string {
  const json = JSON.stringify(String(text)).replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029');
  if (json.includes("'") && !String(text).includes('"')) return json;
  return `'${json.slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'")}'`;
}

export const isIdentifier = (name: string): boolean => /^[A-Za-z_$][\w$]*$/.test(name);

/** Puts the items on one line if they fit, otherwise one per line. */
export function layOutItems(open: string, items: readonly string[], close: string, indent: number, before: number) {
  if (items.length === 0) return open + close;
  const space = open === '{' ? ' ' : '';
  const flat = `${open}${space}${items.join(', ')}${space}${close}`;
  // Reserve two columns for a trailing comma or bracket.
  if (!flat.includes('\n') && Math.max(indent, before) + flat.length + 2 <= GENERATED_LINE_WIDTH) return flat;
  const margin = ' '.repeat(indent + 2);
  return `${open}\n${items.map((item) => `${margin}${item},\n`).join('')}${' '.repeat(indent)}${close}`;
}

export const BUILT_IN_ERRORS = [Error, TypeError, RangeError, SyntaxError, ReferenceError, URIError];

/** Formats plain data, JavaScript's built-in classes and `SourceCode`. */
export const sourceOf = (value: unknown, indent = 0, before = indent): string =>
  new LiteralWriter().of(value, { indent, before, place: '' });

/** Writes the values of all generated, saved and copied tests. */
export class LiteralWriter {
  of(value: unknown, at: LiteralPosition): string {
    if (typeof value === 'string') return this.text(value, at);
    if (typeof value === 'bigint') return `${value}n`;
    if (typeof value === 'symbol' || typeof value === 'function') return this.other(value, at);
    if (typeof value !== 'object' || value === null) return Object.is(value, -0) ? '-0' : String(value);
    if (Array.isArray(value)) return this.list('[', value, ']', at);
    if (isPlainObject(value)) return this.#record(value, at);
    if (value instanceof SourceCode) return value.args ? this.call(value.text, value.args, at) : value.text;
    if (isDate(value)) return `new Date(${value.toJSON() ? stringLiteral(value.toJSON()) : 'Number.NaN'})`;
    const type = temporalTypeOf(value);
    if (type) return `Temporal.${type}.from(${stringLiteral(String(value))})`;
    if (value instanceof RegExp) return String(value);
    if (value instanceof URL) return `new URL(${this.text(value.href, at)})`;
    if (isError(value)) return this.error(value, at);
    if (isMap(value) || isSet(value)) {
      const name = isMap(value) ? 'Map' : 'Set';
      return value.size === 0 ? `new ${name}()` : this.list(`new ${name}([`, [...value], '])', at);
    }
    if (!ArrayBuffer.isView(value) || value instanceof DataView) return this.other(value, at);
    return this.list(`new ${value.constructor.name}([`, [...(value as Uint8Array)], '])', at);
  }

  protected text(text: string, _at: LiteralPosition): string {
    return stringLiteral(text);
  }

  protected key(key: string): string {
    return key === '__proto__' ? "['__proto__']" : isIdentifier(key) ? key : stringLiteral(key);
  }

  /** Formats a function, a symbol, or an instance of another class. */
  protected other(_value: object | symbol, _at: LiteralPosition): string {
    return 'undefined';
  }

  protected error(value: Error, at: LiteralPosition): string {
    if (!BUILT_IN_ERRORS.some(({ prototype }) => localPrototypeOf(value) === prototype)) return this.other(value, at);
    const error = `new ${value.constructor.name}(${this.text(value.message, at)})`;
    if (Object.keys(value).length === 0) return error;
    const open = `Object.assign(${error}, `;
    return `${open}${this.#record(value, { ...at, before: at.before + open.length })})`;
  }

  protected call(name: string, args: readonly unknown[], at: LiteralPosition): string {
    return `${name}(${args.map((each) => this.of(each, { ...at, before: at.before + name.length + 2 })).join(', ')})`;
  }

  protected list(open: string, values: readonly unknown[], close: string, at: LiteralPosition): string {
    const items = Array.from(values, (part, index) => this.#part('', part, String(index), at));
    return layOutItems(open, items, close, at.indent, at.before);
  }

  #record(value: object, at: LiteralPosition): string {
    const items = Object.entries(value).map(([key, part]) => this.#part(`${this.key(key)}: `, part, key, at));
    return layOutItems('{', items, '}', at.indent, at.before);
  }

  #part(label: string, value: unknown, key: string, at: LiteralPosition): string {
    const indent = at.indent + 2;
    const place = at.place === '' ? key : `${at.place}.${key}`;
    return label + this.of(value, { indent, before: indent + label.length, place });
  }
}
