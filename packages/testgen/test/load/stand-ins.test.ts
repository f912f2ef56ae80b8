/** @module-tag slow */

import { join } from 'node:path';
import { loadModule } from '@synod/files/internal/modules';
import { appFolder } from '@synod/test-support/app-folder';
import { describe, expect, it } from 'vitest';
import { searchMachine } from '../../src/index.ts';
import { loadMachine } from '../../src/load/machine.ts';

type Files = Record<string, string>;

const KIT = 'node_modules/kit/index.js';
const MANIFEST = 'node_modules/kit/package.json';

/** Writes an app with a package in Flow. Returns the path of the first file. */
function write(files: Files): string {
  const all = {
    'package.json': '{ "type": "module" }',
    [MANIFEST]: '{}',
    [KIT]: "import typeof * as Api from './api';\nmodule.exports = ({}: Api);",
    ...files,
  };
  const folder = appFolder(Object.fromEntries(Object.entries(all).map(([name, text]) => [`app/${name}`, text])));
  return join(folder, 'app', Object.keys(files)[0] as string);
}

const moduleOf = (config: string, head = '') => `import { Platform, vibrate } from 'kit';
import { assign, createMachine, fromPromise } from 'xstate';
${head}
export const machine = createMachine({ ${config} });`;
const BUZZ = 'invoke: { src: fromPromise(async () => vibrate()), onError: {} }, on: { RING: {} }';
const search = async (files: Files) => searchMachine((await loadMachine(write(files))).machine);

