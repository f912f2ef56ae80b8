import { SynodError } from '@synod/protocol';
import { randomKey } from '@synod/runtime';
import type { EntityListQuery } from '../api/list-types.ts';
import { APP } from '../row/app-messages.ts';
import { resentContent, resentRecordOf } from '../row/kept.ts';
import { type OutboxMessage, stateIfReadable } from '../row/state.ts';
import { entityLabel, entityNotFoundError } from '../shared/errors.ts';
import { checkEntityId, checkKey, idOfRow, KEPT_PREFIX, keptRowId, rowIdOf } from '../values/ids.ts';
import { packArgument, packBytes, packCaller } from '../values/values.ts';
import { keptKeysOf } from './kept-messages.ts';
import { forEachRow, pagesOfQuery, type RepairOptions } from './repair.ts';
import { rowEditor } from './row-editor.ts';
import type { QueuedEvent, StoredKind } from './store-access.ts';

type Queue = (event: QueuedEvent) => Promise<void>;
type SendOptions = Pick<QueuedEvent, 'key' | 'version'> & { readonly by: unknown };

/** Stores events like resent messages. Those arrive in any order, so only one may wait for each entity. */
async function resentQueueOf(kind: StoredKind): Promise<Queue> {
  const { name, table } = kind;
  const editor = rowEditor(kind);
  const waiting = new Map<string, OutboxMessage>();
  for (const key of await keptKeysOf(kind, { resent: true })) {
    const content = stateIfReadable(await table.load(KEPT_PREFIX + key));
    const message = content && resentRecordOf(content)?.message;
    if (message?.name === name) waiting.set(message.id, message);
  }
  return async ({ id, event, by, key, version = 0 }) => {
    const alias = key && `k${key}`;
    if (alias && waiting.get(id)?.alias === alias) return;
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
}

/** Checks an event, and returns a function that stores it for an entity. */
async function senderOf(kind: StoredKind, event: unknown, { by, key, version }: SendOptions) {
  const { name, access } = kind;
  if (key !== undefined) checkKey(key);
  const values = { event: packArgument(name, 'event', event), by: packCaller(name, by), key, version };
  const queue = access.addToInbox?.bind(access, name) ?? (await resentQueueOf(kind));
  return (id: string) => queue({ ...values, id });
}

/**
 * Stores an event for an existing entity. A host delivers it later, and keeps it if the entity does not take it.
 * `version` is that of the machine for which the event is written.
 * @throws SynodError `ENTITY_INVALID`, `ENTITY_NOT_FOUND`, `ENTITY_BUSY`, `ENTITY_UNSUPPORTED`.
 */
export async function queueEvent(kind: StoredKind, id: string, event: unknown, options: SendOptions): Promise<void> {
  checkEntityId(id);
  const send = await senderOf(kind, event, options);
  if (!(await kind.table.load(rowIdOf(id)))?.status) throw entityNotFoundError(entityLabel(kind.name, id));
  await send(id);
}

/** Like `queueEvent`, for each entity that matches a query. The finished ones are left out. */
export async function queueEventForAll(
  kind: StoredKind,
  query: EntityListQuery,
  event: unknown,
  options: SendOptions & RepairOptions,
) {
  const send = await senderOf(kind, event, options);
  async function* unfinished() {
    for await (const page of pagesOfQuery(kind, query)) yield page.filter(({ status }) => status !== 'done');
  }
  return forEachRow(unfinished(), options, (rowId) => send(idOfRow(rowId)).then(() => 'changed'));
}
