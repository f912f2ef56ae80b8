import { canonical } from '@synod/protocol/internal/values';
import { checksum, drawKey, type EncryptedPart, type Key } from '../crypto.ts';
import { KRBTGT, type Ticket } from '../messages.ts';
import {
  AP_AUTHENTICATOR,
  AP_REP_PART,
  AS_REP_PART,
  type Authenticator,
  PA_ENC_TIMESTAMP,
  TGS_AUTHENTICATOR,
  TGS_REP_PART,
} from '../parts.ts';
import { LIFETIME_MS, RENEWABLE_MS } from '../settings.ts';
import { cachedSeal, cachedUnseal } from './cached-crypto.ts';
import {
  type IntruderKnowledge,
  keysDecryptedFrom,
  type OverheardMessage,
  sortedDistinct,
  ticketsIn,
} from './knowledge.ts';

// Dolev and Yao's synthesis: the messages that can be built from some knowledge.
// Each field takes every known value of its kind.
// Authenticators and replies are encrypted only with keys that belong to the ticket or the request: others are noise to
// their receiver.

/** The public values that the intruder can use. */
export interface PublicValues {
  readonly cnames: readonly string[];
  readonly snames: readonly string[];
  /** The times that the clocks of the model can show. */
  readonly times: readonly number[];
}

/** The one key that the intruder makes up, which is also its entropy. It need not hide anything from itself. */
export const INTRUDER_KEY: Key = drawKey('intruder', 'own');

const NONCE = drawKey('intruder', 'nonce');

/** Every choice of one value for each field. */
function every<T extends object>(values: { readonly [Field in keyof T]: readonly T[Field][] }): T[] {
  return Object.entries<readonly unknown[]>(values).reduce<object[]>(
    (choices, [field, each]) => choices.flatMap((choice) => each.map((value) => ({ ...choice, [field]: value }))),
    [{}],
  ) as T[];
}

const ofType = <T extends OverheardMessage['type']>(heard: readonly OverheardMessage[], type: T) =>
  heard.filter((message): message is Extract<OverheardMessage, { readonly type: T }> => message.type === type);

/**
 * Pairs each ticket with its possible session keys: known keys that decrypt a message with the ticket, or were found
 * in such a message.
 */
function credentialsIn({ heard, keys }: IntruderKnowledge): readonly { ticket: Ticket; key: Key }[] {
  const pairs = every({ message: heard, key: keys }).flatMap(({ message, key }) => {
    if (!('ticket' in message)) return [];
    const opens =
      'authenticator' in message &&
      [AP_AUTHENTICATOR, TGS_AUTHENTICATOR].some((part) => cachedUnseal(part, key, message.authenticator));
    return (opens ? [key] : keysDecryptedFrom(message, key)).map((each) => ({ ticket: message.ticket, key: each }));
  });
  return sortedDistinct(pairs);
}

/** Pairs every ticket with every overheard authenticator, and with forged authenticators for all names and times. */
function presentations(
  type: 'KRB_TGS_REQ' | 'KRB_AP_REQ',
  knowledge: IntruderKnowledge,
  { cnames, times }: PublicValues,
) {
  const part = type === 'KRB_AP_REQ' ? AP_AUTHENTICATOR : TGS_AUTHENTICATOR;
  const authenticator = ofType(knowledge.heard, type).map((request) => request.authenticator);
  const old = every({ ticket: ticketsIn(knowledge.heard), authenticator });
  const claims = every({ held: credentialsIn(knowledge), cname: cnames, ctime: times });
  return (more: Pick<Authenticator, 'cksum'>) => [
    ...old,
    ...claims.map(({ held: { ticket, key }, ...claim }) => ({
      ticket,
      authenticator: cachedSeal(part, key, { ...claim, subkey: INTRUDER_KEY, ...more }, INTRUDER_KEY),
    })),
  ];
}

/** The contents that the known keys decrypt, each with its key. */
const contentsOf = <T>(part: EncryptedPart<T>, { keys }: IntruderKnowledge, sealed: string | undefined) =>
  keys.flatMap((key) => {
    const content = cachedUnseal(part, key, sealed ?? '');
    return content ? [{ key, content }] : [];
  });

