import { numberedEnvelope } from '@synod/test-support/transport/support';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Backoff, DEFAULT_BACKOFF } from '../../src/transport/backoff.ts';
import { closeCode, errorCodeOfClose } from '../../src/transport/close-codes.ts';
import { refuseHello } from '../../src/transport/handshake.ts';
import { Heartbeat } from '../../src/transport/heartbeat.ts';
import { UnconfirmedFrames } from '../../src/transport/in-flight.ts';
import { type OutgoingEnvelope, SendQueue } from '../../src/transport/send-queue.ts';
import { printable } from '../../src/transport/text.ts';
import { createVirtualClock } from '../../src/virtual-clock.ts';

const item = (count: number, size = 1): OutgoingEnvelope => ({
  envelope: numberedEnvelope('n1', 'n2', count),
  bytes: new Uint8Array(size),
});
const ids = (items: readonly OutgoingEnvelope[]) => items.map(({ envelope }) => envelope.clock.n1);

describe('the back-off', () => {
  const options = { minMs: 100, maxMs: 1_000, factor: 2, jitter: 0, refusedMs: 5_000 };

  it('doubles up to its maximum, and resets after a success', () => {
    const backoff = new Backoff(options, () => 0);
    expect([1, 2, 3, 4, 5, 6].map(() => backoff.next())).toEqual([100, 200, 400, 800, 1_000, 1_000]);
    backoff.reset();
    expect(backoff.next()).toBe(100);
  });

  it('randomises the given fraction of a delay', () => {
    const waits = (random: number) => new Backoff({ ...options, jitter: 0.5 }, () => random).next();
    expect([waits(0), waits(0.5), waits(1)]).toEqual([100, 75, 50]);
  });

  it('waits refusedMs after a refusal, without increasing the normal delay', () => {
    const backoff = new Backoff(options, () => 0);
    expect([backoff.refused(), backoff.refused(), backoff.next()]).toEqual([5_000, 5_000, 100]);
  });

  it.each([{ minMs: 0 }, { maxMs: 1 }, { factor: 0.5 }, { jitter: 2 }, { refusedMs: 0 }])('refuses %o', (wrong) => {
    expect(() => new Backoff({ ...DEFAULT_BACKOFF, ...wrong }, Math.random)).toThrow('backoff');
  });
});

describe('the queue to a peer', () => {
  it('returns the oldest items up to a byte limit, and at least one', () => {
    const queue = new SendQueue({ maxMessages: 10, maxBytes: 1_000 });
    for (const [count, size] of [
      [1, 50],
      [2, 60],
      [3, 40],
      [4, 300],
    ] as const)
      queue.push(item(count, size));
    expect(ids(queue.take(110))).toEqual([1, 2]);
    expect(ids(queue.take(110))).toEqual([3]);
    expect(ids(queue.take(110))).toEqual([4]);
    expect(ids(queue.take(110))).toEqual([]);
  });

  it.each([
    ['messages', { maxMessages: 2, maxBytes: 1_000 }, 10, [1]],
    ['bytes', { maxMessages: 10, maxBytes: 100 }, 60, [1]],
    ['bytes, for a large one', { maxMessages: 10, maxBytes: 100 }, 90, [1, 2]],
    ['bytes, for one that never fits', { maxMessages: 10, maxBytes: 100 }, 101, [1, 2, 3]],
  ])('evicts the oldest items when there are too many %s', (_, limits, size, evicted) => {
    const queue = new SendQueue(limits);
    queue.push(item(1, 10));
    queue.push(item(2, 40));
    expect(ids(queue.push(item(3, size)))).toEqual(evicted);
  });

  it('matches a bounded FIFO model for any sequence of operations', () => {
    const limits = { maxMessages: 5, maxBytes: 40 };
    const actions = fc.array(
      fc.oneof(fc.integer({ min: 1, max: 50 }), fc.record({ take: fc.integer({ min: 0, max: 60 }) })),
    );
    fc.assert(
      fc.property(actions, (list) => {
        const queue = new SendQueue(limits);
        let model: OutgoingEnvelope[] = [];
        list.forEach((action, count) => {
          if (typeof action === 'number') {
            const pushed = item(count, action);
            model.push(pushed);
            const evicted = queue.push(pushed);
            expect(evicted).toEqual(model.slice(0, evicted.length));
            model = model.slice(evicted.length);
          } else {
            const taken = queue.take(action.take);
            expect(taken).toEqual(model.slice(0, taken.length));
            model = model.slice(taken.length);
          }
          expect(queue.length).toBe(model.length);
          expect(queue.bytes).toBe(model.reduce((sum, { bytes }) => sum + bytes.length, 0));
          expect(queue.length <= limits.maxMessages && queue.bytes <= limits.maxBytes).toBe(true);
        });
      }),
    );
  });
});

