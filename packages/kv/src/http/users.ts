import { createHash } from 'node:crypto';
import { SynodError } from '@synod/protocol';
import { isObject } from '@synod/protocol/internal/values';
import * as v from 'valibot';
import { TOKEN_PATTERN } from '../client/token.ts';

/** A user's rights are lists of prefixes of keys. The prefix `''` stands for all keys. */
export interface KvUser {
  /** Bearer tokens of at least 16 random characters, or `sha256:` and a token's hash in hexadecimal digits. */
  readonly tokens?: readonly string[];
  /** May get and watch. */
  readonly read?: readonly string[];
  /** May also put and delete. */
  readonly write?: readonly string[];
  /** May also take backups. */
  readonly admin?: readonly string[];
}

/** By name, which is also the common name of a user's client certificate. */
export type KvUsers = Readonly<Record<string, KvUser>>;

/** Each right includes the ones before it. */
const RIGHTS = ['read', 'write', 'admin'] as const;
export type AccessRight = (typeof RIGHTS)[number];

/** The sender of a request. */
export interface User {
  /** Marks sessions as owned by this user. */
  readonly owns: { readonly owner?: string };
  /**
   * Whether the user has the right on `key`, and so on all keys with that prefix. Without `key`: on at least one key.
   */
  may(right: AccessRight, key?: string): boolean;
  /** @throws SynodError `KV_FORBIDDEN` if the user lacks the right. */
  check(right: AccessRight, key?: string): void;
}

export const UNRESTRICTED_USER: User = { owns: {}, may: () => true, check() {} };

const HASHED = 'sha256:';

// Error messages never quote a value, because it may be a misplaced token.
const prefixes = v.optional(v.array(v.string('is no text'), 'is no list of prefixes'));
const token = v.pipe(
  v.string('is no text'),
  v.regex(TOKEN_PATTERN, 'must have 16 to 1,024 ASCII characters and no spaces'),
  v.check(
    (text) => !text.startsWith(HASHED) || /^[\da-f]{64}$/i.test(text.slice(HASHED.length)),
    `must have 64 hexadecimal digits after ${HASHED}`,
  ),
);
const schema = v.strictObject(
  { tokens: v.optional(v.array(token, 'is no list')), read: prefixes, write: prefixes, admin: prefixes },
  'must be an object with no other fields than tokens, read, write and admin',
);

const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex');
const storedHash = (text: string): string =>
  text.startsWith(HASHED) ? text.slice(HASHED.length).toLowerCase() : hashOf(text);

const isRecord = (value: unknown): value is object => isObject(value) && !Array.isArray(value);

/** @throws SynodError `KV_USERS_INVALID`, without any token. */
export function checkKvUsers(users: unknown): KvUsers {
  if (!isRecord(users)) throw usersInvalid('they are no object');
  const owners = new Map<string, string>();
  for (const [at, [name, user]] of Object.entries(users).entries()) {
    if (!isRecord(user)) throw usersInvalid(`user number ${at + 1} is no object`);
    const { success, issues, output } = v.safeParse(schema, user);
    if (!success) {
      const [{ type, message }] = issues;
      throw usersInvalid(`${type === 'strict_object' ? name : `${name}.${v.getDotPath(issues[0])}`} ${message}`);
    }
    for (const hash of (output.tokens ?? []).map(storedHash)) {
      const other = owners.get(hash) ?? name;
      if (other !== name) throw usersInvalid(`${other} and ${name} have the same token`);
      owners.set(hash, name);
    }
  }
  return users as KvUsers;
}

const usersInvalid = (why: string) =>
  new SynodError(
    'KV_USERS_INVALID',
    `Invalid users: ${why}; write { "shop": { "tokens": ["…"], "read": ["config/"], "write": ["cart/"] } }.`,
  );

/** Finds users by name and by token. */
export class UserDirectory {
  readonly #byName = new Map<string, User>();
  /** Keyed by hash, so that lookup timing reveals nothing about a token. */
  readonly #byHash = new Map<string, User>();

  /** `refused` is called with each error of `check`. @throws SynodError `KV_USERS_INVALID`. */
  constructor(users: KvUsers, refused: (error: SynodError) => SynodError) {
    for (const [name, given] of Object.entries(checkKvUsers(users))) {
      const user = userOf(name, given, refused);
      this.#byName.set(name, user);
      for (const each of given.tokens ?? []) this.#byHash.set(storedHash(each), user);
    }
  }

  named(name: string): User | undefined {
    return this.#byName.get(name);
  }

  withToken(shown: string): User | undefined {
    return this.#byHash.get(hashOf(shown));
  }
}

function userOf(name: string, given: KvUser, refused: (error: SynodError) => SynodError): User {
  const granted = new Map(RIGHTS.map((right, at) => [right, RIGHTS.slice(at).flatMap((each) => given[each] ?? [])]));
  const may: User['may'] = (right, key) =>
    granted.get(right)?.some((prefix) => key === undefined || key.startsWith(prefix)) === true;
  return {
    owns: { owner: name },
    may,
    check(right, key) {
      if (may(right, key)) return;
      const what = key === undefined ? 'any key' : key === '' ? 'all keys' : JSON.stringify(key.slice(0, 100));
      const text = `The user ${name} lacks the right "${right}" for ${what}; add a prefix to that list of the user if it should have it.`;
      throw refused(new SynodError('KV_FORBIDDEN', text, { details: { user: name, right } }));
    },
  };
}
