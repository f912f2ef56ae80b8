/** @module-tag slow */

import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { clientOptionsOf } from '@synod/cluster/client/access';
import { readSecrets } from '@synod/cluster/node/secrets';
import { emptyDirectory, LONG_TIMEOUT_ARGS, runCluster, synod, WITHIN } from '@synod/test-support/command/synod';
import { KeyWriter, lostKeys } from '@synod/test-support/command/writer';
import { createAuthority } from '@synod/test-support/transport/authority';
import { rawClient } from '@synod/test-support/transport/support';
import { sendBytes, wiretap } from '@synod/test-support/transport/wiretap';
import { describe, expect, it, vi } from 'vitest';

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5'];
const TOKEN = 'the-token-of-the-shop';

type Authority = Awaited<ReturnType<typeof createAuthority>>;

async function issueTo(directory: string, authority: Authority, names: readonly string[]): Promise<void> {
  for (const name of names) {
    const { key, cert } = await authority.issue(name);
    await writeFile(join(directory, `${name}-key.pem`), key);
    await writeFile(join(directory, `${name}.pem`), cert);
  }
}

/** A folder with the certificates of five nodes and of a client, and with users as Windows saves them. */
async function secrets() {
  const directory = await emptyDirectory();
  const certs = join(directory, 'certs');
  const nodes = await createAuthority();
  const clients = await createAuthority();
  await mkdir(certs);
  await writeFile(join(certs, 'ca.pem'), nodes.ca.replaceAll('\n', '\r\n'));
  await writeFile(join(certs, 'clients-ca.pem'), clients.ca);
  await issueTo(certs, nodes, NODES);
  await issueTo(directory, clients, ['shop']);
  const users = join(directory, 'users.json');
  const text = `\ufeff// Who may do what.\r\n{ "shop": { "tokens": ["${TOKEN}"], "write": ["cart/"], }, }`;
  await writeFile(users, Buffer.from(text, 'utf16le'));
  return { directory, certs, users, nodes };
}

describe('five nodes over mutual TLS', { tags: 'exhaustive' }, () => {
  it('rotate their CA under load, and refuse an unknown peer, a stale certificate and a replayed handshake', async () => {
    const { directory, certs, users, nodes: former } = await secrets();
    const traces = join(directory, 'traces');
    const cluster = await runCluster(directory, '--certificates', certs, '--users', users, '--trace', traces);
    const saidByAll = (text: string, times: number) =>
      Promise.all(NODES.map((node) => cluster.launcher.saw(new RegExp(`(${node}: ${text}[^]*?){${times}}`))));
    const next = await createAuthority();
    const both = join(directory, 'both.pem');
    await writeFile(both, former.ca + next.ca);
    const nodes = await cluster.nodes();
    const apis = nodes.map(({ api }) => api as string);
    const access = await clientOptionsOf({ ca: both, token: TOKEN });
    const writers = apis.map((api, at) => new KeyWriter([api], `cart/${at}`, WITHIN.timeout, access));
    const allWriteMore = async () => {
      const before = writers.map(({ acknowledged }) => acknowledged.size);
      await vi.waitUntil(() => writers.every((each, at) => each.acknowledged.size > Number(before[at]) + 5), WITHIN);
    };
    for (const writer of writers) writer.start();
    const steps = [
      () => writeFile(join(certs, 'ca.pem'), former.ca + next.ca),
      () => issueTo(certs, next, NODES),
      () => writeFile(join(certs, 'ca.pem'), next.ca),
    ];
    for (const [at, step] of steps.entries()) {
      await allWriteMore();
      await step();
      await saidByAll('uses the new keys for other nodes', at + 1);
    }
    await allWriteMore();
    await Promise.all(writers.map((writer) => writer.stop()));
    expect(writers.map(({ failed }) => failed)).toEqual([0, 0, 0, 0, 0]);
    for (const { acknowledged } of writers) expect(await lostKeys(apis, acknowledged, access)).toEqual([]);
    expect((await cluster.nodes()).map(({ pid }) => pid)).toEqual(nodes.map(({ pid }) => pid));

    const stored = async () => (await cluster.synod('backup', '-')).out.split('\n').slice(1, -2);
    const before = await stored();
    const url = nodes[0]?.transport as string;
    const port = Number(new URL(url).port);
    const anyHost = { ca: next.ca, checkServerIdentity: () => undefined as never };
    for (let time = 0; time < 10; time++) await rawClient(url, anyHost);
    await cluster.launcher.saw(/n1: HANDSHAKE_ANONYMOUS: A connection from 127.0.0.1 was refused.*\(10 times\)/);
    await rawClient(url, { ...(await former.issue('n2')), ...anyHost });
    await cluster.launcher.saw(/n1: HANDSHAKE_CERTIFICATE: A connection from 127.0.0.1 was refused/);
    const tap = await wiretap(port);
    const { socket } = await rawClient(`${tap.url}/synod`, { ...(await next.issue('n2')), ...anyHost });
    socket.terminate();
    await sendBytes(port, tap.heard());
    await cluster.launcher.saw(/n1: HANDSHAKE_TLS: A connection from 127.0.0.1 was refused/);
    expect(await stored()).toEqual(before);
    expect(before.length).toBeGreaterThan(100);

    const { code, out, err } = await cluster.stop();
    expect(code).toBe(0);
    const files = await Promise.all((await readdir(traces)).map((file) => readFile(join(traces, file), 'utf8')));
    for (const text of [out, err, ...files]) expect(text).not.toMatch(new RegExp(`${TOKEN}|PRIVATE KEY`));
  });
});

