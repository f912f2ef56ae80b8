/** @module-tag slow */

import { cpSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Entities } from '@synod/entities';
import { build, createServer } from 'vite';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { lacksPostgres, startPostgres } from '../src/postgres.ts';

const checkout = (path: string) => realpathSync(fileURLToPath(new URL(`../../../${path}`, import.meta.url)));
const IDS = Array.from({ length: 100 }, (_, id) => String(id));
const EXPORTS = {
  'runtime/src/index.ts': 'createSystem, createLmdbStorage',
  'packages/entities/src/index.ts': 'entities',
  'packages/entities/src/stores/postgres/index.ts': 'postgresStore',
  'packages/statechart/src/base/errors.ts': 'isSynodError, SynodError',
  'packages/rpc/src/errors.ts': 'RpcError',
  'packages/protocol/src/values/sequence.ts': 'Sequence',
  'packages/protocol/src/secrets/secret-marks.ts': 'declareSecrets, secretsOfEvent',
  'node_modules/xstate/dist/xstate.esm.js': 'assign, createMachine',
};
let home: string;

/** Installs two bundles of Synod and XState, as the packages `pages` and `routes`. */
async function installCopies() {
  home = realpathSync(mkdtempSync(join(tmpdir(), 'synod-reload-')));
  const lines = Object.entries(EXPORTS).map(([path, names]) => `export { ${names} } from '${checkout(path)}';`);
  writeFileSync(join(home, 'index.js'), lines.join('\n'));
  const outDir = join(home, 'node_modules/pages');
  await build({
    root: home,
    configFile: false,
    logLevel: 'error',
    ssr: { noExternal: true, external: ['lmdb'], resolve: { conditions: ['@synod/source', 'module', 'node'] } },
    build: { ssr: 'index.js', outDir, rollupOptions: { output: { entryFileNames: 'index.mjs' } } },
  });
  writeFileSync(join(outDir, 'package.json'), '{ "type": "module", "exports": "./index.mjs" }');
  cpSync(outDir, join(home, 'node_modules/routes'), { recursive: true });
  symlinkSync(checkout('runtime/node_modules/lmdb'), join(home, 'node_modules/lmdb'));
  symlinkSync(checkout('node_modules/pg'), join(home, 'node_modules/pg'));
}

/** Starts Vite. Returns a function that edits the app's machine and loads the app. */
async function devServer(store: string, reuse?: string) {
  const url = store === 'PostgreSQL' && (await startPostgres()).url;
  const root = mkdtempSync(join(home, 'app-'));
  const server = { middlewareMode: true, ws: false, watch: null } as const;
  const vite = await createServer({ root, configFile: false, logLevel: 'silent', server });
  const ends: (() => unknown)[] = [() => vite.close()];
  onTestFinished(async () => {
    for (const end of ends) await end();
  });
  const disk = `node: 'shop', storage: synod.createLmdbStorage({ cluster: 'shop', directory: '${root}/data' })`;
  return async (code: string, copy = 'pages') => {
    const source = `import * as synod from '${copy}';
      import pg from 'pg';
      export { synod };
      export const logs = [];
      export const pool = ${url ? `new pg.Pool({ connectionString: '${url}' })` : 'undefined'};
      const add = synod.assign({ text: ({ context }) => context.text + '${code}' });
      const machine = synod.createMachine({ context: { text: '' }, on: { ADD: { actions: add } } });
      export const system = await synod.createSystem({
        ${url ? 'node: crypto.randomUUID()' : disk}, reuse: ${JSON.stringify(reuse)}, log: ({ code }) => logs.push(code),
      });
      export const notes = await synod.entities({
        system, name: 'note', machine, ${store === 'replicated' ? 'peers: []' : 'store: pool && synod.postgresStore(pool)'},
      });`;
    writeFileSync(join(root, 'app.js'), source);
    vite.environments.ssr.moduleGraph.onFileChange(join(root, 'app.js'));
    const app = await vite.ssrLoadModule('/app.js');
    ends.push(() => app.system.shutdown().then(() => app.pool?.end()));
    return app;
  };
}

const addToAll = (notes: Entities) =>
  Promise.all(IDS.map(async (id) => (await notes.get(id).send({ type: 'ADD' })).context.text));

describe('an app under Vite', { tags: ['exhaustive'] }, () => {
  beforeAll(installCopies);
  afterAll(() => rmSync(home, { recursive: true, force: true }));

  it.for(['local', 'replicated', 'PostgreSQL'])('runs three edits in 100 entities: %s store', async (store, test) => {
    test.skip(store === 'PostgreSQL' && lacksPostgres);
    const edit = await devServer(store, 'vite');
    const first = await edit('a');
    await Promise.all(IDS.map((id) => first.notes.get(id).create()));
    let text = '';
    for (const [code, copy] of Object.entries({ b: 'pages', c: 'routes', d: 'routes' })) {
      await addToAll((await edit(code, copy)).notes);
      text += code + code;
      expect(await addToAll(first.notes)).toEqual(IDS.map(() => text));
    }
    await first.system.shutdown();
    expect(await addToAll((await edit('e')).notes)).toEqual(IDS.map(() => 'bbccdde'));
    expect(first.logs).toEqual([]);
  });

  it('recognises the errors, sequences and secrets of another copy', async () => {
    const edit = await devServer('local', 'vite');
    const { synod: one, notes } = await edit('a');
    const { synod: other } = await edit('a', 'routes');
    const error = await addToAll(notes).catch((cause) => cause);
    expect(error.constructor).not.toBe(one.SynodError);
    expect(one.isSynodError(error, 'ENTITY_NOT_FOUND')).toBe(true);
    expect(one.isSynodError({ ...error })).toBe(false);
    expect(error).not.toBeInstanceOf(one.RpcError);
    expect(error).not.toBeInstanceOf(class extends one.SynodError {});
    expect(new other.RpcError('SOLD_OUT', 'Sold out.')).toBeInstanceOf(one.RpcError);
    expect(one.Sequence.shared(one.Sequence.from([1, 2, 3]), other.Sequence.from([1, 2, 4]))).toBe(2);
    other.declareSecrets(['reload.unlock'], ['pin']);
    expect(one.secretsOfEvent({ type: 'reload.unlock' })).toEqual(['pin']);
  });

  it('is told to use reuse when it opens its directory again', async () => {
    const edit = await devServer('local');
    await edit('a');
    await expect(edit('b', 'routes')).rejects.toThrow(/this same process.*reuse/);
  });

  it.skipIf(lacksPostgres)('is warned when old code keeps running on PostgreSQL', async () => {
    const edit = await devServer('PostgreSQL');
    expect((await edit('a')).logs).toEqual([]);
    expect((await edit('b', 'routes')).logs).toContain('ENTITY_OPEN_TWICE');
  });
});
