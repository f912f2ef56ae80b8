/** @module-tag exhaustive */

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { appFolder } from '@synod/test-support/app-folder';
import { refused } from '@synod/test-support/command/refused';
import { startCommand, synod } from '@synod/test-support/command/synod';
import { expect, it, vi } from 'vitest';

const moduleOf = (config: string, rest = '') =>
  `import { assign, createMachine, fromPromise } from 'xstate';\nexport const app = createMachine(${config});\n${rest}`;
const SOUND = "{ initial: 'a', states: { a: { on: { GO: 'b' } }, b: {} } }";
const REJECTS = '{\ninvoke: { src: fromPromise(() => fetch(url)) } }';
const DROPS = `{ initial: 'a', states: { a: { on: { SET: { target: 'b', actions: assign({ n: ({ event }) => event.n }) } } },
  b: { invoke: { src: fromPromise(async () => {}), onDone: 'a', onError: 'a' } } } }`;

it('checks each machine although other files fail, and saves runs that repeat', async () => {
  const folder = appFolder({
    'a.mjs': moduleOf(SOUND, 'process.exit(0);'),
    'b.mjs': moduleOf(SOUND, "throw new Error('no');"),
    'c.mjs': moduleOf(SOUND, 'await new Promise(() => {});'),
    'd.mjs': "import { Machine } from 'xstate4';\nexport const old = Machine({});",
    'e.mjs': moduleOf(REJECTS),
    'f.mjs': moduleOf(REJECTS).replace('export ', ''),
  });
  const { code, out } = await synod('check', folder, '--json', '--save', join(folder, 'run.json'));
  const replay = join(folder, 'run-app_5.json');
  expect(JSON.parse(out).machines).toMatchObject([
    { verdict: 'unchecked', reason: expect.stringContaining('ended the process') },
    { verdict: 'unchecked', code: 'MODULE_THREW', reason: expect.stringContaining('b.mjs:3') },
    { verdict: 'unchecked', reason: expect.stringContaining('never happens') },
    { verdict: 'unchecked', code: 'MACHINE_V4' },
    { verdict: 'violated', line: 2, failures: [{ line: 3, replay: join(folder, 'run-app_4.json') }] },
    { verdict: 'violated', failures: [{ replay }] },
  ]);
  expect(code).toBe(1);
  expect((await synod('replay', replay)).out).toContain('The run repeats');
  expect((await synod('replay', replay, '--as-test')).out).toMatch(/loadMachine\(.*f\.mjs#app/);
});

it('reports a violation whose run has a BigInt', async () => {
  const rules = `export const cases = { events: { PAY: [{ wei: 5n }] } };
    export const properties = [{ name: 'Unpaid', kind: 'always', holds: ({ value }) => value === 'a' }];`;
  const folder = appFolder({ 'a.mjs': moduleOf(SOUND.replace('GO', 'PAY'), rules) });
  const failures = [{ steps: [{ send: { wei: '5' } }] }];
  const reportOf = async (path: string) => JSON.parse((await synod('check', path, '--json', '--no-save')).out);
  expect(await reportOf(folder)).toMatchObject({ machines: [{ failures }] });
  expect(await reportOf(join(folder, 'a.mjs'))).toMatchObject({ failures });
});

it('passes with a warning, whatever a module prints or leaves running', async () => {
  const folder = appFolder({
    'setup.mjs': 'globalThis.noise = "noise";',
    'src/a.mjs': moduleOf(
      DROPS,
      "console.log(noise); setInterval(() => {}, 9); process.send?.('up'); Promise.reject();",
    ),
  });
  const { code, out } = await startCommand(['check', 'src', '--setup', 'setup.mjs', '--assumptions'], undefined, folder)
    .ended;
  expect(out).toMatch(/^src\/a.mjs#app\nWarning: SET is dropped .*\n {2}at src\/a.mjs:3\n {2}0\. start/);
  expect(out).toMatch(
    /\napp +src\/a.mjs:2 +warned +\d+ +1 +reached 2 of 2 states and 3 of 3 transitions\nOnly the built-in rules/,
  );
  expect(out).toMatch(
    /built-in rules.*\n.*\nVerdict: no rule is broken, but 1 warning needs a look \(1 machine: 1 warned.*\n?$/,
  );
  expect(code).toBe(0);
  expect(readdirSync(folder)).toEqual(['node_modules', 'setup.mjs', 'src']);
});

it.each([
  [{ 'a.js': '' }, 'no machine in 1 source file'],
  [{ 'a.svelte': `<script>${moduleOf(SOUND)}</script>` }, '1 machine: 1 unchecked'],
])('does not pass a folder in which it checked nothing: case %#', async (files, says) => {
  const result = await synod('check', appFolder(files));
  expect(result).toMatchObject({ code: 3, out: expect.stringContaining(`Verdict: unknown (${says}).`) });
});

it('takes a folder with a specification as a protocol, and refuses the flags of one machine', async () => {
  const protocol = appFolder({ 'a.mjs': moduleOf(SOUND), 'verify/specification.mjs': '' });
  expect((await refused('check', protocol)).says).toContain('SPECIFICATION_NOT_FOUND');
  expect((await refused('check', appFolder({}), '--outside', 'GO')).says).toContain('does not apply to a folder');
});

it('prints the table after Ctrl-C, although a module never returns', async () => {
  const folder = appFolder({
    'a.mjs': moduleOf(SOUND, "(await import('node:fs')).writeFileSync('begun', ''); for (;;);"),
  });
  const { child, ended } = startCommand(['check', '.'], undefined, folder);
  await vi.waitUntil(() => existsSync(join(folder, 'begun')), 60_000);
  child.kill('SIGINT');
  expect(await ended).toMatchObject({ code: 3, out: expect.stringMatching(/a.mjs:2 +unchecked .* interrupted/) });
});

it('shows a mistake in the exports of a module', async () => {
  const folder = appFolder({ 'a.mjs': moduleOf(SOUND, 'export const casse = { firstEvents: [] };') });
  expect(await synod('check', folder)).toMatchObject({ code: 2, out: expect.stringContaining('exports "casse"') });
});

it('gives each machine its own modules, globals, environment and aliases, although they share compiled code', async () => {
  const user = (name: string) =>
    moduleOf(
      SOUND,
      `process.env.VITE_NAME = '${name}';
      const { names, env } = require('./env.ts');
      const { aliased, text } = require('./imports.ts');
      throw new Error([names.push(1), (globalThis.runs = (globalThis.runs ?? 0) + 1), env, aliased, text].join());`,
    );
  const folder = appFolder({
    'vite.config.ts': "export default { resolve: { alias: { '~': import.meta.dirname } } };",
    'env.ts': 'export const names = []; export const env = import.meta.env.VITE_NAME;',
    'imports.ts': "export { aliased } from '~/aliased.ts'; export { text } from './large.ts';",
    'aliased.ts': "export const aliased = 'alias';",
    'large.ts': `import raw from './text.txt?raw'; export const text = raw + '${'é'.repeat(300_000)}'.length;`,
    'text.txt': 'text',
    'a.ts': user('a'),
    'b.ts': user('b'),
  });
  expect(JSON.parse((await synod('check', folder, '--json')).out).machines).toMatchObject([
    { reason: expect.stringContaining('1,1,a,alias,text300000') },
    { reason: expect.stringContaining('1,1,b,alias,text300000') },
  ]);
});

it('names the states that no run reaches', async () => {
  const folder = appFolder({ 'a.mjs': moduleOf(SOUND.replace('b: {}', 'b: {}, refunded: {}')) });
  expect((await synod('check', folder)).out).toMatch(/a\.mjs#app\nWarning: No run .*refunded/);
});
