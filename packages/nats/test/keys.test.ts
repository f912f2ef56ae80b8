/** @module-tag slow */

import { writeFileSync } from 'node:fs';
import { inspect } from 'node:util';
import { nkeys } from '@nats-io/transport-node';
import { few } from '@synod/test-support/few';
import { startNatsServer, temporaryFile } from '@synod/test-support/nats-server';
import { createAuthority } from '@synod/test-support/transport/authority';
import { describe, expect, it } from 'vitest';
import { createNatsTransport, type NatsOptions, natsOptions } from '../src/index.ts';
import { deliver, eventually, natsNode, plainClient } from './support/nodes.ts';

type KeyPair = ReturnType<typeof nkeys.createUser>;
type Login = Omit<NatsOptions, 'servers'>;

const SECRET = 'a-secret-of-the-test';
const seedOf = (pair: KeyPair) => Buffer.from(pair.getSeed()).toString();

function jwt(subject: KeyPair, issuer: KeyPair, nats: object): string {
  const claims = { iat: 1, iss: issuer.getPublicKey(), sub: subject.getPublicKey(), nats: { version: 2, ...nats } };
  const signed = [{ typ: 'JWT', alg: 'ed25519-nkey' }, claims]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  return `${signed}.${Buffer.from(issuer.sign(Buffer.from(signed))).toString('base64url')}`;
}

/** For each way to log in: the server's configuration, what it accepts, and what it refuses. */
const LOGINS: Record<string, () => { config: string; right: Login; wrong: Login }> = {
  'a token': () => ({
    config: `authorization { token: "${SECRET}" }`,
    right: { token: SECRET },
    wrong: { token: `${SECRET}!` },
  }),
  'a user and a password': () => ({
    config: `authorization { user: me, password: "${SECRET}" }`,
    right: { user: 'me', password: SECRET },
    wrong: { user: 'you', password: SECRET },
  }),
  'an nkey': () => {
    const user = nkeys.createUser();
    return {
      config: `authorization { users: [{ nkey: ${user.getPublicKey()} }] }`,
      right: { nkey: temporaryFile(`${seedOf(user)}\n`) },
      wrong: { nkey: temporaryFile(seedOf(nkeys.createUser())) },
    };
  },
  'a credentials file': () => {
    const operator = nkeys.createOperator();
    const account = nkeys.createAccount();
    const limits = { subs: -1, data: -1, payload: -1 };
    const credsBy = (issuer: KeyPair, user = nkeys.createUser()) => {
      const block = (name: string, text: string) => `-----BEGIN ${name}-----\n${text}\n------END ${name}------\n\n`;
      const token = jwt(user, issuer, { type: 'user', ...limits });
      return { creds: temporaryFile(block('NATS USER JWT', token) + block('USER NKEY SEED', seedOf(user))) };
    };
    const known = jwt(account, operator, { type: 'account', limits: { ...limits, conn: -1 } });
    return {
      config: `operator: "${jwt(operator, operator, { type: 'operator' })}"
        resolver: MEMORY
        resolver_preload: { ${account.getPublicKey()}: "${known}" }`,
      right: credsBy(account),
      wrong: credsBy(nkeys.createAccount()),
    };
  },
};

/** The error of a start that fails. Nothing in it is secret. */
async function refusal(servers: string, login: Login): Promise<unknown> {
  const error = await natsNode('n9', servers, login).catch((thrown: unknown) => thrown);
  expect(inspect(error, { depth: 20, showHidden: true })).not.toMatch(new RegExp(`${SECRET}|SU[A-Z2-7]{56}`));
  return error;
}

