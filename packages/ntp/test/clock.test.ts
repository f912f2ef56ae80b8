/** @module-tag slow */

import { createSocket } from 'node:dgram';
import { clockOffsetOf, fakeServer, fastClock, startTestClock, trueTime } from '@synod/test-support/ntp';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type ClockOptions, disciplinedClock } from '../src/index.ts';
import { decodePacket, encodePacket, type Packet } from '../src/packet.ts';
import { refidOfCode, refidOfServer } from '../src/refid.ts';
import { toTimestamp } from '../src/timestamp.ts';

const at = ({ host, port }: { host: string; port: number } = { host: '', port: 0 }) => `${host}:${port}`;

/** The fields of a valid response. */
const right = (aheadMs = 0) => {
  const now = toTimestamp(trueTime() + aheadMs);
  return { receive: now, transmit: now, precision: -20 };
};

const refused = (options: ClockOptions) => disciplinedClock({ timeoutMs: 3_000, pollMs: 100, ...options });

describe('a clock', () => {
  it('synchronises with a server, and serves that time at the next stratum', async () => {
    const first = await startTestClock({ serve: { port: 0 }, clock: fastClock(5_000) });
    const second = await startTestClock({ servers: [at(first.address)], serve: { port: 0 } });
    const steps: number[] = [];
    const third = await startTestClock({ servers: [at(second.address)], onStep: (offset) => steps.push(offset) });
    expect(Math.abs(clockOffsetOf(third) - clockOffsetOf(first))).toBeLessThan(third.errorMs);
    expect(clockOffsetOf(third)).toBeCloseTo(5_000, -2);
    expect(steps).toEqual([expect.closeTo(5_000, -2)]);
    expect([second, third].map(({ servers }) => servers[0]?.stratum)).toEqual([10, 11]);
  });

  it('follows the servers that agree', async () => {
    const [wrong, ...others] = await Promise.all(
      [5_000, 0, 0].map((ahead) => startTestClock({ serve: { port: 0 }, clock: fastClock(ahead) })),
    );
    const clock = await startTestClock({ servers: [wrong, ...others].map((each) => at(each?.address)) });
    expect(Math.abs(clockOffsetOf(clock))).toBeLessThan(clock.errorMs);
  });

  it('still tells the time after it is closed', async () => {
    const clock = await startTestClock({ serve: { port: 0 } });
    await Promise.all([clock.close(), clock.close()]);
    expect(Math.abs(clockOffsetOf(clock))).toBeLessThan(100);
  });

  it('accepts only valid responses to its requests', async () => {
    const late = toTimestamp(trueTime() + 60_000);
    const forged = { receive: late, transmit: late };
    const server = await fakeServer((request) => [
      { ...forged, origin: request.transmit + 1n },
      { ...forged, origin: 0n },
      { ...forged, mode: 3 },
      { ...forged, version: 5 },
      { receive: 0n, transmit: 0n },
      encodePacket({ ...request, ...forged, mode: 4, stratum: 1, origin: request.transmit }).slice(1),
      right(),
      { ...forged },
    ]);
    const clock = await startTestClock({ servers: [server] });
    expect(Math.abs(clockOffsetOf(clock))).toBeLessThan(clock.errorMs);
  });

  it("counts the precision of the server's clock in its error", async () => {
    const clock = await startTestClock({ servers: [await fakeServer(() => [{ ...right(), precision: -2 }])] });
    expect(clock.errorMs).toBeGreaterThan(250);
  });

  it('does not follow a server that gets its time from this clock', async () => {
    let refid = 0;
    const server = await fakeServer(() => [right()]);
    const loop = await fakeServer(() => [{ ...right(), stratum: 2, refid }]);
    const clock = await startTestClock({ servers: [server, loop], serve: { port: 0 } });
    refid = refidOfServer('127.0.0.1', clock.address?.port ?? 0);
    await expect.poll(() => clock.servers[1]?.problem).toBe('has its time from this clock');
  });
});

