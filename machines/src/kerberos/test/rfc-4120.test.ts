import { describe, expect, it } from 'vitest';
import { drawKey, seal, stringToKey, unseal } from '../crypto.ts';
import type { Ticket } from '../messages.ts';
import { AP_AUTHENTICATOR, TGS_AUTHENTICATOR } from '../parts.ts';
import { HOUR_MS, SKEW_MS } from '../settings.ts';
import {
  AS_ADDRESS,
  authenticateRequest,
  loginRequest,
  modelKeyFor,
  modelRequest,
  renewRequest,
  serviceAddress,
  TGS_ADDRESS,
} from '../verify/realm.ts';
import { ALICE, Realm } from './realm.ts';

const FILES = serviceAddress('files');
const TGS_EXCHANGE = 'KRB_TGS_REQ KRB_TGS_REP';
const AP_EXCHANGE = 'KRB_AP_REQ KRB_AP_REP';

const failed = (code: string) => ({ type: 'kerberos.failed', code });

/** Alice has a ticket for `files`, and has used it once. */
function used(inputs?: Readonly<Record<string, object>>): Realm {
  const realm = new Realm(inputs).loggedIn();
  expect(realm.use('files')).toBe(`${TGS_EXCHANGE} ${AP_EXCHANGE}`);
  return realm;
}

describe('§3.1, the authentication service exchange', () => {
  it('gives a ticket-granting ticket; the client does not keep the key of the user', () => {
    const realm = new Realm();
    expect(realm.take(loginRequest('alice')).settle()).toBe('KRB_AS_REQ KRB_AS_REP');
    expect(realm.emitted).toEqual([
      { type: 'kerberos.loggedIn', endtime: realm.now + 24 * HOUR_MS, renewTill: realm.now + 168 * HOUR_MS },
    ]);
    expect(JSON.stringify(realm.alice.context)).not.toContain(modelKeyFor('alice'));
  });

  it('§3.1.3: caps ticket lifetimes at the maximum, and refuses a lifetime of 0', () => {
    const realm = new Realm({ authenticationServer: { maxLifetimeMs: 10, maxRenewableMs: 20 } }).loggedIn();
    expect(realm.emitted).toMatchObject([{ endtime: realm.now + 10, renewTill: realm.now + 20 }]);
    expect(new Realm({ client: { lifetimeMs: 0 } }).take(loginRequest('alice')).settle()).toContain(
      'KDC_ERR_NEVER_VALID',
    );
  });

  it.each(['bob', 'constructor', '__proto__'])('§3.1.4: refuses the unknown user %s', (cname) => {
    const realm = new Realm({ client: { cname } }).loggedIn();
    expect(realm.emitted).toMatchObject([failed('KDC_ERR_C_PRINCIPAL_UNKNOWN')]);
    expect(realm.alice.value).toBe('loggedOut');
  });

  it('§3.1.5: the client ignores an old reply, and an error about another request', () => {
    const realm = new Realm().loggedIn().take(loginRequest('alice'));
    realm.deliver(realm.last('KRB_AS_REP'));
    realm.deliver({
      from: AS_ADDRESS,
      to: ALICE,
      message: { type: 'KRB_ERROR', code: 'KRB_AP_ERR_SKEW', about: 'another' },
    });
    expect(realm.alice.value).toBe('asExchange');
    expect(realm.timeout().emitted.at(-1)).toMatchObject(failed('KERBEROS_TIMEOUT'));
  });
});

describe('§5.2.7.2, pre-authentication', () => {
  it('replies only with an error if pre-authentication is missing or uses the wrong key', () => {
    expect(new Realm().take(loginRequest('alice')).tamper({ padata: undefined }).settle()).toBe(
      'KDC_ERR_PREAUTH_REQUIRED',
    );
    const wrong = modelRequest(ALICE, 'kerberos.login', { key: modelKeyFor('bob') });
    expect(new Realm().take(wrong).settle()).toBe('KRB_AS_REQ KDC_ERR_PREAUTH_FAILED');
  });

  it.each([1, -1])('allows five minutes of skew, and not a millisecond more (%i)', (sign) => {
    const answer = (ms: number) =>
      new Realm()
        .setClock(ALICE, sign * ms)
        .take(loginRequest('alice'))
        .deliver()
        .settle();
    expect([answer(SKEW_MS), answer(SKEW_MS + 1)]).toEqual(['KRB_AS_REP', 'KRB_AP_ERR_SKEW']);
  });
});

