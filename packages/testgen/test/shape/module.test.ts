/** @module-tag slow */

import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { Project } from './project.ts';

const MODULE = 'm.versions.ts';

const machineWith = (fields = '', states = '', name = 'machine') => `
export const ${name} = (await import('xstate')).createMachine({ context: { a: 1, ${fields} }, initial: 'a', states: { a: {}, ${states} } });`;

async function recorded(source = machineWith()) {
  const project = new Project({ 'm.ts': source });
  await project.shape('m.ts');
  return project;
}

const refusal = (code: string, text: string) => ({ code, message: expect.stringContaining(text) });

it('keeps the edits of migrations and defaults, in any formatting', async () => {
  const project = await recorded();
  await project.shape('m.ts', true);
  const edited = project
    .read(MODULE)
    .replace(
      'states> = {};',
      'states> = { context: (old) => ({ ...old, a: cents(old.a) }) };\nconst cents = (euros: number) => 100 * euros;',
    )
    .replace('defaults: shapeV1.defaults', 'defaults: { a: 100 }')
    .replaceAll("'", '"')
    .replaceAll(/^ {2}/gm, '\t')
    .replaceAll('\n', '\r\n');
  await project.edit({ [MODULE]: `\ufeff${edited}`, 'm.ts': machineWith('b: 2') }).shape('m.ts');
  await project.edit({ 'm.ts': machineWith('b: 2', 'c: {}') }).shape('m.ts');
  const { version, migrate, shapes } = (await project.load(MODULE)).versions;
  expect([version, migrate[1].context({ a: 2 }), shapes[2].defaults]).toEqual([3, { a: 200 }, { a: 100, b: 2 }]);
  expect(project.read(MODULE)).not.toMatch(/[^\r]\n/);
  expect(project.typeErrorsOf(MODULE)).toEqual([]);
});

it.each([
  ['two versions', machineWith('', 'b: {}'), machineWith('', 'c: {}')],
  ['a version and a constant', machineWith('', 'b: {}'), machineWith('b: 2')],
  ['two constants', machineWith('b: 2'), machineWith('c: 3')],
])('lets %s of two branches conflict', async (_, ours, theirs) => {
  const project = await recorded();
  const base = project.read(MODULE);
  const { text: own = '' } = await project.edit({ 'm.ts': ours }).shape('m.ts');
  const { text: other = '' } = await project.edit({ 'm.ts': theirs, [MODULE]: base }).shape('m.ts');
  project.edit({ own, base, other });
  const merged = spawnSync('git', ['merge-file', '-p', 'own', 'base', 'other'], {
    cwd: project.pathOf(''),
    encoding: 'utf8',
  });
  expect(merged.status).toBeGreaterThan(0);
  await expect(project.edit({ [MODULE]: merged.stdout }).shape('m.ts')).rejects.toMatchObject(
    refusal('SHAPE_MODULE_INVALID', 'two branches'),
  );
});

it('refuses to go on while a question is open', async () => {
  const project = await recorded(machineWith('', 'b: {}, TODO: {}'));
  await project.edit({ 'm.ts': machineWith('', 'TODO: {}') }).shape('m.ts');
  await expect(project.shape(MODULE)).rejects.toMatchObject(refusal('SHAPE_UNANSWERED', 'replace TODO in line'));
  project.edit({ [MODULE]: project.read(MODULE).replace('b: TODO', "b: 'a'") });
  await expect(project.shape(MODULE)).rejects.toMatchObject(refusal('SHAPE_UNANSWERED', 'now delete its line'));
  project.edit({ [MODULE]: project.read(MODULE).replace(/^throw .*/m, '') });
  expect((await project.shape(MODULE)).outcome).toBe('current');
});

it.each<[string, (text: string) => string, string]>([
  ['a syntax error', (text) => `${text}\n}`, 'syntax error in line'],
  [
    'a computed default',
    (text) => text.replace('defaults: { a: 1 }', 'defaults: { a: Date.now() }'),
    'more than literals',
  ],
  ['a lost marker', (text) => text.replace('// Version 1', ''), 'lacks the line "// Version 1"'],
  ['own code at its end', (text) => `${text}\nexport const mine = 1;\n`, 'the part that the command rewrites'],
  ['an own type at its end', (text) => `${text}\nexport type Mine = 1;\n`, 'the part that the command rewrites'],
])('does not overwrite a module with %s', async (_, edit, text) => {
  const project = await recorded();
  project.edit({ [MODULE]: edit(project.read(MODULE)), 'm.ts': machineWith('b: 2') });
  await expect(project.shape('m.ts')).rejects.toMatchObject(refusal('SHAPE_MODULE_INVALID', text));
});

it("leaves a file of the app alone that has the module's name", async () => {
  const project = new Project({ 'm.ts': machineWith(), [MODULE]: 'export const mine = 1;' });
  expect((await project.shape('m.ts')).module).toMatch(/m\.machine\.versions\.ts$/);
});

