/** @module-tag slow */
/** @module-tag isolated */

import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { isSynodError, SynodError } from '@synod/protocol';
import { isAddress } from '@synod/protocol/internal/define';
import { damagedText, damagedValue, fuzzRuns, randomlySpliced } from '@synod/test-support/fuzz';
import { createAuthority } from '@synod/test-support/transport/authority';
import {
  afterTest,
  batchFrame,
  numberedEnvelope,
  rawFrame,
  startNode,
  transportRecorder,
  untilReceived,
} from '@synod/test-support/transport/support';
import { sendBytes, wiretap } from '@synod/test-support/transport/wiretap';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decodeFrame, type Frame, type Hello } from '../../src/transport/codec.ts';
import { readSettings } from '../../src/transport/settings.ts';
import { SocketTransport } from '../../src/transport/socket-transport.ts';
import { createVirtualClock } from '../../src/virtual-clock.ts';
import { FakeProvider } from './fake-socket.ts';

const hello = (node: string, more = {}): Hello => ({ kind: 'hello', release: '1.0.0', node, cluster: 'test', ...more });
const from = (node: string): Frame => ({ kind: 'batch', envelopes: [numberedEnvelope(node, 'n1', 1)] });
const GREETINGS = ['n0', 'n1', 'n2'].flatMap((node) => [hello(node), hello(node, { token: node, keep: true })]);
const OTHERS: Frame[] = [
  from('n0'),
  from('n2'),
  { kind: 'welcome' },
  { kind: 'renew' },
  { kind: 'ping', text: '1' },
  { kind: 'pong', text: '0' },
];

const damagedBytes = (bytes: Uint8Array) =>
  randomlySpliced([...bytes], fc.array(fc.nat(255), { maxLength: 5 })).map((list) => Uint8Array.from(list));
const oneOf = (frames: readonly Frame[]) => fc.constantFrom<Uint8Array>(...frames.map((each) => rawFrame(each)));
const damaged: fc.Arbitrary<Uint8Array> = fc.constantFrom<Frame>(...GREETINGS, ...OTHERS).chain((each) =>
  fc.oneof(
    damagedBytes(rawFrame(each)),
    damagedValue(each).map((body) => rawFrame(body)),
  ),
);

/** Decodes a frame. Returns undefined on a `FRAME_*` error, and rethrows any other. */
function read(bytes: Uint8Array): Frame | undefined {
  try {
    return decodeFrame(bytes, 1_024);
  } catch (error) {
    if (isSynodError(error) && error.code.startsWith('FRAME_')) return undefined;
    throw error;
  }
}

describe('frames', () => {
  it('with random damage either fail with a coded error or survive a round trip', () => {
    const property = fc.property(damaged, (bytes) => {
      const decoded = read(bytes);
      if (decoded) expect(read(rawFrame(decoded))).toEqual(decoded);
      if (decoded?.kind === 'batch')
        expect(decoded.envelopes.every((each) => isAddress(each.from) && isAddress(each.to))).toBe(true);
    });
    fc.assert(property, fuzzRuns(3_000));
  });

  it('a million malformed frames leak no memory and do not affect another peer', {
    tags: ['exhaustive'],
  }, async () => {
    setFlagsFromString('--expose-gc');
    const collect = runInNewContext('gc') as () => void;
    const { stackTraceLimit } = Error;
    // Capturing stack traces would take most of the test's time.
    Error.stackTraceLimit = 0;
    afterTest(() => Object.assign(Error, { stackTraceLimit }));
    const malformed = fc
      .sample(damaged, { ...fuzzRuns(1), numRuns: 15_000 })
      .filter((bytes) => !read(bytes))
      .slice(0, 10_000);
    const line = new FakeProvider();
    const transport = new SocketTransport(readSettings({ cluster: 'test', heartbeatMs: 1e9 }), line);
    const { events, received } = transportRecorder();
    await transport.start('n1', { ...events, drop() {}, note() {} });
    afterTest(() => transport.stop());
    const honest = line.connect().feed(rawFrame(hello('n3')));
    const memory: number[] = [];
    for (let round = 1; round <= 100; round++) {
      // Each malformed frame closes its connection, so each needs a new one. Every tenth follows a handshake under a
      // new name.
      for (const [at, bytes] of malformed.entries()) {
        const socket = line.connect();
        if (at % 10 === 0) socket.feed(rawFrame(hello(`p${round}-${at}`)));
        socket.feed(bytes);
        if (at % 100 === 99) await new Promise(setImmediate);
      }
      honest.feed(batchFrame(numberedEnvelope('n3', 'n1', round)));
      if (round !== 10 && round !== 100) continue;
      // Buffers are freed after a collection, and at the latest when the next one begins.
      collect();
      collect();
      const { heapUsed, external } = process.memoryUsage();
      memory.push(heapUsed + external);
    }
    expect(Object.values(transport.stats().refusals).reduce((sum, count) => sum + count)).toBe(1_000_000);
    expect([honest.closedWith, received.length]).toEqual([undefined, 100]);
    expect(Number(memory[1]) - Number(memory[0])).toBeLessThan(3_000_000);
  });
});

