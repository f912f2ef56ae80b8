/** @module-tag slow */

import { createMemoryStorage, createSystem } from '@synod/runtime';
import { startNatsServer } from '@synod/test-support/nats-server';
import { testTransportContract } from '@synod/test-support/transport/contract';
import { describe, expect, it } from 'vitest';
import { setup } from 'xstate';
import { createNatsTransport } from '../src/index.ts';
import {
  afterTest,
  deliver,
  envelope,
  eventually,
  natsNode,
  numberedEnvelope,
  plainClient,
  receivedNumbers,
  transportRecorder,
} from './support/nodes.ts';

describe('a transport over NATS', () => {
  testTransportContract(async (context) => {
    const { url } = await startNatsServer(context);
    return (name) => natsNode(name, url, { forgetMs: 300 });
  });

  it('connects actor systems whose names have dots', async (context) => {
    const { url: servers } = await startNatsServer(context);
    const system = async (node: string) => {
      const created = await createSystem({
        node,
        transport: createNatsTransport({ cluster: 'a.b', servers }),
        log: false,
      });
      afterTest(() => created.shutdown());
      return created;
    };
    const one = await system('n.1');
    const two = await system('n.2');
    const lamp = setup({}).createMachine({ initial: 'off', states: { off: { on: { Press: 'on' } }, on: {} } });
    const actor = await two.spawn('lamp', lamp);
    one.send('lamp@n.2', { type: 'Press' });
    await eventually(() => expect(actor.getSnapshot().value).toBe('on'));
  });

  it('queues a message until its receiver starts, and does not deliver it to another cluster', async (context) => {
    const { url } = await startNatsServer(context);
    const n1 = await natsNode('n1', url, { handshakeMs: 60_000 });
    const foreign = await natsNode('n2', url, { cluster: 'other' });
    n1.transport.send(numberedEnvelope('n1', 'n2', 1));
    const n2 = await natsNode('n2', url);
    await eventually(() => expect(receivedNumbers(n2)).toEqual([1]));
    expect(foreign.received).toEqual([]);
  });

  it('carries messages larger than max_payload, up to maxFrameBytes', async (context) => {
    const { url } = await startNatsServer(context, { config: 'max_payload: 1024' });
    const limit = { maxFrameBytes: 8_000 };
    const n1 = await natsNode('n1', url, limit);
    const n2 = await natsNode('n2', url, limit);
    const large = (size: number) =>
      envelope('n1', 'n2', { type: 'Large', ...{ bytes: Uint8Array.from({ length: size }, (_, at) => at % 251) } });
    n1.transport.send(large(7_800));
    n1.transport.send(large(8_100));
    await deliver(n1, n2, 2);
    expect(n2.received).toStrictEqual([large(7_800), numberedEnvelope('n1', 'n2', 2)]);
    expect(n1.drops).toMatchObject([{ reason: 'too-large' }]);
  });

  it('delivers queued messages after the server has restarted', async (context) => {
    const server = await startNatsServer(context);
    const n1 = await natsNode('n1', server.url);
    const n2 = await natsNode('n2', server.url);
    await deliver(n1, n2, 1);
    await server.stop();
    await eventually(() => expect(n1.noted('NATS_UNREACHABLE')).toHaveLength(1));
    n1.transport.send(numberedEnvelope('n1', 'n2', 2));
    await server.start();
    await deliver(n1, n2, 3);
    await deliver(n2, n1, 4);
    expect(receivedNumbers(n2)).toEqual([1, 2, 3]);
    expect(n1.noted('NATS_RECONNECTED')).toHaveLength(1);
  });

  it('can be stopped while it starts, or while the server is down', async (context) => {
    const server = await startNatsServer(context);
    const early = createNatsTransport({ cluster: 'test', servers: server.url });
    await Promise.all([early.start('n1', transportRecorder().events), early.stop()]);
    const n1 = await natsNode('n1', server.url);
    await server.stop();
    await eventually(() => expect(n1.noted('NATS_UNREACHABLE')).toHaveLength(1));
    n1.transport.send(numberedEnvelope('n1', 'n2', 1));
    await n1.transport.stop();
    expect(n1.drops).toMatchObject([{ reason: 'stopped', id: 'n1:1' }]);
    await expect(natsNode('n1', server.url)).rejects.toMatchObject({ code: 'NATS_UNREACHABLE' });
  });
});

