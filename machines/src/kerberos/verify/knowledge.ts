import { canonical } from '@synod/protocol/internal/values';
import type { EncryptedPart, Key } from '../crypto.ts';
import type { KerberosReply, KerberosRequest, Ticket } from '../messages.ts';
import { AP_AUTHENTICATOR, AP_REP_PART, AS_REP_PART, TGS_AUTHENTICATOR, TGS_REP_PART, TICKET } from '../parts.ts';
import { cachedUnseal } from './cached-crypto.ts';

// Dolev and Yao's analysis: everything that the intruder can derive from messages and keys.

export type OverheardMessage = Exclude<KerberosRequest | KerberosReply, { readonly type: 'KRB_ERROR' }>;

/** Both lists are sets in a fixed order, so that the order of learning makes no difference. */
export interface IntruderKnowledge {
  readonly heard: readonly OverheardMessage[];
  /** The initial keys, and all keys that they decrypt. */
  readonly keys: readonly Key[];
}

export const sortedDistinct = <T>(items: readonly T[]): readonly T[] =>
  [...new Map(items.map((item) => [canonical(item), item]))]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, item]) => item);

export const ticketsIn = (heard: readonly OverheardMessage[]): readonly Ticket[] =>
  sortedDistinct(heard.flatMap((message) => ('ticket' in message ? [message.ticket] : [])));

type WithKey = EncryptedPart<{ readonly key: Key } | { readonly subkey: Key }>;

const PARTS: Readonly<Record<Exclude<OverheardMessage['type'], 'KRB_AS_REQ'>, WithKey>> = {
  KRB_AS_REP: AS_REP_PART,
  KRB_TGS_REQ: TGS_AUTHENTICATOR,
  KRB_TGS_REP: TGS_REP_PART,
  KRB_AP_REQ: AP_AUTHENTICATOR,
  KRB_AP_REP: AP_REP_PART,
};

/** The keys revealed by decrypting a message with `key`. */
export function keysDecryptedFrom(message: OverheardMessage, key: Key): readonly Key[] {
  if (message.type === 'KRB_AS_REQ') return [];
  const contents = [
    cachedUnseal(PARTS[message.type], key, 'encPart' in message ? message.encPart : message.authenticator),
    'ticket' in message ? cachedUnseal(TICKET, key, message.ticket.encPart) : null,
  ];
  return contents.flatMap((content) => (content ? ['key' in content ? content.key : content.subkey] : []));
}

/** The knowledge with more messages and keys. It tries every key on every message, until no new key comes out. */
export function extendKnowledge(before: IntruderKnowledge, more: Partial<IntruderKnowledge>): IntruderKnowledge {
  const { heard: messages = [], keys: given = [] } = more;
  const heard = sortedDistinct([...before.heard, ...messages]);
  const keys = new Set(before.keys);
  const found = [
    ...given,
    ...before.keys.flatMap((key) => messages.flatMap((message) => keysDecryptedFrom(message, key))),
  ];
  for (const key of found) {
    if (keys.has(key)) continue;
    keys.add(key);
    found.push(...heard.flatMap((message) => keysDecryptedFrom(message, key)));
  }
  return { heard, keys: [...keys].sort() };
}
