import { randomUUID } from 'node:crypto';
import { isSynodError } from '@synod/protocol';
import {
  batchFrame,
  eventually,
  numberedEnvelope,
  rawClient,
  receivedNumbers,
  startNode,
  untilReceived,
} from '@synod/test-support/transport/support';
import { describe, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import { encodeHello, encodeWelcome } from '../../src/transport/codec.ts';
import type { WebSocketTransportOptions } from '../../src/transport/options.ts';
import { createWebSocketTransport } from '../../src/transport/websocket.ts';
import { createVirtualClock } from '../../src/virtual-clock.ts';

const ORIGIN = 'https://shop.example';
const TOKEN = randomUUID();

/** Starts a node that admits one page, and returns a function that sends the page's hello. */
async function visited(options: Partial<WebSocketTransportOptions> = {}) {
  const node = await startNode('n1', { allowedOrigins: [ORIGIN], tokens: { [TOKEN]: 'page' }, ...options });
  const visit = (origin = ORIGIN) => rawClient(node.transport.url, { origin });
  const greet = async (name: string, token?: string) => {
    const client = await visit();
    client.socket.send(encodeHello({ node: name, cluster: 'test', ...(token && { token }) }));
    return client;
  };
  return { node, visit, greet };
}

const codeOf = (options: Partial<WebSocketTransportOptions>) => {
  try {
    createWebSocketTransport({ cluster: 'test', ...options });
  } catch (error) {
    expect(String(error)).not.toContain('secret');
    return isSynodError(error) ? error.code : String(error);
  }
  return undefined;
};

describe('a slow function tokens', () => {
  /** Starts a node whose only lookup is in progress. */
  async function busy() {
    const clock = createVirtualClock();
    const calls: ((name: string) => void)[] = [];
    const tokens = () => new Promise<string>((resolve) => calls.push(resolve));
    const { greet } = await visited({ clock, tokens, maxPendingHandshakes: 1 });
    const first = await greet('page1', TOKEN);
    await eventually(() => expect(calls).toHaveLength(1));
    return { clock, calls, greet, first };
  }

  it('finishes its lookup, while further visitors wait or are replaced', async () => {
    const { calls, greet, first } = await busy();
    const second = await greet('page2', TOKEN);
    const third = await greet('page3', TOKEN);
    expect(await second.closed).toMatchObject({ reason: 'HANDSHAKE_BUSY' });
    expect(calls).toHaveLength(1);
    calls[0]?.('page1');
    await eventually(() => expect(calls).toHaveLength(2));
    calls[1]?.('page3');
    for (const page of [first, third]) await eventually(() => expect(page.frames).toHaveLength(2));
  });

  it('is called again after handshakeMs if it hangs', async () => {
    const { clock, calls, greet } = await busy();
    await clock.advance(5_000);
    await greet('page2', TOKEN);
    await eventually(() => expect(calls).toHaveLength(2));
  });

  it('does not keep a node out', async () => {
    let calls = 0;
    const peers: Record<string, string> = {};
    const tokens = () => new Promise<string>(() => calls++);
    const options = { tokens, maxPendingHandshakes: 2, clock: createVirtualClock() };
    const { node, greet } = await visited({ ...options, peers: (name) => peers[name] });
    for (let i = 0; i < 6; i++) await greet(`page${i}`, TOKEN);
    await eventually(() => expect(calls).toBe(2));
    const other = await startNode('n2', { peers: () => node.transport.url });
    peers.n2 = other.transport.url;
    await untilReceived(other, node, { type: 'Hello' });
  });
});

describe('a web page', () => {
  it('from an allowed origin can send as the node that its token maps to', async () => {
    const { node, greet } = await visited();
    const page = await greet('page', TOKEN);
    await eventually(() => expect(page.frames).toHaveLength(2));
    page.socket.send(batchFrame(numberedEnvelope('page', 'n1', 1)));
    await eventually(() => expect(receivedNumbers(node)).toEqual([1]));
  });

  it.each([['https://shop.example.org'], ['http://shop.example'], ['https://shop.example:8443'], ['null']])(
    'of another origin is refused: %s',
    async (origin) => {
      const { node } = await visited();
      const socket = new WebSocket(node.transport.url, { origin });
      const error = await new Promise<Error>((resolve) => socket.on('error', resolve));
      expect(error.message).toContain('403');
    },
  );

  it.each([
    ['no token', 'page', undefined],
    ['an unknown token', 'page', randomUUID()],
    ['a token for another name', 'other', TOKEN],
  ])('with %s is refused with HANDSHAKE_TOKEN, and receives no frame', async (_, name, token) => {
    const { node, greet } = await visited();
    const page = await greet(name, token);
    expect(await page.closed).toEqual({ number: 4011, reason: 'HANDSHAKE_TOKEN' });
    expect(page.frames).toEqual([]);
    expect(node.noted('HANDSHAKE_TOKEN')).toHaveLength(1);
    expect(JSON.stringify([node.notes, node.drops])).not.toContain(token ?? TOKEN);
  });

  it('cannot impersonate other nodes', async () => {
    const { greet } = await visited();
    const page = await greet('page', TOKEN);
    await eventually(() => expect(page.frames).toHaveLength(2));
    page.socket.send(batchFrame(numberedEnvelope('other', 'n1', 1)));
    expect(await page.closed).toMatchObject({ reason: 'FRAME_FORGED' });
  });

  it('is not admitted while its token is being looked up', async () => {
    let answer: (node: string) => void = () => {};
    const looked = new Promise<string>((resolve) => {
      answer = resolve;
    });
    const { node, visit } = await visited({ tokens: () => looked });
    const page = await visit();
    // A name that sorts before that of the node, so that it is the page that sends the welcome.
    page.socket.send(encodeHello({ node: 'a', cluster: 'test', token: TOKEN }));
    page.socket.send(encodeWelcome());
    page.socket.send(batchFrame(numberedEnvelope('a', 'n1', 1)));
    expect(await page.closed).toMatchObject({ reason: 'HANDSHAKE_REPEATED' });
    answer('a');
    expect(node.received).toEqual([]);
    expect(node.transport.stats().connections).toBe(0);
  });

  it('is refused when the function tokens fails, and the error is not quoted', async () => {
    const tokens = (token: string) => Promise.reject(new Error(`no session ${token}`));
    const { node, greet } = await visited({ tokens });
    expect(await (await greet('page', TOKEN)).closed).toMatchObject({ reason: 'HANDSHAKE_TOKEN' });
    expect(node.noted('TOKENS_FAILED')).toHaveLength(1);
    expect(JSON.stringify(node.notes)).not.toContain(TOKEN);
  });
});

describe('a client outside a browser', () => {
  it("needs its own token, not another node's", async () => {
    const { node } = await visited();
    const options = { peers: { n1: node.transport.url } };
    for (const client of [await startNode('n2', options), await startNode('n3', { ...options, token: TOKEN })])
      await eventually(() => expect(client.noted('HANDSHAKE_TOKEN')).toHaveLength(1));
    expect(node.noted('CONNECTION_OPEN')).toEqual([]);
    await startNode('page', { ...options, token: () => TOKEN });
    await eventually(() => expect(node.noted('CONNECTION_OPEN')).toHaveLength(1));
  });
});

describe('a change of the object tokens', () => {
  it.each([
    ['another name', TOKEN, 'guest'],
    ['no name', TOKEN, undefined],
    ['too few characters', 'short', 'page'],
  ])('refuses a token with %s', async (_, token, name) => {
    const tokens = { [TOKEN]: 'page' };
    const { greet } = await visited({ tokens });
    Object.assign(tokens, { [token]: name });
    expect(await (await greet('page', token)).closed).toMatchObject({ reason: 'HANDSHAKE_TOKEN' });
  });

  it.each([
    ['renamed', TOKEN],
    ['new', randomUUID()],
  ])('admits a %s token', async (_, token) => {
    const tokens: Record<string, string> = { [TOKEN]: 'page' };
    const { greet } = await visited({ tokens });
    tokens[token] = 'visitor';
    const visitor = await greet('visitor', token);
    await eventually(() => expect(visitor.frames).toHaveLength(2));
  });
});

describe('disconnect', () => {
  it('ends the connection of a visitor, whose deleted token is then refused', async () => {
    const tokens: Record<string, string> = { [TOKEN]: 'page' };
    const { node, greet } = await visited({ tokens });
    const page = await greet('page', TOKEN);
    await eventually(() => expect(page.frames).toHaveLength(2));
    delete tokens[TOKEN];
    node.transport.disconnect('page');
    page.socket.send(batchFrame(numberedEnvelope('page', 'n1', 1)));
    expect(await page.closed).toMatchObject({ reason: 'PEER_DISCONNECTED' });
    expect(await (await greet('page', TOKEN)).closed).toMatchObject({ reason: 'HANDSHAKE_TOKEN' });
    expect(node.received).toEqual([]);
  });

  it('ends a connection whose token is being looked up', async () => {
    const tokens = async () => {
      node.transport.disconnect('page');
      return 'page';
    };
    const { node, greet } = await visited({ tokens });
    const page = await greet('page', TOKEN);
    expect(await page.closed).toMatchObject({ reason: 'PEER_DISCONNECTED' });
    expect(page.frames).toEqual([]);
  });
});

describe('a second client with one token', () => {
  it('is told why it is refused, and connects when the first has left', async () => {
    const { node, greet } = await visited();
    const first = await greet('page', TOKEN);
    await eventually(() => expect(first.frames).toHaveLength(2));
    const second = await startNode('page', { token: TOKEN, peers: { n1: node.transport.url } });
    await eventually(() => expect(second.noted('TOKEN_IN_USE')[0]?.text).toContain('Another tab'));
    first.socket.close(1000);
    expect(await first.closed).toMatchObject({ number: 1000 });
    await untilReceived(second, node, { type: 'Second' });
  });

  it('replaces a first one that does not answer, and loses no message', async () => {
    const { node } = await visited({ heartbeatMs: 100 });
    const first = await rawClient(node.transport.url, { autoPong: false });
    first.socket.send(encodeHello({ node: 'page', cluster: 'test', token: TOKEN }));
    await eventually(() => expect(first.frames).toHaveLength(2));
    const second = await startNode('page', { token: TOKEN, peers: { n1: node.transport.url } });
    second.transport.send(numberedEnvelope('page', 'n1', 1));
    await eventually(() => expect(receivedNumbers(node)).toEqual([1]));
    expect(second.noted('TOKEN_IN_USE')).toEqual([]);
  });
});

describe('the options', () => {
  const tokens = { [TOKEN]: 'page' };
  it.each([
    ['ORIGIN_INVALID', { allowedOrigins: ['*'], tokens }],
    ['ORIGIN_INVALID', { allowedOrigins: ['shop.example'], tokens }],
    ['ORIGIN_INVALID', { allowedOrigins: ['https://shop.example/cart'], tokens }],
    [undefined, { allowedOrigins: ['HTTPS://Shop.example/'], tokens }],
    ['TOKEN_INVALID', { allowedOrigins: [ORIGIN] }],
    ['TOKEN_INVALID', { tokens: { secret: 'page' } }],
    ['NODE_INVALID', { tokens: { [TOKEN]: 'secret+/=' } }],
    ['TOKEN_INVALID', { token: 'secret' }],
  ])('give the error code %s for %o', (code, options) => {
    expect(codeOf(options)).toBe(code);
  });
});
