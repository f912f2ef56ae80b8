/** @module-tag slow */

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { emptyDirectory, synod } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';

const COURIER = fileURLToPath(new URL('./fixtures/courier.mjs', import.meta.url));
const LOSS = { kind: 'drop', chance: 1, atMs: 900, forMs: 600 };
const CRASH = { kind: 'crash', nodes: ['a'], atMs: 1_300, forMs: 100 };
const HARMLESS = { kind: 'crash', nodes: ['a'], atMs: 5_000, forMs: 100 };

const LOST = 'Parcel (number 7, password (secret)) from a to b is lost. After that, no Parcel from a reaches b.';
const TIMER = 'The timer “resend” of a stops, and never starts again.';
const STUCK = 'a: idle, no timer; isUrgent: false; outbox: (number 7, password (secret))\n';

async function simulate(faults: readonly object[], ...flags: string[]) {
  const directory = await emptyDirectory();
  const schedule = join(directory, 'schedule.json');
  const file = join(directory, 'run.json');
  await writeFile(schedule, JSON.stringify(faults));
  const { out } = await synod('sim', COURIER, '--seconds', '10', '--schedule', schedule, '--save', file, ...flags);
  return { out, file };
}

it('sim and replay name the lost message, the dead timer, the reset field and the stuck field', async () => {
  const { out, file } = await simulate([LOSS, CRASH], '--seed', '1');
  const replayed = (await synod('replay', file, '--module', COURIER)).out;
  for (const report of [out, replayed]) {
    expect(report).toContain(LOST);
    expect(report).toContain(`0:01.3  a crashed. ${TIMER}`);
    expect(report).toContain('The restart of a changed: state (was sending), isUrgent (was true).');
    expect(report).toContain(STUCK);
    expect(report).toContain('b, c and d: waiting, timer “poll”\n');
    expect(report).not.toMatch(/SEKRET|had crashed|goes wrong/);
  }
  expect(replayed).toMatch(/✗.*✖ crash.*↻ starts again.*⋮ \d+ rows between/s);
});

it.for([
  ['--seed', '1'],
  ['--seeds', '1..1', '--workers', '1'],
])('the explanation describes the shrunk run: %s', async (flags) => {
  const { out } = await simulate([LOSS, CRASH, HARMLESS], ...flags);
  expect(out).toContain('This describes the shrunk run: 2 faults');
  expect(out.match(/a crashed/g)).toHaveLength(1);
});

it('a timer that starts again is not called dead', async () => {
  const { out } = await simulate([LOSS, CRASH, { ...HARMLESS, nodes: ['c'] }], '--seed', '1', '--no-shrink');
  expect(out).not.toContain('shrunk');
  expect(out).toContain('c crashed.\n');
  expect(out.match(/never starts again/g)).toHaveLength(1);
});

it('check names the dead timer and the stuck field, although its trace has no records of timers', async () => {
  const { out } = await synod('check', COURIER, '--crashes', '1', '--drops', '1');
  expect(out).toContain(TIMER);
  expect(out).toContain(STUCK);
  expect(out).toContain('b: waiting, timer “poll”\n');
});
