/** @module-tag slow */

import { createAuthority } from '@synod/test-support/transport/authority';
import {
  batchFrame,
  eventually,
  numberedEnvelope,
  rawClient,
  rawPeer,
  receivedNumbers,
  startNode,
  type TestNode,
  untilReceived,
  upTo,
} from '@synod/test-support/transport/support';
import { sendBytes, wiretap } from '@synod/test-support/transport/wiretap';
import { describe, expect, it } from 'vitest';
import { createWebSocketTransport, type Trust, type WebSocketTransportOptions } from '../../src/index.ts';
import { encodeHello } from '../../src/transport/codec.ts';
import { createVirtualClock } from '../../src/virtual-clock.ts';

const ours = await createAuthority();
const theirs = await createAuthority();
const first = await ours.issue('n1');
const second = await ours.issue('n2');
const KEY = 'k'.repeat(32);
const NEXT = 'n'.repeat(32);
const { ca } = ours;

async function pair(one: Trust, other: Trust | undefined, options: Partial<WebSocketTransportOptions> = {}) {
  const n1 = await startNode('n1', { trust: one });
  const n2 = await startNode('n2', { trust: other, peers: () => n1.transport.url, ...options });
  n2.transport.send(numberedEnvelope('n2', 'n1', 1));
  return { n1, n2 };
}

async function expectRefusal(node: TestNode, code: string, text = '') {
  await eventually(() => expect(node.notes).toContainEqual({ code, text: expect.stringContaining(text) }));
  expect(node.transport.stats().refusals[code]).toBeGreaterThan(0);
  expect(node.transport.stats().connections).toBe(0);
}

describe.each<[string, Trust, Trust]>([
  ['certificates', first, second],
  ['a cluster key', { clusterKey: KEY }, { clusterKey: `${KEY}\n` }],
])('with %s', (_, one, other) => {
  it('traffic is encrypted even for a ws:// URL, and cannot be replayed', async () => {
    const n1 = await startNode('n1', { trust: one });
    const tap = await wiretap(n1.transport.port);
    const n2 = await startNode('n2', { trust: other, peers: { n1: tap.url.replace('wss', 'ws') } });
    await untilReceived(n2, n1, { type: 'Secret' });
    await n2.transport.stop();
    expect(tap.heard().includes('synod')).toBe(false);
    const before = n1.received.length;
    await sendBytes(n1.transport.port, tap.heard());
    await expectRefusal(n1, 'HANDSHAKE_TLS', 'from 127.0.0.1');
    expect(n1.received).toHaveLength(before);
  });

  it('a node without TLS is refused', async () => {
    const n1 = await startNode('n1', { trust: one });
    await rawClient(n1.transport.url.replace('wss', 'ws'));
    await expectRefusal(n1, 'HANDSHAKE_TLS');
  });

  it('nothing is sent to an unauthenticated listener', async () => {
    const n1 = await startNode('n1', { tls: { server: await theirs.issue('n1') } });
    const n2 = await startNode('n2', { trust: other, peers: { n1: n1.transport.url } });
    await expectRefusal(n2, 'clusterKey' in one ? 'HANDSHAKE_KEY' : 'HANDSHAKE_CERTIFICATE');
    expect(n1.transport.stats()).toMatchObject({ refused: 0, connections: 0 });
  });

  it('rotation on either side, or both, loses no message', async () => {
    const { n1, n2 } = await pair(one, other);
    await eventually(() => expect(receivedNumbers(n1)).toEqual([1]));
    n1.transport.send(numberedEnvelope('n1', 'n2', 1));
    let sent = 1;
    const send = () => {
      n1.transport.send(numberedEnvelope('n1', 'n2', ++sent));
      n2.transport.send(numberedEnvelope('n2', 'n1', sent));
    };
    for (const round of upTo(3)) {
      send();
      await new Promise(setImmediate);
      if (round !== 1) n1.transport.rotate(one);
      if (round !== 2) n2.transport.rotate(other);
      await eventually(() => {
        send();
        for (const { transport } of [n1, n2]) expect(transport.stats().reconnects).toBe(round);
      });
    }
    await eventually(() => expect([receivedNumbers(n1), receivedNumbers(n2)]).toEqual([upTo(sent), upTo(sent)]));
    expect([...n1.drops, ...n2.drops]).toEqual([]);
  });
});

