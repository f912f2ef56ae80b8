import type { Message } from '@synod/protocol';
import type { EntityWaiting } from '../api/snapshot-types.ts';
import type { EntityRow, EntityTable } from '../contract/store.ts';
import type { StoredSnapshot } from '../requests/requests.ts';
import { unpackArgument } from '../values/values.ts';
import { Outbox } from './outbox.ts';
import { type OutboxMessage, type RowContent, stateIfReadable } from './state.ts';
import { promisesOf, timersOf } from './unfinished.ts';

// Describes the work that an entity waits for. It needs no machine.

const MAX_MESSAGES = 10;
const MAX_TYPE_LENGTH = 200;

/** An event may be large, so each message is decoded once. */
const types = new WeakMap<OutboxMessage, string>();

export function eventTypeOf(message: OutboxMessage): string {
  const type = types.get(message) ?? (unpackArgument(message.event) as Message).type.slice(0, MAX_TYPE_LENGTH);
  types.set(message, type);
  return type;
}

function describeMessages(all: Iterable<OutboxMessage>): EntityWaiting['messages'] {
  const described = [];
  for (const message of all)
    if (described.push({ name: message.name, id: message.id, type: eventTypeOf(message) }) === MAX_MESSAGES) break;
  return described;
}

/** Adds the messages that are unsent now. A delivery is no step, so they belong to no revision. */
export const withUnsent = (snapshot: StoredSnapshot | null, outbox: Outbox | undefined): StoredSnapshot | null =>
  snapshot && outbox?.size ? { ...snapshot, messages: describeMessages(outbox), unsent: outbox.size } : snapshot;

/** Reads the unsent messages of a row. It skips pages that the owner has deleted meanwhile. */
export async function loadOutbox(
  { pages = [], outbox: inline }: RowContent,
  load: (id: string) => Promise<EntityRow | undefined>,
): Promise<Outbox> {
  const outbox = new Outbox();
  for (const page of pages) outbox.addPage(page, stateIfReadable(await load(page.id))?.page?.messages ?? []);
  for (const message of inline) outbox.add(message);
  return outbox;
}

export async function loadWaiting(table: Pick<EntityTable, 'load'>, content: RowContent): Promise<EntityWaiting> {
  const { actor } = content;
  const outbox = await loadOutbox(content, async (id) => (await table.load([id]))[0]);
  return {
    timers: actor ? timersOf(actor) : [],
    promises: actor ? promisesOf(actor.snapshot, content) : [],
    messages: describeMessages(outbox),
    unsent: outbox.size,
  };
}
