import type { Envelope } from '@synod/protocol';
import type { Transport } from '@synod/runtime';
import { expect, it, type TestContext } from 'vitest';
import {
  afterTest,
  envelope,
  eventually,
  numberedEnvelope,
  receivedNumbers,
  transportRecorder,
  upTo,
} from './support.ts';

export type TransportNode = ReturnType<typeof transportRecorder> & {
  readonly name: string;
  readonly transport: Transport;
};
export type StartTransport = (name: string) => Promise<TransportNode>;

/** Starts a transport that records what it reports. It is stopped after the test. */
export async function startTransport(name: string, transport: Transport): Promise<TransportNode> {
  const record = transportRecorder();
  afterTest(() => transport.stop());
  await transport.start(name, record.events);
  return { ...record, name, transport };
}

/**
 * Sends a node's first message until `check` passes.
 * On a busy machine, the short `forgetMs` of the tests can end before the handshake.
 */
async function sendFirst(node: TransportNode, first: Envelope, check: () => void): Promise<void> {
  node.transport.send(first);
  await eventually(() => {
    if (node.drops[0]?.detail.startsWith('PEER_GONE')) {
      node.drops.shift();
      node.transport.send(first);
    }
    check();
  });
}

/**
 * Defines the tests that every transport must pass. `network` creates a network, and returns a function that starts a
 * node on it.
 */
export function testTransportContract(
  network: (context: TestContext) => StartTransport | Promise<StartTransport>,
): void {
  /** Creates two nodes that know each other. */
  async function pair(context: TestContext) {
    const begin = await network(context);
    const n1 = await begin('n1');
    const n2 = await begin('n2');
    await sendFirst(n2, envelope('n2', 'n1', { type: 'Ready' }), () => expect(n1.received).toHaveLength(1));
    n1.received.length = 0;
    return { begin, n1, n2 };
  }

  it('carries plain data both ways, as it was when it was sent', async (context) => {
    const { n1, n2 } = await pair(context);
    const list = [1.5, null];
    const message = { type: 'M', text: 'é\ufeff', bytes: new Uint8Array([1, 2]), none: undefined, list };
    for (const [from, to] of [
      [n1, n2],
      [n2, n1],
    ] as const) {
      const sent = envelope(from.name, to.name, message);
      const copy = structuredClone(sent);
      from.transport.send(sent);
      expect(to.received).toEqual([]);
      list.push(2);
      await eventually(() => expect(to.received).toStrictEqual([copy]));
    }
    expect([...n1.drops, ...n2.drops]).toEqual([]);
  });

  it('delivers messages in the order in which they were sent', async (context) => {
    const { n1, n2 } = await pair(context);
    for (const count of upTo(2_000)) {
      n1.transport.send(numberedEnvelope('n1', 'n2', count));
      n2.transport.send(numberedEnvelope('n2', 'n1', count));
    }
    await eventually(() => expect([n1.received.length, n2.received.length]).toEqual([2_000, 2_000]));
    expect([receivedNumbers(n1), receivedNumbers(n2)]).toEqual([upTo(2_000), upTo(2_000)]);
  });

  it('reports values that it cannot serialise, and delivers the rest', async (context) => {
    const { n1, n2 } = await pair(context);
    n1.transport.send(envelope('n1', 'n2', { type: 'Bad', ...{ at: /now/ } }));
    n1.transport.send(numberedEnvelope('n1', 'n2', 2));
    await eventually(() => expect(receivedNumbers(n2)).toEqual([2]));
    expect(n1.drops).toMatchObject([{ reason: 'not-serialisable', id: 'n1:1' }]);
  });

  it('reports messages for a stopped node as dropped, and reaches the node after its restart', async (context) => {
    const { begin, n1, n2 } = await pair(context);
    await n2.transport.stop();
    n2.transport.send(numberedEnvelope('n2', 'n1', 1));
    expect(n2.drops).toMatchObject([{ reason: 'stopped', id: 'n2:1' }]);
    n1.transport.send(numberedEnvelope('n1', 'n2', 1));
    await eventually(() => expect(n1.drops).toMatchObject([{ reason: 'unreachable', id: 'n1:1' }]));
    const again = await begin('n2');
    await sendFirst(again, numberedEnvelope('n2', 'n1', 2), () => expect(receivedNumbers(n1)).toEqual([2]));
    n1.transport.send(numberedEnvelope('n1', 'n2', 3));
    await eventually(() => expect(receivedNumbers(again)).toEqual([3]));
  });

  it('notices a second node with the same name, and keeps the first', async (context) => {
    const { begin, n1, n2 } = await pair(context);
    const second = await begin('n2').catch((error: Error) => void expect(error.message).toContain('n2'));
    if (second) {
      second.transport.send(numberedEnvelope('n2', 'n1', 1));
      await eventually(() => expect(n1.noted('HANDSHAKE_DUPLICATE')[0]?.text).toContain('n2 is already connected'));
    }
    n1.transport.send(numberedEnvelope('n1', 'n2', 2));
    await eventually(() => expect(receivedNumbers(n2)).toEqual([2]));
  });
}
