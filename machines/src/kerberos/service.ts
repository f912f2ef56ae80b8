import { type Address, defineProtocol, type HostInput, rulesFor } from '@synod/protocol';
import * as v from 'valibot';
import { setup } from 'xstate';
import { usual } from '../_shared/usual.ts';
import { adjustedTimeOf } from './clock.ts';
import { checksum, drawKey, type Key, seal } from './crypto.ts';
import { serviceFigure } from './figure.ts';
import {
  type ApRep,
  type ApReq,
  apReq,
  type ClockOffset,
  type KrbError,
  principal,
  type ReceivedKerberosMessage,
} from './messages.ts';
import { AP_AUTHENTICATOR, AP_REP_PART } from './parts.ts';
import {
  addToReplayCache,
  EMPTY_REPLAY_CACHE,
  hasSeenAuthenticator,
  type ReplayCache,
  sizeAfterEviction,
} from './replay-cache.ts';
import { replyWithError, serverActions } from './server-rules.ts';
import { checkInput, checkNonNegativeIntegers, checkSecretKey, SHARED_PROTOCOL_OPTIONS, SKEW_MS } from './settings.ts';
import { serviceStory } from './story.ts';
import {
  type DecryptedTicket,
  decryptTicket,
  TICKET_CHECKS,
  type TicketVerifier,
  ticketActions,
  ticketGuards,
} from './ticket-rules.ts';

/** An authenticator that the service has accepted, and the key that it chose then. */
export interface AcceptedAuthenticator {
  readonly cname: string;
  /** The checksum of the authenticator. */
  readonly id: string;
  readonly subkey: Key;
}

export interface ServiceInput extends HostInput<Pick<ServiceContext, 'replayCache' | 'accepted'>> {
  readonly sname: string;
  /** The service's key, which the ticket-granting server has too. */
  readonly key: Key;
  /** By how much clocks may differ. Default: five minutes. */
  readonly skewMs?: number;
  /** The most authenticators in the replay cache. While it is full, the service refuses all clients. Default 10,000. */
  readonly maxReplays?: number;
  /** For models and simulations: keep all acceptances. */
  readonly audit?: boolean;
}

export interface ServiceContext extends TicketVerifier {
  readonly maxReplays: number;
  readonly replayCache: ReplayCache;
  /** All accepted authenticators; null unless `audit` is set. */
  readonly accepted: readonly AcceptedAuthenticator[] | null;
}

/** The user `cname` has authenticated. Only that user has `subkey`; `address` is merely where the request came from. */
export interface Accepted {
  readonly type: 'kerberos.accepted';
  readonly cname: string;
  readonly subkey: Key;
  readonly endtime: number;
  readonly address: Address;
}

function initialContext(input: ServiceInput): ServiceContext {
  const { self, sname, key, skewMs = SKEW_MS, maxReplays = 10_000, audit, recovered } = input;
  checkInput(self, 'sname', v.is(principal, sname), 'a name of 1 to 256 characters');
  checkSecretKey(self, key);
  checkNonNegativeIntegers(self, { skewMs, maxReplays });
  const kept = { replayCache: EMPTY_REPLAY_CACHE, accepted: audit ? [] : null, ...recovered };
  return { sname, key, skewMs, maxReplays, offsetMs: 0, opened: null, ...kept };
}

export const { types, guard, act } = rulesFor<{
  context: ServiceContext;
  event: ReceivedKerberosMessage<ApReq> | ClockOffset;
  input: ServiceInput;
  message: ApRep | KrbError;
  emitted: Accepted;
}>();

const oldestOf = (service: ServiceContext, request: ReceivedKerberosMessage<ApReq>): number =>
  adjustedTimeOf(service, request) - service.skewMs;

const guards = {
  ...ticketGuards,
  isReplay: guard(({ replayCache, opened }) => hasSeenAuthenticator(replayCache, (opened as DecryptedTicket).claim)),
  isCacheFull: guard(
    'KRB_AP_REQ',
    (service, request) => sizeAfterEviction(service.replayCache, oldestOf(service, request)) >= service.maxReplays,
  ),
};

const actions = {
  ...serverActions,
  ...ticketActions,
  decrypt: act('KRB_AP_REQ', ({ key }, request) => ({
    change: { opened: decryptTicket(key, request, AP_AUTHENTICATOR) },
  })),
  accept: act('KRB_AP_REQ', (service, request) => {
    const { ticket, claim } = service.opened as DecryptedTicket;
    const { cname, ctime } = claim;
    const subkey = drawKey(request.entropy, 'subkey');
    return {
      change: {
        replayCache: addToReplayCache(service.replayCache, claim, oldestOf(service, request)),
        accepted: service.accepted && [...service.accepted, { cname, id: checksum(claim), subkey }],
      },
      reply: { type: 'KRB_AP_REP', encPart: seal(AP_REP_PART, ticket.key, { ctime, subkey }, request.entropy) },
      emit: { type: 'kerberos.accepted', cname, subkey, endtime: ticket.endtime, address: request.from },
    };
  }),
  sendRepeat: replyWithError('KRB_AP_ERR_REPEAT'),
  sendUnavailable: replyWithError('KDC_ERR_SVC_UNAVAILABLE'),
};

/** RFC 4120, §3.2.3 and §3.2.4. */
const machine = setup({ types, guards, actions }).createMachine({
  id: 'kerberizedService',
  context: ({ input }) => initialContext(input),
  initial: 'listening',
  states: {
    listening: {
      entry: 'forgetRequest',
      on: {
        KRB_AP_REQ: { target: 'verifying', actions: 'decrypt', ...usual },
        'kerberos.clock': { actions: 'setClock' },
      },
    },
    verifying: {
      always: [
        ...TICKET_CHECKS,
        { guard: 'isReplay', target: 'listening', actions: 'sendRepeat' },
        { guard: 'isCacheFull', target: 'listening', actions: 'sendUnavailable' },
        {
          target: 'listening',
          actions: 'accept',
          description: 'Proves itself in turn, and chooses the subkey',
          ...usual,
        },
      ],
    },
  },
});

/** A service, which authenticates clients by their tickets. */
export const service = defineProtocol({
  name: 'kerberos-service',
  channels: 'lossy',
  machine,
  messages: { KRB_AP_REQ: apReq },
  durable: ['replayCache', 'accepted'],
  ...SHARED_PROTOCOL_OPTIONS,
  view: { facts: { accepted: 'accepted' }, story: serviceStory, ...serviceFigure },
});
