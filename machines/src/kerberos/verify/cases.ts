import type { Cases } from '@synod/protocol/internal/verify';
import { checksum, seal } from '../crypto.ts';
import { KRBTGT } from '../messages.ts';
import {
  AP_AUTHENTICATOR,
  type Authenticator,
  type EncTicketPart,
  PA_ENC_TIMESTAMP,
  TGS_AUTHENTICATOR,
  TICKET,
} from '../parts.ts';
import { HOUR_MS } from '../settings.ts';
import { clientAddress, modelKeyFor, serviceAddress } from './realm.ts';

// Requests that cover every path through the servers' charts. They are listed here because the test generator cannot
// produce encrypted data.

const entropy = modelKeyFor('entropy');
const key = modelKeyFor('session');
const stamp = { from: clientAddress('alice'), entropy, wall: 0 };
const clock = { type: 'kerberos.clock', offsetMs: HOUR_MS };

const asReq = (fields: object = {}) => ({
  ...{ ...stamp, type: 'KRB_AS_REQ', cname: 'alice', till: HOUR_MS, rtime: HOUR_MS, nonce: '1' },
  ...{ padata: seal(PA_ENC_TIMESTAMP, modelKeyFor('alice'), { patimestamp: 0 }, entropy), ...fields },
});

type Changes = readonly [ticket?: Partial<EncTicketPart>, claim?: Partial<Authenticator>];

function presenting(sname: string, [ticket, claim]: Changes) {
  const times = { authtime: 0, starttime: 0, endtime: HOUR_MS, renewTill: 2 * HOUR_MS };
  const encPart = seal(TICKET, modelKeyFor(sname), { key, cname: 'alice', sname, ...times, ...ticket }, entropy);
  const part = sname === KRBTGT ? TGS_AUTHENTICATOR : AP_AUTHENTICATOR;
  const authenticator = seal(part, key, { cname: 'alice', ctime: 0, subkey: key, ...claim }, entropy);
  return { ...stamp, ticket: { sname, encPart }, authenticator };
}

const apReq = (changes: Changes) => ({ type: 'KRB_AP_REQ', ...presenting('files', changes) });

function tgsReq([ticket = {}, claim]: Changes, asked: object = {}) {
  const body = { sname: 'files', nonce: '1', renew: false, ...asked };
  return { type: 'KRB_TGS_REQ', body, ...presenting(KRBTGT, [ticket, { cksum: checksum(body), ...claim }]) };
}

/** A valid request, and a flawed one for each check of §3.2.3. */
const FLAWS: readonly Changes[] = [
  [],
  [{ key: entropy }],
  [{ sname: 'printer' }],
  [{ cname: 'bob' }],
  [{}, { ctime: HOUR_MS }],
  [{ starttime: HOUR_MS }],
  [{ endtime: -HOUR_MS }],
];

export const cases: Readonly<Record<string, Cases>> = {
  client: {
    events: [{ type: 'kerberos.authenticate', sname: '', address: serviceAddress('files'), entropy, wall: 0 }],
  },
  authenticationServer: {
    events: [
      clock,
      ...[{}, { cname: 'bob' }, { padata: undefined }, { padata: '' }, { wall: HOUR_MS }, { till: 0 }].map(asReq),
    ],
  },
  ticketGrantingServer: {
    events: [
      clock,
      tgsReq([], { renew: true }),
      tgsReq([{ renewTill: 0 }], { renew: true }),
      tgsReq([], { sname: 'printer' }),
      tgsReq([{}, { cksum: '' }]),
      tgsReq([{ endtime: 0 }]),
      ...FLAWS.map((flaw) => tgsReq(flaw)),
    ],
  },
  service: {
    inputs: [{ self: serviceAddress('files'), seed: 1, sname: 'files', key: modelKeyFor('files'), maxReplays: 0 }],
    events: [clock, ...FLAWS.map(apReq)],
  },
};
