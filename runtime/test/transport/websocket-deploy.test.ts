/** @module-tag slow */

import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { swim } from '@synod/machines/swim';
import { createAuthority } from '@synod/test-support/transport/authority';
import {
  afterTest,
  eventually,
  rawClient,
  rawPeer,
  startNode,
  untilReceived,
} from '@synod/test-support/transport/support';
import { describe, expect, it } from 'vitest';
import { WebSocketServer } from 'ws';
import { createSystem, createWebSocketTransport } from '../../src/index.ts';
import { decodeFrame } from '../../src/transport/codec.ts';
import { advertisedHost } from '../../src/transport/hosts.ts';

const token = randomUUID();
const tokens = { [token]: 'visitor' };
const ours = await createAuthority();
const theirs = await createAuthority();
const { ca } = ours;
const site = await ours.issue('site');
const failure = (code: string) => expect.objectContaining({ code });

describe.each(['http', 'https'])("the app's %s server", (scheme) => {
  async function startApp() {
    const echo: http.RequestListener = async (request, response) =>
      void response.end(`${request.url} ${await text(request)}`);
    const server = scheme === 'http' ? http.createServer(echo) : https.createServer(site, echo);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    afterTest(() => once(server.close(), 'close'));
    const origin = `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const url = origin.replace('http', 'ws');
    const post = async (headers = {}) => {
      const request = (scheme === 'http' ? http : https).request(`${origin}/cart`, {
        method: 'POST',
        headers,
        ca,
        agent: false,
      });
      return text((await once(request.end('tea'), 'response'))[0]);
    };
    return { server, url, post, client: { peers: { n1: url }, tls: { client: { ca } } } };
  }

  it('serves visitors beside its routes and other WebSockets, and outlives the transport', async () => {
    const { server, url, post, client } = await startApp();
    new WebSocketServer({ server, path: '/chat' }).on('connection', (socket) =>
      socket.on('message', (data) => socket.send(data)),
    );
    const node = await startNode('n1', { server, tokens });
    expect(node.transport.url).toBe(`${url}/synod`);
    const visitor = await startNode('visitor', { ...client, token });
    await untilReceived(visitor, node, { type: 'Visit' });
    await untilReceived(node, visitor, { type: 'Welcome' });
    const chat = await rawClient(`${url}/chat`, { ca });
    await node.transport.stop();
    chat.socket.send('hello');
    await eventually(() => expect(chat.frames.join()).toBe('hello'));
    expect([await post(), server.listenerCount('upgrade')]).toEqual(['/cart tea', 1]);
    await untilReceived(visitor, await startNode('n1', { server, tokens }), { type: 'Again' });
  });

  it('still answers a request that offers another upgrade', async () => {
    const { server, post } = await startApp();
    await startNode('n1', { server, tokens });
    expect(await post({ connection: 'Upgrade', upgrade: 'h2c' })).toBe('/cart tea');
  });

  it.each(['certificates', 'a cluster key'])(
    'admits only tokens, while nodes with %s use their own port',
    async (kind) => {
      const trustOf = async (name: string) =>
        kind === 'certificates' ? ours.issue(name) : { clusterKey: `key-${token}` };
      const { server, client } = await startApp();
      const node = await startNode('n1', { server, tokens, trust: await trustOf('n1') });
      const peer = await startNode('n2', { trust: await trustOf('n2'), peers: { n1: node.transport.url } });
      await untilReceived(peer, node, { type: 'Peer' });
      await untilReceived(await startNode('visitor', { ...client, token }), node, { type: 'Visit' });
      const stranger = await startNode('n3', client);
      await eventually(() => expect(stranger.noted('HANDSHAKE_TOKEN')).toHaveLength(1));
    },
  );

  it('has one transport at each path', async () => {
    const { server, client } = await startApp();
    const { transport } = await startNode('n0', { server, tokens });
    await expect(startNode('n1', { server, tokens })).rejects.toEqual(failure('LISTEN_FAILED'));
    const options = { server, tokens, path: '/other' };
    await expect(startNode('n1', { ...options, listen: { port: transport.port } })).rejects.toEqual(
      failure('PORT_IN_USE'),
    );
    await untilReceived(
      await startNode('visitor', { ...client, token, path: '/other' }),
      await startNode('n1', options),
      { type: 'Visit' },
    );
  });
});

it('the option server needs a server and tokens, and has no URL before that server listens', async () => {
  const server = http.createServer();
  await expect(startNode('n1', { server })).rejects.toEqual(failure('TOKEN_INVALID'));
  await expect(startNode('n1', { server: (() => {}) as never, tokens })).rejects.toEqual(failure('LISTEN_FAILED'));
  const { transport } = await startNode('n1', { server, tokens });
  expect(() => transport.url).toThrow(failure('LISTEN_FAILED'));
});

describe('a rotation of tls.server', () => {
  it('gives new connections the new certificate, and keeps established connections and other options', async () => {
    const { transport } = await startNode('n1', { tls: { server: { ...site, minVersion: 'TLSv1.3' } } });
    await rawPeer(transport.url, 'n2', { ca });
    transport.rotate({ tls: { server: await theirs.issue('site') } });
    await rawPeer(transport.url, 'n3', { ca: theirs.ca });
    for (const refused of [{ ca }, { ca: theirs.ca, maxVersion: 'TLSv1.2' as const }])
      expect(await (await rawClient(transport.url, refused)).closed).toMatchObject({ number: 1006 });
    expect(transport.stats().connections).toBe(2);
  });

  it('changes nothing if the key or the certificate is invalid', async () => {
    const { transport } = await startNode('n1', { tls: { server: site } });
    const otherType = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' });
    for (const key of [undefined, '', 'key.pem', (await ours.issue('other')).key, otherType])
      expect(() => transport.rotate({ tls: { server: { cert: site.cert, key } } })).toThrow(failure('TLS_INVALID'));
    await rawPeer(transport.url, 'n2', { ca });
  });

  it('fails on a node without it', async () => {
    const { transport } = await startNode('n1');
    expect(() => transport.rotate({ tls: { server: site } })).toThrow(failure('TLS_INVALID'));
  });
});

describe('a wildcard address', () => {
  it.each(['0.0.0.0', ''])('is not in the URL, the metadata or the hello of a node at "%s"', async (host) => {
    const transport = createWebSocketTransport({ cluster: 'test', listen: { host }, trustedNetwork: true });
    const system = await createSystem({ node: 'n1', cluster: 'test', transport, membership: swim({ seeds: [] }) });
    afterTest(() => system.shutdown());
    const { url } = transport;
    expect(url).not.toMatch(/\/(0\.0\.0\.0|\[::\])/);
    expect(system.cluster.members[0]?.metadata.url).toBe(url);
    const { frames } = await rawPeer(url, 'n2');
    expect(decodeFrame(frames[0] as Buffer, 1_024)).toMatchObject({ url });
  });

  it.each([
    ['0.0.0.0', ['127.0.0.1', '169.254.0.7', 'fd00::7', '10.0.0.7'], '10.0.0.7'],
    ['::0', ['fd00::7', '10.0.0.7'], '10.0.0.7'],
    ['::', ['127.0.0.1', 'fe80::7', 'fd00::7'], '[fd00::7]'],
    ['0.0.0.0', ['fd00::7'], '127.0.0.1'],
    ['::1', ['10.0.0.7'], '[::1]'],
  ])('%s with the addresses %j is advertised as %s', (host, addresses, advertised) => {
    const eth0 = addresses.map((address) => ({
      address,
      internal: address === '127.0.0.1',
      family: address.includes(':') ? 'IPv6' : 'IPv4',
    }));
    expect(advertisedHost(host, () => ({ eth0 }) as never)).toBe(advertised);
  });
});
