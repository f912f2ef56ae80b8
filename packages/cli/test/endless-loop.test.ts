/** @module-tag exhaustive */

import { fileURLToPath } from 'node:url';
import { emptyDirectory, MAIN, startCommand, startCommandWith } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';

const MODULE = fileURLToPath(new URL('./fixtures/looping-lamp.mjs', import.meta.url));
const property = (adapter: string) => ['property', `${MODULE}#lamp`, '--adapter', `${MODULE}#${adapter}`];

/** Lets the fixture advance the clock that the command takes for the real one. */
const CLOCK = `data:text/javascript,
  let [now, skipped] = [performance.now.bind(performance), 0];
  performance.now = () => now() + skipped;
  globalThis.skipMinute = () => (skipped += 60000);`;

it('Ctrl-C in an endless loop shows the steps and the place, and stops the system', async () => {
  const command = startCommand([...property('spins'), '--no-save']);
  await command.saw(/looping\n/);
  command.child.kill('SIGINT');
  const { out, err } = await command.ended;
  expect(out).toMatch(/endless loop at .*looping-lamp\.mjs.*\n {2}start\n.*PRESS.*\n.*PRESS.*\nVerdict: unknown/);
  expect(err).toMatch(/lamp stopped\n$/);
});

it('an endless loop of microtasks fails after a minute, and its saved run repeats', async () => {
  const directory = await emptyDirectory();
  const run = (...args: string[]) =>
    startCommandWith(process.execPath, ['--import', CLOCK, MAIN, ...args, '--json'], undefined, directory).ended;
  const found = await run(...property('awaits'), '--save', 'loop.json');
  expect(JSON.parse(found.out).failure).toMatchObject({
    message: expect.stringContaining('endless loop'),
    steps: [{}, {}],
  });
  expect(found.code).toBe(1);
  expect(JSON.parse((await run('replay', 'loop.json')).out)).toMatchObject({ repeats: true });
});

it("an adapter's fake clock does not change the reported duration", async () => {
  const { out } = await startCommand([...property('fakesTime'), '--deadline', '1', '--no-save', '--json']).ended;
  expect(JSON.parse(out).wallSeconds).toBeGreaterThan(0);
});
