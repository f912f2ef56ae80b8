/** @module-tag slow */

import { randomUUID } from 'node:crypto';
import { swim } from '@synod/machines/swim';
import {
  afterTest,
  eventually,
  numberedEnvelope,
  rawClient,
  receivedNumbers,
  startNode,
  type TestNode,
  untilReceived,
} from '@synod/test-support/transport/support';
import { describe, expect, it } from 'vitest';
import {
  createSystem,
  createVirtualClock,
  createWebSocketTransport,
  type WebSocketTransportOptions,
} from '../../src/index.ts';
import { type DialFields, encodeHello } from '../../src/transport/codec.ts';

const TOKEN = randomUUID();
const TOKENS = {
  object: { [TOKEN]: 'visitor' },
  function: async (token: string) => (token === TOKEN ? 'visitor' : undefined),
};

/** Returns a function that starts nodes whose function `peers` knows all of them. */
function network() {
  const urls = new Map<string, string>();
  return async (name: string, options: Partial<WebSocketTransportOptions> = {}) => {
    const node = await startNode(name, { peers: (peer) => urls.get(peer), ...options });
    urls.set(name, node.transport.url);
    return node;
  };
}

/** Claims a name without a token, and returns the code of the refusal. */
async function claim(at: TestNode, node: string, fields: DialFields & { url?: string } = {}) {
  const { socket, closed, frames } = await rawClient(at.transport.url);
  socket.send(encodeHello({ node, cluster: 'test', ...fields }));
  const { reason } = await closed;
  expect(frames).toEqual([]);
  return reason;
}

async function deliver(from: TestNode, to: TestNode) {
  from.transport.send(numberedEnvelope(from.name, to.name, 1));
  await eventually(() => expect(receivedNumbers(to)).toEqual([1]));
}

describe.each(['object', 'function'] as const)('a node without trust, with tokens as %s', (kind) => {
  const tokens = TOKENS[kind];

  it('refuses a visitor without a token, although peers knows its address', async () => {
    const start = network();
    const server = await start('server', { tokens });
    // A function reveals that the name belongs to a token only when that token is shown.
    if (kind === 'function') {
      const owner = await start('visitor', { token: TOKEN });
      await deliver(owner, server);
      await owner.transport.stop();
    }
    const opened = server.noted('CONNECTION_OPEN');
    const visitor = await start('visitor');
    visitor.transport.send(numberedEnvelope('visitor', 'server', 1));
    await eventually(() => expect(visitor.noted('HANDSHAKE_TOKEN')).toHaveLength(1));
    expect(server.noted('CONNECTION_OPEN')).toEqual(opened);
  });

  it.each(['a', 'z'])(
    'calls back the peer %s, which has no tokens, at the address from the function peers',
    async (name) => {
      const start = network();
      const server = await start('server', { tokens });
      await deliver(await start(name), server);
    },
  );

  it('does not call the URL that a client claims', async () => {
    const server = await startNode('server', { tokens });
    const other = await startNode('n2');
    expect(await claim(server, 'n2', { url: other.transport.url, ticket: '1' })).toBe('HANDSHAKE_TOKEN');
    expect(other.notes).toEqual([]);
  });

  it.each(['a', 'z'])('calls back the member %s, and recommends trust', async (name) => {
    const server = await startNode('server', { tokens });
    const member = await startNode(name, { peers: () => server.transport.url });
    server.transport.learn?.(name, member.transport.url);
    await deliver(member, server);
    expect(server.noted('TRUST_MISSING')).toHaveLength(1);
  });

  it.each(['a', 'z'])('calls back the peer %s, which has tokens too', async (name) => {
    const start = network();
    const server = await start('server', { tokens });
    const peer = await start(name, { tokens });
    await deliver(peer, server);
    await deliver(server, peer);
    expect([server, peer].flatMap((node) => node.noted('HANDSHAKE_TOKEN'))).toEqual([]);
  });

  it('keeps one connection if both sides dial and call back at once', async () => {
    const start = network();
    const a = await start('a', { tokens });
    const b = await start('b', { tokens });
    await Promise.all([deliver(a, b), deliver(b, a)]);
    expect([a, b].map((node) => node.noted('CONNECTION_OPEN').length)).toEqual([1, 1]);
  });

  it.each(['live', 'dead'])("does not give a visitor's name to the gossiped URL of a %s member", async (status) => {
    const server = await startNode('server', { tokens });
    const visitor = await startNode('visitor', { token: TOKEN, peers: () => server.transport.url });
    await deliver(visitor, server);
    await visitor.transport.stop();
    await eventually(() => expect(server.transport.stats().connections).toBe(0));
    const impostor = await startNode('visitor');
    server.transport.learn?.('visitor', impostor.transport.url);
    if (status === 'dead') server.transport.release?.('visitor');
    server.transport.send(numberedEnvelope('server', 'visitor', 1));
    await eventually(() => expect(server.noted('HANDSHAKE_TOKEN')).toHaveLength(1));
    expect(await claim(server, 'visitor', { ticket: '1' })).toBe('HANDSHAKE_TOKEN');
    expect(impostor.received).toEqual([]);
  });

  it('dials a node with a token at its configured address', async () => {
    const start = network();
    await deliver(await start('server', { tokens }), await start('visitor', { token: TOKEN }));
  });

  it.each(['a token', 'an entry in peers'])('forms a cluster with a seed that has %s', async (how) => {
    const urls = new Map<string, string>();
    const join = async (node: string, options: Partial<WebSocketTransportOptions>) => {
      const transport = createWebSocketTransport({ cluster: 'test', ...options });
      const membership = swim({ seeds: [...urls].map(([seed, url]) => ({ node: seed, url })) });
      const system = await createSystem({
        node,
        cluster: 'test',
        transport,
        membership,
        rules: { '*': ['*'] },
        log: false,
      });
      afterTest(() => system.shutdown());
      urls.set(node, transport.url);
      return system;
    };
    if (how === 'a token') await join('visitor', { token: TOKEN });
    else await join('seed', { tokens, peers: (node) => urls.get(node) });
    const { cluster } = await join('server', { tokens });
    await eventually(() => expect(cluster.members).toHaveLength(2));
  });

  it('dials a member with a token at the URL that the member gave', async () => {
    const server = await startNode('server', { tokens });
    const member = await startNode('visitor', { token: TOKEN, peers: () => server.transport.url });
    for (const { transport } of [server, member]) transport.learn?.('visitor', member.transport.url);
    await deliver(member, server);
    server.transport.disconnect('visitor');
    await untilReceived(server, member, { type: 'Again' });
  });
});