function asRequests({ heard, keys }: IntruderKnowledge, { cnames, times }: PublicValues): OverheardMessage[] {
  const old = ofType(heard, 'KRB_AS_REQ');
  const sealed = every({ key: keys, patimestamp: times }).map(({ key, ...part }) =>
    cachedSeal(PA_ENC_TIMESTAMP, key, part, INTRUDER_KEY),
  );
  const padata = [undefined, ...old.map((request) => request.padata), ...sealed];
  const last = Math.max(...times);
  const rest = { type: 'KRB_AS_REQ', till: last + LIFETIME_MS, rtime: last + RENEWABLE_MS } as const;
  return every({ cname: cnames, padata, nonce: [NONCE, ...old.map(({ nonce }) => nonce)] }).map((fields) => ({
    ...rest,
    ...fields,
  }));
}

function tgsRequests(knowledge: IntruderKnowledge, vocabulary: PublicValues): OverheardMessage[] {
  const asked = [...vocabulary.snames.map((sname) => ({ sname, renew: false })), { sname: KRBTGT, renew: true }];
  const nonces = [NONCE, ...ofType(knowledge.heard, 'KRB_TGS_REQ').map(({ body }) => body.nonce)];
  const presented = presentations('KRB_TGS_REQ', knowledge, vocabulary);
  return every({ ask: asked, nonce: nonces }).flatMap(({ ask, nonce }) => {
    const body = { ...ask, nonce };
    return presented({ cksum: checksum(body) }).map((fields) => ({ type: 'KRB_TGS_REQ', ...fields, body }) as const);
  });
}

const apRequests = (knowledge: IntruderKnowledge, vocabulary: PublicValues): OverheardMessage[] =>
  presentations('KRB_AP_REQ', knowledge, vocabulary)({}).map((fields) => ({ type: 'KRB_AP_REQ', ...fields }));

/**
 * Forged KDC replies: any overheard reply with any ticket, and new replies to the requests that the intruder can
 * read.
 */
function kdcReplies(knowledge: IntruderKnowledge, { times }: PublicValues): OverheardMessage[] {
  const { heard } = knowledge;
  const endtime = Math.max(...times) + LIFETIME_MS;
  const rest = { key: INTRUDER_KEY, authtime: 0, starttime: 0, endtime, renewTill: endtime };
  const ofAs = ofType(heard, 'KRB_AS_REQ').flatMap(({ padata, nonce }) =>
    contentsOf(PA_ENC_TIMESTAMP, knowledge, padata).map(({ key }) =>
      cachedSeal(AS_REP_PART, key, { ...rest, sname: KRBTGT, nonce }, INTRUDER_KEY),
    ),
  );
  const ofTgs = ofType(heard, 'KRB_TGS_REQ').flatMap(({ authenticator, body: { sname, nonce } }) =>
    contentsOf(TGS_AUTHENTICATOR, knowledge, authenticator).map(({ content }) =>
      cachedSeal(TGS_REP_PART, content.subkey, { ...rest, sname, nonce }, INTRUDER_KEY),
    ),
  );
  const replies = (type: 'KRB_AS_REP' | 'KRB_TGS_REP', sealed: readonly string[]): OverheardMessage[] => {
    const encPart = [...ofType(heard, type).map((reply) => reply.encPart), ...sealed];
    return every({ ticket: ticketsIn(heard), encPart }).map((fields) => ({ type, ...fields }));
  };
  return [...replies('KRB_AS_REP', ofAs), ...replies('KRB_TGS_REP', ofTgs)];
}

const apReplies = (knowledge: IntruderKnowledge): OverheardMessage[] =>
  ofType(knowledge.heard, 'KRB_AP_REQ')
    .flatMap(({ authenticator }) => contentsOf(AP_AUTHENTICATOR, knowledge, authenticator))
    .map(({ key, content: { ctime } }) => ({
      type: 'KRB_AP_REP',
      encPart: cachedSeal(AP_REP_PART, key, { ctime, subkey: INTRUDER_KEY }, INTRUDER_KEY),
    }));

/** The messages that the intruder can build, and has not heard. */
export function forgeableMessages(knowledge: IntruderKnowledge, vocabulary: PublicValues): readonly OverheardMessage[] {
  const heard = new Set(knowledge.heard.map(canonical));
  const built = [asRequests, tgsRequests, apRequests, kdcReplies, apReplies].flatMap((each) =>
    each(knowledge, vocabulary),
  );
  return sortedDistinct(built).filter((message) => !heard.has(canonical(message)));
}
