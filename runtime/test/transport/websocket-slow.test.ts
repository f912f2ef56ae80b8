/** @module-tag slow */

import type { Message } from '@synod/protocol';
import { startTransport } from '@synod/test-support/transport/contract';
import { meteredProxy } from '@synod/test-support/transport/metered-proxy';
import { envelope, eventually, startNode, upTo } from '@synod/test-support/transport/support';
import { expect, it, vi } from 'vitest';
import { WebSocket as NodeWebSocket } from 'ws';
import { PageTransport } from '../../src/transport/page.ts';
import { ConnectionRenewal } from '../../src/transport/renewal.ts';
import { createVirtualClock } from '../../src/virtual-clock.ts';

/** Takes 16 seconds at 1 Mbit/s. */
const LARGE = { type: 'Put', text: '0123456789'.repeat(200_000) } as Message;

/** Starts n1 behind a link of 1 Mbit/s, with real sockets and virtual time. */
async function slowNode(more: Parameters<typeof startNode>[1] = {}) {
  const options = { cluster: 'test', clock: createVirtualClock(), heartbeatMs: 1_000 };
  const n1 = await startNode('n1', { ...options, ...more });
  const proxy = await meteredProxy(n1.transport.url);
  async function run(send: () => void, isDone: () => boolean) {
    await eventually(() => expect(n1.transport.stats().connections).toBe(1));
    await proxy.pass(0);
    proxy.hold();
    send();
    while (!isDone() && options.clock.now() < 40_000) {
      // The kernel may deliver late. Virtual time waits for it, or the link would seem dead.
      const { bytes } = proxy;
      const deadline = Date.now() + 1_000;
      do await proxy.pass(25_000);
      while (proxy.bytes === bytes && !isDone() && Date.now() < deadline);
      await options.clock.advance(200);
    }
    proxy.release();
    await proxy.pass(0);
    expect([isDone(), n1.drops]).toEqual([true, []]);
    expect(options.clock.now()).toBeGreaterThan(15_000);
  }
  return { n1, options, url: proxy.url, run };
}

it.each([
  ['a page', 'from'],
  ['a page', 'to'],
  ['a node', 'from'],
  ['a node', 'to'],
])('%s keeps its connection while a large message travels %s it', async (kind, direction) => {
  const { n1, options, url, run } = await slowNode();
  const dialling = { ...options, peers: { n1: url } };
  const n0 =
    kind === 'a page'
      ? await startTransport('n0', new PageTransport(dialling, NodeWebSocket as unknown as typeof WebSocket))
      : await startNode('n0', dialling);
  const [from, to] = direction === 'from' ? [n0, n1] : [n1, n0];
  await run(
    () => from.transport.send(envelope(from.name, to.name, LARGE)),
    () => to.received.length > 0,
  );
  expect([to.received[0]?.message, n0.drops]).toEqual([LARGE, []]);
});

it('a rotation waits for a large message', async () => {
  const trust = { clusterKey: Buffer.from(upTo(32)).toString('base64') };
  const { n1, options, url, run } = await slowNode({ trust });
  const n0 = await startNode('n0', { ...options, trust, peers: { n1: url.replace('ws:', 'wss:') } });
  options.clock.setTimer(() => n1.transport.rotate(trust), 1_000);
  await run(
    () => n0.transport.send(envelope('n0', 'n1', LARGE)),
    () => n1.received.length > 0,
  );
  expect([n0.drops, n1.noted('CONNECTION_RENEWED').length]).toEqual([[], 1]);
});

it('a peer cannot delay a renewal for longer than its limit', async () => {
  const clock = createVirtualClock();
  const close = vi.fn();
  const renewal = new ConnectionRenewal({
    clock,
    patienceMs: 5,
    longestMs: 60,
    isSettled: () => true,
    ask() {},
    close,
  });
  renewal.begin();
  for (const _ of upTo(60)) {
    expect(close).not.toHaveBeenCalled();
    renewal.extend();
    await clock.advance(1);
  }
  expect(close).toHaveBeenCalledOnce();
});
