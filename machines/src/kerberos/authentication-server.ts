import { defineProtocol, type HostInput, rulesFor } from '@synod/protocol';
import { setup } from 'xstate';
import { usual } from '../_shared/usual.ts';
import { adjustedTimeOf } from './clock.ts';
import { type Key, unseal } from './crypto.ts';
import { authenticationFigure } from './figure.ts';
import { issueTicket } from './issue.ts';
import {
  type AsRep,
  type AsReq,
  asReq,
  type ClockOffset,
  KRBTGT,
  type KrbError,
  type ReceivedKerberosMessage,
} from './messages.ts';
import { AS_REP_PART, PA_ENC_TIMESTAMP } from './parts.ts';
import { isSkewed, type KerberosServerContext, replyWithError, serverActions } from './server-rules.ts';
import {
  checkKeys,
  checkNonNegativeIntegers,
  checkSecretKey,
  keyOfPrincipal,
  LIFETIME_MS,
  type PrincipalKeys,
  RENEWABLE_MS,
  SHARED_PROTOCOL_OPTIONS,
  SKEW_MS,
} from './settings.ts';
import { authenticationStory } from './story.ts';

export interface AuthenticationServerInput extends HostInput {
  /** The key of the ticket-granting server. */
  readonly key: Key;
  /** The keys of the users. */
  readonly keys: PrincipalKeys;
  /** The maximum lifetime of a ticket. Default: one day. */
  readonly maxLifetimeMs?: number;
  /** For how long after a login a ticket may be renewed. Default: one week. */
  readonly maxRenewableMs?: number;
  /** By how much clocks may differ. Default: five minutes. */
  readonly skewMs?: number;
}

export interface AuthenticationServerContext extends KerberosServerContext<{ readonly patimestamp: number }> {
  readonly key: Key;
  readonly keys: PrincipalKeys;
  readonly maxLifetimeMs: number;
  readonly maxRenewableMs: number;
}

function initialContext(input: AuthenticationServerInput): AuthenticationServerContext {
  const { self, key, keys, maxLifetimeMs = LIFETIME_MS, maxRenewableMs = RENEWABLE_MS, skewMs = SKEW_MS } = input;
  checkSecretKey(self, key);
  checkKeys(self, keys);
  checkNonNegativeIntegers(self, { maxLifetimeMs, maxRenewableMs, skewMs });
  return { key, keys, maxLifetimeMs, maxRenewableMs, skewMs, offsetMs: 0, opened: null };
}

export const { types, guard, act } = rulesFor<{
  context: AuthenticationServerContext;
  event: ReceivedKerberosMessage<AsReq> | ClockOffset;
  input: AuthenticationServerInput;
  message: AsRep | KrbError;
  emitted: never;
}>();

const guards = {
  isUnknownUser: guard('KRB_AS_REQ', ({ keys }, { cname }) => keyOfPrincipal(keys, cname) === undefined),
  lacksPreauth: guard('KRB_AS_REQ', (_, { padata }) => padata === undefined),
  failsPreauth: guard(({ opened }) => opened === null),
  isOutOfSkew: guard(
    'KRB_AS_REQ',
    (server, request) => !server.opened || isSkewed(server, request, server.opened.patimestamp),
  ),
  isNeverValid: guard('KRB_AS_REQ', (server, request) => request.till <= adjustedTimeOf(server, request)),
};

const actions = {
  ...serverActions,
  decrypt: act('KRB_AS_REQ', ({ keys }, { cname, padata }) => {
    const key = keyOfPrincipal(keys, cname);
    return { change: { opened: key && padata ? unseal(PA_ENC_TIMESTAMP, key, padata) : null } };
  }),
  issueTicket: act('KRB_AS_REQ', (server, request) => {
    const { cname, till, rtime, nonce, entropy } = request;
    const now = adjustedTimeOf(server, request);
    const endtime = Math.min(till, now + server.maxLifetimeMs);
    const renewTill = Math.min(rtime, now + server.maxRenewableMs);
    const grant = { cname, sname: KRBTGT, authtime: now, starttime: now, endtime, renewTill };
    const keys = { serviceKey: server.key, replyKey: server.keys[cname] as Key };
    return {
      reply: { type: 'KRB_AS_REP', ...issueTicket(grant, { ...keys, replyPart: AS_REP_PART, nonce, entropy }) },
    };
  }),
  sendUnknownUser: replyWithError('KDC_ERR_C_PRINCIPAL_UNKNOWN'),
  sendPreauthRequired: replyWithError('KDC_ERR_PREAUTH_REQUIRED'),
  sendPreauthFailed: replyWithError('KDC_ERR_PREAUTH_FAILED'),
  sendNeverValid: replyWithError('KDC_ERR_NEVER_VALID'),
};

/** RFC 4120, §3.1.2 to §3.1.4. It remembers no request: only the user can read the answer to a replayed one. */
const machine = setup({ types, guards, actions }).createMachine({
  id: 'authenticationServer',
  context: ({ input }) => initialContext(input),
  initial: 'listening',
  states: {
    listening: {
      entry: 'forgetRequest',
      on: {
        KRB_AS_REQ: { target: 'verifying', actions: 'decrypt', ...usual },
        'kerberos.clock': { actions: 'setClock' },
      },
    },
    verifying: {
      always: [
        { guard: 'isUnknownUser', target: 'listening', actions: 'sendUnknownUser' },
        { guard: 'lacksPreauth', target: 'listening', actions: 'sendPreauthRequired' },
        { guard: 'failsPreauth', target: 'listening', actions: 'sendPreauthFailed' },
        { guard: 'isOutOfSkew', target: 'listening', actions: 'sendSkew' },
        { guard: 'isNeverValid', target: 'listening', actions: 'sendNeverValid' },
        { target: 'listening', actions: 'issueTicket', description: 'A ticket-granting ticket', ...usual },
      ],
    },
  },
});

/** Gives a ticket-granting ticket to a user who proves knowledge of the user's key. */
export const authenticationServer = defineProtocol({
  name: 'kerberos-authentication-server',
  channels: 'lossy',
  machine,
  messages: { KRB_AS_REQ: asReq },
  ...SHARED_PROTOCOL_OPTIONS,
  view: { facts: {}, story: authenticationStory, ...authenticationFigure },
});
