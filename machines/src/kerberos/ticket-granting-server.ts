import { defineProtocol, type HostInput, rulesFor } from '@synod/protocol';
import { setup } from 'xstate';
import { usual } from '../_shared/usual.ts';
import { adjustedTimeOf } from './clock.ts';
import { checksum, type Key } from './crypto.ts';
import { grantingFigure } from './figure.ts';
import { issueTicket, type TicketGrant } from './issue.ts';
import {
  type ClockOffset,
  KRBTGT,
  type KrbError,
  type ReceivedKerberosMessage,
  type TgsRep,
  type TgsReq,
  tgsReq,
} from './messages.ts';
import { type EncTicketPart, TGS_AUTHENTICATOR, TGS_REP_PART } from './parts.ts';
import { replyWithError, serverActions } from './server-rules.ts';
import {
  checkKeys,
  checkNonNegativeIntegers,
  checkSecretKey,
  keyOfPrincipal,
  LIFETIME_MS,
  type PrincipalKeys,
  SHARED_PROTOCOL_OPTIONS,
  SKEW_MS,
} from './settings.ts';
import { grantingStory } from './story.ts';
import {
  type DecryptedTicket,
  decryptTicket,
  TICKET_CHECKS,
  type TicketVerifier,
  ticketActions,
  ticketGuards,
} from './ticket-rules.ts';

export interface TicketGrantingServerInput extends HostInput {
  /** The server's own key, which the authentication server has too. */
  readonly key: Key;
  /** The keys of the services. */
  readonly keys: PrincipalKeys;
  /** The maximum lifetime of a ticket for a service. Default: one day. */
  readonly maxLifetimeMs?: number;
  /** By how much clocks may differ. Default: five minutes. */
  readonly skewMs?: number;
}

export interface TicketGrantingServerContext extends TicketVerifier {
  readonly keys: PrincipalKeys;
  readonly maxLifetimeMs: number;
}

function initialContext(input: TicketGrantingServerInput): TicketGrantingServerContext {
  const { self, key, keys, maxLifetimeMs = LIFETIME_MS, skewMs = SKEW_MS } = input;
  checkSecretKey(self, key);
  checkKeys(self, keys);
  checkNonNegativeIntegers(self, { maxLifetimeMs, skewMs });
  return { sname: KRBTGT, key, keys, maxLifetimeMs, skewMs, offsetMs: 0, opened: null };
}

export const { types, guard, act } = rulesFor<{
  context: TicketGrantingServerContext;
  event: ReceivedKerberosMessage<TgsReq> | ClockOffset;
  input: TicketGrantingServerInput;
  message: TgsRep | KrbError;
  emitted: never;
}>();

const ticketOf = ({ opened }: TicketVerifier): EncTicketPart => (opened as DecryptedTicket).ticket;

/** Replies with a copy of the presented ticket that starts now and has `changes` applied. */
function granting(
  server: TicketVerifier,
  request: ReceivedKerberosMessage<TgsReq>,
  serviceKey: Key,
  changes: Partial<TicketGrant>,
): TgsRep {
  const { ticket, claim } = server.opened as DecryptedTicket;
  const { key: _, ...before } = ticket;
  const grant = { ...before, starttime: adjustedTimeOf(server, request), ...changes };
  const sealing = { serviceKey, replyKey: claim.subkey, replyPart: TGS_REP_PART };
  return {
    type: 'KRB_TGS_REP',
    ...issueTicket(grant, { ...sealing, nonce: request.body.nonce, entropy: request.entropy }),
  };
}

const guards = {
  ...ticketGuards,
  isModified: guard('KRB_TGS_REQ', ({ opened }, { body }) => opened?.claim.cksum !== checksum(body)),
  // Whether the presented ticket has expired. No skew is allowed, or the new ticket could end before it starts.
  hasEnded: guard('KRB_TGS_REQ', (server, request) => ticketOf(server).endtime <= adjustedTimeOf(server, request)),
  asksToRenew: guard('KRB_TGS_REQ', (_, { body }) => body.renew),
  isRenewable: guard((server) => ticketOf(server).renewTill > ticketOf(server).endtime),
  isUnknownService: guard('KRB_TGS_REQ', ({ keys }, { body }) => keyOfPrincipal(keys, body.sname) === undefined),
};

const actions = {
  ...serverActions,
  ...ticketActions,
  decrypt: act('KRB_TGS_REQ', ({ key }, request) => ({
    change: { opened: decryptTicket(key, request, TGS_AUTHENTICATOR) },
  })),
  issueTicket: act('KRB_TGS_REQ', (server, request) => {
    const { sname } = request.body;
    const endtime = Math.min(ticketOf(server).endtime, adjustedTimeOf(server, request) + server.maxLifetimeMs);
    return { reply: granting(server, request, server.keys[sname] as Key, { sname, endtime, renewTill: endtime }) };
  }),
  renewTicket: act('KRB_TGS_REQ', (server, request) => {
    const old = ticketOf(server);
    const endtime = Math.min(old.renewTill, adjustedTimeOf(server, request) + old.endtime - old.starttime);
    return { reply: granting(server, request, server.key, { endtime }) };
  }),
  sendModified: replyWithError('KRB_AP_ERR_MODIFIED'),
  sendBadOption: replyWithError('KDC_ERR_BADOPTION'),
  sendUnknownService: replyWithError('KDC_ERR_S_PRINCIPAL_UNKNOWN'),
};

/** RFC 4120, §3.3.2 and §3.3.3. It remembers no request: only the user can read the answer to a replayed one. */
const machine = setup({ types, guards, actions }).createMachine({
  id: 'ticketGrantingServer',
  context: ({ input }) => initialContext(input),
  initial: 'listening',
  states: {
    listening: {
      entry: 'forgetRequest',
      on: {
        KRB_TGS_REQ: { target: 'verifying', actions: 'decrypt', ...usual },
        'kerberos.clock': { actions: 'setClock' },
      },
    },
    verifying: {
      always: [
        ...TICKET_CHECKS,
        { guard: 'isModified', target: 'listening', actions: 'sendModified' },
        { guard: 'hasEnded', target: 'listening', actions: 'sendExpired' },
        { guard: 'asksToRenew', target: 'renewing' },
        { target: 'granting', ...usual },
      ],
    },
    granting: {
      always: [
        { guard: 'isUnknownService', target: 'listening', actions: 'sendUnknownService' },
        {
          target: 'listening',
          actions: 'issueTicket',
          description: 'It ends no later than the ticket-granting ticket',
          ...usual,
        },
      ],
    },
    renewing: {
      always: [
        { guard: 'isRenewable', target: 'listening', actions: 'renewTicket', description: 'With a new session key' },
        { target: 'listening', actions: 'sendBadOption' },
      ],
    },
  },
});

/** Gives tickets for services to the holder of a ticket-granting ticket, and renews that ticket. */
export const ticketGrantingServer = defineProtocol({
  name: 'kerberos-ticket-granting-server',
  channels: 'lossy',
  machine,
  messages: { KRB_TGS_REQ: tgsReq },
  ...SHARED_PROTOCOL_OPTIONS,
  view: { facts: {}, story: grantingStory, ...grantingFigure },
});
