// Recognises credentials by the names of their fields. Only `SecretPolicy` and the scan of texts use these rules.

/** The placeholder for a secret. */
export const SECRET_PLACEHOLDER = '(secret)';

const NAME =
  /(token|secret|password([-_]?(confirm(ation)?|repeat|input|value|\d))?|passwd|pwd|^(user|new|old)[-_]?pass|passphrase|authorization|cookie|credential|(api|access|private|secret)[-_]?key|card[-_]?number|cv[vc]|^(pin|otp|jwt))s?$/i;

/** Traces of 0.8.0 and before have these fields in clear, and open as they were written. */
const LATER_NAME = /(password[-_]?hash(es)?|session[-_]?id|(signing|(en|de)cryption|hmac)[-_]?key)s?$/i;

/** The fields that say what the field `value` beside them holds. */
export const LABEL_FIELDS = ['type', 'name', 'field'];

const ACCOUNT_FIELDS = ['user', 'username', 'email', 'login'];

/** The parts of a form field's name, such as `user[password]`. */
const partsOf = (name: string): string[] => name.split(/[[\]]+/);

function isCredentialName(name: string, value: unknown, isSavedTrace: boolean): boolean {
  if (name.includes('['))
    return [...partsOf(name), partsOf(name).join('')].some((part) => isCredentialName(part, value, isSavedTrace));
  if (!isSavedTrace && LATER_NAME.test(name)) return true;
  // A token that is a number is a fencing token or a count.
  return NAME.test(name) && !(typeof value === 'number' && /tokens?$/i.test(name));
}

/**
 * Whether a field's name suggests a credential.
 * So does `value` in `{ type: 'SET_PASSWORD', value }` and `{ name: 'password', value }`.
 */
export function isCredentialField(holder: object, key: string, value: unknown, isSavedTrace = false): boolean {
  // Without an account beside it, a `pass` may be a ticket or a move in a game.
  if (key === 'pass') return typeof value === 'string' && ACCOUNT_FIELDS.some((field) => Object.hasOwn(holder, field));
  if (key !== 'value') return isCredentialName(key, value, isSavedTrace);
  return LABEL_FIELDS.some((field) => {
    // Reading the descriptor runs no getter.
    const label: unknown = Object.getOwnPropertyDescriptor(holder, field)?.value;
    return typeof label === 'string' && (isCredentialName(label, value, isSavedTrace) || /password/i.test(label));
  });
}

/** In any list, such as Node's `rawHeaders`, a secret follows each of these names. */
export const isSecretHeader = (name: string): boolean =>
  /^((set-)?cookie|(proxy-)?authorization|x-[\w-]*(key|token))$/i.test(name);

/** Whether the value of a credential's field is more than a flag, an empty value or a collection of fencing tokens. */
export function holdsCredential(key: string, value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return typeof value !== 'boolean' && (value ?? '') !== '';
  return !/tokens$/i.test(key) || !holdsOnlyNumbers(value);
}

/**
 * Stored traces have a placeholder for any value under these names, and for the empty text of an entry.
 * A replay must give the same records.
 */
export const isReplacedEvenIfEmpty = (key: string | number, value: unknown): boolean =>
  typeof key === 'number' ? value === '' : /(token|secret|password|authorization|cookie)$/i.test(key);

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
