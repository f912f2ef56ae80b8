/** @module-tag exhaustive */

import { spawnSync } from 'node:child_process';
import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { emptyDirectory, runInOwnProcess } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';

const MAIN = fileURLToPath(new URL('../dist/main.js', import.meta.url));

/** Writes a project with a DOM, and a machine that prints and needs that DOM in a step. */
async function createProject() {
  const folder = await emptyDirectory();
  const module = join(folder, 'app.mjs');
  const dom = join(folder, 'node_modules/jsdom');
  mkdirSync(dom, { recursive: true });
  writeFileSync(join(dom, 'index.js'), "exports.JSDOM = class { window = { document: { title: 'Shop' } }; };");
  writeFileSync(
    module,
    `import { createMachine } from '${createRequire(import.meta.url).resolve('xstate')}';
    console.log('loaded');
    const GO = { guard: () => document.title === 'Shop', target: 'b' };
    export const machine = createMachine({ initial: 'a', states: { a: { on: { GO } }, b: {} } });
    export const properties = [{ name: 'Stays', kind: 'always', holds: ({ value }) => value === 'a' }];`,
  );
  return { folder, module, saved: join(folder, 'run.json') };
}

it.each([
  ['sim', 'module'],
  ['check', 'folder'],
] as const)("%s of a %s uses the project's DOM if a step needs it, and so does the replay", async (command, target) => {
  const project = await createProject();
  const { out } = await runInOwnProcess(command, project[target], '--save', project.saved);
  expect(out).toContain('"Stays" is violated');
  const [, file = ''] = /synod replay (\S+) --inspect/.exec(out) ?? [];
  expect((await runInOwnProcess('replay', file)).out).toContain('The run repeats');
  expect((await runInOwnProcess('replay', file, '--as-test')).out).toContain('installDom');
});

it("prints the module's output before the report", async () => {
  const { folder, module } = await createProject();
  const log = join(folder, 'log');
  const both = openSync(log, 'w');
  spawnSync(process.execPath, [MAIN, 'check', module, '--no-save'], { stdio: ['ignore', both, both] });
  closeSync(both);
  expect(readFileSync(log, 'utf8')).toMatch(/module:\nloaded\n.*\nVerdict: violated [^\n]*\n$/s);
});