describe('§3.2, the client/server authentication exchange', () => {
  it('§3.2.6: both ends learn who the other is, and share a new subkey each time', () => {
    const realm = used();
    expect(realm.use('files')).toBe(AP_EXCHANGE);
    const [, accepted, authenticated, , again] = realm.emitted;
    expect(accepted).toMatchObject({ type: 'kerberos.accepted', cname: 'alice', address: ALICE });
    expect(authenticated).toMatchObject({ type: 'kerberos.authenticated', sname: 'files', subkey: accepted?.subkey });
    expect(new Set([accepted?.subkey, again?.subkey, realm.alice.context.tickets[0]?.key]).size).toBe(3);
  });

  it('§3.2.3: refuses a replay with KRB_AP_ERR_REPEAT, and after five minutes with KRB_AP_ERR_SKEW', () => {
    const realm = used();
    expect(realm.wait(SKEW_MS).deliver(realm.last('KRB_AP_REQ')).settle()).toBe('KRB_AP_ERR_REPEAT');
    expect(realm.wait(1).deliver(realm.last('KRB_AP_REQ')).settle()).toBe('KRB_AP_ERR_SKEW');
  });

  it('§3.2.3: refuses a replay that has left the cache, after the clock was set back', () => {
    const realm = used();
    const old = realm.last('KRB_AP_REQ');
    expect(realm.wait(HOUR_MS).use('files')).toBe(AP_EXCHANGE);
    expect(realm.wait(-HOUR_MS).deliver(old).settle()).toBe('KRB_AP_ERR_REPEAT');
  });

  it('§3.2.3: refuses new authenticators while the cache is full, rather than forget one', () => {
    const realm = used({ service: { maxReplays: 1 } });
    expect(realm.use('files')).toBe('KRB_AP_REQ KDC_ERR_SVC_UNAVAILABLE');
    expect(realm.wait(SKEW_MS + 1).use('files')).toContain(AP_EXCHANGE);
  });

  it('§3.2.3: refuses a ticket for another service, also one with the same key', () => {
    const answer = (realm: Realm) =>
      realm.deliver({ ...realm.last('KRB_AP_REQ'), to: serviceAddress('mail') }).settle();
    expect(answer(used())).toBe('KRB_AP_ERR_BAD_INTEGRITY');
    expect(answer(used({ service: { key: modelKeyFor('files') } }))).toBe('KRB_AP_ERR_NOT_US');
  });

  it('§3.2.3: refuses an authenticator in the name of another user', () => {
    const realm = used().take(authenticateRequest('alice', 'files'));
    const claim = { cname: 'bob', ctime: realm.now, subkey: modelKeyFor('any') };
    const authenticator = seal(AP_AUTHENTICATOR, realm.alice.context.tickets[0]?.key as string, claim, 'entropy');
    expect(realm.tamper({ authenticator }).settle()).toBe('KRB_AP_ERR_BADMATCH');
  });

  it('§3.2.3: refuses a ticket before its start and after its end', () => {
    const early = new Realm().loggedIn().setClock(TGS_ADDRESS, SKEW_MS).setClock(FILES, -1);
    expect(early.use('files')).toContain('KRB_AP_ERR_TKT_NYV');
    const late = used().take(authenticateRequest('alice', 'files'));
    const claim = { cname: 'alice', ctime: late.wait(25 * HOUR_MS).now, subkey: modelKeyFor('any') };
    const authenticator = seal(AP_AUTHENTICATOR, late.alice.context.tickets[0]?.key as string, claim, 'entropy');
    expect(late.tamper({ authenticator }).settle()).toBe('KRB_AP_ERR_TKT_EXPIRED');
  });

  it('§3.2.5: the client ignores the reply to an earlier authenticator of the same millisecond', () => {
    const realm = used().take(authenticateRequest('alice', 'files'));
    expect(realm.deliver(realm.last('KRB_AP_REP')).alice.value).toEqual({ loggedIn: 'apExchange' });
  });

  it('the client gets a new ticket after the service has refused one', () => {
    const realm = new Realm().loggedIn().take(authenticateRequest('alice', 'files')).deliver();
    const ticket: Ticket = { sname: 'files', encPart: 'changed' };
    expect(realm.tamper({ ticket }).settle()).toBe('KRB_AP_REQ KRB_AP_ERR_BAD_INTEGRITY');
    expect(realm.use('files')).toBe(`${TGS_EXCHANGE} ${AP_EXCHANGE}`);
  });
});

describe('§3.3, the ticket-granting service exchange', () => {
  it('§3.3.2: refuses a request whose body was changed', () => {
    const realm = new Realm().loggedIn().take(authenticateRequest('alice', 'files'));
    const body = { ...(realm.flying[0]?.message.body as object), sname: 'mail' };
    expect(realm.tamper({ body }).settle()).toBe('KRB_AP_ERR_MODIFIED');
  });

  it.each(['printer', 'alice', 'krbtgt'])('§3.3.3: gives no ticket for %s, which is no service', (sname) => {
    expect(new Realm().loggedIn().use(sname)).toBe('KRB_TGS_REQ KDC_ERR_S_PRINCIPAL_UNKNOWN');
  });

  it('§3.3.3: a service ticket expires after `maxLifetimeMs`, or with the ticket-granting ticket if sooner', () => {
    const realm = used({ ticketGrantingServer: { maxLifetimeMs: 2 * HOUR_MS } });
    const start = realm.now;
    expect(realm.emitted.at(-1)).toMatchObject({ endtime: start + 2 * HOUR_MS });
    expect(realm.wait(23 * HOUR_MS).use('files')).toBe(`${TGS_EXCHANGE} ${AP_EXCHANGE}`);
    expect(realm.emitted.at(-1)).toMatchObject({ endtime: start + 24 * HOUR_MS });
    expect(realm.wait(HOUR_MS).use('files')).toBe('KRB_TGS_REQ KRB_AP_ERR_TKT_EXPIRED');
  });
});

