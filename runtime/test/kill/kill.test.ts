/** @module-tag slow */

import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { streamOf, upTo } from '@synod/protocol';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';
import { createMemoryStorage, createSystem, createVirtualClock } from '../../src/index.ts';
// @ts-expect-error a child process loads this module too, so it is JavaScript
import { pay } from './order.mjs';

type History = [kind: string, payment: number][];

const AT_LEAST_ONCE = ['promise', 'callback'];
const AT_MOST_ONCE = ['action', 'emitted', 'message', 'dispatched'];
const KINDS = ['spawned', 'step', ...AT_LEAST_ONCE, ...AT_MOST_ONCE];

/** Checks the documented guarantees of effects. */
function judge(history: History, payments: number): void {
  const text = history.join(' ');
  let latest = -1;
  for (const [kind, payment] of history) {
    if (kind === 'restored')
      expect(payment, `an effect ran before its step was stored: ${text}`).toBeGreaterThanOrEqual(latest);
    latest = Math.max(latest, payment);
  }
  for (const payment of upTo(payments)) {
    const times = (kind: string) => history.filter((each) => each[0] === kind && each[1] === payment).length;
    for (const kind of AT_LEAST_ONCE) expect(times(kind), `${kind} ${payment}: ${text}`).toBeGreaterThanOrEqual(1);
    for (const kind of AT_MOST_ONCE) expect(times(kind), `${kind} ${payment}: ${text}`).toBeLessThanOrEqual(1);
  }
}

/**
 * Runs the order machine to completion. Steps, commits and effects are numbered, and the power fails at the numbers
 * in `fatal`.
 */
async function simulate(seed: number, fatal: readonly number[]) {
  const clock = createVirtualClock();
  const random = streamOf(seed, 'disk');
  const history = [] as History;
  const killedAt: string[] = [];
  let isUp = false;
  const report = (kind: string, payment = -1) => {
    if (!isUp || !fatal.includes(history.push([kind, payment]))) return;
    killedAt.push(kind);
    isUp = false;
    storage.crash();
  };
  const commit = (done: () => void) => {
    report('committing');
    done();
    report('committed');
  };
  const storage = createMemoryStorage({ commit: (done) => clock.setTimer(() => commit(done), random.integer(0, 4)) });
  while (!isUp) {
    isUp = true;
    const system = await createSystem({ node: 'a', seed, clock, storage, log: false });
    const paid = pay(system, 2, report).catch((error: unknown) => error);
    await clock.advance(50);
    if (isUp) expect(await paid).toBeUndefined();
    await system.kill();
  }
  judge(history, 2);
  return { points: history.length, killedAt };
}

it('no effect runs before its step is stored, wherever the power fails', { tags: 'exhaustive' }, async () => {
  const killedAt = new Set<string>();
  for (const seed of upTo(8)) {
    const random = streamOf(seed, 'second failure');
    for (const point of upTo((await simulate(seed, [])).points))
      for (const kind of (await simulate(seed, [point, point + random.integer(1, 15)])).killedAt) killedAt.add(kind);
  }
  expect(killedAt).toEqual(new Set([...KINDS, 'restored', 'committing', 'committed']));
});

it('no effect runs before its step is stored, across kill -9', { tags: ['exhaustive'] }, async () => {
  const directory = await emptyDirectory();
  const history = [] as History;
  const program = fileURLToPath(new URL('process.mjs', import.meta.url));
  for (const kind of [...KINDS, 'none']) {
    const { stdout, stderr, signal } = spawnSync(process.execPath, [program, directory, '10', kind], {
      encoding: 'utf8',
    });
    expect([signal, stderr]).toEqual([kind === 'none' ? null : 'SIGKILL', '']);
    history.push(
      ...stdout
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line)),
    );
  }
  judge(history, 10);
});
