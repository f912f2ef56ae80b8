import { isError, SynodError } from '@synod/statechart/internal';
import { Sequence } from '../values/sequence.ts';
import { SecretCopies } from './copies.ts';
import { SECRET_PLACEHOLDER } from './credentials.ts';
import { isKeyed, isList } from './hide-secrets.ts';
import { SecretPolicy } from './policy.ts';

/**
 * Prepares a value for display, and hides its secrets as a trace file does.
 * Only containers that hold a secret are copied, and they keep the number and order of their entries.
 */
export const redactValue = <T>(value: T, policy = SecretPolicy.of()): T =>
  new ValueRedactor({ isLikeTrace: true }).of(value, policy) as T;

/** As `redactValue`, and also hides the quotations of `copies`. An empty text stays. */
export const redactWithCopies = <T>(value: T, copies: SecretCopies, policy = SecretPolicy.of()): T =>
  new ValueRedactor({ copies }).of(value, policy) as T;

/** Adds the secrets within a value to `found`, and returns that. */
export function secretsIn(value: unknown, policy = SecretPolicy.of(), found = new SecretCopies()): SecretCopies {
  new ValueRedactor({ found }).of(value, policy);
  return found;
}

/** An error may lead to a socket, and so to much of the heap. */
const LOGGED_DEPTH = 6;

/**
 * Prepares a thrown value for a log, and adds its secrets to `copies`.
 * Returns the value itself if it has no secret and is not deeply nested.
 */
export function redactThrown(thrown: unknown, policy = SecretPolicy.of(), copies = new SecretCopies()): unknown {
  try {
    new ValueRedactor({ found: copies, depth: LOGGED_DEPTH }).of(thrown, policy);
    return new ValueRedactor({ copies, depth: LOGGED_DEPTH }).of(thrown, policy);
  } catch {
    return '(an unreadable error)';
  }
}

interface RedactorOptions {
  readonly copies?: SecretCopies | undefined;
  /** Whether to replace the empty texts that a trace replaces. Stored counterexamples name their steps so. */
  readonly isLikeTrace?: boolean;
  /** Receives each hidden value. */
  readonly found?: SecretCopies;
  /** Deeper objects are left out. */
  readonly depth?: number;
}

class ValueRedactor {
  readonly #copies: SecretCopies | undefined;
  readonly #found: SecretCopies | undefined;
  readonly #depth: number;
  readonly #isLikeTrace: boolean;
  readonly #path: (string | number)[] = [];
  /** The objects that enclose the current one, to detect cycles. */
  readonly #around = new Set<object>();

  constructor({ copies, found, isLikeTrace = false, depth = Number.POSITIVE_INFINITY }: RedactorOptions) {
    this.#depth = depth;
    this.#isLikeTrace = isLikeTrace;
    this.#copies = copies;
    this.#found = found;
  }

  of(value: unknown, policy: SecretPolicy): unknown {
    if (typeof value === 'string') {
      // An event's type may equal a weak password.
      const copies = this.#path.at(-1) === 'type' ? undefined : this.#copies;
      const found = this.#found;
      const shown = policy.text(value, found && ((secret) => found.add(secret)));
      return copies ? copies.quotation(shown) : shown;
    }
    if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return value;
    if (this.#around.has(value)) return '(cycle)';
    if (this.#around.size >= this.#depth) return '…';
    this.#around.add(value);
    const shown = this.#inside(value, policy.within(value));
    this.#around.delete(value);
    return shown;
  }

  #inside(value: object, policy: SecretPolicy): unknown {
    if (isList(value)) return this.#list(value, policy);
    // `redactValue` looks for no copies, so it drops the message of an error that has a secret field.
    if (isError(value) && !this.#isLikeTrace) return this.#error(value, policy);
    const changed = this.#entries(value, isKeyed(value) ? [...value] : Object.entries(value), policy);
    if (isKeyed(value)) return changed ? new Map(changed) : value;
    if (changed) return Object.fromEntries(changed);
    if (isError(value)) return this.#error(value, policy);
    // The text of a URL is not among its fields.
    const json: unknown = 'toJSON' in value && typeof value.toJSON === 'function' ? value.toJSON() : undefined;
    const shown = this.of(json, policy);
    return shown === json ? value : shown;
  }

  #list(list: Iterable<unknown>, policy: SecretPolicy): unknown {
    const items = [...list];
    const shown = items.map((item, at) => this.#part(items, at, item, policy));
    if (shown.every((item, at) => Object.is(item, items[at]))) return list;
    return list instanceof Sequence ? Sequence.from(shown, list.start) : shown;
  }

  /** The copy of an error keeps its name, its stack, and the fields that are not enumerable, such as `cause`. */
  #error(error: Error, policy: SecretPolicy): Error {
    const keys = [...new Set(['name', 'message', ...Object.getOwnPropertyNames(error)])];
    const entries = keys.map((key) => [key, Reflect.get(error, key)] as const);
    const changed = this.#entries(error, entries, policy);
    if (!changed) return error;
    // The methods of another class may need private fields, which a copy lacks.
    const copy = error instanceof SynodError ? new SynodError(error.code, '') : new Error();
    for (const [at, [key, value]] of changed.entries()) {
      const enumerable = Object.getOwnPropertyDescriptor(error, keys[at] as string)?.enumerable ?? false;
      Object.defineProperty(copy, key as string, { value, enumerable, configurable: true, writable: true });
    }
    return copy;
  }

  /** Returns undefined if no entry changes. */
  #entries(holder: object, entries: readonly (readonly [unknown, unknown])[], policy: SecretPolicy) {
    let isChanged = false;
    const shown = entries.map(([key, item], at) => {
      const isText = typeof key === 'string';
      const name = isText ? this.#key(key, at, policy) : this.of(key, policy);
      const value = isText ? this.#part(holder, key, item, policy) : this.of(item, policy);
      isChanged ||= !Object.is(name, key) || !Object.is(value, item);
      return [name, value] as const;
    });
    return isChanged ? shown : undefined;
  }

  #key(key: string, at: number, policy: SecretPolicy): string {
    const shown = policy.key(key, at);
    return this.#copies?.key(shown, at) ?? shown;
  }

  #part(holder: object, key: string | number, value: unknown, policy: SecretPolicy): unknown {
    // Unlike a trace, a report shows whether a credential is set.
    const isHidden =
      this.#isLikeTrace && typeof value !== 'boolean' && value !== undefined && value !== null
        ? policy.hidesInTrace(this.#path, holder, key, value)
        : policy.hides(this.#path, holder, key, value);
    if (isHidden) {
      this.#found?.add(value);
      return SECRET_PLACEHOLDER;
    }
    this.#path.push(key);
    const shown = this.of(value, policy);
    this.#path.pop();
    return shown;
  }
}
