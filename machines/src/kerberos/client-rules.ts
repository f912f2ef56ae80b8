import type { Address, HostValues } from '@synod/protocol';
import { isAddress } from '@synod/protocol/internal/define';
import * as v from 'valibot';
import { act, type ClientContext, type Credentials, delay, guard, type PendingExchange } from './client-context.ts';
import { adjustedTimeOf, applyClockOffset } from './clock.ts';
import { checksum, checksumOfRequest, drawKey, isKey, seal, unseal } from './crypto.ts';
import { type ErrorCode, KERBEROS_ERRORS } from './errors.ts';
import { type ApRep, type AsRep, type KerberosRequest, KRBTGT, principal, type TgsRep } from './messages.ts';
import {
  AP_AUTHENTICATOR,
  AP_REP_PART,
  AS_REP_PART,
  type EncKdcRepPart,
  PA_ENC_TIMESTAMP,
  TGS_AUTHENTICATOR,
  TGS_REP_PART,
} from './parts.ts';

const KDC_REPLIES = ['KRB_AS_REP', 'KRB_TGS_REP'] as const;

/** A ticket with less remaining lifetime may expire before the service sees it. */
const LEAST_LIFE_MS = 1_000;

const openKdcReply = ({ exchange }: ClientContext, { type, encPart }: AsRep | TgsRep): EncKdcRepPart | null =>
  exchange && unseal(type === 'KRB_AS_REP' ? AS_REP_PART : TGS_REP_PART, exchange.key, encPart);

export const openApReply = ({ exchange }: ClientContext, { encPart }: ApRep) =>
  exchange && unseal(AP_REP_PART, exchange.key, encPart);

/** The name on the ticket comes from the encrypted part: anybody can change the plaintext copy. */
const credentialsOf = ({ sname, key, endtime }: EncKdcRepPart, { ticket }: AsRep | TgsRep): Credentials => ({
  ticket: { sname, encPart: ticket.encPart },
  key,
  endtime,
});

const ticketFor = ({ tickets }: ClientContext, sname: string | undefined): Credentials | undefined =>
  tickets.find(({ ticket }) => ticket.sname === sname);

const withoutTicket = ({ tickets }: ClientContext, sname: string | undefined): readonly Credentials[] =>
  tickets.filter(({ ticket }) => ticket.sname !== sname);

const asking = (to: Address, message: KerberosRequest, exchange: Omit<PendingExchange, 'about'>) => ({
  change: { exchange: { ...exchange, about: checksumOfRequest(message) } },
  send: { to, message },
});

/** Builds a KRB_TGS_REQ (§3.3.1) with a single-use subkey, with which the server encrypts its reply. */
function askingTgs(client: ClientContext, event: HostValues, sname: string, renew: boolean) {
  const { ticket, key } = client.tgt as Credentials;
  const nonce = drawKey(event.entropy, 'nonce');
  const subkey = drawKey(event.entropy, 'subkey');
  const body = { sname, nonce, renew };
  const claim = { cname: client.cname, ctime: adjustedTimeOf(client, event), subkey, cksum: checksum(body) };
  const authenticator = seal(TGS_AUTHENTICATOR, key, claim, event.entropy);
  const message = { type: 'KRB_TGS_REQ', ticket, authenticator, body } as const;
  return asking(client.ticketGrantingServer, message, { sname, key: subkey, challenge: nonce });
}

const failure = (code: ErrorCode) => ({
  emit: { type: 'kerberos.failed', code, message: KERBEROS_ERRORS[code] } as const,
});
const fail = (code: ErrorCode) => act(() => failure(code));

export const guards = {
  hasNoKey: guard('kerberos.login', (_, { key }) => !isKey(key)),
  namesNoService: guard(
    'kerberos.authenticate',
    (_, { sname, address }) => !(v.is(principal, sname) && isAddress(address)),
  ),
  hasTicket: guard('kerberos.authenticate', (client, request) => {
    const known = ticketFor(client, request.sname);
    return known !== undefined && known.endtime - adjustedTimeOf(client, request) >= LEAST_LIFE_MS;
  }),
  /** §3.1.5, §3.3.4. Any other answer is ignored, so that a forged one does not end the exchange. */
  answersRequest: guard(KDC_REPLIES, (client, reply) => {
    const part = openKdcReply(client, reply);
    return part !== null && part.nonce === client.exchange?.challenge && part.sname === client.exchange.sname;
  }),
  /** §3.2.5: whether the reply authenticates the service. */
  provesService: guard('KRB_AP_REP', (client, reply) => {
    const part = openApReply(client, reply);
    return part !== null && part.ctime === client.exchange?.challenge;
  }),
  refusesRequest: guard('KRB_ERROR', ({ exchange }, { about }) => about === exchange?.about),
};

