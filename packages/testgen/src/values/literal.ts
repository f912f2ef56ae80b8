import { Sequence } from '@synod/protocol';
import {
  BUILT_IN_ERRORS,
  builtInStateOf,
  canonical,
  type LiteralPosition,
  LiteralWriter,
  stringLiteral,
} from '@synod/protocol/internal/values';
import { ActorStandIn, localPrototypeOf } from '@synod/statechart/internal';
import { type FileConstants, onOneLine } from './constants.ts';
import { CONVERTED } from './converted-credentials.ts';
import type { CredentialCode } from './credential-code.ts';
import { DerivedCredential } from './derived-credential.ts';
import { isBuffer, isData } from './equality.ts';
import { splitGuardedInput } from './guarded-input.ts';
import { anything, instance } from './instance.ts';
import { isStub } from './returns.ts';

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

export interface LiteralOptions extends Partial<LiteralPosition> {
  /**
   * Whether the value is only compared, not passed to the machine.
   * If so, it may use `instance('Card', { … })` for class instances and `anything` for unwritable parts.
   */
  readonly expected?: boolean;
  /** The constants that replace recurring parts. */
  readonly constants?: FileConstants | undefined;
  /** The calls that replace the credentials of the cases. */
  readonly credentials?: CredentialCode | undefined;
}

/**
 * Formats a value as TypeScript, including dates, maps, sets, bigints, bytes, errors and special numbers.
 * Unwritable parts are listed, and appear as `undefined`, or as `anything` in an expectation.
 */
export function literal(value: unknown, options: LiteralOptions = {}): SourceLiteral {
  const { constants, credentials, expected = false, indent = 0, before = 0, place = '' } = options;
  if (constants && !expected) keepRepeatedPartsInline(value, constants, options);
  const writer = new Writer(expected, constants, credentials);
  const text = writer.of(value, { indent, before, place });
  return { text, unwritable: writer.unwritable, helpers: writer.helpers };
}

/**
 * Keeps the repeated parts of a payload inline. As a constant, equal parts of one payload would be the same object, and
 * a machine that mutates one row of a board would change all.
 */
function keepRepeatedPartsInline(payload: unknown, constants: FileConstants, options: LiteralOptions): void {
  const seen = new Set<string>();
  const use: FileConstants['use'] = ({ text, format }) => {
    if (seen.has(text)) constants.keepInline(text);
    seen.add(text);
    return format(0, 0);
  };
  new Writer(false, { use }, options.credentials).of(payload, { indent: 0, before: 0, place: options.place ?? '' });
}

/** Formats a value for messages. Unwritable parts appear as `anything`. */
export const displayValue = (value: unknown): string => literal(value, { expected: true }).text;

/** Formats a value for messages, on a single line. */
export const displayValueOnOneLine = (value: unknown): string => onOneLine(displayValue(value));

/** Formats one side of a mismatch. It also shows the parts that cannot be written as code. */
export const displayCompared = (value: unknown): string =>
  new ComparedWriter(true).of(value, { indent: 0, before: 0, place: '' });

/** Adds constants, and the helpers of generated tests. */
class Writer extends LiteralWriter {
  readonly unwritable: UnwritableValue[] = [];
  readonly helpers = new Set<TestHelperName>();
  readonly #expected: boolean;
  readonly #around: object[] = [];
  readonly #constants: Pick<FileConstants, 'use'> | undefined;
  readonly #credentials: CredentialCode | undefined;

  constructor(expected: boolean, constants?: Pick<FileConstants, 'use'>, credentials?: CredentialCode) {
    super();
    this.#credentials = credentials;
    this.#constants = constants;
    this.#expected = expected;
  }