describe('data in flight', () => {
  function flying() {
    const clock = createVirtualClock();
    const pings: string[] = [];
    const limits = { maxMessages: 10, maxBytes: 100 };
    return { clock, pings, inFlight: new UnconfirmedFrames({ clock, limits, ping: (text) => void pings.push(text) }) };
  }

  it('is confirmed by a matching pong only up to the frame before the ping', () => {
    const { inFlight, pings } = flying();
    inFlight.add([item(1, 10), item(2, 20)]);
    inFlight.ping();
    inFlight.add([item(3, 30)]);
    expect(pings).toEqual(['1']);
    expect(['0', '2', '', '1', '1'].map((text) => inFlight.pong(text))).toEqual([false, false, false, true, false]);
    expect(inFlight.length).toBe(1);
    expect(ids(inFlight.clear())).toEqual([3]);
    expect(inFlight.length).toBe(0);
  });

  it('is confirmed by one ping every 20 ms, until all is confirmed', async () => {
    const { inFlight, pings, clock } = flying();
    for (const count of [1, 2, 3]) inFlight.add([item(count)]);
    await clock.advance(19);
    expect(pings).toEqual([]);
    await clock.advance(1);
    inFlight.add([item(4)]);
    inFlight.pong('3');
    await clock.advance(100);
    expect(pings).toEqual(['3', '4']);
    inFlight.pong('4');
    expect([inFlight.length, clock.pending]).toEqual([0, 0]);
  });

  it.each([
    { what: 'messages', sizes: [1, 1, 1, 1, 1] },
    { what: 'bytes', sizes: [50] },
  ])('triggers a ping at once when it reaches half of the allowed $what', ({ sizes }) => {
    const { inFlight, pings } = flying();
    for (const size of sizes) inFlight.add([item(1, size)]);
    expect(pings).toEqual([String(sizes.length)]);
  });
});

describe('the heartbeat', () => {
  function beating() {
    const clock = createVirtualClock();
    const seen = { beats: 0, deadAt: undefined as number | undefined, received: 0 };
    const heartbeat = new Heartbeat({
      clock,
      intervalMs: 100,
      maxMissed: 2,
      received: () => seen.received,
      beat: () => void seen.beats++,
      dead: () => {
        seen.deadAt = clock.now();
      },
    });
    heartbeat.start();
    return { clock, seen, heartbeat };
  }

  it('declares a peer dead after two silent intervals', async () => {
    const { clock, seen } = beating();
    await clock.advance(1_000);
    expect(seen).toMatchObject({ deadAt: 300, beats: 2 });
    expect(clock.pending).toBe(0);
  });

  it('continues while bytes arrive at least every second interval', async () => {
    const { clock, seen } = beating();
    for (let i = 0; i < 10; i++) {
      seen.received++;
      await clock.advance(200);
    }
    expect(seen.deadAt).toBeUndefined();
  });

  it('declares a probed peer dead if it is silent until the next beat', async () => {
    const { clock, seen, heartbeat } = beating();
    await clock.advance(120);
    heartbeat.probe();
    await clock.advance(80);
    expect(seen.deadAt).toBe(200);
  });

  it('clears a suspected peer that answers', async () => {
    const { clock, seen, heartbeat } = beating();
    await clock.advance(120);
    heartbeat.probe();
    seen.received++;
    await clock.advance(80);
    expect(seen.deadAt).toBeUndefined();
  });

  it('leaves no timer behind', async () => {
    const { clock, heartbeat } = beating();
    heartbeat.stop();
    expect(clock.pending).toBe(0);
  });
});

describe('a hello', () => {
  const here = { self: 'n1', cluster: 'blue', dialled: 'n2', takenAt: undefined };

  it.each([
    ['from the node that was dialled', { node: 'n2', cluster: 'blue' }, undefined],
    ['from another cluster', { node: 'n2', cluster: 'red' }, 'HANDSHAKE_CLUSTER'],
    ['from a node with the own name', { node: 'n1', cluster: 'blue' }, 'HANDSHAKE_OWN_NODE'],
    ['from another node than was dialled', { node: 'n3', cluster: 'blue' }, 'HANDSHAKE_NODE'],
  ])('%s', (_, hello, code) => {
    expect(refuseHello({ kind: 'hello', release: '1.0.0', ...hello }, here)?.code).toBe(code);
  });

  it.each([
    ['where it is known to be', { url: 'ws://a:1/synod' }, undefined],
    ['elsewhere', { url: 'ws://a:2/synod' }, 'HANDSHAKE_DUPLICATE'],
    ['and does not say where', {}, undefined],
  ])("with a member's name is checked against that member's URL, for a node that listens %s", (_, place, code) => {
    const hello = { kind: 'hello', release: '1.0.0', node: 'n3', cluster: 'blue', ...place } as const;
    const knocked = { ...here, dialled: undefined, takenAt: 'ws://a:1/synod' };
    expect(refuseHello(hello, knocked)?.code).toBe(code);
    expect(refuseHello({ ...hello, node: 'n2' }, { ...knocked, dialled: 'n2' })).toBeUndefined();
  });

  it('from any node of the cluster is accepted on an incoming connection', () => {
    expect(
      refuseHello({ kind: 'hello', release: '1.0.0', node: 'n3', cluster: 'blue' }, { ...here, dialled: undefined }),
    ).toBeUndefined();
  });
});

describe('close codes', () => {
  it.each(['HANDSHAKE_CLUSTER', 'FRAME_FORGED', 'NODE_STOPPED'])(
    '%s maps to a distinct close code and back',
    (code) => {
      expect(closeCode(code)).toBeGreaterThanOrEqual(4000);
      expect(errorCodeOfClose(closeCode(code))).toBe(code);
    },
  );

  it('an unknown close code maps to CONNECTION_LOST', () => {
    expect(errorCodeOfClose(4999)).toBe('CONNECTION_LOST');
  });
});

describe('untrusted text', () => {
  it.each([
    ['line\nbreak\r', 'line·break·'],
    ['\u001b[31mred', '·[31mred'],
    ['right\u202eleft', 'right·left'],
    ['Zürich, 東京 → 1', 'Zürich, 東京 → 1'],
    ['x'.repeat(1_000), `${'x'.repeat(200)}…`],
  ])('is sanitised for a log (%#)', (text, fit) => {
    expect(printable(text)).toBe(fit);
  });
});