it('gives each machine of a file its own module, and follows a renamed export', async () => {
  const project = await recorded();
  project.edit({ 'm.ts': machineWith() + machineWith('b: 2', '', 'other') });
  expect((await project.shape('m.ts#other')).module).toMatch(/m\.other\.versions\.ts$/);
  expect((await project.shape('m.ts#machine')).outcome).toBe('current');
  project.edit({ 'm.ts': machineWith('', '', 'renamed') + machineWith('b: 2', '', 'other') });
  expect(await project.shape('m.ts#renamed')).toMatchObject({
    module: expect.stringMatching(/m\.versions\.ts$/),
    version: 1,
  });
  expect(project.typeErrorsOf(MODULE)).toEqual([]);
});

it("does not begin again after the machine's file is renamed", async () => {
  const project = await recorded();
  await project.shape('m.ts', true);
  rmSync(project.edit({ 'order.ts': machineWith() }).pathOf('m.ts'));
  for (const reference of [MODULE, 'order.ts'])
    await expect(project.shape(reference)).rejects.toMatchObject(refusal('SHAPE_MODULE_INVALID', 'correct that line'));
  project.edit({ [MODULE]: project.read(MODULE).replace('Machine: ./m.ts', 'Machine: ./order.ts') });
  expect(await project.shape('order.ts')).toMatchObject({ outcome: 'updated', version: 2 });
  expect(project.typeErrorsOf(MODULE)).toEqual([]);
});

it("says that it has made up a factory's arguments", async () => {
  const source = `import { createMachine } from 'xstate';
    export const create = (ms: number) => createMachine({ after: { [ms]: {} } });`;
  const project = new Project({ 'm.ts': source, 'given.ts': source });
  expect((await project.shape('m.ts')).notes).toEqual([expect.stringContaining('made-up arguments')]);
  expect((await project.shape('given.ts#create(5)')).notes).toEqual([]);
});

it('keeps the names of an app as text', async () => {
  const name = JSON.stringify("*/ '\n\u2028throw 1; // $& `");
  const project = new Project({ 'm.js': machineWith(`[${name}]: ${name}`, `[${name}]: {}`) });
  await project.shape('m.js');
  await project.edit({ 'm.js': machineWith('b: 2') }).shape('m.js');
  project.answer('m.versions.js', "'a'", '2');
  expect(project.typeErrorsOf('m.versions.js')).toEqual([]);
  const { migrate, shapes } = (await project.load('m.versions.js')).versions;
  expect([Object.keys(migrate[1].states), shapes[1].defaults[JSON.parse(name)]]).toEqual([
    [JSON.parse(name)],
    JSON.parse(name),
  ]);
});

describe('a version that was written by hand', () => {
  const HOSTS = 'declare const entities: any, system: any;';

  it.each([
    [
      "the machine's module exports",
      {
        'm.ts': `import type { Migration } from 'synod'; ${machineWith()}
          const FACTOR = 100;
          const toVersion2: Migration = { context: (old) => ({ a: FACTOR * old.a }) };
          export const versions = { version: 3, migrate: { 1: toVersion2 } };`,
      },
    ],
    [
      'the app passes',
      {
        'lib/cents.ts': 'export default (euros: number) => 100 * euros;',
        'src/app.ts': `import cents from '../lib/cents.ts'; import { machine as order } from '../m.ts'; ${HOSTS}
          entities({ name: 'other', machine: {}, version: 9 });
          const migrate = { 1: { context: ({ a }: { a: number }) => ({ a: cents(a) }) } };
          entities({ name: 'order', machine: order.provide({}), version: 3, migrate });`,
        'src/app.test.ts': `import { machine } from '../m.ts'; ${HOSTS} entities({ machine, version: 8 });`,
      },
    ],
    [
      'spawn gets',
      {
        'app.ts': `import { machine } from './m.ts'; ${HOSTS}
          function convert(old: { a: number }) { return { a: 100 * old.a }; }
          const own = { version: 3, migrate: { 1: { context: convert } } };
          system.spawn('order', machine, { persist: true, ...own });`,
      },
    ],
  ])('is taken over if %s it', async (_, files) => {
    const project = new Project({ 'm.ts': machineWith(), ...files });
    expect(await project.shape('m.ts')).toMatchObject({
      version: 3,
      notes: [expect.stringContaining('and the migrations')],
    });
    await project.edit({}).shape('m.ts', true);
    expect(project.typeErrorsOf(MODULE)).toEqual([]);
    const { version, migrate } = (await project.load(MODULE)).versions;
    expect([version, Object.keys(migrate), migrate[1].context({ a: 2 })]).toEqual([4, ['1', '2', '3'], { a: 200 }]);
  });

  it.each([
    ['version: Number(system.env)', 'write it there as a number'],
    ['version: 2, migrate: { 1: { context: () => local } }', 'the local name "local"'],
    ['version: 2, shapes: {}', 'already passes this machine'],
  ])('is refused as %s', async (options, text) => {
    const app = `import { machine } from './m.ts'; ${HOSTS} export const open = (local: object) => entities({ machine, ${options} });`;
    const project = new Project({ 'm.ts': machineWith(), 'app.ts': app });
    await expect(project.shape('m.ts')).rejects.toMatchObject(refusal('SHAPE_UNREADABLE', text));
  });
});