describe('a store with users', { tags: 'exhaustive' }, () => {
  it('accepts credentials from its data directory or a certificate, and keeps its users if the users file turns invalid', async () => {
    const { directory, certs, users } = await secrets();
    const cluster = await runCluster(directory, '--nodes', '1', '--certificates', certs, '--users', users);
    const [{ api } = { api: '' }] = await cluster.nodes();
    const stranger = ['--endpoint', api as string, '--cacert', join(certs, 'ca.pem')];
    const shop = [...stranger, '--cert', join(directory, 'shop.pem'), '--key', join(directory, 'shop-key.pem')];
    const refused = (code: string) => ({ code: 1, err: expect.stringContaining(code) });
    expect(await cluster.synod('put', 'greeting', 'hello')).toMatchObject({ code: 0 });
    // Poll, because `synod status` times out after only two seconds.
    await expect.poll(() => synod('status', ...stranger), WITHIN).toMatchObject(refused('KV_UNAUTHENTICATED'));
    await expect
      .poll(() => synod('status', '--endpoint', api as string), WITHIN)
      .toMatchObject({
        ...refused('was not accepted'),
        code: 4,
      });
    expect(await synod('get', 'greeting', ...shop, ...LONG_TIMEOUT_ARGS)).toMatchObject(refused('KV_FORBIDDEN'));
    await cluster.launcher.saw(/n1: KV_FORBIDDEN: The user shop lacks the right "read" for "greeting"/);
    await writeFile(users, '{ "shop": ');
    await cluster.launcher.saw(/n1: keeps its former secrets: .*users.json is not valid JSON/);
    expect(await synod('put', 'cart/1', 'tea', ...shop, ...LONG_TIMEOUT_ARGS)).toMatchObject({ code: 0 });
    await writeFile(users, '{ "shop": { "read": [""] } }');
    await cluster.launcher.saw(/n1: uses the new users/);
    expect(await synod('get', 'greeting', ...shop, ...LONG_TIMEOUT_ARGS)).toMatchObject({ code: 0, out: 'hello\n' });
  });

  it('gives its nodes a cluster key, so that clients cannot bypass the API through the peer ports', async () => {
    const { directory, users } = await secrets();
    const cluster = await runCluster(directory, '--nodes', '2', '--no-inspector', '--users', users);
    const [first] = await cluster.nodes();
    await rawClient(`${first?.transport}`.replace('wss', 'ws'));
    await cluster.launcher.saw(/n1: HANDSHAKE_TLS/);
    expect(await cluster.synod('put', 'greeting', 'hello')).toMatchObject({ code: 0 });
  });
});

describe('secret files', () => {
  it('are refused if nodes and clients share a CA', async () => {
    const { certs, nodes } = await secrets();
    await writeFile(join(certs, 'clients-ca.pem'), nodes.ca);
    expect(() => readSecrets('n1', { certificates: certs })).toThrow(/a client could connect as a node/);
  });

  it('have a cluster key on each line that is neither empty nor a comment', async () => {
    const clusterKeyFile = join(await emptyDirectory(), 'key');
    await writeFile(clusterKeyFile, '\ufeff# new\r\nsecond\r\n\r\nfirst\r\n');
    expect(readSecrets('n1', { clusterKeyFile }).trust).toEqual({ clusterKey: ['second', 'first'] });
  });

  it('do not leak a token in the message of a JSON syntax error', async () => {
    const usersFile = join(await emptyDirectory(), 'users.json');
    await writeFile(usersFile, '{ "shop": { "tokens": [secretsecretsecret] } }');
    expect(() => readSecrets('n1', { usersFile })).toThrow(/line 1, column 24/);
    expect(() => readSecrets('n1', { usersFile })).not.toThrow(/secretsecret/);
  });
});