describe('a package that Node cannot load', () => {
  it.each<[string, string, Files]>([
    ['Flow', 'ts', {}],
    ['Flow', 'js', {}],
    ['a missing binary', 'ts', { [KIT]: "require('./kit.node');" }],
    ['an error', 'ts', { [KIT]: "exports.a = 1; throw new Error('no bridge');" }],
    ['an error', 'js', { [KIT]: "exports.Platform = exports.vibrate = 1; throw new Error('no bridge');" }],
    ['a missing global', 'ts', { [KIT]: 'nativeBridge.start();' }],
    ['no export for Node', 'ts', { [MANIFEST]: '{ "exports": { "react-native": "./index.js" } }' }],
  ])('is an assumption: %s, imported by %s', async (_, extension, files) => {
    const { verdict, assumptions } = await search({ [`m.${extension}`]: moduleOf(BUZZ), ...files });
    expect(verdict).toBe('holds');
    expect(JSON.stringify(assumptions)).toMatch(/stand-ins.*"kit \(/);
  });

  it('is named as the source of a key of `after`', async () => {
    const files = { 'm.ts': moduleOf('after: { [Platform.select({})]: {} }') };
    await expect(search(files)).rejects.toThrow(/takes a delay from the package kit.*a mock/);
  });

  it('is an assumption as a named delay', async () => {
    const { bounds } = await search({
      'm.ts': moduleOf('after: { slow: {} } }, { delays: { slow: Platform.select({}) }'),
    });
    expect(bounds).toContain('Delays that come from a stand-in, and end at once: slow.');
  });

  it('can be used at the top level, and is reported by each load', async () => {
    const head = `class Store extends Platform.Base { own() {} }
new Store().own();
const [first] = await vibrate(\`\${Platform.OS}\`);
vibrate().then(() => {}).catch(() => {});
export const styles = new Platform.Sheet(__DEV__);`;
    const file = write({ 'm.ts': moduleOf(BUZZ, head) });
    expect(await loadMachine(file)).toMatchObject({ standIns: ['kit'], lacksGlobals: true });
    expect(await loadMachine(file)).toMatchObject({ standIns: ['kit'] });
    expect(await loadMachine(write({ 'm.ts': moduleOf('') }))).not.toHaveProperty('standIns');
  });

  it('is an error that names its file, if the module is not loaded as a machine', async () => {
    await expect(loadModule(write({ 'm.ts': moduleOf(BUZZ) }))).rejects.toThrow(/^\S+kit.index\.js, which .* syntax/);
  });

  it.each([
    ['const = 1;', /^\S+own\.ts, which .* has a syntax error/],
    ['throw new Error("mine");', /^\S+own\.ts, which .* throws an error/],
    ["import 'kti';", /own\.ts, which .* cannot be found/],
    ["import 'kit/typo';", /own\.ts, which .* cannot be found/],
  ])("does not hide an error in the app's file: %s", async (code, message) => {
    await expect(search({ 'm.ts': moduleOf(BUZZ, "import './own';"), 'own.ts': code })).rejects.toThrow(message);
  });
});

describe('a violation', () => {
  const CRASH = 'actions: assign(({ context }) => context.no.field)';
  const guarded = (test: string) => `on: { GO: { guard: () => ${test}, ${CRASH} } }`;
  const own = "import { Platform } from 'kit'; const os = () => Platform.OS; export default os() !== 'ios';";

  it.each([
    ['a guard', guarded("Platform.OS !== 'ios'"), ''],
    ['a call', guarded('canBuzz()'), 'const canBuzz = () => vibrate();'],
    ['a constant', guarded('!isIos'), "const isIos = Platform.OS === 'ios';"],
    ['a branch', guarded('flags.on'), 'const flags = {}; if (Platform.isTV) flags.on = true;'],
    ['an import', guarded('isOther'), "import isOther from './own';"],
    ['the chart', `on: Platform.OS === 'ios' ? {} : { GO: { ${CRASH} } }`, ''],
    [
      'a guard that stays false',
      "initial: 'a', states: { a: { on: { GO: 'b' } }, b: { invoke: { src: fromPromise(async () => 1), onError: 'c', onDone: { guard: () => Platform.OS === 'ios', target: 'c' } } }, c: { type: 'final' } }",
      '',
    ],
  ])('is a guess if it rests on a stand-in through %s', async (_, config, head) => {
    const { failures, doubts } = await search({ 'm.ts': moduleOf(config, head), 'own.ts': own });
    expect(failures).toEqual([]);
    expect(doubts.map(({ message }) => message).join()).toContain('the stand-in for kit');
  });

  it.each([
    ["Os.OS !== 'ios'", true],
    ['!isIos', true],
    ['limit === 3', false],
  ])('is a guess only for the names that export * takes from a stand-in: %s', async (test, isGuess) => {
    const head = "import { limit, Platform as Os } from './all'; const isIos = Os.OS === 'ios';";
    const { failures, doubts } = await search({
      'm.ts': moduleOf(guarded(test), head),
      'all.ts': "export * from './native'; export * from './limit';",
      'native.ts': "export * from 'kit';",
      'limit.ts': 'export const limit = 3;',
    });
    expect(failures).toHaveLength(isGuess ? 0 : 1);
    expect(doubts.some(({ message }) => message.includes('the stand-in for kit'))).toBe(isGuess);
  });

  it('is certain if only other code uses the stand-in', async () => {
    const config = `invoke: { src: load, onError: {} }, entry: () => vibrate(),
      on: { ASK: { guard: () => Platform.isTV }, GO: { ${CRASH} } }`;
    const head = 'const store = new Platform.Store(); const load = fromPromise(async () => store.get());';
    expect((await search({ 'm.ts': moduleOf(config, head) })).verdict).toBe('violated');
  });
});

describe('an alias for tests', () => {
  const MAPPER = '{ "moduleNameMapper": { "^k(it)$": ["<rootDir>/none", "<rootDir>/mocks/k$1"] } }';
  const VITE = `import absent from 'absent';
export default { plugins: [absent()], test: { alias: { kit: '/mocks/kit.ts' } } };`;
  const files = {
    [KIT]: "exports.Platform = exports.vibrate = 'real';",
    'mocks/kit.ts': "export const Platform = 'mock', vibrate = jest.fn();",
  };

  it.each([
    ['ts', 'vitest.config.ts', VITE],
    ['js', 'vite.config.js', VITE],
    ['ts', 'jest.config.cjs', `module.exports = ${MAPPER};`],
    ['ts', 'jest.config.json', MAPPER],
    ['js', 'package.json', `{ "type": "module", "jest": ${MAPPER} }`],
  ])('replaces an installed package in %s: %s', async (extension, name, config) => {
    const modules = {
      [`m.${extension}`]: `export * from './inner.${extension}';`,
      [`inner.${extension}`]: moduleOf('id: Platform'),
    };
    expect((await loadMachine(write({ ...modules, ...files, [name]: config }))).machine.id).toBe('mock');
  });

  const ALIAS = "alias: { kit: import.meta.dirname + '/mocks/kit.ts' }";

  it.each([
    ['mock', ALIAS],
    ['real', `${ALIAS}, include: ['libs/b/**/*.test.ts']`],
    ['real', `${ALIAS}, projects: ['libs/*']`],
    ['mock', `${ALIAS}, projects: [{ extends: true }]`],
    ['mock', `projects: [{ test: { root: 'libs/a', ${ALIAS} } }]`],
    ['real', `projects: [{ test: { root: 'libs/b', ${ALIAS} } }]`],
    ['mock', `projects: [{ resolve: { ${ALIAS} }, test: { include: ['libs/a/test/*.ts'] } }]`],
    ['mock', "projects: [{ extends: './vitest.unit.config.ts' }]"],
    ['mock', "projects: ['vitest.*.config.ts']"],
  ])("gives the %s package if the monorepo's root has %s", async (id, settings) => {
    const file = write({
      'libs/a/src/m.ts': moduleOf('id: Platform'),
      'libs/a/package.json': '{ "type": "module" }',
      'package.json': '{ "type": "module", "workspaces": ["libs/*"] }',
      'vitest.config.ts': `export default { test: { ${settings} } };`,
      'vitest.unit.config.ts': VITE,
      ...files,
    });
    expect((await loadMachine(file)).machine.id).toBe(id);
  });

  it.each(['vitest.config.ts', '.env'])('is read beside a directory named %s', async (name) => {
    const module = moduleOf('id: Platform + import.meta.env.MODE');
    const file = write({ 'm.ts': module, ...files, [`${name}/a`]: '', 'vite.config.ts': VITE });
    expect((await loadMachine(file)).machine.id).toBe('mocktest');
  });

  it('is reported if its configuration throws', async () => {
    const { assumptions } = await search({ 'm.ts': moduleOf(BUZZ), 'vite.config.ts': 'throw new Error("no alias");' });
    expect(JSON.stringify(assumptions)).toContain('vite.config.ts (no alias)');
  });
});

it.each([
  ['vibrate()', true],
  ['context.a.b', false],
])('suggests --setup only for an error that a package throws: %s', async (code, hasNote) => {
  const { failures } = await search({
    'm.ts': moduleOf(`context: {}, on: { GO: { actions: assign({ a: ({ context }) => ${code} }) } }`),
    [KIT]: "let isReady = false; exports.vibrate = () => { if (!isReady) throw new Error('Call init first'); };",
  });
  expect(failures.map(({ story }) => story.join().includes('--setup'))).toEqual([hasNote]);
});