describe('§2.3, renewable tickets', () => {
  it('a renewal gives the same lifetime again and a new session key, until `renewTill`', () => {
    const realm = new Realm({ client: { lifetimeMs: 10 * HOUR_MS, renewableMs: 20 * HOUR_MS } }).loggedIn();
    const start = realm.now;
    const first = realm.alice.context.tgt?.key;
    const renewed = () =>
      realm
        .wait(6 * HOUR_MS)
        .take(renewRequest('alice'))
        .settle();
    expect([renewed(), renewed(), renewed()]).toEqual([TGS_EXCHANGE, TGS_EXCHANGE, 'KRB_TGS_REQ KDC_ERR_BADOPTION']);
    expect(realm.emitted.slice(0, 3).map(({ endtime }) => ((endtime as number) - start) / HOUR_MS)).toEqual([
      10, 16, 20,
    ]);
    expect(realm.alice.context.tgt?.key).not.toBe(first);
    expect(realm.use('files')).toContain(AP_EXCHANGE);
  });

  it('a ticket that has ended is not renewed', () => {
    expect(
      new Realm()
        .loggedIn()
        .wait(24 * HOUR_MS)
        .take(renewRequest('alice'))
        .settle(),
    ).toContain('KRB_AP_ERR_TKT_EXPIRED');
  });
});

describe('§6 and §7.5.1, encryption', () => {
  const key = modelKeyFor('a');
  const claim = { cname: 'alice', ctime: 1, subkey: modelKeyFor('b') };
  const sealed = seal(AP_AUTHENTICATOR, key, claim, 'entropy');

  it('decryption fails for a wrong key, a wrong key usage or altered ciphertext', () => {
    expect(unseal(AP_AUTHENTICATOR, key, sealed)).toEqual(claim);
    expect(unseal(AP_AUTHENTICATOR, modelKeyFor('b'), sealed)).toBeNull();
    expect(unseal(TGS_AUTHENTICATOR, key, sealed)).toBeNull();
    const changed = [...sealed].map(
      (digit, at) => sealed.slice(0, at) + (digit === '0' ? '1' : '0') + sealed.slice(at + 1),
    );
    expect(
      [...changed, '', 'no hex', sealed.slice(0, -2)].filter((each) => unseal(AP_AUTHENTICATOR, key, each)),
    ).toEqual([]);
  });

  it('uses a different nonce for different entropy or content, and fails without entropy', () => {
    const others = [
      seal(AP_AUTHENTICATOR, key, claim, 'other'),
      seal(AP_AUTHENTICATOR, key, { ...claim, ctime: 2 }, 'entropy'),
    ];
    expect(new Set([sealed, ...others].map((each) => each.slice(0, 48))).size).toBe(3);
    expect(() => drawKey(undefined as never, 'key')).toThrow('the event has no entropy');
  });

  it('derives the key of a password as PBKDF2 of OpenSSL does', { tags: 'exhaustive' }, async () => {
    const { pbkdf2Sync } = await import('node:crypto');
    expect(stringToKey('pässword', 'REALMalice')).toBe(
      pbkdf2Sync('pässword', 'REALMalice', 600_000, 32, 'sha256').toString('hex'),
    );
  });
});

describe('the embedder', () => {
  it('gets an error code if a request is invalid, or the client is busy or logged out', () => {
    const realm = new Realm()
      .take(renewRequest('alice'))
      .take(modelRequest(ALICE, 'kerberos.login', { key: 'a password' }));
    realm.loggedIn().take(modelRequest(ALICE, 'kerberos.authenticate', { sname: 'files' }));
    realm
      .take(authenticateRequest('alice', 'files'))
      .take(renewRequest('alice'))
      .take(modelRequest(ALICE, 'kerberos.logout'));
    const codes = realm.emitted.flatMap(({ code = [] }) => code);
    expect(codes.join(' ').replaceAll('KERBEROS_', '')).toBe(
      'LOGGED_OUT REQUEST_INVALID REQUEST_INVALID BUSY LOGGED_OUT',
    );
  });

  it("clears the client's tickets and session keys by logging out", () => {
    expect(used().take(modelRequest(ALICE, 'kerberos.logout')).alice.context).toMatchObject({
      tgt: null,
      tickets: [],
      exchange: null,
    });
  });

  it.each([
    ['service', 'key', 'hunter2'],
    ['service', 'skewMs', Number.NaN],
    ['authenticationServer', 'keys', { alice: 'hunter2' }],
    ['client', 'ticketGrantingServer', undefined],
  ])('cannot start the %s with an invalid "%s"', (role, name, value) => {
    expect(() => new Realm({ [role]: { [name]: value } })).toThrow(
      new RegExp(`^The input "${name}" of \\S+ is not valid; use`),
    );
  });
});
