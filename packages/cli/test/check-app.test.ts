/** @module-tag exhaustive */

import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { refused } from '@synod/test-support/command/refused';
import { emptyDirectory, synod } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';

const MODULE = fileURLToPath(new URL('./fixtures/counter.mjs', import.meta.url));
const COUNTER = `${MODULE}#counterMachine`;
const SOUND = `${MODULE}#soundMachine`;

it.each(['check', 'sim'])('synod %s saves a run of a machine that repeats', async (command) => {
  const file = join(await emptyDirectory(), 'found.json');
  const { code, out } = await synod(command, COUNTER, '--save', file);
  expect(out).toContain('1. JUMP { by: 7 } arrives');
  expect(out).toMatch(/\nVerdict: violated \(.*\)\.\n?$/);
  expect(code).toBe(1);
  expect((await synod('replay', file)).out).toContain('The run repeats');
  expect((await synod('inspect', file, '--export', 'mermaid-sequence')).out).toContain('JUMP');
});

it('ends with status 3 if the search was cut off', async () => {
  const { code, out } = await synod('check', SOUND, '--max-depth', '2');
  expect(out).toContain('It covered all runs of up to 2 steps');
  expect(out).toMatch(/\nVerdict: unknown \(no violation in runs of up to 2 steps; \d+ states; .*listed above\)\.\n?$/);
  expect(code).toBe(3);
});

it.each([
  [SOUND, '--nodes'],
  ['raft', '--max-events'],
])('refuses an option that does not apply: case %#', async (name, flag) => {
  expect((await refused('check', name, flag, '3')).says).toContain(`${flag} does not apply`);
});

async function moduleWith(text: string): Promise<string> {
  const file = join(await emptyDirectory(), 'app.mjs');
  writeFileSync(file, text);
  return file;
}

it.each([
  ["import './gone.mjs';", /^.{0,12}MODULE_/],
  ["import './gone.mjs'; export const specification = {};", /SPECIFICATION_NOT_FOUND/],
  [`export { soundMachine, properties } from '${MODULE}'; export const check = { properties: [] };`, /CHECK_OPTIONS/],
])('names the cause if a module cannot be checked: case %#', async (text, says) => {
  expect((await refused('check', await moduleWith(text))).says).toMatch(says);
});

it('tries the pauses and random numbers of --waits and --draws, and replays such a run', async () => {
  const module = await moduleWith(`import { createMachine } from '${createRequire(import.meta.url).resolve('xstate')}';
    const guard = ({ context }) => Date.now() - context.since > 400 && Math.random() > 0.8;
    export const machine = createMachine({ context: () => ({ since: Date.now(), title: '' }), initial: 'a', states: { a: { on: { GO: { guard, target: 'b' } } }, b: {} } });
    export const properties = [{ name: 'Stays', kind: 'always', holds: ({ value }) => value === 'a' }];`);
  const file = `${module}.json`;
  expect((await synod('check', module, '--waits', 'none')).code).toBe(0);
  const { out } = await synod(
    'check',
    module,
    '--waits',
    '5,500',
    '--draws',
    '30',
    '--first',
    '--assumptions',
    '--save',
    file,
  );
  expect(out).toContain('"Stays" is violated');
  expect(out).toContain('was left out: title.');
  expect((await synod('replay', file)).out).toContain('"Stays" is violated');
});

it('uses the cases of a module with several machines, and saves nothing with --no-save', async () => {
  const file = await moduleWith(`export { counterMachine, soundMachine, small as cases } from '${MODULE}';`);
  const { out } = await synod(
    'check',
    `${file}#counterMachine`,
    '--properties',
    `${MODULE}#others`,
    '--no-save',
    '--assumptions',
  );
  expect(out).toContain('Given cases stand for all values of');
  expect((await synod('check', `${file}#soundMachine`)).code).toBe(0);
  expect(out).not.toContain('synod replay');
});

it('writes a regression test that reads the types of promises', async () => {
  const file = join(await emptyDirectory(), 'found.json');
  await synod(
    'check',
    `${fileURLToPath(new URL('../../examples/races/reordered-responses.ts', import.meta.url))}#racy`,
    '--save',
    file,
  );
  expect((await synod('replay', file, '--as-test')).out).toMatch(/loadTypes\(.*reordered-responses.ts#racy/);
});

it.each([
  ['cases = { input: [] }', 'cases has no option "input"; the closest name is "inputs".'],
  ['options = { outside: [] }', 'app.mjs exports "options", which no command uses; name it "check".'],
  ["rules = [{ name: 'Any', kind: 'always', holds: () => true }]", 'name it "properties"'],
  ['samples = { actors: { load: { done: [1] } } }', 'name it "cases"'],
])('refuses an export or key that would be ignored: %s', async (exported, error) => {
  const file = await moduleWith(`export { soundMachine } from '${MODULE}'; export const ${exported};`);
  expect(await synod('check', file, '--max-depth', '1')).toMatchObject({
    code: 2,
    err: expect.stringContaining(error),
  });
});

it('leaves the ordinary exports of a module alone', async () => {
  const file = await moduleWith(`export { soundMachine } from '${MODULE}';
    export const checks = { maxEvents: 2 }, casse = { actors: { load() {} } }, log = { events: { 2024: ['a'] } };
    export const form = { inputs: ['name'] }, accounts = [{ name: 'a', kind: 'savings', holds: 3 }];`);
  expect((await synod('check', file, '--max-depth', '1')).err).not.toContain('no command uses');
});

it('synod property finds a stuck state, and fails on a warning with --strict', async () => {
  const file =
    await moduleWith(`import { createMachine, fromPromise } from '${createRequire(import.meta.url).resolve('xstate')}';
    const states = { a: { invoke: { src: fromPromise(async () => 1), onError: 'b' } }, b: { type: 'final' } };
    export const stuck = createMachine({ initial: 'a', states });
    export const island = createMachine({ initial: 'a', states: { a: { on: { GO: 'b' } }, b: {}, c: {} } });`);
  const run = (name: string, ...flags: string[]) =>
    synod('property', `${file}#${name}`, '--runs', '9', '--seed', '1', ...flags);
  expect(await run('stuck')).toMatchObject({ code: 1, out: expect.stringContaining("'stuck:a'") });
  expect((await run('island')).code).toBe(0);
  expect(await run('island', '--strict')).toMatchObject({ code: 1, out: expect.stringContaining("'unreached:c'") });
});

it.each([['check'], ['property', '--runs', '2'], ['mutate']])(
  'synod %s warns of an effect in assign',
  async (command, ...flags) => {
    const module = await moduleWith(`import { existsSync } from 'node:fs';
    import { assign, createMachine } from '${createRequire(import.meta.url).resolve('xstate')}';
    export const app = createMachine({ context: {}, on: { GO: { actions: assign({ isThere: () => existsSync('.') }) } } });`);
    const { out, err } = await synod(command, module, ...flags);
    expect(out + err).toContain('Warning: A guard or assignment calls existsSync.');
  },
);
