/** @module-tag slow */

import { readFileSync } from 'node:fs';
import { packValue } from '@synod/runtime/internal/wire';
import { encodeHello } from '@synod/test-support/internals';
import { startNatsServer } from '@synod/test-support/nats-server';
import { describe, expect, it, type TestContext } from 'vitest';
import { decodeNatsPayload } from '../src/transport/payloads.ts';
import { batchFrame, deliver, eventually, natsNode, numberedEnvelope, plainClient } from './support/nodes.ts';

/** The user of the reference, once for each node. */
const PAGE = readFileSync(new URL('../../docs/reference/runtime.md', import.meta.url), 'utf8');
const USER = (/\{ user: n1,.*?\} \}/s.exec(PAGE)?.[0] ?? '').replace('$N1_PASSWORD', 'secret');
const config = `authorization { users: [\n${['n1', 'n2', 'n3'].map((node) => USER.replaceAll('n1', node)).join('\n')}\n] }`;

const as = (user: string) => ({ cluster: 'shop', user, password: 'secret' });

/** Two nodes, and a client with the rights of n3 that has dialled n1. */
async function cluster(context: TestContext) {
  const { url } = await startNatsServer(context, { config });
  const n1 = await natsNode('n1', url, as('n1'));
  const n2 = await natsNode('n2', url, as('n2'));
  const client = await plainClient(url, { user: 'n3', pass: 'secret' });
  const answers = client.subscribe('synod.shop.*.n3')[Symbol.asyncIterator]();
  const post = (body: object) => client.publish('synod.shop.n3.n1', packValue({ life: 'a', link: 'b', ...body }));
  post({ kind: 'dial' });
  const { life: to } = decodeNatsPayload((await answers.next()).value.data);
  let next = 0;
  const send = (bytes: Uint8Array, more = {}) =>
    post({ kind: 'part', to, sequence: next++, bytes, isLast: true, ...more });
  const greet = (node: string) => send(encodeHello({ node, cluster: 'shop' }));
  return { url, n1, n2, client, send, greet };
}

describe('with the permissions of the reference', () => {
  it('a user can neither start as another node, nor publish or read in its name', async (context) => {
    const { url, n1, n2, client } = await cluster(context);
    await expect(natsNode('n4', url, as('n3'))).rejects.toMatchObject({
      code: 'NATS_PERMISSION',
      message: expect.stringContaining('subscribe to synod.shop.*.n4'),
    });
    const statuses = client.status()[Symbol.asyncIterator]();
    client.publish('synod.shop.n2.n1', 'forged');
    expect((await statuses.next()).value).toMatchObject({ error: { operation: 'publish' } });
    await deliver(n2, n1, 1);
    expect(n1.drops).toEqual([]);
  });

  it('a node refuses a hello whose node name differs from the sender in the NATS subject', async (context) => {
    const { n1, n2, greet } = await cluster(context);
    greet('n2');
    await eventually(() => expect(n1.noted('HANDSHAKE_NAME')).toHaveLength(1));
    await deliver(n2, n1, 1);
  });

  it('a node refuses a message whose sender is not the one of the subject', async (context) => {
    const { n1, send, greet } = await cluster(context);
    greet('n3');
    send(batchFrame(numberedEnvelope('n3', 'n1', 1)));
    send(batchFrame(numberedEnvelope('n2', 'n1', 2)));
    await eventually(() => expect(n1.drops).toMatchObject([{ detail: expect.stringMatching(/^FRAME_FORGED/) }]));
    expect(n1.received).toEqual([numberedEnvelope('n3', 'n1', 1)]);
  });
});

describe('a node', () => {
  it('drops unreadable messages, and continues', async (context) => {
    const { n1, n2, client, send } = await cluster(context);
    for (const payload of ['', 'text', Uint8Array.of(0xd4, 0, 0), packValue({ kind: 'here', life: 7 })])
      client.publish('synod.shop.n3.n1', payload);
    send(Uint8Array.of(4, 0xc1));
    const drop = { reason: 'invalid-frame', detail: expect.stringMatching(/^FRAME_MALFORMED/) };
    await eventually(() => expect(n1.drops).toMatchObject(Array(5).fill(drop)));
    await deliver(n2, n1, 1);
  });

  it('refuses parts beyond maxFrameBytes', { tags: 'exhaustive' }, async (context) => {
    const { n1, send, greet } = await cluster(context);
    greet('n3');
    for (let part = 0; part < 5; part++) send(new Uint8Array(1_000_000), { isLast: false });
    await eventually(() => expect(n1.drops).toMatchObject([{ detail: expect.stringMatching(/^FRAME_TOO_LARGE/) }]));
  });

  it('reconnects at once to a peer that restarts after a crash', async (context) => {
    const { url, n1, client, greet } = await cluster(context);
    greet('n3');
    await eventually(() => expect(n1.noted('CONNECTION_OPEN')).toHaveLength(1));
    await client.close();
    await deliver(await natsNode('n3', url, as('n3')), n1, 1);
    expect(n1.noted('HANDSHAKE_DUPLICATE')).toEqual([]);
  });

  it('closes a connection after a gap in its sequence numbers', async (context) => {
    const { n1, send, greet } = await cluster(context);
    greet('n3');
    send(batchFrame(numberedEnvelope('n3', 'n1', 2)), { sequence: 2 });
    await eventually(() => expect(n1.noted('CONNECTION_LOST')[0]?.text).toContain('NATS lost a message'));
    expect(n1.received).toEqual([]);
  });
});