describe('two nodes with one name', () => {
  it('cannot start concurrently: one fails with NODE_TAKEN', async (context) => {
    const { url } = await startNatsServer(context);
    const results = await Promise.allSettled([natsNode('n1', url), natsNode('n1', url)]);
    expect(results.filter(({ status }) => status === 'rejected')).toMatchObject([{ reason: { code: 'NODE_TAKEN' } }]);
  });

  it('a copy of a storage stays out when the name is free again, but another storage does not', async (context) => {
    const { url } = await startNatsServer(context);
    const disk = createMemoryStorage();
    const copy = createMemoryStorage();
    const empty = createMemoryStorage();
    const start = (storage = createMemoryStorage()) =>
      createSystem({ node: 'n1', storage, transport: createNatsTransport({ cluster: 'test', servers: url }) });
    const original = await start(disk);
    context.onTestFinished(() => original.shutdown());
    await copy.open('n1');
    await copy.write('system', [{ field: 'lineage', kind: 'value', value: (await disk.recover('system'))?.lineage }]);
    await copy.close();
    await expect(start(copy)).rejects.toMatchObject({ code: 'NODE_COPY_REFUSED' });
    await expect(start(empty)).rejects.toMatchObject({ code: 'NODE_TAKEN' });
    await expect(start(empty)).rejects.toMatchObject({ code: 'NODE_TAKEN' });
    await original.shutdown();
    await expect(start(copy)).rejects.toMatchObject({ code: 'NODE_COPY_REFUSED' });
    const successor = await start(empty);
    context.onTestFinished(() => successor.shutdown());
    await expect(start(disk)).rejects.toMatchObject({ code: 'NODE_TAKEN' });
    await successor.shutdown();
    await (await start(disk)).shutdown();
  });

  it('the reconnecting one stops with NODE_TAKEN if the other took its name during an outage', {
    tags: 'exhaustive',
  }, async (context) => {
    const users = (...names: string[]) =>
      `authorization { users: [${names.map((name) => `{ user: ${name}, password: secret }`)}] }`;
    const server = await startNatsServer(context, { config: users('old') });
    const old = await natsNode('n1', server.url, { user: 'old', password: 'secret' });
    await server.stop();
    await server.start(users('new'));
    await eventually(() => expect(old.noted('NATS_REFUSED')).toHaveLength(1));
    const login = { user: 'new', password: 'secret' };
    const n1 = await natsNode('n1', server.url, login);
    const n2 = await natsNode('n2', server.url, login);
    server.reload(users('old', 'new'));
    await eventually(() => expect(old.noted('NODE_TAKEN')).toHaveLength(1));
    old.transport.send(numberedEnvelope('n1', 'n2', 1));
    expect(old.drops).toMatchObject([{ reason: 'unreachable', detail: expect.stringMatching(/^NODE_TAKEN/) }]);
    await deliver(n2, n1, 2);
  });

  it('are not falsely detected when another client subscribes to all subjects', {
    tags: 'exhaustive',
  }, async (context) => {
    const { url } = await startNatsServer(context);
    const listener = await plainClient(url);
    const all = listener.subscribe('synod.>');
    await listener.flush();
    const [n1, n2] = await Promise.all([natsNode('n1', url), natsNode('n2', url)]);
    await deliver(n1, n2, 1);
    expect(all.getReceived()).toBeGreaterThan(0);
  });
});
