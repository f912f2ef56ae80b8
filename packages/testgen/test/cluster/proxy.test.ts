import type { Address, Envelope } from '@synod/protocol';
import { createWebSocketTransport, type WebSocketTransport } from '@synod/runtime';
import { afterEach, describe, expect, it } from 'vitest';
import { ScriptingProxy, TEST_CLUSTER_NAME } from '../../src/cluster/proxy.ts';

interface End {
  readonly transport: WebSocketTransport;
  /** Resolves with the ids of the first `count` received messages. */
  received(count: number): Promise<readonly string[]>;
}

const open: (() => Promise<void>)[] = [];
afterEach(async () => {
  await Promise.all(open.splice(0).map((close) => close()));
});

const envelope = (from: string, to: string, number: number): Envelope => ({
  id: `${from}:${number}`,
  from: `actor@${from}` as Address,
  to: `actor@${to}` as Address,
  message: { type: 'Hello', number } as Envelope['message'],
  clock: { [from]: number },
});

async function proxied(deadlineMs = 4_000): Promise<ScriptingProxy> {
  const proxy = new ScriptingProxy(deadlineMs);
  await proxy.start(['a', 'b'], []);
  open.push(() => proxy.stop());
  return proxy;
}

async function end(proxy: ScriptingProxy, name: string): Promise<End> {
  const transport = createWebSocketTransport({ cluster: TEST_CLUSTER_NAME, peers: (peer) => proxy.urlFor(name, peer) });
  const ids: string[] = [];
  let look = () => {};
  await transport.start(name, {
    receive: ({ id }) => {
      ids.push(id);
      look();
    },
    drop: () => {},
    note: () => {},
  });
  open.push(() => transport.stop());
  proxy.reach(name, transport.url);
  return {
    transport,
    received: (count) =>
      new Promise((resolve) => {
        look = () => ids.length >= count && resolve([...ids]);
        look();
      }),
  };
}

describe('the scripting proxy', () => {
  it('holds messages and releases them in any order', async () => {
    const proxy = await proxied();
    const a = await end(proxy, 'a');
    const b = await end(proxy, 'b');
    for (const number of [1, 2, 3]) a.transport.send(envelope('a', 'b', number));
    await proxy.arrival('a:3');
    proxy.release('a:3');
    proxy.release('a:1');
    expect(await b.received(2)).toEqual(['a:3', 'a:1']);
  });

  it('separates messages that arrived in one frame', async () => {
    const proxy = await proxied();
    const a = await end(proxy, 'a');
    const b = await end(proxy, 'b');
    a.transport.send(envelope('a', 'b', 1));
    await proxy.arrival('a:1');
    const frames = a.transport.stats().framesSent;
    for (const number of [2, 3, 4]) a.transport.send(envelope('a', 'b', number));
    await proxy.arrival('a:4');
    expect(a.transport.stats().framesSent).toBe(frames + 1);
    proxy.release('a:3');
    expect(await b.received(1)).toEqual(['a:3']);
  });

  it('can release a message twice', async () => {
    const proxy = await proxied();
    const a = await end(proxy, 'a');
    const b = await end(proxy, 'b');
    a.transport.send(envelope('a', 'b', 1));
    await proxy.arrival('a:1');
    proxy.release('a:1');
    proxy.release('a:1');
    expect(await b.received(2)).toEqual(['a:1', 'a:1']);
  });

  it('delivers a message after its sender has stopped', async () => {
    const proxy = await proxied();
    const a = await end(proxy, 'a');
    const b = await end(proxy, 'b');
    a.transport.send(envelope('a', 'b', 1));
    await proxy.arrival('a:1');
    await a.transport.stop();
    proxy.release('a:1');
    expect(await b.received(1)).toEqual(['a:1']);
  });

  it('reaches a node that restarted on another port', async () => {
    const proxy = await proxied();
    const a = await end(proxy, 'a');
    const first = await end(proxy, 'b');
    a.transport.send(envelope('a', 'b', 1));
    await proxy.arrival('a:1');
    proxy.release('a:1');
    await first.received(1);
    await first.transport.stop();
    const second = await end(proxy, 'b');
    proxy.release('a:1');
    expect(await second.received(1)).toEqual(['a:1']);
  });

  it('times out if a message does not arrive', async () => {
    const proxy = await proxied(20);
    await expect(proxy.arrival('a:1')).rejects.toMatchObject({ code: 'CLUSTER_TEST_TIMEOUT' });
  });
});
