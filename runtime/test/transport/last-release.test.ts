/** @module-tag upgrade */

import { createSystem, createWebSocketTransport, type LogEntry } from '@synod/runtime';
import { VERSION } from '@synod/terminal/version';
import { importOld, LAST_RELEASE, NEEDS_LAST_BUILD } from '@synod/test-support/old-build';
import { startTransport } from '@synod/test-support/transport/contract';
import { afterTest, eventually, numberedEnvelope, startNode } from '@synod/test-support/transport/support';
import { describe, expect, it } from 'vitest';

it('a node says which release it runs', async () => {
  const n1 = await startNode('n1');
  expect(n1.transport.releaseOf?.('n2')).toBeUndefined();
  const n2 = await startNode('n2', { peers: { n1: n1.transport.url } });
  await eventually(() => expect(n1.transport.releaseOf?.('n2')).toBe(VERSION));
  await eventually(() => expect(n2.transport.releaseOf?.('n1')).toBe(VERSION));
});

describe(`a node of ${LAST_RELEASE.version}, on WebSockets,`, NEEDS_LAST_BUILD, () => {
  async function oldNode(peers = {}) {
    const old = await importOld(LAST_RELEASE, 'runtime/dist/index.js');
    return startTransport('old', old.createWebSocketTransport({ cluster: 'test', peers }));
  }

  async function newNode(peers = {}) {
    const logged: LogEntry[] = [];
    const transport = createWebSocketTransport({ cluster: 'test', peers });
    const system = await createSystem({ node: 'new', transport, log: (entry) => void logged.push(entry) });
    afterTest(() => system.shutdown());
    const refusals = () => logged.filter(({ code }) => code === 'HANDSHAKE_VERSION').map(({ text }) => text);
    return { system, transport, refusals };
  }

  const advice = [expect.stringContaining('stop all nodes of the earlier release')];

  it('is refused, and the log says what to do', async () => {
    const current = await newNode();
    const old = await oldNode({ new: current.transport.url });
    old.transport.send(numberedEnvelope('old', 'new', 1));
    await eventually(() => expect(old.noted('HANDSHAKE_VERSION')).toHaveLength(1));
    expect(current.refusals()).toEqual(advice);
    expect(current.transport.stats()).toMatchObject({ connections: 0, received: 0 });
  });

  it('refuses this release, whose log says what to do', async () => {
    const old = await oldNode();
    const current = await newNode({ old: old.transport.url });
    current.system.send('a@old', { type: 'Count' });
    await eventually(() => expect(current.refusals()).toEqual(advice));
    expect(old.noted('HANDSHAKE_VERSION')).toHaveLength(1);
    expect(old.received).toEqual([]);
  });
});
