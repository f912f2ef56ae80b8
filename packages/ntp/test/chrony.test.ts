import { spawn, spawnSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { clockOffsetOf, fastClock, startTestClock } from '@synod/test-support/ntp';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

const lack = !process.env.CI && spawnSync('chronyd', ['--version']).error && 'there is no chronyd';

/** Starts chronyd in a folder of its own, which it returns. With `-x`, it leaves the computer's clock alone. */
async function chronyd(...lines: readonly string[]): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'synod-chrony-'));
  const file = join(folder, 'chrony.conf');
  const own = [`pidfile ${folder}/pid`, `logdir ${folder}`, 'bindcmdaddress /', 'cmdport 0'];
  await writeFile(file, `${[...own, ...lines].join('\n')}\n`);
  const child = spawn('chronyd', ['-x', '-d', '-U', '-u', userInfo().username, '-f', file], { stdio: 'ignore' });
  const ended = once(child, 'exit');
  onTestFinished(async () => {
    child.kill();
    await ended;
    await rm(folder, { recursive: true });
  });
  return folder;
}

async function freePort(): Promise<number> {
  const socket = createSocket('udp4');
  await new Promise<void>((resolve) => socket.bind(0, '127.0.0.1', resolve));
  const { port } = socket.address();
  await new Promise<void>((resolve) => socket.close(resolve));
  return port;
}

/**
 * An offset is wrong by half of the delay at most, and by the clock's drift since the sample.
 * On a busy computer, an answer that was fast enough may take a while to come.
 */
const DELAY_MS = 1;
const WITHIN = { timeout: 60_000, interval: 20 };

describe.skipIf(lack)(
  `beside chrony${lack ? ` (skipped: ${lack})` : ''}, a clock that is 300 ms ahead and 50 ppm fast`,
  () => {
    it('synchronises with chronyd to within 1 ms', async () => {
      const port = await freePort();
      await chronyd(`port ${port}`, 'bindaddress 127.0.0.1', 'allow 127.0.0.1', 'local stratum 8');
      const steps: number[] = [];
      const clock = await startTestClock({
        ...{ servers: [`127.0.0.1:${port}`], clock: fastClock(300) },
        onStep: (offset) => steps.push(offset),
      });
      expect(steps).toEqual([expect.closeTo(-300, -2)]);
      const error = await vi.waitUntil(() => {
        const [{ delayMs = 9, offsetMs = 0 } = {}] = clock.servers;
        return delayMs < DELAY_MS && { ms: clockOffsetOf(clock) + offsetMs };
      }, WITHIN);
      expect(Math.abs(error.ms)).toBeLessThan(1);
    });

    it('serves a time that chronyd measures to within 1 ms', async () => {
      const clock = await startTestClock({ serve: { port: 0 }, clock: fastClock(300) });
      const folder = await chronyd(
        `server 127.0.0.1 port ${clock.address?.port} minpoll -3 maxpoll -3 iburst noselect`,
        ...['port 0', 'log measurements'],
      );
      const offset = await vi.waitUntil(async () => {
        const log = await readFile(join(folder, 'measurements.log'), 'utf8').catch(() => '');
        const rows = log.split('\n').map((line) => line.split(/\s+/).map(Number));
        // In seconds: 12 is the offset, and 13 the delay.
        return rows.findLast(([, , , , , , , , , , , , delay = 9]) => delay * 1_000 < DELAY_MS)?.[11];
      }, WITHIN);
      expect(Math.abs(offset * 1_000 - clockOffsetOf(clock))).toBeLessThan(1);
    });
  },
);
