/** @module-tag exhaustive */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { appFolder } from '@synod/test-support/app-folder';
import { expect, it, onTestFinished } from 'vitest';
import { MachineSession } from '../src/machine/session.ts';

const moduleOf = (name: string) => `export const name = '${name}';`;
const aliasTo = (file: string) => JSON.stringify({ compilerOptions: { paths: { '@/events': [`../lib/${file}`] } } });

it('follows a new tsconfig.json, the file that it extends, and the aliased module', async () => {
  const folder = appFolder({
    'src/door.mjs': `import { createMachine } from 'xstate'; import { name } from '@/events';
      export const door = createMachine({ on: { [name]: { actions: 'ring' } } });`,
    'lib/one.mjs': moduleOf('ONE'),
    'lib/two.mjs': moduleOf('TWO'),
    'config/base.json': aliasTo('one.mjs'),
  });
  const session = new MachineSession(join(folder, 'src/door.mjs'), {});
  onTestFinished(() => session.stop());
  let shown: string | undefined;
  session.subscribe(({ problem, view }) => (shown = problem ?? view?.choices[0]?.label));
  await session.start();
  expect(shown).toContain('MODULE_NOT_FOUND');
  for (const [file, text, event] of [
    ['tsconfig.json', '{ "extends": "./config/base" }', 'ONE'],
    ['config/base.json', aliasTo('two.mjs'), 'TWO'],
    ['lib/two.mjs', moduleOf('THREE'), 'THREE'],
  ] as const) {
    writeFileSync(join(folder, file), text);
    await expect.poll(() => shown, { timeout: 60_000 }).toBe(event);
  }
});

it('follows the file of cases from its creation, and offers only the first event', async () => {
  const folder = appFolder({
    'door.mjs': `import { createMachine } from 'xstate';
      export const door = createMachine({ on: { OPEN: { actions: 'ring' }, INIT: { actions: 'ring' } } });`,
  });
  const session = new MachineSession(join(folder, 'door.mjs'), {});
  onTestFinished(() => session.stop());
  let shown: string | undefined;
  session.subscribe(({ problem, view }) => (shown = problem ?? view?.choices.map(({ label }) => label).join()));
  await session.start();
  expect(shown).toBe('OPEN,INIT');
  for (const first of ['INIT', 'OPEN']) {
    writeFileSync(join(folder, 'door.synod-cases.mjs'), `export const cases = { firstEvents: ['${first}'] };`);
    await expect.poll(() => shown, { timeout: 60_000 }).toBe(first);
  }
});