  override of(value: unknown, at: LiteralPosition): string {
    if (typeof value === 'number' || typeof value === 'bigint')
      return this.#credentials?.number(value, at.place) ?? super.of(value, at);
    if (typeof value !== 'object' || value === null) return super.of(value, at);
    if (value === anything) return this.#not(at, 'another in each run');
    if (value instanceof DerivedCredential) return this.#credentials?.derived(value) ?? value.codeOf();
    if (value === CONVERTED) return this.#not(at, 'a credential that the cases lack');
    if (this.#around.includes(value)) return this.#not(at, 'an object that contains itself');
    const { guards, input } = splitGuardedInput(value);
    const format = (indent: number, before: number) => {
      const here = { ...at, indent, before };
      this.#around.push(value);
      const text = guards ? this.#call('withGuards', [guards, input], here) : super.of(value, here);
      this.#around.pop();
      return text;
    };
    if (!this.#constants) return format(at.indent, at.before);
    const { text } = literal(value, { expected: this.#expected, credentials: this.#credentials, place: at.place });
    const word = at.place.split('.').findLast((key) => /[a-z]/i.test(key)) ?? '';
    return this.#constants.use({ text, word: word === 'send' ? 'event' : word, format }, at.indent, at.before);
  }

  protected override text(text: string, at: LiteralPosition): string {
    return this.#credentials?.text(text, at.place) ?? super.text(text, at);
  }

  protected override key(key: string): string {
    const code = this.#credentials?.key(key);
    return code === undefined ? super.key(key) : `[${code}]`;
  }

  /** An expected error is compared by its name and message alone. */
  protected override error(value: Error, at: LiteralPosition): string {
    if (!this.#expected) return super.error(value, at);
    const message = this.text(value.message, at);
    return BUILT_IN_ERRORS.some((each) => localPrototypeOf(value) === each.prototype && value.name === each.name)
      ? `new ${value.name}(${message})`
      : `Object.assign(new Error(${message}), { name: ${stringLiteral(value.name)} })`;
  }

  protected override other(value: object | symbol, at: LiteralPosition): string {
    if (isStub(value)) return this.#call('returns', [value.result, value.except], at);
    if (value instanceof ActorStandIn) return this.#call('actor', [value.id, value.context], at);
    if (typeof value === 'function') return this.#not(at, value.name ? `the function ${value.name}` : 'a function');
    if (typeof value !== 'symbol') return this.instance(value, at);
    const key = Symbol.keyFor(value);
    return key === undefined ? this.#not(at, `the symbol ${String(value)}`) : this.call('Symbol.for', [key], at);
  }

  #helper(name: TestHelperName): string {
    this.helpers.add(name);
    return name;
  }

  /** Formats a call of a helper, omitting trailing undefined arguments. */
  #call(name: TestHelperName, args: readonly unknown[], at: LiteralPosition): string {
    return this.call(this.#helper(name), args.slice(0, args.findLastIndex((each) => each !== undefined) + 1), at);
  }

  #not({ place }: LiteralPosition, what: string): string {
    this.unwritable.push({ place, what });
    return this.#expected ? this.#helper('anything') : 'undefined';
  }

  /**
   * Formats a class instance as an expression that is equal to it by value. ts-jest miscompiles `super` in a `#method`.
   */
  private instance(value: object, at: LiteralPosition): string {
    const name = value.constructor?.name ?? '';
    const flags = value as Readonly<Record<string, unknown>> & Iterable<[unknown, unknown]>;
    // Immutable.js maps and sets are compared by content, so native ones can represent them.
    const isUnordered = this.#expected && flags['@@__IMMUTABLE_ORDERED__@@'] !== true;
    if (isUnordered && flags['@@__IMMUTABLE_KEYED__@@'] === true) return super.of(new Map(flags), at);
    if (isUnordered && flags['@@__IMMUTABLE_SET__@@'] === true) return super.of(new Set(flags), at);
    const holds = Symbol.iterator in value ? [...flags] : { ...value };
    const start = value instanceof Sequence ? value.start : 0;
    // `instance` cannot express the start index of a `Sequence`.
    const call = this.#expected && start === 0 ? undefined : madeBy(value, name);
    if (call) {
      this.helpers.add(call.helper);
      return this.list(`${call.text}([`, holds as unknown[], start === 0 ? '])' : `], ${start})`, at);
    }
    if (this.#expected && name !== '' && canonical(value) === canonical(instance(name, holds))) {
      const open = `${this.#helper('instance')}(${stringLiteral(name)}, `;
      return `${open}${this.of(holds, { ...at, before: at.before + open.length })})`;
    }
    return this.#not(at, name === '' ? 'an object of no known class' : `an instance of ${name}`);
  }
}

class ComparedWriter extends Writer {
  protected override error(value: Error, at: LiteralPosition): string {
    const { name } = value.constructor;
    const named = [name, 'Error'].includes(value.name) ? {} : { name: value.name };
    const fields = Object.entries({ ...named, ...(value as object) }).filter(([, part]) => isData(part));
    return this.call(`new ${name}`, [value.message, ...(fields.length > 0 ? [Object.fromEntries(fields)] : [])], at);
  }

  protected override other(value: object | symbol, at: LiteralPosition): string {
    if (typeof value === 'symbol') return String(value);
    if (typeof value === 'function') return `<function ${value.name || 'without a name'}>`;
    const name = value.constructor?.name ?? '';
    const view = isBuffer(value) ? new DataView(value) : value;
    if (view instanceof DataView)
      return this.call(name, [[...new Uint8Array(view.buffer, view.byteOffset, view.byteLength)]], at);
    const state = builtInStateOf(value);
    if (state.length > 0) return this.call(name, state, at);
    const text = super.other(value, at);
    if (text !== 'anything') return text;
    return this.call(
      name,
      ['toJSON' in value && typeof value.toJSON === 'function' ? value.toJSON() : { ...value }],
      at,
    );
  }
}

/** Returns the factory call for a `Sequence` or an Immutable.js collection. */
function madeBy(value: object, name: string): { readonly helper: TestHelperName; readonly text: string } | undefined {
  if (value instanceof Sequence) return { helper: 'Sequence', text: 'Sequence.from' };
  const known = ['Map', 'List', 'Set', 'OrderedMap', 'OrderedSet', 'Stack'];
  const isImmutable = '@@__IMMUTABLE_ITERABLE__@@' in value && !('@@__IMMUTABLE_RECORD__@@' in value);
  return isImmutable && known.includes(name) ? { helper: 'immutable', text: `immutable.${name}` } : undefined;
}

/** Returns the words that follow an event with a caller. */
export const describeCaller = ({ by }: { readonly by?: unknown }): string =>
  by === undefined ? '' : ` by ${displayValueOnOneLine(by)}`;
