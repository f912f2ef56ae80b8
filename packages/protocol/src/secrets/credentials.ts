// Recognises credentials by the names of their fields. Apps, entities and traces share these rules.

/** The placeholder for a secret. */
export const SECRET_PLACEHOLDER = '(secret)';

const NAME =
  /(token|secret|password([-_]?(confirm(ation)?|repeat|input|value|\d))?|passwd|pwd|^(user|new|old)[-_]?pass|passphrase|authorization|cookie|credential|(api|access|private|secret)[-_]?key|card[-_]?number|cv[vc]|^(pin|otp|jwt))s?$/i;

/** The fields that say what the field `value` beside them holds. */
export const LABEL_FIELDS = ['type', 'name', 'field'];

const ACCOUNT_FIELDS = ['user', 'username', 'email', 'login'];

/** The parts of a form field's name, such as `user[password]`. */
const partsOf = (name: string): string[] => name.split(/[[\]]+/);

/** Whether a field's name, or a part of it in brackets, is among the user's names. */
export const isListedName = (names: readonly string[] | undefined, name: string): boolean =>
  names !== undefined &&
  (names.includes(name) || (name.includes('[') && partsOf(name).some((part) => names.includes(part))));

function isCredentialName(name: string, value: unknown): boolean {
  if (name.includes('['))
    return [...partsOf(name), partsOf(name).join('')].some((part) => isCredentialName(part, value));
  // A token that is a number is a fencing token or a count.
  return NAME.test(name) && !(typeof value === 'number' && /tokens?$/i.test(name));
}

/**
 * Whether a field's name suggests a credential.
 * So does `value` in `{ type: 'SET_PASSWORD', value }` and `{ name: 'password', value }`.
 */
export function isCredentialField(holder: object, key: string, value: unknown): boolean {
  // Without an account beside it, a `pass` may be a ticket or a move in a game.
  if (key === 'pass') return typeof value === 'string' && ACCOUNT_FIELDS.some((field) => Object.hasOwn(holder, field));
  if (key !== 'value') return isCredentialName(key, value);
  return LABEL_FIELDS.some((field) => {
    // Reading the descriptor runs no getter.
    const label: unknown = Object.getOwnPropertyDescriptor(holder, field)?.value;
    return typeof label === 'string' && (isCredentialName(label, value) || /password/i.test(label));
  });
}

/** Returns the name of a list's item that is an entry, such as `['authorization', value]`. */
export function entryName(item: unknown): string | undefined {
  const name: unknown = Array.isArray(item) && item.length === 2 && Object.getOwnPropertyDescriptor(item, 0)?.value;
  return typeof name === 'string' ? name : undefined;
}

/** Whether a trace replaces the value of a list's item that is an entry. */
export function isHiddenEntry(item: unknown): item is readonly [string, string] {
  const name = entryName(item);
  return name !== undefined && typeof (item as unknown[])[1] === 'string' && isCredentialName(name, '');
}

/** Stored traces have a placeholder for any value under these names, and a replay must give the same records. */
const HIDDEN_EVEN_IF_EMPTY = /(token|secret|password|authorization|cookie)$/i;

/** A test for the names that an app has declared harmless. */
export type Exemption = ((key: string) => boolean) | undefined;

/** Whether a trace replaces the whole value of a field. Flags, empty values and collections of fencing tokens stay. */
export function isHiddenInTrace(holder: object, key: string, value: unknown, isExempt?: Exemption): boolean {
  if (!isCredentialField(holder, key, value) || isExempt?.(key)) return false;
  if (HIDDEN_EVEN_IF_EMPTY.test(key)) return true;
  if (typeof value !== 'object' || value === null) return typeof value !== 'boolean' && (value ?? '') !== '';
  return !/tokens$/i.test(key) || !holdsOnlyNumbers(value);
}

function holdsOnlyNumbers(value: object): boolean {
  try {
    const items: unknown[] =
      'values' in value && typeof value.values === 'function' ? [...value.values()] : Object.values(value);
    // A collection from a trace file may have a marker for its omitted items.
    return items.every((item) => typeof item === 'number' || /^(… )?(\d+ )?more$/.test(String(item)));
  } catch {
    return false;
  }
}