describe('a node logs in', () => {
  it.for(few(Object.keys(LOGINS), 2))('with %s', async (name, context) => {
    const { config, right, wrong } = (LOGINS[name] as (typeof LOGINS)[string])();
    const { url } = await startNatsServer(context, { config });
    await deliver(await natsNode('n1', url, right), await natsNode('n2', url, right), 1);
    expect(await refusal(url, wrong)).toMatchObject({ code: 'NATS_REFUSED' });
  });

  it('over mutual TLS, if both sides trust each other', { tags: 'exhaustive' }, async (context) => {
    const files = async (authority: Awaited<ReturnType<typeof createAuthority>>) => {
      const { ca, cert, key } = await authority.issue('test');
      return { ca: temporaryFile(ca), cert: temporaryFile(cert), key: temporaryFile(key) };
    };
    const own = await files(await createAuthority());
    const foreign = await files(await createAuthority());
    const config = `tls { cert_file: "${own.cert}", key_file: "${own.key}", ca_file: "${own.ca}", verify: true }`;
    const url = (await startNatsServer(context, { config })).url.replace('nats:', 'tls:');
    await deliver(await natsNode('n1', url, own), await natsNode('n2', url, own), 1);
    expect(await refusal(url, { ...own, ca: foreign.ca })).toMatchObject({ code: 'NATS_TLS' });
    expect(await refusal(url, { ...foreign, ca: own.ca })).toMatchObject({
      message: expect.stringMatching(/cert and key/),
    });
    expect(await refusal(url.replace('127.0.0.1', 'localhost'), own)).toMatchObject({
      code: expect.stringMatching(/^NATS_(TLS|UNREACHABLE)/),
    });
    expect(await refusal(url, { ...own, key: foreign.key })).toMatchObject({ code: 'NATS_OPTIONS' });
  });

  it('only over TLS if its URL is tls://', async (context) => {
    const { url } = await startNatsServer(context);
    expect(await refusal(url.replace('nats:', 'tls:'), { token: SECRET })).toMatchObject({ code: 'NATS_TLS' });
  });

  it('only with valid key files, and otherwise fails with NATS_OPTIONS', async (context) => {
    const { url } = await startNatsServer(context);
    for (const login of [
      { nkey: seedOf(nkeys.createUser()) },
      { nkey: temporaryFile(SECRET) },
      { creds: temporaryFile(SECRET) },
      { ca: SECRET },
    ])
      expect(await refusal(url, login)).toMatchObject({ code: 'NATS_OPTIONS' });
  });

  it('without revealing its NATS token to other nodes', async (context) => {
    const { url } = await startNatsServer(context, { config: `authorization { token: "${SECRET}" }` });
    const n1 = await natsNode('n1', url, { token: SECRET });
    const n2 = await natsNode('n2', url, { token: SECRET });
    const listener = await plainClient(url, { token: SECRET });
    const heard: string[] = [];
    listener.subscribe('synod.>', { callback: (_, message) => void heard.push(message.string()) });
    await listener.flush();
    await deliver(n1, n2, 1);
    await eventually(() => expect(heard.join()).toMatch(/hello.*Count/s));
    expect(heard.join()).not.toContain(SECRET);
  });

  it('with a new key, without a restart', { tags: 'exhaustive' }, async (context) => {
    const first = nkeys.createUser();
    const second = nkeys.createUser();
    const only = (user: KeyPair) => `authorization { users: [{ nkey: ${user.getPublicKey()} }] }`;
    const server = await startNatsServer(context, { config: only(first) });
    const nkey = temporaryFile(seedOf(first));
    const n1 = await natsNode('n1', server.url, { nkey });
    writeFileSync(nkey, 'half a file');
    server.reload(only(second));
    await eventually(() => expect(n1.noted('NATS_REFUSED')).not.toEqual([]));
    writeFileSync(nkey, seedOf(second));
    await deliver(n1, await natsNode('n2', server.url, { nkey }), 1);
  });
});

describe('natsOptions', () => {
  it('reads the environment variables of the nats command', () => {
    const env = { NATS_CREDS: 'a', NATS_NKEY: 'b', NATS_CA: 'c', NATS_CERT: 'd', NATS_KEY: 'e', NATS_TOKEN: '' };
    expect(natsOptions('tls://a:1, nats://[::1]', env)).toEqual({
      servers: ['tls://a:1', 'nats://[::1]'],
      ...{ creds: 'a', nkey: 'b', ca: 'c', cert: 'd', key: 'e' },
    });
  });

  it.each([
    ['nats://a', { NATS_USER: 'u', NATS_PASSWORD: 'p' }, { user: 'u', password: 'p' }],
    ['nats://a', { NATS_USER: 't' }, { token: 't' }],
    ['nats://a', { NATS_TOKEN: 't' }, { token: 't' }],
    ['nats://u:p%40@a', { NATS_TOKEN: 't' }, { user: 'u', password: 'p@' }],
    ['nats://t@a', { NATS_USER: 'u', NATS_PASSWORD: 'p' }, { token: 't' }],
  ])('extracts the credentials from %s and %o', (url, env, login) => {
    expect(natsOptions(url, env)).toEqual({ servers: ['nats://a'], ...login });
  });

  it.each(['', 'a:4222', `ws://u:${SECRET}@a`, `nats://u:${SECRET}/@a`, `nats://u:${SECRET}%@a`, 'nats://a/b'])(
    'refuses "%s" without quoting it in the error',
    (url) => {
      const error = { code: 'NATS_OPTIONS', message: expect.not.stringContaining(SECRET) };
      expect(() => natsOptions(url, {})).toThrow(expect.objectContaining(error));
    },
  );

  it('is required for a URL with a password', () => {
    expect(() => createNatsTransport({ cluster: 'a', servers: 'nats://u:p@a' })).toThrow(/natsOptions/);
  });
});