describe('handshakes', () => {
  it('deliver messages only from the node whose hello was accepted, for any order of frames', async () => {
    const mostly = (frames: readonly Frame[]) =>
      fc.oneof({ weight: 8, arbitrary: oneOf(frames) }, damaged, oneOf([...GREETINGS, ...OTHERS]));
    const refusalOf = async (_: unknown, { node, token }: Hello) =>
      token === node ? undefined : new SynodError('HANDSHAKE_TOKEN', 'No.');
    let delivered = 0;
    const rest = fc.array(fc.tuple(fc.boolean(), mostly(OTHERS)), { maxLength: 5 });
    const property = fc.asyncProperty(mostly(GREETINGS), rest, async (first, others) => {
      const line = Object.assign(new FakeProvider(), { refusalOf });
      const transport = new SocketTransport(readSettings({ cluster: 'test', clock: createVirtualClock() }), line);
      const { events, received } = transportRecorder();
      await transport.start('n1', events);
      const socket = line.connect().feed(first);
      for (const [waits, bytes] of others) {
        if (waits) await new Promise(setImmediate);
        socket.feed(bytes);
      }
      await transport.stop();
      const greeting = read(first);
      const admitted = greeting?.kind === 'hello' && greeting.token === greeting.node && greeting.node;
      for (const each of received) expect(each.from.split('@')[1]).toBe(admitted);
      expect(socket.closedWith).toMatch(/^(FRAME_|HANDSHAKE_|CONNECTION_RENEWED|NODE_STOPPED)/);
      expect(transport.stats().connections).toBe(0);
      delivered += received.length;
    });
    await fc.assert(property, {
      ...fuzzRuns(2_000),
      examples: [[rawFrame(hello('n2', { token: 'n2' })), [[true, rawFrame(from('n2'))]]]],
    });
    expect(delivered).toBeGreaterThan(0);
  });

  it.each(['certificates', 'a cluster key', 'no trust'])(
    'with random damage do not affect a connected peer, on a port with %s',
    async (kind) => {
      const authority = await createAuthority();
      const optionsOf = async (node: string) => ({
        handshakesPerSecond: Number.POSITIVE_INFINITY,
        heartbeatMs: 60_000,
        trust: { certificates: await authority.issue(node), 'a cluster key': { clusterKey: 'k'.repeat(32) } }[kind],
      });
      const n1 = await startNode('n1', await optionsOf('n1'));
      const tap = await wiretap(n1.transport.port);
      const n2 = await startNode('n2', { ...(await optionsOf('n2')), peers: { n1: tap.url.replace('wss', 'ws') } });
      await untilReceived(n2, n1, { type: 'Before' });
      const inputs = fc.oneof(damagedBytes(tap.heard()), damagedText(tap.heard().toString('latin1', 0, 200)));
      await fc.assert(
        fc.asyncProperty(inputs, async (bytes) => void (await sendBytes(n1.transport.port, bytes))),
        fuzzRuns(100),
      );
      await untilReceived(n2, n1, { type: 'After' });
      expect(n1.transport.stats()).toMatchObject({ connections: 1, reconnects: 0 });
      expect(n1.transport.stats().refusals).not.toEqual({});
    },
  );
});
