import { isObject, SECRET_PLACEHOLDER, SourceCode } from '@synod/protocol/internal';
import { decodeWith, isOmittedRest, isTaggedValue, SNAPSHOT_FIELDS, type TaggedValue } from './values.ts';

const TYPED_ARRAY = /^(Big)?(Int|Uint|Float)\d+(Clamped)?Array$/;
/** Detects values that differ in each run: timestamps, random fractions and generated ids. */
const GENERATED = /\d{10}|^\d{4}-\d\d-\d\dT|^(?=.*\d)[\w-]{6,}$|^[\w-]{21}$/;

const matcher = (name: string, ...args: unknown[]) => new SourceCode(`expect.${name}`, args);

/** Converts recorded values to those of a test, which `sourceOf` can write. */
export class TestValues {
  readonly warnings = new Set<string>();
  /** The strings and numbers that the test passes in. */
  readonly #given = new Set<unknown>();

  /** Returns a value that the test passes to the machine. `actorOf` gives the reference to the actor with an id. */
  input(value: unknown, actorOf: (id: string) => unknown): unknown {
    const convert = (inner: unknown) => this.input(inner, actorOf);
    if (typeof value === 'string' && value.includes(SECRET_PLACEHOLDER))
      this.warnings.add(`Hidden values appear as ${SECRET_PLACEHOLDER}. Replace them if the machine depends on them.`);
    if (typeof value !== 'object' || value === null) this.#given.add(value);
    else if (Object.values(value).some((part) => part?.$ === 'more'))
      this.warnings.add('A large value was recorded only in part. Raise "limits" if the machine depends on the rest.');
    return decodeWith(value, convert, (lost) =>
      lost.$ === 'actor' ? actorOf(lost.text) : this.#standIn(lost, convert),
    );
  }

  #standIn(value: TaggedValue, convert: (value: unknown) => unknown): unknown {
    if (value.$ === 'more') return value.text?.endsWith('…') ? convert(value.text) : {};
    if (value.$ === 'list') {
      const items = convert(value.items);
      return TYPED_ARRAY.test(value.name) ? new SourceCode(`new ${value.name}`, [items]) : items;
    }
    if (value.$ === 'file') {
      const content = [new SourceCode('new Uint8Array', [value.size])];
      return new SourceCode('new File', [content, convert(value.name ?? ''), convert({ type: value.type })]);
    }
    this.warnings.add('Class instances, functions and DOM nodes appear as plain stand-ins.');
    return value.$ === 'instance' ? convert(value.fields) : value.$ === 'function' ? new SourceCode('() => {}') : {};
  }

  /** Returns a value for `toEqual`, with matchers for what was not recorded or may differ in each run. */
  readonly expected = (value: unknown): unknown => {
    if (isTaggedValue(value) && value.$ === 'error') return matcher('objectContaining', { name: value.name });
    if (!this.#isExact(value)) {
      const type = Array.isArray(value) ? 'Array' : typeof value === 'number' && 'Number';
      return type ? matcher('any', new SourceCode(type)) : matcher('anything');
    }
    const decoded = decodeWith(value, this.expected, () => matcher('anything'));
    const isPartial =
      isObject(value) &&
      (Object.values(value).some(isOmittedRest) || Object.keys(value).join() === SNAPSHOT_FIELDS.join());
    return isPartial ? matcher('objectContaining', decoded) : decoded;
  };

  /** Whether a replay can be expected to give this value again. Its parts are judged separately. */
  #isExact(value: unknown): boolean {
    const isGiven = this.#given.has(value);
    if (typeof value === 'string') return !value.includes(SECRET_PLACEHOLDER) && (isGiven || !GENERATED.test(value));
    // The digits of a rounding error, as in 0.1 + 0.2, are the same in each run.
    if (typeof value === 'number') return isGiven || !/\d{10}/.test(String(Number(value.toPrecision(14))));
    if (Array.isArray(value)) return !value.some(isOmittedRest);
    if (!isTaggedValue(value)) return true;
    if (value.$ === 'date' || value.$ === 'url') return this.#isExact(value.text);
    return (
      !('custom' in value) &&
      Object.values(value)
        .filter(Array.isArray)
        .every((items) => this.#isExact(items))
    );
  }
}
