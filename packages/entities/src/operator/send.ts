import { SynodError } from '@synod/protocol';
import { randomKey } from '@synod/runtime';
import { isOtherRequest, unlessThrown } from '@synod/statechart/internal';
import type { EntityListQuery } from '../api/list-types.ts';
import { inboxOf } from '../contract/inbox.ts';
import { operationOfMessage } from '../owner/outputs/delivery.ts';
import { reusedKeyError } from '../owner/step/used-keys.ts';
import { requestFingerprintOf } from '../requests/fingerprints.ts';
import { APP, messageOfInboxRow } from '../row/app-messages.ts';
import { resentContent, resentRecordOf } from '../row/kept.ts';
import { type KeyReceipt, type OutboxMessage, receiptIn, stateIfReadable } from '../row/state.ts';
import { entityLabel, entityNotFoundError } from '../shared/errors.ts';
import { checkEntityId, checkKey, idOfRow, KEPT_PREFIX, keptRowId, receiptRowId, rowIdOf } from '../values/ids.ts';
import { packArgument, packBytes, packCaller, unpackArgument } from '../values/values.ts';
import { keptKeysOf } from './kept-messages.ts';
import { forEachRow, pagesOfQuery, type RepairOptions } from './repair.ts';
import { rowEditor } from './row-editor.ts';
import type { QueuedEvent, StoredKind } from './store-access.ts';

type KeyUse = Pick<KeyReceipt, 'fingerprint' | 'outcome' | 'use'>;

interface Queue {
  add(event: QueuedEvent): Promise<void>;
  /** The message with this idempotency key that waits for the entity. */
  find(id: string, key: string): Promise<KeyUse | undefined>;
}

type SendOptions = Pick<QueuedEvent, 'key' | 'version'> & { readonly by: unknown };

function useAmong(messages: readonly OutboxMessage[], key: string): KeyUse | undefined {
  const message = messages.find(({ alias }) => alias === `k${key}`);
  const fingerprint = message && operationOfMessage(message, undefined).fingerprint;
  return message && { ...(fingerprint && { fingerprint }) };
}

/** Stores events like resent messages. Those arrive in any order, so only one may wait for each entity. */
async function resentQueueOf(kind: StoredKind): Promise<Queue> {
  const { name, table } = kind;
  const editor = rowEditor(kind);
  const waiting = new Map<string, OutboxMessage[]>();
  for (const key of await keptKeysOf(kind, { resent: true })) {
    const content = stateIfReadable(await table.load(KEPT_PREFIX + key));
    const message = content && resentRecordOf(content)?.message;
    if (message?.name === name) waiting.set(message.id, [...(waiting.get(message.id) ?? []), message]);
  }
  const find = async (id: string, key: string) => useAmong(waiting.get(id) ?? [], key);
  const add: Queue['add'] = async ({ id, event, by, key, version = 0 }) => {
    const alias = key && `k${key}`;
    if (key && (await find(id, key))) return;
    if (waiting.has(id))
      throw new SynodError(
        'ENTITY_BUSY',
        `An event already waits for the entity ${entityLabel(name, id)}; start the app to deliver it, and then send the next.`,
      );
    const message: OutboxMessage = { key: randomKey(), name, id, version, event, by, ...(alias && { alias }) };
    const rowId = keptRowId(name, message.key);
    const plan = (_: unknown, now: number) => {
      const content = resentContent(rowId, { from: APP, message }, now);
      return { status: null, states: [], wakeAt: 0, data: packBytes(content) };
    };
    await editor.change(rowId, plan, { mayCreate: true });
  };
  return { add, find };
}

async function queueOf(kind: StoredKind): Promise<Queue> {
  const { addToInbox, isInInbox } = kind.access;
  if (!addToInbox || !isInInbox) return resentQueueOf(kind);
  async function find(id: string, key: string): Promise<KeyUse | undefined> {
    if (!(await isInInbox?.(kind.name, id, key))) return undefined;
    const [page] = (await inboxOf(kind.opened)?.load([id])) ?? [];
    const messages = page?.rows.flatMap((row) => unlessThrown(() => messageOfInboxRow(kind.name, row)) ?? []) ?? [];
    // The message may lie beyond the first page.
    return useAmong(messages, key) ?? {};
  }
  return { add: (event) => addToInbox(kind.name, event), find };
}

/** A receipt only moves from the entity's row to one of its own, so the rows are read in that order. */
async function receiptOf({ table }: StoredKind, id: string, key: string): Promise<KeyUse | undefined> {
  const state = stateIfReadable(await table.load(rowIdOf(id)));
  const inline = state && receiptIn(state, `k${key}`);
  const own = inline ? undefined : await table.load(receiptRowId(rowIdOf(id), `k${key}`));
  // A damaged receipt still shows that its key was used.
  return inline ?? (own && (stateIfReadable(own)?.receipts[0] ?? {}));
}

/** Checks an event, and returns functions that store it for an entity and look for its key there. */
async function senderOf(kind: StoredKind, event: unknown, { by, key, version }: SendOptions) {
  const { name } = kind;
  if (key !== undefined) checkKey(key);
  const values = { event: packArgument(name, 'event', event), by: packCaller(name, by), key, version };
  const queue = await queueOf(kind);
  const [hash] = requestFingerprintOf('send', unpackArgument(values.event), 0) ?? [];
  /** @throws SynodError `KEY_REUSED`. */
  async function hasHadKey(id: string): Promise<boolean> {
    // A message waits until its receipt is stored, so this order misses none.
    const first = key === undefined ? undefined : ((await queue.find(id, key)) ?? (await receiptOf(kind, id, key)));
    // The command does not know the migrations between two versions.
    const [firstHash, firstVersion] = first?.fingerprint ?? [];
    if (first && (version ?? firstVersion) === firstVersion && isOtherRequest(firstHash, hash))
      throw reusedKeyError(entityLabel(name, id), first);
    return first !== undefined;
  }
  return { send: (id: string) => queue.add({ ...values, id }), hasHadKey };
}

/**
 * Stores an event for an existing entity. A host delivers it later, and keeps it if the entity does not take it.
 * `version` is that of the machine for which the event is written. Returns whether the entity has had the key.
 * @throws SynodError `ENTITY_INVALID`, `ENTITY_NOT_FOUND`, `ENTITY_BUSY`, `ENTITY_UNSUPPORTED`, `KEY_REUSED`.
 */
export async function queueEvent(kind: StoredKind, id: string, event: unknown, options: SendOptions): Promise<boolean> {
  checkEntityId(id);
  const { send, hasHadKey } = await senderOf(kind, event, options);
  if (!(await kind.table.load(rowIdOf(id)))?.status) throw entityNotFoundError(entityLabel(kind.name, id));
  const isRepeated = await hasHadKey(id);
  await send(id);
  return isRepeated;
}

/**
 * Like `queueEvent`, for each entity that matches a query.
 * The finished ones are left out, and those that have had the key count as `unchanged`.
 */
export async function queueEventForAll(
  kind: StoredKind,
  query: EntityListQuery,
  event: unknown,
  options: SendOptions & RepairOptions,
) {
  const { send, hasHadKey } = await senderOf(kind, event, options);
  async function* unfinished() {
    for await (const page of pagesOfQuery(kind, query)) yield page.filter(({ status }) => status !== 'done');
  }
  return forEachRow(unfinished(), options, async (rowId) => {
    if (await hasHadKey(idOfRow(rowId))) return 'unchanged';
    await send(idOfRow(rowId));
    return 'changed';
  });
}