describe('a clock that is not set says why', () => {
  it('for each server', async () => {
    const future = toTimestamp(trueTime() + 3_600_000);
    const answers: readonly (readonly [string, Partial<Packet>?])[] = [
      ['refuses to answer (DENY)', { leap: 3, stratum: 0, refid: refidOfCode('DENY') }],
      ['wants fewer requests (RATE)', { leap: 3, stratum: 0, refid: refidOfCode('RATE') }],
      ['does not know the time (INIT)', { leap: 3, stratum: 5 }],
      ['does not know the time', { stratum: 16 }],
      ['does not answer'],
      ['sends invalid packets (a timestamp is zero)', { transmit: 0n }],
      ['sends invalid packets (a timestamp is zero)', { receive: 0n }],
      ['sends invalid packets (the transmit time repeats)', right()],
      ['sends invalid packets (the receive time is after the transmit time)', { receive: future }],
      ['sends invalid packets (the reference time is after the transmit time)', { reference: future }],
      ['sends invalid packets (the root distance is 16 s or more)', { rootDelay: 16_000, rootDispersion: 8_000 }],
      ['refuses to answer (RSTR)', { stratum: 0, refid: refidOfCode('RSTR'), receive: 0n, transmit: 0n }],
    ];
    const problems: string[] = [];
    const servers: string[] = [];
    for (const [problem, answer] of answers) {
      const server = await fakeServer(() => (answer ? [{ ...right(), ...answer }] : []));
      servers.push(server);
      problems.push(`${server} ${problem}`);
    }
    await expect(refused({ servers })).rejects.toMatchObject({
      code: 'NTP_NO_TIME',
      message: expect.stringContaining(`: ${problems.join('; ')}. Check`),
    });
  });

  it("when a server's address is unusable", async () => {
    // A broadcast address of this computer.
    await expect(refused({ servers: ['127.255.255.255:9'] })).rejects.toThrow('127.255.255.255:9 does not answer');
  });

  it('when too few servers agree', async () => {
    const servers = [await fakeServer(() => [right()]), await fakeServer(() => [right(60_000)])];
    await expect(refused({ servers, minServers: 2 })).rejects.toThrow('too few servers agree');
  });

  it.each<[string, object]>([
    ['list the servers', {}],
    ['"a b" is no server', { servers: ['a b'] }],
    ['"127.0.0.1:0" is no server', { servers: ['127.0.0.1:0'] }],
    ['"http://127.0.0.1" is no server', { servers: ['http://127.0.0.1'] }],
    ['minServers', { servers: ['127.0.0.1:9'], minServers: 2 }],
    ['pollMs', { servers: ['127.0.0.1:9'], pollMs: 1 }],
    ['serve.port', { serve: { port: 70_000 } }],
  ])('when its options are invalid: %s', async (what, options) => {
    await expect(disciplinedClock(options)).rejects.toMatchObject({
      code: 'NTP_OPTIONS_INVALID',
      message: expect.stringContaining(what),
    });
  });

  it('when its port is in use', async () => {
    const { address } = await startTestClock({ serve: { port: 0 } });
    await expect(disciplinedClock({ serve: { port: address?.port ?? 0 } })).rejects.toMatchObject({
      code: 'PORT_IN_USE',
    });
  });
});

it('a server answers valid requests, and ignores other packets', async () => {
  const { address } = await startTestClock({ serve: { port: 0 } });
  const socket = createSocket('udp4');
  onTestFinished(() => void socket.close());
  const answers: (Packet | undefined)[] = [];
  socket.on('message', (bytes) => answers.push(decodePacket(bytes)));
  const request = new Uint8Array(48);
  request.set([0x1b, 0, 7]);
  request.set([1, 2, 3, 4, 5, 6, 7, 8], 40);
  for (const each of [request.slice(1), new Uint8Array(48), Uint8Array.from([0x24, ...request.slice(1)]), request])
    socket.send(each, address?.port ?? 0, '127.0.0.1');
  await expect.poll(() => answers).not.toEqual([]);
  expect(answers).toEqual([
    expect.objectContaining({ version: 3, mode: 4, stratum: 10, poll: 7, origin: 0x0102030405060708n }),
  ]);
});
