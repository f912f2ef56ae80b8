import { createAuthority } from '@synod/test-support/transport/authority';
import { eventually, numberedEnvelope, startNode, untilReceived } from '@synod/test-support/transport/support';
import { describe, expect, it } from 'vitest';
import { isRefusal } from '../../src/transport/endings.ts';
import { identifyNode } from '../../src/transport/identify.ts';

const KEY = 'a key of more than thirty-two characters';
const asker = { node: 'n2', cluster: 'test', handshakeMs: 60_000 };
const refused = (code: string) => expect.objectContaining({ code });

describe('a node that knows only an address', () => {
  it('learns the remote node name and cluster id, and connects with them', async () => {
    const trust = { clusterKey: KEY };
    const n1 = await startNode('n1', { clusterId: 'x7', trust });
    const { node, clusterId } = await identifyNode(n1.transport.url, { ...asker, trust });
    expect({ node, clusterId }).toEqual({ node: 'n1', clusterId: 'x7' });
    expect(n1.transport.stats().connections).toBe(0);
    n1.transport.rotate(trust);
    const n2 = await startNode('n2', { clusterId, trust, peers: { [node]: n1.transport.url } });
    await untilReceived(n2, n1, { type: 'Hi' });
  });

  it('accepts the certificate of any member, and is refused with that of a stranger', async () => {
    const own = await createAuthority();
    const other = await createAuthority();
    const { transport } = await startNode('n1', { clusterId: 'x7', trust: { ...(await own.issue('n1')), ca: own.ca } });
    const ask = async (by: typeof own, name: string) =>
      identifyNode(transport.url, { ...asker, trust: { ...(await by.issue(name)), ca: own.ca } });
    expect(await ask(own, 'n2')).toMatchObject({ node: 'n1' });
    await expect(ask(other, 'n2')).rejects.toEqual(refused('HANDSHAKE_CERTIFICATE'));
    await expect(ask(own, 'n3')).rejects.toEqual(refused('TLS_INVALID'));
  });

  it('gets an error for another cluster, a duplicate name or an unreachable address', async () => {
    const { transport } = await startNode('n1', { clusterId: 'x7' });
    const { url } = transport;
    await expect(identifyNode(url, { ...asker, cluster: 'shop' })).rejects.toEqual(refused('HANDSHAKE_CLUSTER'));
    transport.learn?.('n2', 'ws://127.0.0.1:1');
    const elsewhere = { ...asker, url: 'ws://127.0.0.1:2' };
    await expect(identifyNode(url, elsewhere)).rejects.toEqual(refused('HANDSHAKE_DUPLICATE'));
    expect(await identifyNode(url, { ...asker, url: 'ws://127.0.0.1:1' })).toMatchObject({ node: 'n1' });
    await transport.stop();
    await expect(identifyNode(url, asker)).rejects.toEqual(refused('CONNECT_FAILED'));
  });
});

it('two clusters of one name with different ids exchange nothing', async () => {
  const n2 = await startNode('n2', { clusterId: 'first' });
  const n1 = await startNode('n1', { clusterId: 'second', peers: { n2: n2.transport.url } });
  n1.transport.send(numberedEnvelope('n1', 'n2', 1));
  await eventually(() => expect(n1.noted('HANDSHAKE_CLUSTER')).not.toEqual([]));
  expect(n2.received).toEqual([]);
});

it('a question for the id of a cluster is no refusal, but a node of another cluster is one', async () => {
  const n1 = await startNode('n1', { clusterId: 'first' });
  await identifyNode(n1.transport.url, asker);
  await identifyNode(n1.transport.url, { node: 'n3', cluster: 'shop' }).catch(() => {});
  await eventually(() => expect(n1.noted('HANDSHAKE_CLUSTER').at(-1)?.text).toMatch(/n3 belongs to the cluster shop/));
  expect([n1.noted('HANDSHAKE_CLUSTER').length, isRefusal('HANDSHAKE_CLUSTER')]).toEqual([1, true]);
});
