import type { InboxRow } from '../contract/store.ts';
import type { EntityOperation } from '../requests/requests.ts';
import { packArgument, packBytes, packCaller, unpackArgument, unpackBytes } from '../values/values.ts';
import type { OutboxMessage } from './state.ts';

// The messages that an app sends inside its own transaction. They are like those of entities, but wait in the inbox.

/** Stands for the app in place of a sender's name or id. No entity has it. */
export const APP = '';

/** The sender is `[APP, id of the receiver]` in the inbox, and `[name, APP]` once a kept message is resent. */
export const isFromApp = ({ sender }: EntityOperation): boolean => !!sender?.includes(APP);

/** Whether a request delivers a row of the inbox. */
export const isFromInbox = ({ sender }: EntityOperation): boolean => sender?.[0] === APP;

interface MessageValues {
  readonly event?: unknown;
  readonly input?: unknown;
  readonly by?: unknown;
}

interface MessageJson extends MessageValues {
  readonly key?: string;
  readonly version?: number;
  readonly optional?: boolean;
}

/** @throws SynodError `ENTITY_INVALID`, `NOT_SERIALISABLE`, `ENTITY_TOO_LARGE`. */
export const packMessageValues = (name: string, values: MessageValues) => ({
  ...('event' in values && { event: packArgument(name, 'event', values.event) }),
  ...('input' in values && { input: packArgument(name, 'input', values.input) }),
  ...(values.by !== undefined && { by: packCaller(name, values.by) }),
});

function unpackMessageValues(data: Uint8Array): MessageValues {
  const packed = Object.entries(unpackBytes(data) as Record<string, Uint8Array>);
  return Object.fromEntries(packed.map(([field, bytes]) => [field, unpackArgument(bytes)]));
}

export const keyOfInboxRow = ({ key }: InboxRow): string => `s${key}`;

/** Any role that may send can write `data`, so its values are checked again. It throws if they are unreadable. */
export function messageOfInboxRow(name: string, row: InboxRow): OutboxMessage {
  const { key, version = 0, optional, ...plain }: MessageJson = JSON.parse(row.message);
  const { event, ...values } = packMessageValues(name, row.data.length > 0 ? unpackMessageValues(row.data) : plain);
  return {
    key: keyOfInboxRow(row),
    name,
    id: row.id,
    version,
    ...values,
    ...(event ? { event } : { type: 'create', event: packBytes({ type: 'entity.create' }) }),
    ...(key !== undefined && { alias: `k${key}` }),
    ...(optional && { isOptional: true }),
  };
}

/** Whether a message creates its receiver if that is missing. An unreadable one does not. */
export function createsReceiver(name: string, row: InboxRow): boolean {
  try {
    const { type, input } = messageOfInboxRow(name, row);
    return type === 'create' || input !== undefined;
  } catch {
    return false;
  }
}

/** The least version of the machine that may take a message. Any host can keep an unreadable one. */
export function versionOfInboxRow(name: string, row: InboxRow): number {
  try {
    return messageOfInboxRow(name, row).version ?? 0;
  } catch {
    return 0;
  }
}

/** The form in which an unreadable message is kept. */
export function unreadableMessageOf(name: string, row: InboxRow): OutboxMessage {
  const { id, message, data } = row;
  return { key: keyOfInboxRow(row), name, id, event: packBytes({ type: 'entity.unreadable', message, data }) };
}