describe('certificates', async () => {
  it.each([
    ['none', 'HANDSHAKE_ANONYMOUS', '', {}],
    ['one of another authority', 'HANDSHAKE_CERTIFICATE', '', await theirs.issue('n2')],
    ['one that has expired', 'HANDSHAKE_CERTIFICATE', 'CERT_HAS_EXPIRED', await ours.issue('n2', -5_000)],
    ['one with two names', 'HANDSHAKE_CERTIFICATE', 'NO_COMMON_NAME', await ours.issue('n2, CN=n3')],
    ['that of another member', 'HANDSHAKE_NAME', '"n3"', await ours.issue('n3')],
  ])('a peer that presents %s is refused with %s', async (_, code, text, shown) => {
    const n1 = await startNode('n1', { trust: first });
    const { socket, closed, frames } = await rawClient(n1.transport.url, { ...shown, ca });
    socket.send(encodeHello({ node: 'n2', cluster: 'test' }));
    await closed;
    await expectRefusal(n1, code, text);
    expect(frames).toEqual([]);
  });

  it('a member can neither send nor listen in the name of another', async () => {
    const n1 = await startNode('n1', { trust: first });
    const { socket, closed } = await rawPeer(n1.transport.url, 'n2', second);
    socket.send(batchFrame(numberedEnvelope('n3', 'n1', 1)));
    expect([(await closed).reason, n1.received]).toEqual(['FRAME_FORGED', []]);
    await expectRefusal(await startNode('n2', { trust: second, peers: { n3: n1.transport.url } }), 'HANDSHAKE_NAME');
  });

  it('a member that is revoked loses its connection, and comes back with a new certificate', async () => {
    const { n1, n2 } = await pair(first, second);
    await untilReceived(n2, n1, { type: 'Before' });
    n1.transport.rotate({ ...first, crl: await ours.revoke(second.cert) });
    await expectRefusal(n1, 'HANDSHAKE_CERTIFICATE', 'CERT_REVOKED');
    await expectRefusal(n2, 'HANDSHAKE_CERTIFICATE', 'the peer refused this node');
    n2.transport.rotate(await ours.issue('n2'));
    await untilReceived(n2, n1, { type: 'After' });
  });

  it('a connection ends when its certificate expires, even if the peer does not cooperate', async () => {
    const clock = createVirtualClock();
    const n1 = await startNode('n1', { trust: first, clock, heartbeatMs: 1e9, idleMs: 1e9 });
    const { closed } = await rawPeer(n1.transport.url, 'n2', await ours.issue('n2', 3_600_000));
    await clock.advance(3_000_000);
    expect(n1.transport.stats().connections).toBe(1);
    await clock.advance(606_000);
    expect((await closed).reason).toBe('CONNECTION_RENEWED');
  });

  it('a handshake that began before a rotation does not continue after it', async () => {
    const n1 = await startNode('n1', { trust: first });
    const { closed } = await rawClient(n1.transport.url, second);
    n1.transport.rotate(await theirs.issue('n1'));
    expect((await closed).reason).toBe('CONNECTION_RENEWED');
  });

  it('only a token can substitute for a certificate', async () => {
    const n1 = await startNode('n1', { trust: first, tokens: { [KEY]: 'visitor' } });
    const options = { tls: { client: { ca } }, peers: { n1: n1.transport.url } };
    await startNode('n2', options);
    await expectRefusal(n1, 'HANDSHAKE_TOKEN');
    await untilReceived(await startNode('visitor', { ...options, token: KEY }), n1, { type: 'Visit' });
  });

  it.each<[string, string, unknown]>([
    ['no authority', 'TRUST_INVALID', { ...first, ca: undefined }],
    ['an empty authority', 'TLS_INVALID', { ...first, ca: '' }],
    ['a path', 'TLS_INVALID', { ...first, ca: 'ca.pem' }],
    ['another key', 'TLS_INVALID', { ...first, key: second.key }],
    ['another name', 'TLS_INVALID', second],
    ['an expired one', 'TLS_INVALID', await ours.issue('n1', -5_000)],
    ['another kind', 'TRUST_INVALID', { clusterKey: KEY }],
  ])('a rotation to %s fails with %s and changes nothing', async (_, code, trust) => {
    const { n1, n2 } = await pair(first, second);
    expect(() => n1.transport.rotate(trust as Trust)).toThrow(expect.objectContaining({ code }));
    await untilReceived(n2, n1, { type: 'Still' });
  });
});

describe('a cluster key', () => {
  it.each([
    ['another key', 'HANDSHAKE_KEY', { clusterKey: NEXT }, {}],
    ['the key, for another cluster', 'HANDSHAKE_KEY', { clusterKey: KEY }, { cluster: 'other' }],
    ['no key', 'HANDSHAKE_TLS', undefined, {}],
  ])('a peer with %s is refused with %s', async (_, code, trust, options) => {
    const { n1, n2 } = await pair({ clusterKey: KEY }, trust, options);
    await expectRefusal(n1, code);
    if (trust) await expectRefusal(n2, code);
    expect(n1.received).toEqual([]);
  });

  it('can be rotated in three steps, after which the old key is refused', async () => {
    const { n1, n2 } = await pair({ clusterKey: KEY }, { clusterKey: KEY });
    for (const [step, clusterKey] of [[KEY, NEXT], [NEXT, KEY], [NEXT]].entries()) {
      for (const { transport, name } of [n1, n2]) {
        transport.rotate({ clusterKey });
        await untilReceived(n2, n1, { type: `Step${step}${name}` });
      }
    }
    expect(n1.noted('HANDSHAKE_KEY')).toEqual([]);
    n2.transport.rotate({ clusterKey: KEY });
    await expectRefusal(n1, 'HANDSHAKE_KEY');
  });

  it.each<object>([
    { trust: { clusterKey: 'password' } },
    { trust: { clusterKey: undefined } },
    { trust: { clusterKey: [] } },
    { trust: null },
    { trust: { clusterKey: KEY }, tls: {} },
    { trust: { clusterKey: KEY }, tokens: {} },
  ])('%j fails with TRUST_INVALID instead of disabling authentication', (options) => {
    expect(() => createWebSocketTransport({ cluster: 'c', ...options })).toThrow(
      expect.objectContaining({ code: 'TRUST_INVALID' }),
    );
  });
});
