import { isExemption } from '@synod/protocol/internal/secrets';
import { APP } from '../../row/app-messages.ts';
import { keptRowOf } from '../../row/kept.ts';
import type { KeptRecord, OutboxMessage } from '../../row/state.ts';
import { eventTypeOf } from '../../row/waiting.ts';
import type { CachedRow } from '../commit/cached-row.ts';
import { type RowPlace, writeSideRow } from '../commit/side-rows.ts';

/** A row marks at most this many messages at once, so that the marks fit beside the largest step. */
const MAX_UNCLAIMED = 256;

export const markedCodeOf = ({ state }: CachedRow, message: OutboxMessage): string | undefined =>
  state.unclaimed?.find(([key]) => key === message.key)?.[1];

function adviceFor({ from, message, code }: KeptRecord): string {
  if (code === 'ENTITY_MESSAGE_IN_DOUBT')
    return 'It may have changed its receiver, or its sender may have refunded it. Look at both before you resend or drop it.';
  if (code === 'KEY_REUSED')
    return 'Its key was used for another request. Resend it if it is further work, or drop it.';
  if (!message.version && code === 'EVENT_REFUSED')
    return 'Its version is unknown. If a migration concerns it, convert it and send it by hand. Otherwise resend or drop it.';
  if (from === APP) return 'Remove the cause and resend it, or drop it.';
  return 'Its sender has not handled that. Remove the cause and resend it. If it is a mere notification, drop it and use optional: true.';
}

/** Moves a message from its sender's outbox to a row of its own. Returns false if it must wait. */
export async function keepMessage(
  sender: { readonly row: CachedRow; commit(): Promise<void> },
  kept: KeptRecord,
): Promise<boolean> {
  const { row } = sender;
  const { message, code } = kept;
  const others = () => row.state.unclaimed?.filter(([key]) => key !== message.key) ?? [];
  if (others().length >= MAX_UNCLAIMED && !markedCodeOf(row, message)) return false;
  // Without this mark, the sender could take the report after a crash, although the message is kept.
  row.note({ unclaimed: [...others(), [message.key, code]] });
  await sender.commit();
  await storeKept(row, kept);
  row.removeMessage(message);
  row.note({ unclaimed: others() });
  return true;
}

/** Writes the row of a kept message, and returns its id. The write is refused if the row exists or the token is old. */
export async function storeKept(place: RowPlace, kept: KeptRecord): Promise<string> {
  const { name, warn, redact, peers } = place.host.context;
  const { alias: _, ...withoutAlias } = kept.message;
  // After these codes the app's key is used, so a resend with it could have no effect.
  const message = ['ENTITY_MESSAGE_IN_DOUBT', 'KEY_REUSED'].includes(kept.code) ? withoutAlias : kept.message;
  const names = [...redact, ...(peers.get(message.name)?.redact ?? [])];
  const { id, content } = keptRowOf({ ...kept, message, redact: names.filter((each) => !isExemption(each)) });
  await writeSideRow(place, id, content);
  const sender = kept.from === APP ? 'from SQL' : `of "${name}"`;
  const text = `The entities "${message.name}" have rejected a message "${eventTypeOf(message)}" ${sender} with ${kept.code}, and it is kept.`;
  warn('ENTITY_MESSAGE_KEPT', `${text} ${adviceFor(kept)}`);
  return id;
}
