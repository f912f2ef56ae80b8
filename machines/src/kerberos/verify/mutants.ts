import { forgetting, replacing } from '@synod/protocol';
import type { Mutant } from '@synod/protocol/internal/verify';
import * as client from '../client-context.ts';
import { openApReply } from '../client-rules.ts';
import { type Key, seal } from '../crypto.ts';
import { TGS_REP_PART, TICKET } from '../parts.ts';
import * as service from '../service.ts';
import * as tgs from '../ticket-granting-server.ts';
import type { DecryptedTicket } from '../ticket-rules.ts';

const never = service.guard(() => false);

export const mutants: readonly Mutant[] = [
  {
    name: 'no-replay-cache',
    mistake: 'The service accepts an authenticator as often as it comes within the skew.',
    source: '§3.2.3',
    role: 'service',
    mutate: replacing({ isReplay: never }),
    violates: ['No Replay'],
    check: { model: 'replay' },
    simulate: { simulation: 'realm', faults: ['duplicate'], seeds: 5, seconds: 10 },
  },
  {
    name: 'believes-authenticator',
    mistake: 'The service takes the name in the authenticator, and does not compare it with that in the ticket.',
    source: '§3.2.3: KRB_AP_ERR_BADMATCH',
    role: 'service',
    mutate: replacing({ namesDiffer: never }),
    violates: ['Client Authenticity', 'Secrecy'],
    check: { model: 'insider' },
  },
  {
    name: 'ticket-for-another-service',
    mistake: 'The service accepts every ticket that its key opens, whichever service it names.',
    source: '§3.2.3: KRB_AP_ERR_NOT_US',
    role: 'service',
    mutate: replacing({ isForAnother: never }),
    violates: ['Client Authenticity', 'Service Authenticity'],
    check: { model: 'two-services' },
  },
  {
    name: 'needham-schroeder',
    mistake:
      'As in the protocol of Needham and Schroeder, a ticket is good for ever, if its sender proves to have the session key now.',
    source: 'Denning and Sacco, Timestamps in Key Distribution Protocols (1981)',
    role: 'service',
    mutate: replacing({ hasExpired: never, isNotYetValid: never }),
    violates: ['Client Authenticity'],
    check: { model: 'old-key' },
  },
  {
    name: 'volatile-replay-cache',
    mistake: 'The service loses its replay cache in a crash, and goes on at once.',
    source: '§3.2.3',
    role: 'service',
    mutate: forgetting('replayCache'),
    violates: ['No Replay'],
    check: { model: 'replay' },
  },
  {
    name: 'takes-old-reply',
    mistake: 'The client takes any answer that the session key opens, whichever authenticator it is for.',
    source: '§3.2.5',
    role: 'client',
    mutate: replacing({
      provesService: client.guard('KRB_AP_REP', (context, reply) => openApReply(context, reply) !== null),
    }),
    violates: ['Service Authenticity'],
    check: { model: 'replay' },
  },
  {
    name: 'reuses-session-key',
    mistake:
      'The ticket-granting server puts the session key of the ticket-granting ticket into the tickets for services.',
    source: '§3.3.3',
    role: 'ticketGrantingServer',
    mutate: replacing({
      issueTicket: tgs.act('KRB_TGS_REQ', ({ opened, keys }, { body: { sname, nonce }, entropy }) => {
        const { ticket: old, claim } = opened as DecryptedTicket;
        const { cname: _, ...told } = old;
        const ticket = { sname, encPart: seal(TICKET, keys[sname] as Key, { ...old, sname }, entropy) };
        const encPart = seal(TGS_REP_PART, claim.subkey, { ...told, sname, nonce }, entropy);
        return { reply: { type: 'KRB_TGS_REP', ticket, encPart } };
      }),
    }),
    violates: ['Secrecy'],
    check: { model: 'rogue-service' },
  },
];
