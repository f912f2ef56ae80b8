/** @module-tag slow */

import { join } from 'node:path';
import { appFolder } from '@synod/test-support/app-folder';
import * as compiler from 'typescript/sync';
import { expect, it, onTestFinished } from 'vitest';
import { searchMachine } from '../../src/index.ts';
import { loadMachine } from '../../src/load/machine.ts';
import { loadTypes } from '../../src/payloads/types/machine.ts';
import { TypeScriptPrograms } from '../../src/payloads/types/project.ts';

const METHOD = "type Method = 'card';";
const MISSING = "import type { Method } from 'missing';";
const moduleOf = (head: string, events = "{ type: 'PICK'; method: Method }", guard = "event.method !== 'card'") => `
import { assign, setup } from 'xstate';
${head}
export const machine = setup({ types: {} as { events: ${events} } }).createMachine({
  initial: 'open',
  states: {
    open: { on: { PICK: [{ guard: ({ event }) => ${guard}, target: 'lost', actions: assign({ log: ({ event }) => event.method }) }, 'done'] } },
    lost: {},
    done: { type: 'final' },
  },
});`;
const configOf = (options: object, rest = {}) =>
  JSON.stringify({ compilerOptions: { lib: ['es2020'], ...options }, include: ['src'], ...rest });

function write(files: Record<string, string>): string {
  const all = Object.entries({ 'tsconfig.json': configOf({}), ...files });
  return join(appFolder(Object.fromEntries(all.map(([name, text]) => [`app/${name}`, text]))), 'app/src/m.ts');
}

it.each<[string, string, Record<string, string>]>([
  ['@types', '', { 'node_modules/@types/shop/index.d.ts': METHOD }],
  ['declare global', '', { 'src/globals.ts': `export {};\ndeclare global { ${METHOD} }` }],
  ['a script', '', { 'src/globals.ts': METHOD }],
  ["another file's import", '', { 'src/main.ts': "import 'shop';", 'node_modules/shop/index.d.ts': METHOD }],
  [
    'the default resolution of TypeScript 5',
    "import type { Method } from 'shop/types';",
    {
      'tsconfig.json': configOf({ module: 'commonjs' }),
      'node_modules/typescript/package.json': '{ "version": "5.4.0" }',
      'node_modules/shop/package.json': '{ "exports": {} }',
      'node_modules/shop/types.d.ts': `export ${METHOD}`,
    },
  ],
  [
    'the baseUrl of a nested reference',
    "import type { Method } from 'shop';",
    {
      'tsconfig.json': '{ "files": [], "references": [{ "path": "./all.json" }] }',
      'all.json': '{ "files": [], "references": [{ "path": "./app.json" }] }',
      'app.json': configOf({ baseUrl: 'src' }),
      'src/shop.ts': `export ${METHOD}`,
    },
  ],
  [
    'a referenced project that is not built',
    "import type { Method } from '../shop/dist/index.js';",
    {
      'tsconfig.json': configOf({}, { references: [{ path: './shop' }] }),
      'shop/tsconfig.json': configOf({ composite: true, rootDir: 'src', outDir: 'dist' }),
      'shop/src/index.ts': `export ${METHOD}`,
    },
  ],
])('reads a type through %s', async (_, head, files) => {
  const { events, notes } = await loadTypes(write({ 'src/m.ts': moduleOf(head), ...files }));
  expect(notes).toEqual([]);
  expect(events.get('PICK')).toMatchObject({ fields: new Map([['method', { shape: { value: 'card' } }]]) });
});

async function search(code: string) {
  const file = write({ 'src/m.ts': code });
  const { machine } = await loadMachine(file);
  return searchMachine(machine, {
    properties: [{ name: 'Not lost', kind: 'always', holds: ({ value }) => value !== 'lost' }],
    cases: { types: await loadTypes(file, machine) },
  });
}

it.each([
  "{ type: 'PICK'; method: Method }",
  "{ type: 'PICK'; method: Method['kind'] | null }",
  "{ type: 'PICK'; method: keyof Method }",
  "{ type: 'PICK' } & Method",
  "{ type: 'OTHER' } | Method",
  'Derived',
])('names an unresolved type, and takes a violation that rests on it for a guess: %s', async (events) => {
  const head = `${MISSING} interface Derived extends Method { type: 'PICK' }`;
  const { failures, doubts, assumptions } = await search(moduleOf(head, events));
  expect(assumptions.find(({ text }) => text.includes('resolved'))?.places).toEqual([{ name: 'Method' }]);
  expect(failures).toEqual([]);
  expect(doubts.map(({ message }) => message).join()).toContain('a guess for Method');
});

it('reports a violation that does not rest on the unresolved type', async () => {
  const code = moduleOf(MISSING, "{ type: 'PICK'; method: Method; late: boolean }", 'event.late');
  expect((await search(code)).verdict).toBe('violated');
});

it.each([
  ['shares a program between the modules of a project', 'export {};', true],
  ['does not share a program that has further global types', METHOD, false],
])('%s', (_, types, isShared) => {
  const file = write({ 'src/m.ts': 'export {};', 'src/n.ts': "import 'shop';", 'node_modules/shop/index.d.ts': types });
  const other = join(file, '../n.ts');
  const programs = new TypeScriptPrograms(compiler, [file, other]);
  onTestFinished(() => programs.close());
  expect(programs.of(file) === programs.of(other)).toBe(isShared);
});

it.each([
  ['an interface', 'interface Picker extends Base<Events> {}'],
  ['a generic interface', 'interface Of<E extends EventObject> extends Base<E> {}\ntype Picker = Of<Events>;'],
  ['an intersection', 'type Picker = Base<Events> & { readonly label?: string };'],
])('reads the types behind %s', async (_, declaration) => {
  const file = write({
    'src/m.ts': `
import { createMachine, type EventObject, type StateMachine } from 'xstate';
type Events = { type: 'PICK'; method: 'card' };
type Base<E extends EventObject> = StateMachine<any, E, any, any, any, any, any, any, any, any, any, any, any, any>;
${declaration}
export const machine = createMachine({}) as unknown as Picker;`,
  });
  expect([...(await loadTypes(file)).events.keys()]).toEqual(['PICK']);
});
