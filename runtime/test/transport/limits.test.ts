/** @module-tag slow */

import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import {
  batchFrame,
  eventually,
  numberedEnvelope,
  rawClient,
  rawPeer,
  startNode,
  upTo,
} from '@synod/test-support/transport/support';
import { describe, expect, it } from 'vitest';
import { encodePing } from '../../src/transport/codec.ts';
import { OpeningConnections } from '../../src/transport/opening-connections.ts';
import { createVirtualClock } from '../../src/virtual-clock.ts';

describe('unauthenticated connections', () => {
  it('are limited per second', async () => {
    const clock = createVirtualClock();
    const { transport } = await startNode('n1', { clock, handshakesPerSecond: 2 });
    for (const _ of upTo(5)) await rawClient(transport.url);
    expect(transport.stats().refusals).toEqual({ HANDSHAKE_RATE: 3 });
    await clock.advance(1_000);
    await rawPeer(transport.url, 'n2');
  });

  it('are evicted from the busiest address first, and time out if silent', async () => {
    const clock = createVirtualClock();
    const refused: string[] = [];
    const limits = { clock, handshakeMs: 100, handshakesPerSecond: 3, maxOpeningConnections: 3 };
    const opening = new OpeningConnections(limits, ({ code }, address) => refused.push(`${address} ${code.slice(10)}`));
    const sockets = [...'abbbbc'].map(
      (remoteAddress, remotePort) =>
        Object.assign(new EventEmitter(), { remoteAddress, remotePort, destroy() {} }) as unknown as Socket,
    );
    for (const socket of sockets) opening.enter(socket);
    expect(sockets.slice(0, 2).map((socket) => opening.leave(socket))).toEqual([true, false]);
    await clock.advance(100);
    expect(refused).toEqual(['b BUSY', 'b RATE', 'b BUSY', 'b SILENT', 'c SILENT']);
  });
});

describe('a peer is cut off', () => {
  it('when it sends too much in a second, over however many connections', async () => {
    const clock = createVirtualClock();
    const { transport, received } = await startNode('n1', {
      clock,
      messagesPerSecond: (peer) => (peer === 'n2' ? 3 : 10),
    });
    const send = async (peer: string, messages: number) => {
      const client = await rawPeer(transport.url, peer);
      for (const count of upTo(messages)) client.socket.send(batchFrame(numberedEnvelope(peer, 'n1', count)));
      return client;
    };
    for (const messages of [5, 1]) expect((await (await send('n2', messages)).closed).reason).toBe('PEER_TOO_FAST');
    await send('n3', 10);
    await eventually(() => expect(received).toHaveLength(13));
    await clock.advance(1_000);
    await send('n2', 3);
    await eventually(() => expect(received).toHaveLength(16));
    expect(transport.stats()).toMatchObject({ connections: 2, refusals: { PEER_TOO_FAST: 2 } });
  });

  it('when it keeps sending, but does not read', async () => {
    const clock = createVirtualClock();
    const { transport, received } = await startNode('n1', { clock, heartbeatMs: 1_000, stalledMs: 4_000 });
    const { socket, closed } = await rawPeer(transport.url, 'n2', { autoPong: false });
    for (const count of upTo(5)) {
      socket.send(batchFrame(numberedEnvelope('n2', 'n1', count)));
      await eventually(() => expect(received).toHaveLength(count));
      await clock.advance(1_000);
    }
    expect((await closed).reason).toBe('PEER_TOO_SLOW');
    expect(transport.stats().refusals).toEqual({ PEER_TOO_SLOW: 1 });
  });

  it.each(['pings', 'frames'])('when answers to its %s pile up', async (kind) => {
    const { transport } = await startNode('n1');
    const { socket, closed } = await rawPeer(transport.url, 'n2');
    for (const _ of upTo(3_000)) kind === 'pings' ? socket.ping() : socket.send(encodePing('1'));
    expect((await closed).reason).toBe('PEER_TOO_SLOW');
  });
});
