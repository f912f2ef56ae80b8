/** @module-tag slow */

import { createVirtualClock, createWebSocketTransport } from '@synod/runtime';
import { meteredProxy } from '@synod/test-support/transport/metered-proxy';
import { describe, expect, it } from 'vitest';
import { connectBank, newCounters, outcomeOf, serveBank, systemOn } from './support.ts';

const WAYS = {
  async 'a WebSocket'() {
    const proxy = await meteredProxy((await serveBank(newCounters(), { port: 0 })).url as string);
    return { proxy, target: proxy.url };
  },
  async actors() {
    const options = { cluster: 'test', heartbeatMs: 60_000 };
    const transport = createWebSocketTransport(options);
    await serveBank(newCounters(), { system: await systemOn('n2', transport) });
    const proxy = await meteredProxy(transport.url);
    const system = await systemOn('n1', createWebSocketTransport({ ...options, peers: { n2: proxy.url } }));
    return { proxy, target: { system, node: 'n2' } };
  },
};

/** Sent without a binding, and so at once. */
const AT_ONCE = { semantics: 'at-least-once' } as const;

describe.each(Object.entries(WAYS))('over %s on a slow link', (_, start) => {
  async function held() {
    const { proxy, target } = await start();
    const clock = createVirtualClock();
    const { call } = await connectBank(target, { clock, local: false });
    proxy.hold();
    return { proxy, clock, call };
  }

  it('a call that times out or is cancelled behind large ones never runs', async () => {
    const { proxy, clock, call } = await held();
    const large = [1, 2, 3, 4].map(() => call.echo(new Uint8Array(3_900_000), AT_ONCE));
    const cancel = new AbortController();
    const small = [{ timeoutMs: 100 }, { signal: cancel.signal }].map((options) =>
      outcomeOf(call.deposit(undefined, { ...AT_ONCE, ...options })),
    );
    await proxy.pass(0);
    await clock.advance(100);
    cancel.abort();
    expect(await Promise.all(small)).toEqual(['DEADLINE_EXCEEDED maybe', 'CANCELLED maybe']);
    proxy.release();
    await Promise.all(large);
    expect(await call.deposit()).toBe(1);
  });

  it('a large call is not repeated while it is on its way', async () => {
    const { proxy, clock, call } = await held();
    const echo = call.echo(new Uint8Array(200_000), AT_ONCE);
    for (let second = 0; second < 8; second++) {
      await proxy.pass(20_000);
      await clock.advance(1_000);
    }
    proxy.release();
    await echo;
    await call.deposit();
    expect(proxy.bytes).toBeLessThan(450_000);
  });
});
