/** @module-tag slow */

import { existsSync, mkdirSync, readFileSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '@synod/test-support/command/packed';
import { emptyDirectory, runInOwnProcess } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';

const machineWith = (context: string) => `import { createMachine } from 'xstate';
export const machine = createMachine({ context: { ${context} }, initial: 'a', states: { a: { on: { GO: 'b' } }, b: { type: 'final' } } });`;

async function app() {
  const folder = await emptyDirectory();
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(realpathSync(join(ROOT, 'packages/cli/node_modules/xstate')), join(folder, 'node_modules/xstate'));
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(folder, 'rules.ts'), "export { machine } from './m.ts';");
  const file = join(folder, 'm.ts');
  const module = join(folder, 'm.versions.ts');
  const edit = (context: string) => writeFileSync(file, machineWith(context));
  edit('total: 0');
  return { folder, file, module, edit, text: () => readFileSync(module, 'utf8') };
}

const shape = (...args: string[]) => runInOwnProcess('shape', ...args);
const ending = (code: number, out: string) => ({ code, out: expect.stringContaining(out) });

it('passes no check without a module', async () => {
  const { folder, file, module } = await app();
  expect(await shape(folder, '--check')).toMatchObject({ code: 2, err: expect.stringContaining('name one') });
  expect(await shape(file, '--check')).toMatchObject(ending(1, 'does not exist'));
  expect(existsSync(module)).toBe(false);
});

it('fails --check and synod check for an outdated module, until the command has run', async () => {
  const { folder, file, edit, text } = await app();
  expect(await shape(file)).toMatchObject(ending(0, "import { versions } from './m.versions.ts';"));
  const recorded = text();
  edit('total: 0, tip: 5');
  expect(await shape(folder, '--check')).toMatchObject(ending(1, 'is outdated'));
  for (const target of [folder, join(folder, 'rules.ts')])
    expect(await runInOwnProcess('check', target)).toMatchObject({
      code: 1,
      err: expect.stringContaining('SHAPE_OUTDATED'),
    });
  expect(text()).toBe(recorded);
  expect(await shape(folder, '--no-draft')).toMatchObject(ending(0, "Stored contexts get 'tip': 5, in every state."));
  expect(await shape(folder, '--check')).toMatchObject(ending(0, 'is up to date (version 1)'));
  expect((await runInOwnProcess('check', folder)).code).toBe(0);
});

it('fails while a change has questions, and drafts them only if it may', async () => {
  const { folder, file, edit, text } = await app();
  await shape(file);
  const recorded = text();
  edit('cents: 0');
  expect(await shape(folder, '--no-draft')).toMatchObject(
    ending(1, "'cents' of the context is new, and 'total' has gone"),
  );
  expect(text()).toBe(recorded);
  const { code, out } = await shape(folder, '--json');
  const drafted = { outcome: 'raised', version: 2, isWritten: true, questions: [{ kind: 'renamed field' }] };
  expect([code, JSON.parse(out)]).toMatchObject([1, { modules: [drafted] }]);
  expect(await shape(folder, '--check')).toMatchObject({ code: 1, err: expect.stringContaining('SHAPE_UNANSWERED') });
});

it('records a machine whose module calls storedMachine, but lets that module store nothing', async () => {
  const { folder, file } = await app();
  const stored = JSON.stringify(join(ROOT, 'packages/stored/dist/index.js'));
  const source = (states: string, above = '', options = '', below = '') => `${above}
    import { createMachine } from 'xstate';
    import { storedMachine } from ${stored};
    export const machine = createMachine({ context: () => ({ n: 1 }), initial: 'a', states: { ${states} } });
    export const rows = storedMachine({ machine, ${options} load: async () => undefined, save: async () => true });
    ${below}`;
  const passing = ["import { versions } from './m.versions.ts';", '...versions,'] as const;
  writeFileSync(file, source('a: {}'));
  expect(await shape(file)).toMatchObject(ending(0, 'Wrote'));
  writeFileSync(file, source('a: {}, b: {}', ...passing));
  expect(await shape(folder)).toMatchObject(ending(0, 'Added version 2'));
  writeFileSync(file, source('a: {}', ...passing, "await rows.create('1');"));
  expect(await shape(folder)).toMatchObject({ code: 2, err: expect.stringContaining('starts a stored machine') });
});

it('gives two machines of one file their own modules in one call', async () => {
  const { folder, file } = await app();
  writeFileSync(file, `${machineWith('total: 0')} export const other = createMachine({});`);
  expect((await shape(`${file}#machine`, `${file}#other`)).code).toBe(0);
  expect(await shape(folder, '--check')).toMatchObject(ending(0, 'm.other.versions.ts is up to date'));
});
