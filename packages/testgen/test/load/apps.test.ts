/** @module-tag slow */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { createActor } from 'xstate';
import { loadMachine } from '../../src/load/machine.ts';

// The folder is inside this package, so that `xstate` resolves.
const fixtures = fileURLToPath(new URL('./fixtures/.apps', import.meta.url));

/** Writes an app's files, loads its machine, and returns the initial context. */
async function contextOf(
  files: Readonly<Record<string, string | Uint8Array>>,
  entry = Object.keys(files)[0] ?? '',
): Promise<unknown> {
  mkdirSync(fixtures, { recursive: true });
  const folder = mkdtempSync(join(fixtures, 'app-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const { machine } = await loadMachine(join(folder, entry));
  return createActor(machine).getSnapshot().context;
}

const machine = (context: string): string =>
  `import { createMachine } from 'xstate';\nexport const machine = createMachine({ context: { value: ${context} } });`;

it.each([
  ['paths', { 'tsconfig.json': '{ "compilerOptions": { "paths": { "@/*": ["./app/*"] } } }' }],
  [
    'a base that it extends',
    {
      'tsconfig.json': '{ "extends": "./config/base.json" }',
      'config/base.json': '{ "compilerOptions": { "baseUrl": "..", "paths": { "@/*": ["app/*"] } } }',
    },
  ],
  [
    'a project that it refers to',
    {
      'tsconfig.json':
        '{ "files": [], "references": [{ "path": "./tsconfig.node.json" }, { "path": "./tsconfig.app.json" }] }',
      'tsconfig.node.json': '{ "include": ["vite.config.ts"] }',
      'tsconfig.app.json': '{ "include": ["app"], "compilerOptions": { "paths": { "@/*": ["./app/*"] } } }',
    },
  ],
])('imports resolve according to tsconfig.json: %s', async (_, config) => {
  const files = {
    'app/pages/machine.ts': `import { LIMIT } from '@/limit';\n${machine('LIMIT')}`,
    'app/limit.ts': 'export const LIMIT = 3;',
  };
  expect(await contextOf({ ...files, ...config })).toEqual({ value: 3 });
});

it('imports relative to baseUrl resolve, also from JavaScript with JSX', async () => {
  const files = {
    'app/machine.ts': `import { LIMIT } from 'app/view';\n${machine('LIMIT')}`,
    'app/view.js': "export { LIMIT } from 'app/limit';\nexport const View = () => <p />;",
    'app/limit.ts': 'export const LIMIT = 3;',
    'tsconfig.json': '{ "compilerOptions": { "baseUrl": "." } }',
  };
  expect(await contextOf(files)).toEqual({ value: 3 });
});

const withMark = (text: string) => `\ufeff${text}`;
const utf16 = (text: string) => Buffer.from(withMark(text), 'utf16le');
const PATHS = '{ /* aliases */ "compilerOptions": { "paths": { "@/*": ["./app/*"], }, }, }';
const MAPPER = '{ "moduleNameMapper": { "^@/(.*)$": "<rootDir>/app/$1" } }';

it.each([
  ['a tsconfig with a byte order mark', { 'tsconfig.json': withMark(PATHS) }],
  ['a tsconfig in UTF-16', { 'tsconfig.json': utf16(PATHS) }],
  [
    'a base in big-endian UTF-16',
    { 'tsconfig.json': '{ "extends": "./base.json" }', 'base.json': utf16(PATHS).swap16() },
  ],
  [
    'a tsconfig in UTF-16 whose base is missing',
    { 'tsconfig.json': utf16(PATHS.replace('{', '{ "extends": "./gone",')) },
  ],
  ['a jest.config.json with a comment', { 'jest.config.json': `// aliases\n${MAPPER}` }],
  ['a jest.config.json with a byte order mark', { 'jest.config.json': withMark(MAPPER) }],
  ['a package.json with a byte order mark', { 'package.json': withMark(`{ "jest": ${MAPPER} }`) }],
])('imports follow the aliases of %s', async (_, config) => {
  const files = {
    'app/pages/machine.ts': `import { LIMIT } from '@/limit';\n${machine('LIMIT')}`,
    'app/limit.ts': 'export const LIMIT = 3;',
  };
  expect(await contextOf({ ...files, ...config })).toEqual({ value: 3 });
});

it('the first variable of a .env file may follow a byte order mark', async () => {
  const files = { 'machine.ts': machine('import.meta.env.VITE_LIMIT'), 'package.json': '{}' };
  expect(await contextOf({ ...files, '.env': withMark('VITE_LIMIT=3') })).toEqual({ value: '3' });
});

it("Node's own modules load in a project with baseUrl", async () => {
  const files = {
    'machine.ts': `import { basename } from 'node:path';\n${machine("basename('a/b')")}`,
    'tsconfig.json': '{ "compilerOptions": { "baseUrl": "." } }',
  };
  expect(await contextOf(files)).toEqual({ value: 'b' });
});

it('style sheets and images load as empty, CSS module classes as their names, and ?raw imports as text', async () => {
  const files = {
    'machine.tsx': `
      import './style.css';
      import picture, { ReactComponent } from './picture.svg';
      import styles from './button.module.scss';
      import terms from './terms.txt?raw';
      ${machine('[picture, ReactComponent, styles.red, terms]')}`,
    'style.css': 'body {}',
    'picture.svg': '<svg/>',
    'button.module.scss': '.red {}',
    'terms.txt': 'All of them.',
  };
  expect(await contextOf(files)).toEqual({ value: ['', undefined, 'red', 'All of them.'] });
});

it("import.meta.env has Vitest's values and the VITE_ variables of .env files", async () => {
  const files = {
    'src/machine.ts': machine(
      '[import.meta.env.MODE, import.meta.env.DEV, import.meta.env.VITE_LIMIT, import.meta.env.KEY]',
    ),
    'package.json': '{}',
    '.env': 'VITE_LIMIT=3\nKEY=secret',
    '.env.test': 'VITE_LIMIT=4',
  };
  expect(await contextOf(files)).toEqual({ value: ['test', true, '4', undefined] });
});

it('decorators run, including field decorators', async () => {
  const text = `
    const seen: string[] = [];
    const input = (name: string) => (_: object, key: string) => void seen.push(name + key);
    class Page { @input('a') size = 1; @input('b') title!: string; @input('c') show() {} }
    ${machine('[...seen, new Page().size]')}`;
  expect(await contextOf({ 'machine.ts': text })).toEqual({ value: ['asize', 'btitle', 'cshow', 1] });
});

it.each([
  ['machine.cts', "import xstate = require('xstate');\nexport = xstate.createMachine({ context: { value: 3 } });"],
  ['machine.cjs', "module.exports = require('xstate').createMachine({ context: { value: 3 } });"],
  ['machine.mts', `const enum Limit { Low = 3 }\n${machine('Limit.Low')}`],
])('loads the machine in %s', async (name, text) => {
  expect(await contextOf({ [name]: text })).toEqual({ value: 3 });
});

it.each([
  ['an object', "{ resolve: { alias: { '~': __dirname + '/app' } } }"],
  ['a function', "async () => ({ resolve: { alias: [{ find: /^~(.*)/, replacement: '/app$1' }] } })"],
  ['the options of Vitest', "{ test: { alias: { '~/': new URL('./app/', import.meta.url).pathname } } }"],
])("imports follow the aliases of Vite's configuration: %s", async (_, config) => {
  const files = {
    'app/machine.js': `import { LIMIT } from './rules.js';\n${machine('LIMIT')}`,
    'app/rules.js': "export { LIMIT } from '~/limit';",
    'app/limit.ts': 'export const LIMIT = 3;',
    'vite.config.ts': `export default ${config};`,
  };
  expect(await contextOf(files)).toEqual({ value: 3 });
});

it('import.meta.glob imports the files that match', async () => {
  const eager = "import.meta.glob(['../cards/*.ts', '!**/b.ts'], { eager: true, import: 'default' })";
  const lazy = "await import.meta.glob('/cards/*.txt', { query: '?raw', import: 'default' })['/cards/c.txt']()";
  const files = {
    'app/machine.ts': `const all = [${eager}, ${lazy}];\n${machine('all')}`,
    'cards/a.ts': 'export default 1;',
    'cards/b.ts': 'throw 1;',
    'cards/c.txt': 'text',
    'package.json': '{}',
  };
  expect(await contextOf(files)).toEqual({ value: [{ '../cards/a.ts': 1 }, 'text'] });
});

it('imports follow the paths of a tsconfig that extends a missing file', async () => {
  const files = {
    'machine.ts': `import { LIMIT } from '~/limit';\n${machine('LIMIT')}`,
    'app/limit.ts': 'export const LIMIT = 3;',
    'tsconfig.json': '{ "extends": "./generated.json", "compilerOptions": { "paths": { "~/*": ["./app/*"] } } }',
  };
  expect(await contextOf(files)).toEqual({ value: 3 });
});

it("an unknown alias is reported with a remedy, also if Vite's configuration throws", async () => {
  const files = { 'machine.ts': `import '~/limit';\n${machine('1')}`, 'vite.config.ts': 'throw 1;' };
  await expect(contextOf(files)).rejects.toThrow(/~\/limit.*"paths" in tsconfig.json/);
});

it.each(['@/types', './types', './kinds'])('an enum of a declaration file loads from "%s"', async (specifier) => {
  const files = {
    'machine.ts': `import { Kind } from '${specifier}';\n${machine('Kind.Open')}`,
    'types.d.ts': "export enum Kind { Open = 'open' }\nexport interface Door { kind: Kind }",
    'kinds/index.d.ts': "export const enum Kind { Open = 'open' }",
    'tsconfig.json': '{ "compilerOptions": { "paths": { "@/*": ["./*"] } } }',
  };
  expect(await contextOf(files)).toEqual({ value: 'open' });
});

it('a module takes precedence over its declaration file', async () => {
  const files = {
    'machine.ts': `import { Kind } from './types';\n${machine('Kind.Open')}`,
    'types.d.ts': 'export enum Kind { Open = 1 }',
    'types/index.js': 'export const Kind = { Open: 2 };',
  };
  expect(await contextOf(files)).toEqual({ value: 2 });
});

it('a declaration file does not replace the missing module that it describes', async () => {
  const files = {
    'machine.ts': `import { LIMIT } from './types';\n${machine('LIMIT')}`,
    'types.d.ts': 'export enum Kind { Open }\nexport declare const LIMIT: number;',
  };
  await expect(contextOf(files)).rejects.toMatchObject({ code: 'MODULE_NOT_FOUND' });
});