describe("a client that claims a peer's name", () => {
  const tokens = TOKENS.object;

  it('is not called back while a change of the object tokens gives the name to a token', async () => {
    const start = network();
    const changing: Record<string, string> = {};
    const server = await start('server', { tokens: changing });
    await start('n2');
    changing[TOKEN] = 'n2';
    expect(await claim(server, 'n2')).toBe('HANDSHAKE_TOKEN');
    delete changing[TOKEN];
    expect(await claim(server, 'n2')).toBe('HANDSHAKE_DUPLICATE');
  });

  it('gets nothing, while the call-back connects the real peer', async () => {
    const start = network();
    const server = await start('server', { tokens });
    const peer = await start('n2');
    expect(await claim(server, 'n2')).toBe('HANDSHAKE_DUPLICATE');
    await deliver(peer, server);
  });

  it.each<DialFields>([{ ticket: '1' }, { ticket: '1', isCallBack: true }, {}])(
    'is refused with %j, and does not block the name',
    async (fields) => {
      const start = network();
      const server = await start('server', { tokens });
      const peer = await start('n2', { tokens });
      expect(await claim(server, 'n2', fields)).toBe('HANDSHAKE_TOKEN');
      await deliver(peer, server);
    },
  );

  it('cannot pass for the call-back that the node waits for', async () => {
    const start = network();
    let isAsked = false;
    await start('n2', {
      tokens: () =>
        new Promise(() => {
          isAsked = true;
        }),
    });
    const server = await start('server', { tokens, token: TOKEN });
    server.transport.send(numberedEnvelope('server', 'n2', 1));
    await eventually(() => expect(isAsked).toBe(true));
    expect(await claim(server, 'n2', { ticket: randomUUID(), isCallBack: true })).toBe('HANDSHAKE_TOKEN');
  });

  it('does not shorten the timeout of the established connection', async () => {
    const start = network();
    const clock = createVirtualClock();
    const server = await start('server', { tokens, clock });
    await deliver(await start('n2'), server);
    const { socket, closed } = await rawClient(server.transport.url);
    // The next heartbeat is due right after the claim, before the peer can answer.
    const { note } = server.events;
    server.events.note = (text, code) => {
      note(text, code);
      queueMicrotask(() => void clock.advance(500));
    };
    socket.send(encodeHello({ node: 'n2', cluster: 'test' }));
    expect(await closed).toMatchObject({ reason: 'HANDSHAKE_DUPLICATE' });
    expect(server.transport.stats().connections).toBe(1);
  });

  it.each(['127.0.0.1', '2130706433'])('cannot choose the host of the call-back by the name %s', async (name) => {
    const other = await startNode(name);
    const server = await startNode('server', { tokens, peers: (node) => `ws://${node}:${other.transport.port}` });
    expect(await claim(server, name)).toBe('HANDSHAKE_TOKEN');
    expect(other.notes).toEqual([]);
  });

  it('is refused if the function peers throws', async () => {
    const server = await startNode('server', {
      tokens,
      peers: () => {
        throw new Error('unknown node');
      },
    });
    expect(await claim(server, 'n2')).toBe('HANDSHAKE_TOKEN');
  });
});
