import { SynodError } from '@synod/protocol';
import { randomKey } from '@synod/runtime';
import { APP } from '../row/app-messages.ts';
import { resentContent, resentRecordOf } from '../row/kept.ts';
import { type OutboxMessage, stateIfReadable } from '../row/state.ts';
import { entityLabel, entityNotFoundError } from '../shared/errors.ts';
import { checkEntityId, checkKey, KEPT_PREFIX, keptRowId, rowIdOf } from '../values/ids.ts';
import { packArgument, packBytes, packCaller } from '../values/values.ts';
import { keptKeysOf } from './kept-messages.ts';
import { rowEditor } from './row-editor.ts';
import type { QueuedEvent, StoredKind } from './store-access.ts';

/** Stores an event like a resent message. Those arrive in any order, so only one may wait for each entity. */
async function storeAsResent(kind: StoredKind, { id, event, by, key, version = 0 }: QueuedEvent): Promise<void> {
  const { name, table } = kind;
  const alias = key && `k${key}`;
  for (const waiting of await keptKeysOf(kind, { resent: true })) {
    const content = stateIfReadable(await table.load(KEPT_PREFIX + waiting));
    const other = content && resentRecordOf(content)?.message;
    if (other?.name !== name || other.id !== id) continue;
    if (alias && other.alias === alias) return;
    throw new SynodError(
      'ENTITY_BUSY',
      `An event already waits for the entity ${entityLabel(name, id)}; start the app to deliver it, and then send the next.`,
    );
  }
  const message: OutboxMessage = { key: randomKey(), name, id, version, event, by, ...(alias && { alias }) };
  const rowId = keptRowId(name, message.key);
  const plan = (_: unknown, now: number) => {
    const content = resentContent(rowId, { from: APP, message }, now);
    return { status: null, states: [], wakeAt: 0, data: packBytes(content) };
  };
  await rowEditor(kind).change(rowId, plan, { mayCreate: true });
}

/**
 * Stores an event for an existing entity. A host delivers it later, and keeps it if the entity does not take it.
 * `version` is that of the machine for which the event is written.
 * @throws SynodError `ENTITY_INVALID`, `ENTITY_NOT_FOUND`, `ENTITY_BUSY`, `ENTITY_UNSUPPORTED`.
 */
export async function queueEvent(
  kind: StoredKind,
  id: string,
  event: unknown,
  { by, key, version }: Pick<QueuedEvent, 'key' | 'version'> & { readonly by: string },
): Promise<void> {
  const { name, table, access } = kind;
  checkEntityId(id);
  if (key !== undefined) checkKey(key);
  const queued = { id, event: packArgument(name, 'event', event), by: packCaller(name, by), key, version };
  if (!(await table.load(rowIdOf(id)))?.status) throw entityNotFoundError(entityLabel(name, id));
  await (access.addToInbox ? access.addToInbox(name, queued) : storeAsResent(kind, queued));
}
