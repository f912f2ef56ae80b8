/** @module-tag exhaustive */

import { once } from 'node:events';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { createServer as createHttpServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import type { TraceRecord } from '@synod/protocol';
import { useBrowser } from '@synod/test-support/browser';
import { openTestSocket } from '@synod/test-support/inspector';
import { build, createServer, type Rolldown } from 'vite';
import { expect, it, onTestFinished, vi } from 'vitest';
import { synod } from '../src/vite/plugin.ts';
import { appDirectory, INSPECTOR } from './support/copied-tests.ts';

const open = useBrowser();

const MACHINE = `(id) => createMachine({ id, context: { email: id + '-mail', city: 'Leeds' }, on: { GO: {} } })`;
const run = (id: string) => `(globalThis.${id} = createActor((${MACHINE})('${id}'))).start().send({ type: 'GO' });`;
const IMPORT = "import { createActor, createMachine } from 'xstate';";

/** Creates an app with two libraries: `widget` imports XState, and `sealed` contains a minified copy. */
async function createApp(main: string) {
  const root = await appDirectory();
  const files = {
    'index.html': '<link rel="icon" href="data:,"><script type="module" src="/main.js"></script>',
    'main.js': main,
    'worker.js': IMPORT + run('job'),
    'node_modules/widget/package.json': '{ "name": "widget", "type": "module" }',
    'node_modules/widget/index.js': IMPORT + run('widget'),
    'node_modules/sealed/package.json': '{ "name": "sealed" }',
    'node_modules/sealed/copy.js': await readFile(join(INSPECTOR, 'node_modules/xstate/dist/xstate.umd.min.js')),
    'node_modules/sealed/index.js': `const { createActor, createMachine } = require('./copy.js');${run('sealed')}`,
  };
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(root, name)), { recursive: true });
    await writeFile(join(root, name), text);
  }
  return { root, base: '/store/', logLevel: 'silent' as const, plugins: [synod({ inspectAll: { redact: ['city'] } })] };
}

async function serve(main: string) {
  const server = await createServer({ ...(await createApp(main)), server: { host: '127.0.0.1', port: 0 } });
  onTestFinished(() => server.close());
  await server.listen();
  const { origin, host, href: url } = new URL(server.resolvedUrls?.local[0] ?? '');
  const { frames } = openTestSocket(`ws://${host}/__synod/watch`, { origin });
  const records = () => frames.flatMap((frame) => (frame.records ?? []) as TraceRecord[]);
  const actors = (type: 'spawn' | 'receive') =>
    records()
      .flatMap((record) => (record.type === type ? [record.actor] : []))
      .sort();
  return { server, host, url, records, actors };
}

it('inspectAll shows the actors of an unchanged app and of its libraries', async (context) => {
  const { url, records, actors } = await serve(`import 'widget';\nimport 'sealed';\n${IMPORT}${run('own')}`);
  const { complaints } = await open(context, url);
  await expect.poll(() => actors('receive')).toEqual(['own@app', 'sealed@app', 'widget@app']);
  expect(actors('spawn')).toEqual(actors('receive'));
  expect(JSON.stringify(records())).not.toMatch(/Leeds|INSPECTION_FAILED/);
  expect(complaints).toEqual([]);
});

it.for(['app', 'shop'])("inspectAll leaves actors to the app's own inspector, named %s", async (name, context) => {
  const { url, records, actors } = await serve(`${IMPORT}
    import { createSynodInspector } from '@synod/inspector/xstate';
    const inspect = createSynodInspector({ name: '${name}', redact: ['email'] });
    const machine = ${MACHINE};
    const passed = createActor(machine('passed'), { inspect });
    const wrapped = createActor(machine('wrapped'), { inspect: (event) => inspect.next(event) });
    const added = createActor(machine('added'));
    const late = createActor(machine('late')).start();
    for (const { system } of [added, late]) system.inspect(inspect);
    for (const actor of [passed, wrapped, added, late]) actor.start().send({ type: 'GO', email: 'sent-mail' });
    ${run('zebra')}`);
  await open(context, url);
  const expected = [...['added', 'late', 'passed', 'wrapped'].map((id) => `${id}@${name}`), 'zebra@app'];
  await expect.poll(() => actors('receive')).toEqual(expected);
  expect(actors('spawn')).toEqual([...expected, 'late@app'].sort());
  expect(JSON.stringify(records()).match(/\w+-mail/g)).toEqual(['late-mail', 'zebra-mail']);
});

it("connects a back end's page, which cannot watch, and logs the cause of a refusal once", async (context) => {
  const { server, host, url, actors } = await serve(`import 'widget';\n${IMPORT}${run('own')}`);
  const backEnd = createHttpServer((_, response) =>
    response.setHeader('content-type', 'text/html').end(`<script type="module" src="${url}main.js"></script>`),
  ).listen(0, '127.0.0.1');
  onTestFinished(() => backEnd.close().closeAllConnections());
  await once(backEnd, 'listening');
  const origin = `http://127.0.0.1:${(backEnd.address() as AddressInfo).port}`;
  await open(context, origin);
  await expect.poll(() => actors('spawn')).toEqual(['own@app', 'widget@app']);
  expect(actors('receive')).toContain('own@app');

  const warn = vi.spyOn(server.config.logger, 'warn');
  for (const path of ['watch', 'xstate-inspect'])
    await expect(openTestSocket(`ws://${host}/__synod/${path}`, { origin }).opened).rejects.toThrow('403');
  expect(warn.mock.calls).toEqual([[expect.stringMatching(`^INSPECTOR_NOT_LOCAL.*${origin}`)]]);
});

it('names a Web Worker as such, and opens on the page that started it', async (context) => {
  const { host, url, actors } = await serve(IMPORT + run('own'));
  const app = await open(context, url);
  await expect.poll(() => actors('receive')).toEqual(['own@app']);
  await app.page.evaluate("globalThis.workers = [1, 2].map(() => new Worker('worker.js', { type: 'module' }))");
  await expect.poll(() => actors('receive')).toEqual(['job@app-worker', 'job@app-worker-2', 'own@app']);
  const { page } = await open(context, `http://${host}/__synod/`);
  const menu = page.getByLabel('Run', { exact: true });
  await expect
    .poll(() => menu.locator('option').allTextContents())
    .toEqual([...[2, 1].map((count) => `app-worker · ${host} · worker ${count} · run 1`), `app · ${host} · run 1`]);
  expect(await menu.locator('option:checked').textContent()).toBe(`app · ${host} · run 1`);
});

it('inspectAll changes nothing in a build', async () => {
  const config = { ...(await createApp(`import 'widget';\n${IMPORT}${run('own')}`)), build: { write: false } };
  const texts = async (plugins: typeof config.plugins) =>
    ((await build({ ...config, plugins })) as Rolldown.RolldownOutput).output.map((file) =>
      file.type === 'chunk' ? file.code : file.source,
    );
  expect(await texts(config.plugins)).toEqual(await texts([]));
});
