import { defineProtocol } from '@synod/protocol';
import { setup } from 'xstate';
import { usual } from '../_shared/usual.ts';
import { initialContext, types } from './client-context.ts';
import { actions, delays, guards } from './client-rules.ts';
import { clientFigure } from './figure.ts';
import { replies } from './messages.ts';
import { SHARED_PROTOCOL_OPTIONS } from './settings.ts';
import { clientStory } from './story.ts';

/** The client's side of the three exchanges: RFC 4120, §3.1 to §3.3. */
const machine = setup({ types, guards, actions, delays }).createMachine({
  id: 'kerberosClient',
  context: ({ input }) => initialContext(input),
  on: {
    'kerberos.login': { actions: 'tellBusy' },
    'kerberos.authenticate': { actions: 'tellBusy' },
    'kerberos.renew': { actions: 'tellBusy' },
    'kerberos.clock': { actions: 'setClock' },
  },
  initial: 'loggedOut',
  states: {
    loggedOut: {
      entry: ['endExchange', 'destroyCredentials'],
      on: {
        'kerberos.login': [
          { guard: 'hasNoKey', actions: 'tellInvalid' },
          { target: 'asExchange', actions: 'sendAsReq', ...usual },
        ],
        'kerberos.authenticate': { actions: 'tellLoggedOut' },
        'kerberos.renew': { actions: 'tellLoggedOut' },
      },
    },
    asExchange: {
      on: {
        KRB_AS_REP: { guard: 'answersRequest', target: 'loggedIn', actions: 'keepTgt', ...usual },
        KRB_ERROR: { guard: 'refusesRequest', target: 'loggedOut', actions: 'tellError' },
        'kerberos.logout': { target: 'loggedOut', actions: 'tellLoggedOut' },
      },
      after: { timeout: { target: 'loggedOut', actions: 'tellTimeout' } },
    },
    loggedIn: {
      on: {
        KRB_ERROR: { guard: 'refusesRequest', target: '.idle', actions: ['dropTicket', 'tellError'] },
        'kerberos.logout': { target: 'loggedOut', actions: 'tellLoggedOut', description: 'Ends an exchange' },
      },
      initial: 'idle',
      states: {
        idle: {
          entry: 'endExchange',
          on: {
            'kerberos.authenticate': [
              { guard: 'namesNoService', actions: 'tellInvalid' },
              { guard: 'hasTicket', target: 'apExchange', actions: ['want', 'sendApReq'] },
              { target: 'tgsExchange', actions: ['want', 'sendTgsReq'], ...usual },
            ],
            'kerberos.renew': { target: 'renewing', actions: 'sendRenewal' },
            'kerberos.login': [
              { guard: 'hasNoKey', actions: 'tellInvalid' },
              { target: '#kerberosClient.asExchange', actions: ['destroyCredentials', 'sendAsReq'] },
            ],
            'kerberos.logout': { target: '#kerberosClient.loggedOut', ...usual },
          },
        },
        tgsExchange: {
          on: {
            KRB_TGS_REP: {
              guard: 'answersRequest',
              target: 'apExchange',
              actions: ['keepTicket', 'sendApReq'],
              ...usual,
            },
          },
          after: { timeout: { target: 'idle', actions: 'tellTimeout' } },
        },
        apExchange: {
          on: { KRB_AP_REP: { guard: 'provesService', target: 'idle', actions: 'tellAuthenticated', ...usual } },
          after: { timeout: { target: 'idle', actions: 'tellTimeout' } },
        },
        renewing: {
          on: { KRB_TGS_REP: { guard: 'answersRequest', target: 'idle', actions: 'keepTgt' } },
          after: { timeout: { target: 'idle', actions: 'tellTimeout' } },
        },
      },
    },
  },
});

/** Logs a user in, and authenticates the user and services to each other. It has one exchange at a time. */
export const client = defineProtocol({
  name: 'kerberos-client',
  channels: 'lossy',
  machine,
  messages: replies,
  durable: ['sessions'],
  ...SHARED_PROTOCOL_OPTIONS,
  view: { facts: { tickets: 'tickets', TGT: 'tgt.ticket.sname' }, story: clientStory, ...clientFigure },
});