export const actions = {
  /** §3.1.1, with the pre-authentication of §5.2.7.2. */
  sendAsReq: act('kerberos.login', (client, request) => {
    const { key, entropy } = request;
    const now = adjustedTimeOf(client, request);
    const nonce = drawKey(entropy, 'nonce');
    const padata = seal(PA_ENC_TIMESTAMP, key, { patimestamp: now }, entropy);
    const times = { till: now + client.lifetimeMs, rtime: now + client.renewableMs };
    const message = { type: 'KRB_AS_REQ', cname: client.cname, ...times, nonce, padata } as const;
    return asking(client.authenticationServer, message, { sname: KRBTGT, key, challenge: nonce });
  }),
  keepTgt: act(KDC_REPLIES, (client, reply) => {
    const part = openKdcReply(client, reply) as EncKdcRepPart;
    const { endtime, renewTill } = part;
    return { change: { tgt: credentialsOf(part, reply) }, emit: { type: 'kerberos.loggedIn', endtime, renewTill } };
  }),
  want: act('kerberos.authenticate', (_, { sname, address }) => ({ change: { wanted: { sname, address } } })),
  sendTgsReq: act('kerberos.authenticate', (client, request) => askingTgs(client, request, request.sname, false)),
  sendRenewal: act('kerberos.renew', (client, request) => askingTgs(client, request, KRBTGT, true)),
  keepTicket: act('KRB_TGS_REP', (client, reply) => {
    const part = openKdcReply(client, reply) as EncKdcRepPart;
    return { change: { tickets: [...withoutTicket(client, part.sname), credentialsOf(part, reply)] } };
  }),
  /** §3.2.2: sends the ticket and a new authenticator to the service. */
  sendApReq: act(['kerberos.authenticate', 'KRB_TGS_REP'], (client, event) => {
    const { sname, address } = client.wanted as NonNullable<ClientContext['wanted']>;
    const { ticket, key } = ticketFor(client, sname) as Credentials;
    const now = adjustedTimeOf(client, event);
    // Add a microsecond (the RFC's `cusec`) if needed to keep timestamps unique.
    const ctime = client.ctime === null || now > client.ctime ? now : client.ctime + 0.001;
    const claim = { cname: client.cname, ctime, subkey: drawKey(event.entropy, 'subkey') };
    const authenticator = seal(AP_AUTHENTICATOR, key, claim, event.entropy);
    const { change, send } = asking(
      address,
      { type: 'KRB_AP_REQ', ticket, authenticator },
      { sname, key, challenge: ctime },
    );
    const sessions = client.sessions && [...client.sessions, { sname, id: checksum(claim), key, subkey: null }];
    return { change: { ...change, ctime, sessions }, send };
  }),
  tellAuthenticated: act('KRB_AP_REP', (client, reply) => {
    const { sname } = client.exchange as PendingExchange;
    const { subkey } = openApReply(client, reply) as NonNullable<ReturnType<typeof openApReply>>;
    const { endtime } = ticketFor(client, sname) as Credentials;
    const sessions = client.sessions?.map((each, at, all) => (at === all.length - 1 ? { ...each, subkey } : each));
    return { change: { sessions: sessions ?? null }, emit: { type: 'kerberos.authenticated', sname, subkey, endtime } };
  }),
  /**
   * Discards a refused ticket. The service may have a new key, or the ticket may have been altered in transit, which
   * the client cannot detect.
   */
  dropTicket: act((client) => ({ change: { tickets: withoutTicket(client, client.wanted?.sname) } })),
  endExchange: act(() => ({ change: { exchange: null, wanted: null } })),
  // Reset `ctime`, or a clock that was once far ahead would invalidate all later authenticators. This is safe because
  // old session keys are never reused.
  destroyCredentials: act(() => ({ change: { tgt: null, tickets: [], ctime: null } })),
  setClock: act('kerberos.clock', (_, event) => applyClockOffset(event)),
  tellError: act('KRB_ERROR', (_, { code }) => failure(code)),
  tellTimeout: fail('KERBEROS_TIMEOUT'),
  tellBusy: fail('KERBEROS_BUSY'),
  tellLoggedOut: fail('KERBEROS_LOGGED_OUT'),
  tellInvalid: fail('KERBEROS_REQUEST_INVALID'),
};

export const delays = { timeout: delay(({ timeoutMs }) => timeoutMs) };
