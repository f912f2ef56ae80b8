/** @module-tag upgrade */

import * as protocol from '@synod/protocol';
import * as runtime from '@synod/runtime';
import { createSystem, createWebSocketTransport, type LogEntry } from '@synod/runtime';
import { VERSION } from '@synod/terminal/version';
import { importOld, LAST_RELEASE, NEEDS_LAST_BUILD } from '@synod/test-support/old-build';
import { NEEDS_REFUSED_RELEASE, REFUSED_RELEASE, requireRefused } from '@synod/test-support/refused-release';
import { startTransport } from '@synod/test-support/transport/contract';
import { afterTest, eventually, numberedEnvelope, startNode } from '@synod/test-support/transport/support';
import { describe, expect, it } from 'vitest';
import * as xstate from 'xstate';

it('a node says which release it runs', async () => {
  const n1 = await startNode('n1');
  expect(n1.transport.releaseOf?.('n2')).toBeUndefined();
  const n2 = await startNode('n2', { peers: { n1: n1.transport.url } });
  await eventually(() => expect(n1.transport.releaseOf?.('n2')).toBe(VERSION));
  await eventually(() => expect(n2.transport.releaseOf?.('n1')).toBe(VERSION));
});

describe(`a node of ${LAST_RELEASE.version}, on WebSockets,`, NEEDS_LAST_BUILD, () => {
  const TODAY = { protocol, runtime, xstate };

  const loadOld = async (): Promise<typeof TODAY> => ({
    protocol: await importOld(LAST_RELEASE, 'packages/protocol/dist/index.js'),
    runtime: await importOld(LAST_RELEASE, 'runtime/dist/index.js'),
    xstate: await importOld(LAST_RELEASE, 'runtime/node_modules/xstate/dist/xstate.cjs.mjs'),
  });

  /** Starts a node whose actor `echo` answers each request with its value. */
  async function start({ protocol, runtime, xstate }: typeof TODAY, node: string, peers = {}) {
    const transport = runtime.createWebSocketTransport({ cluster: 'test', peers });
    const system = await runtime.createSystem({ node, transport, log: false });
    afterTest(() => system.shutdown());
    const answer = protocol.sendToActor(
      ({ event }) => protocol.senderOf(event),
      ({ event }: { event: xstate.AnyEventObject }) => ({ type: 'Answer', value: event.value, by: node }),
    );
    await system.spawn('echo', xstate.createMachine({ on: { Ask: { actions: answer } } }));
    return { node, system, transport };
  }

  it.for(['old', 'new'])('asks and answers this release if the %s node dials', async (dialler) => {
    const old = await loadOld();
    const listener = await (dialler === 'old' ? start(TODAY, 'new') : start(old, 'old'));
    const caller = await start(dialler === 'old' ? old : TODAY, dialler, { [listener.node]: listener.transport.url });
    const value = new Map([['tea', { cents: 450n, at: new Date(5) }]]);
    for (const [from, to] of [
      [caller, listener],
      [listener, caller],
    ] as const) {
      const answer = await from.system.ask(`echo@${to.node}`, { type: 'Ask', value }, { timeoutMs: 60_000 });
      expect(answer).toMatchObject({ type: 'Answer', value, by: to.node });
      expect(from.transport.releaseOf?.(to.node)).toBe(to.node === 'old' ? LAST_RELEASE.version : VERSION);
    }
  });

  it.for(['old', 'new'])('exchanges a burst of large messages that the %s node begins', async (first) => {
    const old = await start(await loadOld(), 'old');
    const current = await start(TODAY, 'new', { old: old.transport.url });
    const [from, to] = first === 'old' ? [old, current] : [current, old];
    await current.system.ask('echo@old', { type: 'Ask' }, { timeoutMs: 60_000 });
    const value = 'x'.repeat(1_000_000);
    const ask = () => from.system.ask(`echo@${to.node}`, { type: 'Ask', value }, { timeoutMs: 60_000 });
    const answers = await Promise.all(Array.from({ length: 30 }, ask));
    expect(answers.filter((answer) => 'value' in answer && answer.value === value)).toHaveLength(30);
    expect(current.transport.stats().reconnects).toBe(0);
  });
});

describe(`a node of ${REFUSED_RELEASE.version}, on WebSockets,`, NEEDS_REFUSED_RELEASE, () => {
  function oldNode(peers = {}) {
    const old = requireRefused('runtime/src/index.ts');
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
