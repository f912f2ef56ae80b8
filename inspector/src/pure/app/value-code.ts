import { isObject, SECRET_PLACEHOLDER } from '@synod/protocol/internal';
import { decodeFieldName, isTaggedValue, SNAPSHOT_FIELDS, type TaggedValue } from './values.ts';

/** Writes a string literal. All text of a trace enters generated code through this function. */
export const stringCode = (text: unknown): string =>
  `'${JSON.stringify(String(text))
    .slice(1, -1)
    .replace(/\\.|['\u2028\u2029]/g, (found) => ESCAPES[found] ?? found)}'`;

const ESCAPES: Readonly<Record<string, string>> = { '\\"': '"', "'": "\\'", '\u2028': '\\u2028', '\u2029': '\\u2029' };

export const isIdentifier = (name: string): boolean => /^[A-Za-z_$][\w$]*$/.test(name);

const keyCode = (name: string): string =>
  name === '__proto__' ? "['__proto__']" : isIdentifier(name) ? name : stringCode(name);

/** Writes a list or object on one line if it is short, and otherwise with one part on each line. */
function enclosed(open: string, parts: readonly string[], close: string): string {
  const line = parts.join(', ');
  if (line.length <= 90 && !line.includes('\n')) return line ? open + line + close : open.trim() + close.trim();
  return `${open.trim()}\n${parts.join(',\n').replace(/^/gm, '  ')},\n${close.trim()}`;
}

/** Writes an object literal from the code of its fields. */
export const objectCode = (fields: readonly (readonly [string, string])[]): string =>
  enclosed(
    '{ ',
    fields.map(([name, code]) => `${keyCode(name)}: ${code}`),
    ' }',
  );

const isOmitted = (value: unknown): boolean => isTaggedValue(value) && value.$ === 'more';
const isOmittedRest = (value: unknown): boolean => isOmitted(value) && 'count' in Object(value);
/** Whether an object has more fields than were recorded. */
const isPartial = (value: unknown): boolean =>
  isObject(value) && (Object.values(value).some(isOmittedRest) || Object.keys(value).join() === SNAPSHOT_FIELDS.join());

const LIST_CLASS = /^(Set|(Big)?(Int|Uint|Float)\d+(Clamped)?Array)$/;
const ERROR_CLASS = /^(Type|Range|Syntax|Reference|URI)?Error$/;
/** Detects values that differ in each run: timestamps, random fractions and generated ids. */
const GENERATED = /\d{10}|^\d{4}-\d\d-\d\dT|^(?=.*\d)[\w-]{6,}$|^[\w-]{21}$/;
const ANYTHING = 'expect.anything()';

/** Writes encoded values as JavaScript. */
export class ValueCode {
  readonly warnings = new Set<string>();
  /** The strings and numbers that the test passes in. */
  readonly #given = new Set<unknown>();

  /** Writes a value that the test passes to the machine. `actorCode` writes a reference to the actor with an id. */
  input(value: unknown, actorCode: (id: string) => string): string {
    const write = (inner: unknown): string => {
      if (isTaggedValue(inner)) return inner.$ === 'actor' ? actorCode(inner.text) : this.#tagged(inner, write);
      if (typeof inner === 'string' && inner.includes(SECRET_PLACEHOLDER))
        this.warnings.add(
          `Hidden values appear as ${SECRET_PLACEHOLDER}. Replace them if the machine depends on them.`,
        );
      if (typeof inner !== 'object' || inner === null) this.#given.add(inner);
      else if (Object.values(inner).some(isOmitted))
        this.warnings.add(
          'A large value was recorded only in part. Raise "limits" if the machine depends on the rest.',
        );
      return plainCode(inner, write);
    };
    return write(value);
  }

  /** Writes a value for `toEqual`, with matchers for what was not recorded or may differ in each run. */
  readonly expected = (value: unknown): string => {
    if (isTaggedValue(value)) {
      if (value.$ === 'error') return `expect.objectContaining({ name: ${stringCode(value.name)} })`;
      return ['undefined', 'number', 'bigint'].includes(value.$) ? this.#tagged(value, this.expected) : ANYTHING;
    }
    if (Array.isArray(value) && value.some(isOmittedRest)) return 'expect.any(Array)';
    const isNew = !this.#given.has(value);
    if (typeof value === 'string' && (value.includes(SECRET_PLACEHOLDER) || (isNew && GENERATED.test(value))))
      return ANYTHING;
    if (typeof value === 'number' && isNew && /\d{10}/.test(String(value))) return 'expect.any(Number)';
    const code = plainCode(value, this.expected);
    return isPartial(value) ? `expect.objectContaining(${code})` : code;
  };

  #tagged(value: TaggedValue, write: (value: unknown) => string): string {
    switch (value.$) {
      case 'undefined':
        return 'undefined';
      case 'number':
        return value.text === '-0' ? '-0' : String(Number(value.text));
      case 'bigint':
        return `BigInt(${stringCode(value.text)})`;
      case 'date':
        return `new Date(${write(value.text)})`;
      case 'url':
        return `new URL(${write(value.text)})`;
      case 'regexp':
        return `new RegExp(${(/^\/(.*)\/(\w*)$/s.exec(value.text) ?? []).slice(1).map(stringCode).join(', ')})`;
      case 'map':
        return `new Map<unknown, unknown>(${write(value.entries)})`;
      case 'list':
        return LIST_CLASS.test(value.name) ? `new ${value.name}(${write(value.items)})` : write(value.items);
      case 'error': {
        const isBuiltIn = ERROR_CLASS.test(value.name);
        const error = `new ${isBuiltIn ? value.name : 'Error'}(${write(value.message)})`;
        const fields = write({ ...(!isBuiltIn && { name: value.name }), ...value.fields });
        return fields === '{}' ? error : `Object.assign(${error}, ${fields})`;
      }
      case 'file':
        return `new File([new Uint8Array(${Number(value.size)})], ${write(value.name ?? '')}, ${write({ type: value.type })})`;
      case 'more':
        return value.text?.endsWith('…') ? write(value.text) : '{}';
      default:
        this.warnings.add('Class instances, functions and DOM nodes appear as plain stand-ins.');
        return value.$ === 'instance' ? write(value.fields) : value.$ === 'function' ? '() => {}' : '{}';
    }
  }
}

/** Writes JSON as JavaScript. `write` writes its items and fields. */
export function plainCode(value: unknown, write = (inner: unknown): string => plainCode(inner)): string {
  if (Array.isArray(value))
    return enclosed(
      '[',
      value.filter((item) => !isOmittedRest(item)).map((item) => write(item)),
      ']',
    );
  if (!isObject(value)) return typeof value === 'string' ? stringCode(value) : String(value);
  const fields = Object.entries(value).filter(([, inner]) => !isOmittedRest(inner));
  return objectCode(fields.map(([key, inner]) => [decodeFieldName(key), write(inner)]));
}
