import { rulesFor } from '@synod/protocol';
import { adjustedTimeOf } from './clock.ts';
import { type EncryptedPart, type Key, unseal } from './crypto.ts';
import type { ApReq, ClockOffset, ReceivedKerberosMessage, TgsReq } from './messages.ts';
import { type Authenticator, type EncTicketPart, TICKET } from './parts.ts';
import { isSkewed, type KerberosServerContext, replyWithError } from './server-rules.ts';

// §3.2.3: how a server verifies a ticket with its authenticator.
// The ticket-granting server does it as every service does.

export interface DecryptedTicket {
  readonly ticket: EncTicketPart;
  /** The authenticator. */
  readonly claim: Authenticator;
}

export interface TicketVerifier extends KerberosServerContext<DecryptedTicket> {
  readonly sname: string;
  readonly key: Key;
}

/** Decrypts the ticket with the server's key, then the authenticator with the ticket's session key. */
export function decryptTicket(
  key: Key,
  request: ApReq | TgsReq,
  part: EncryptedPart<Authenticator>,
): DecryptedTicket | null {
  const ticket = unseal(TICKET, key, request.ticket.encPart);
  const claim = ticket && unseal(part, ticket.key, request.authenticator);
  return ticket && claim && { ticket, claim };
}

const { guard } = rulesFor<{
  context: TicketVerifier;
  event: ReceivedKerberosMessage<ApReq | TgsReq> | ClockOffset;
  input: unknown;
  message: never;
  emitted: never;
}>();

const ofOpened = (
  holds: (opened: DecryptedTicket, server: TicketVerifier, request: ReceivedKerberosMessage<ApReq | TgsReq>) => boolean,
) => guard(['KRB_AP_REQ', 'KRB_TGS_REQ'], (server, request) => !server.opened || holds(server.opened, server, request));

export const ticketGuards = {
  failsToDecrypt: guard(({ opened }) => opened === null),
  isForAnother: ofOpened(({ ticket }, { sname }) => ticket.sname !== sname),
  namesDiffer: ofOpened(({ ticket, claim }) => ticket.cname !== claim.cname),
  isOutOfSkew: ofOpened(({ claim }, server, request) => isSkewed(server, request, claim.ctime)),
  isNotYetValid: ofOpened(
    ({ ticket }, server, request) => ticket.starttime - adjustedTimeOf(server, request) > server.skewMs,
  ),
  hasExpired: ofOpened(
    ({ ticket }, server, request) => adjustedTimeOf(server, request) - ticket.endtime > server.skewMs,
  ),
};

export const ticketActions = {
  sendBadIntegrity: replyWithError('KRB_AP_ERR_BAD_INTEGRITY'),
  sendNotUs: replyWithError('KRB_AP_ERR_NOT_US'),
  sendBadMatch: replyWithError('KRB_AP_ERR_BADMATCH'),
  sendNotYetValid: replyWithError('KRB_AP_ERR_TKT_NYV'),
  sendExpired: replyWithError('KRB_AP_ERR_TKT_EXPIRED'),
};

/** The transitions that refuse a request, in the order of the RFC. */
export const TICKET_CHECKS = [
  { guard: 'failsToDecrypt', target: 'listening', actions: 'sendBadIntegrity' },
  { guard: 'isForAnother', target: 'listening', actions: 'sendNotUs' },
  { guard: 'namesDiffer', target: 'listening', actions: 'sendBadMatch' },
  { guard: 'isOutOfSkew', target: 'listening', actions: 'sendSkew' },
  { guard: 'isNotYetValid', target: 'listening', actions: 'sendNotYetValid' },
  { guard: 'hasExpired', target: 'listening', actions: 'sendExpired' },
] as const;
