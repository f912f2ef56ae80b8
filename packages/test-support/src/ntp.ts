import { createSocket } from 'node:dgram';
import type { AddressInfo } from 'node:net';
import { type ClockOptions, disciplinedClock } from '@synod/ntp';
import { decodePacket, encodePacket, type Packet } from '@synod/ntp/internal';
import { type Clock, createSkewedClock } from '@synod/runtime';
import { onTestFinished } from 'vitest';

/**
 * Returns the wall-clock time at which `performance.now()` was 0. It is sampled from `Date.now()`, which is exact at
 * the start of each millisecond. `timeOrigin` is inaccurate if the process started slowly.
 */
function sampleOrigin(): number {
  let latest = 0;
  let ticks = 0;
  let before = Date.now();
  while (ticks < 10) {
    const now = Date.now();
    latest = Math.max(latest, now - performance.now());
    // A longer step means that the process was paused, and has missed the start of the millisecond.
    if (now === before + 1) ticks++;
    before = now;
  }
  return latest;
}

let origin = sampleOrigin();

/** The computer's time, with fractions of a millisecond. */
export const trueTime = (): number => origin + performance.now();

/** By how much a clock is ahead of the computer's. Uses the fastest of many readings. */
export function clockOffsetOf(clock: { now(): number }): number {
  // The computer's clock may have been set since the last sample.
  origin = sampleOrigin();
  const looks = Array.from({ length: 100 }, () => {
    const before = trueTime();
    const now = clock.now();
    const after = trueTime();
    return { ahead: now - (before + after) / 2, took: after - before };
  });
  return looks.reduce((best, look) => (look.took < best.took ? look : best)).ahead;
}

/** Creates a clock that runs 50 ppm fast and starts `aheadMs` ahead. */
export function fastClock(aheadMs: number): Clock {
  const skewed = createSkewedClock();
  skewed.skew({ rate: 1 + 50e-6 });
  return { ...skewed, wall: () => trueTime() + aheadMs };
}

/** Starts a disciplined clock that polls ten times per second. It is closed after the test. */
export async function startTestClock(options: ClockOptions) {
  const clock = await disciplinedClock({ pollMs: 100, ...options });
  onTestFinished(() => clock.close());
  return clock;
}

/** Starts an NTP server that replies with the packets from `answer`. Returns its address. */
export async function fakeServer(
  answer: (request: Packet) => readonly (Partial<Packet> | Uint8Array)[],
): Promise<string> {
  const socket = createSocket('udp4');
  onTestFinished(() => void socket.close());
  socket.on('message', (bytes, { address, port }) => {
    const request = decodePacket(bytes);
    if (!request) throw new Error('this is no request');
    for (const each of answer(request)) {
      const response = { ...request, mode: 4, stratum: 1, origin: request.transmit, ...each };
      socket.send(each instanceof Uint8Array ? each : encodePacket(response), port, address);
    }
  });
  await new Promise<void>((resolve) => socket.bind(0, '127.0.0.1', resolve));
  return `127.0.0.1:${(socket.address() as AddressInfo).port}`;
}
