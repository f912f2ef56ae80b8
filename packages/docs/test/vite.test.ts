/** @module-tag slow */

import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { freeLoopbackPort } from '@synod/cluster/postgres';
import { recordElements, useBrowser } from '@synod/test-support/browser';
import { lacksPostgres, postgresPool, startPostgres } from '@synod/test-support/postgres';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../src/paths.ts';
import {
  expectServerCodeOnlyIn,
  frameworkGuide,
  PATIENCE,
  startGuideServer,
  writeAppFiles,
} from './support/frameworks.ts';
import { typeErrors } from './support/play.ts';
import { importInApp, installedApp, uninstall } from './support/project.ts';
import { shell } from './support/shell.ts';
import { outputOf } from './support/shop.ts';

const { files, record, commands } = frameworkGuide('Vite and Hono');
const [dev = '', ...production] = commands;
const IDS = Array.from({ length: 100 }, (_, at) => String(at));

afterAll(uninstall);

async function viteApp(): Promise<string> {
  const folder = await installedApp();
  await writeAppFiles(folder, files);
  await outputOf(folder, record);
  return folder;
}

/** Starts the dev server with 100 orders, and a client that follows them. */
async function startDevServer(databaseUrl = '') {
  const folder = await viteApp();
  const server = await startGuideServer(folder, dev, await freeLoopbackPort(), `DATABASE_URL=${databaseUrl}`);
  await Promise.all(['probe', ...IDS].map((id) => server.request('PUT', id)));
  const { createEntityClient } = await importInApp<typeof import('@synod/entities/client')>('synod/entities/client');
  const client = createEntityClient(`${server.url}/api/orders`);
  const followed = new Map<string, unknown>();
  for (const id of IDS) onTestFinished(client.get(id).subscribe(({ snapshot }) => void followed.set(id, snapshot)));

  const add = async (id: string) => (await server.request('POST', id, 'ADD')).view?.items ?? Number.NaN;
  const setStep = (step: number | string) =>
    writeAppFiles(folder, { 'server/order.ts': `${files['server/order.ts']}`.replace('event.count', `${step}`) });
  const measureStep = async () => {
    const before = await add('probe');
    return (await add('probe')) - before;
  };
  const expectStep = async (step: number, items: number) => {
    await expect.poll(measureStep, PATIENCE).toBe(step);
    expect(await Promise.all(IDS.map(add)), server.output).toEqual(IDS.map(() => items));
    await expect.poll(() => [...followed.values()], PATIENCE).toMatchObject(IDS.map(() => ({ items })));
  };
  const editThreeTimes = async () => {
    await expectStep(1, 1);
    for (const digits of [2, 3, 4]) {
      await setStep(10 ** (digits - 1));
      await expectStep(10 ** (digits - 1), Number('1'.repeat(digits)));
    }
    expect(server.output).not.toMatch(/error|ENTITY_/i);
  };
  return { folder, server, setStep, expectStep, editThreeTimes };
}

describe('the web app of the book, with Vite and Hono', { tags: 'exhaustive' }, () => {
  const open = useBrowser();

  it('runs edited code in all entities of the local store, while a page stays live', async (context) => {
    const { folder, server, setStep, expectStep, editThreeTimes } = await startDevServer();
    const { page } = await open(context, server.url);
    await page.getByText('open, items: 0').waitFor();
    // A reload of the page would lose this record.
    const headings = await recordElements(page.locator('body'), 'h1');
    await editThreeTimes();
    await expect.poll(headings, PATIENCE).toContain('open, items: 1111');

    await setStep('(');
    await expect.poll(() => server.output, PATIENCE).toMatch(/error/i);
    await setStep(10_000);
    await expectStep(10_000, 11_111);
    await expect.poll(() => page.locator('vite-error-overlay').count(), PATIENCE).toBe(0);

    const stored = (await readdir(join(folder, 'data'), { recursive: true })).find((name) => name.endsWith('.mdb'));
    expect((await fetch(`${server.url}/data/${stored}`)).status).toBe(403);
  });

  it.skipIf(lacksPostgres)('runs edited code in all entities on PostgreSQL', async () => {
    const { url } = await startPostgres();
    const { folder, editThreeTimes } = await startDevServer(url);
    await editThreeTimes();
    const { rowCount } = await postgresPool(url).query(
      "SELECT FROM pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()",
    );
    expect(rowCount, 'ten connections of one pool, and six of the store').toBeLessThanOrEqual(16);
    expect(existsSync(join(folder, 'data'))).toBe(false);
  });

  it('builds a page without server code, which shows each user their part of an order', async (context) => {
    const folder = await viteApp();
    const typed = Object.keys(files).filter((name) => /\.tsx?$/.test(name));
    const paths = { 'react*': [join(ROOT, 'inspector/node_modules/@types/react*')] };
    expect(await typeErrors(folder, typed, { module: 'Preserve', jsx: 'react-jsx', paths })).toEqual([]);
    const build = shell(folder, production.slice(0, -1).join('\n'));
    expect(await build.status, build.output).toBe(0);
    await expectServerCodeOnlyIn(join(folder, 'dist/server'), join(folder, 'dist/page'));

    const server = await startGuideServer(folder, production.at(-1) ?? '', await freeLoopbackPort());
    const { page } = await open(context, server.url);
    const headings = await recordElements(page.locator('body'), 'h1');
    for (const name of ['Create', 'Add', 'Pay']) await page.getByRole('button', { name }).click();
    await page.getByText('paid, items: 1').waitFor();
    expect(await headings()).toContain('charging, items: 1');
    expect(await page.getByRole('button', { name: 'Ship' }).isDisabled()).toBe(true);

    const { page: other } = await open(context, `${server.url}/?user=max`);
    await other.getByRole('button', { name: 'Ship' }).click();
    await page.getByText('shipped, items: 1').waitFor();
    await other.goto(`${server.url}/?user=eve`);
    await other.getByRole('button', { name: 'Create' }).waitFor();
    await server.stop();
    expect(await server.status, server.output).toBe(0);
  });
});
