import { createHash } from 'node:crypto';
import { SynodError } from '@synod/protocol';
import { isActorName } from '@synod/protocol/internal/define';
import { murmur3 } from '@synod/quorum/internal';
import { unlessThrown } from '@synod/statechart/internal';
import { entityInvalidError } from '../shared/errors.ts';

// These functions decide where users' data is stored, so no version may change their results.

export const MAX_ID_BYTES = 1_024;
export const MAX_KEY_LENGTH = 256;

/** Escapes NUL, which PostgreSQL cannot store. Also marks the ids of rows that do not hold an entity. */
const ESCAPE = '\x01';

export const fingerprint = (text: string): string => createHash('sha256').update(text).digest('base64url');

export const rowIdOf = (id: string): string =>
  id.includes(ESCAPE) || id.includes('\0') ? id.replaceAll(ESCAPE, `${ESCAPE}1`).replaceAll('\0', `${ESCAPE}0`) : id;

export const idOfRow = (rowId: string): string => rowId.replaceAll(`${ESCAPE}0`, '\0').replaceAll(`${ESCAPE}1`, ESCAPE);

/** The id of the row that holds an entity's receipt for an old key. */
export const receiptRowId = (rowId: string, key: string): string => `${ESCAPE}k${fingerprint(`${rowId}\0${key}`)}`;

/** The id of a row that holds unsent messages. */
export const pageRowId = (unique: string): string => `${ESCAPE}m${unique}`;

/** The id of the row that records the last scan for sleeping entities of earlier versions. It is in shard 0. */
export const SCAN_ROW_ID = `${ESCAPE}s`;

/** The id of the row that records the last look for stranded entities. It is in shard 0. */
export const STRANDED_ROW_ID = `${SCAN_ROW_ID}t`;

/** The id of the row that lists the versions which have had a migration. It is in shard 0. */
export const MIGRATIONS_ROW_ID = `${SCAN_ROW_ID}m`;

/** Begins the id of a row that holds a kept message. The rest is the key by which operators name the message. */
export const KEPT_PREFIX = `${ESCAPE}d`;

const hexOf = (text: string, digits: number) => createHash('sha256').update(text).digest('hex').slice(0, digits);

export const keptRowId = (group: string, key: string): string => `${KEPT_PREFIX}${hexOf(group, 8)}-${hexOf(key, 24)}`;

export const isKeptRowId = (rowId: string): boolean => rowId.startsWith(KEPT_PREFIX);

export const resentKeyOf = (rowId: string): string => `r${rowId.slice(KEPT_PREFIX.length)}`;

/** The id of the row in whose outbox a message is. */
export const rowIdOfMessage = (key: string, senderId: string): string =>
  key.startsWith('r') ? KEPT_PREFIX + key.slice(1) : rowIdOf(senderId);

/** Whether a row holds a receipt, messages or a scan, and never an entity. */
export const isSideRowId = (rowId: string): boolean => rowId[0] === ESCAPE && rowId[1] !== '0' && rowId[1] !== '1';

export const shardOfRow = (rowId: string, shards: number): number => murmur3(rowId) % shards;

/** The name of an entity's actor: `order/17`, with the id percent-encoded or hashed if necessary. */
export function entityActorName(name: string, id: string): string {
  if (!id.includes('%') && isActorName(`${name}/${id}`)) return `${name}/${id}`;
  const encoded = `${name}/${encodeURIComponent(id)}`;
  return isActorName(encoded) ? encoded : `${name}#${fingerprint(id)}`;
}

/** The reverse of `entityActorName`. Undefined for the name of another actor, and for a hashed one. */
export function idOfActorName(name: string, actor: string): string | undefined {
  if (!actor.startsWith(`${name}/`)) return undefined;
  const id = unlessThrown(() => decodeURIComponent(actor.slice(name.length + 1)));
  return isEntityId(id) && entityActorName(name, id) === actor ? id : undefined;
}

export const isEntityId = (id: unknown): id is string =>
  typeof id === 'string' && id !== '' && id.isWellFormed() && Buffer.byteLength(rowIdOf(id)) <= MAX_ID_BYTES;

export function checkEntityId(id: unknown): void {
  if (!isEntityId(id))
    throw entityInvalidError(
      'id of an entity',
      `use well-formed text of 1 to ${MAX_ID_BYTES} bytes, in which U+0000 and U+0001 count as two`,
    );
}

export function checkEntitiesName(name: unknown): void {
  if (typeof name !== 'string' || !/^[a-z0-9][\w-]{0,47}$/i.test(name))
    throw entityInvalidError(
      `name "${String(name).slice(0, 100)}" of entities`,
      'use 1 to 48 letters, digits, "-" or "_"',
    );
}

export function checkKey(key: unknown): void {
  if (typeof key !== 'string' || key === '' || key.length > MAX_KEY_LENGTH)
    throw entityInvalidError('key', `use text of 1 to ${MAX_KEY_LENGTH} characters`);
  if (!key.isWellFormed()) throw entityInvalidError('key', 'it has half a character, such as a cut emoji');
}

export function checkSchemaName(schema: unknown): void {
  if (typeof schema !== 'string' || !/^[a-z_][a-z0-9_]{0,62}$/.test(schema))
    throw new SynodError(
      'POSTGRES_INVALID',
      `"${schema}" cannot name the schema; use 1–63 lower-case letters, digits or underscores, and no digit first.`,
    );
}

/** Ends the id of an instance without a transport. An app's own store may keep only fixed fields of a member. */
const NO_TRANSPORT_MARK = '-';

/**
 * An id begins with the time of the start, because the ownership protocol prefers the lowest id if two instances lose
 * contact.
 */
export function instanceIdOf(startedAt: number, random: string, hasTransport: boolean): string {
  const time = Math.max(0, Math.floor(startedAt)).toString(36).padStart(9, '0');
  return time + random.slice(0, 12) + (hasTransport ? '' : NO_TRANSPORT_MARK);
}

export const hasNoTransport = (instance: string): boolean => instance.endsWith(NO_TRANSPORT_MARK);
