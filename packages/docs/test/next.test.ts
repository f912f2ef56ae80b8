/** @module-tag exhaustive */

import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freeLoopbackPort } from '@synod/cluster/postgres';
import { useBrowser } from '@synod/test-support/browser';
import { packTarball, runInCleanShell } from '@synod/test-support/command/packed';
import { lacksPostgres, startPostgres } from '@synod/test-support/postgres';
import { afterAll, describe, expect, it } from 'vitest';
import { expectServerCodeOnlyIn, frameworkGuide, startGuideServer, writeAppFiles } from './support/frameworks.ts';
import { shell } from './support/shell.ts';

const { files, record, commands } = frameworkGuide('Next.js');
const [build = '', start = ''] = commands;

/**
 * Before you raise the version of Next.js, check that these settings and `next.config.js` below still keep it off the
 * network.
 */
const OFFLINE = 'NEXT_TELEMETRY_DISABLED=1 NEXT_IGNORE_INCORRECT_LOCKFILE=1';
const PACKAGES = ['next@16.5.3', 'react@19', 'react-dom@19', 'xstate@5', 'pg@8', 'valibot@1', 'typescript@7'];
const TYPES = ['@types/node@26', '@types/pg@8', '@types/react@19', '@types/react-dom@19'];

const TEST_FILES = {
  'package.json': '{ "private": true, "type": "module" }',
  'guide.config.js': files['next.config.js'] ?? '',
  // By default, `next build` looks for security updates.
  'next.config.js': `import config from './guide.config.js';
    export default { ...config, experimental: { ...config.experimental, agentUpgrade: false } };`,
  'app/conflict/page.tsx': `import { connection } from 'next/server';
    import { isSynodError, SynodError } from 'synod';
    import { getShop } from '../../server/get-shop';
    export default async function Page() {
      await connection();
      const order = (await getShop()).orders.get('conflict');
      const input = { customer: 'ann' };
      await order.getOrCreate(input);
      const error = await order.create(input).catch((error) => error);
      const isOwnCopy = SynodError.prototype.isPrototypeOf(error);
      return <h1>{JSON.stringify({ isOwnCopy, isInstance: error instanceof SynodError, code: isSynodError(error) && error.code })}</h1>;
    }`,
  'app/reopen/route.ts': `export const POST = async () => Response.json((await import('../../server/shop')).orders.name);`,
};

const folder = await mkdtemp(join(tmpdir(), 'synod-next-'));
afterAll(() => rm(folder, { recursive: true, force: true }));

async function installAndBuild() {
  await writeAppFiles(folder, { ...files, ...TEST_FILES });
  const flags = ['--no-audit', '--no-fund', '--prefer-offline', '--ignore-scripts'];
  await runInCleanShell(folder, 'npm', 'install', ...flags, await packTarball(), ...PACKAGES, ...TYPES);
  const command = shell(folder, `${record}${OFFLINE} DATABASE_URL= ${build}`);
  expect(await command.status, command.output).toBe(0);
  return { output: command.output, hasData: existsSync(join(folder, 'data')) };
}

let building: ReturnType<typeof installAndBuild> | undefined;

function builtApp() {
  building ??= installAndBuild();
  return building;
}

async function startNext(variables = '', port?: number) {
  await builtApp();
  return startGuideServer(folder, start, port ?? (await freeLoopbackPort()), `${OFFLINE} ${variables}`);
}

describe('the guide to Next.js', { tags: 'exhaustive' }, () => {
  const open = useBrowser();

  it('builds without warnings, without opening the store, and without server code in the page', async () => {
    const { output, hasData } = await builtApp();
    expect(hasData).toBe(false);
    await expectServerCodeOnlyIn(join(folder, '.next/server'), join(folder, '.next/static'));
    expect(output).not.toMatch(/warning/i);
  });

  it('renders an order on the server, and keeps its page live across a restart', async (context) => {
    const port = await freeLoopbackPort();
    const first = await startNext('', port);
    const { page, complaints } = await open(context, first.url);
    for (const name of ['Create', 'Add']) await page.getByRole('button', { name }).click();
    await page.getByText('open, items: 1').waitFor();
    expect(await (await page.reload())?.text()).toContain('<h1>open, items: 1</h1>');
    await page.getByText('live', { exact: true }).waitFor();
    expect(complaints).toEqual([]);

    await first.request('POST', '17', 'PAY');
    await first.stop();
    expect(await first.status, first.output).toBe(0);
    await page.getByText('reconnecting').waitFor();
    const second = await startNext('', port);
    await page.getByText('paid, items: 1').waitFor();
    expect((await second.request('GET', '17')).view).toMatchObject({ state: 'paid', items: 1 });
  });

  it('recognises the errors and the system of another bundle', async (context) => {
    const { url, request } = await startNext();
    const { page } = await open(context, `${url}/conflict`);
    const shown = JSON.parse((await page.locator('h1').textContent()) ?? '');
    expect(shown).toEqual({ isOwnCopy: false, isInstance: true, code: 'ENTITY_EXISTS' });

    await request('POST', 'conflict', 'ADD');
    expect(await (await fetch(`${url}/reopen`, { method: 'POST' })).json()).toBe('order');
    expect((await request('POST', 'conflict', 'ADD')).view?.items).toBe(2);
  });

  it('opens the store without a request, and exits if that fails', async () => {
    await startNext();
    const second = shell(folder, `${OFFLINE} DATABASE_URL= ${start.replace('3000', `${await freeLoopbackPort()}`)}`);
    expect(await second.status, second.output).toBe(1);
    expect(second.output).toContain('STORAGE_LOCKED');
  });

  it.skipIf(lacksPostgres)('serves the page from an instance with host: false', async (context) => {
    const database = `DATABASE_URL=${(await startPostgres()).url}`;
    const host = await startNext(database);
    const client = await startNext(`${database} ROLE=client`);
    const { page } = await open(context, client.url);
    for (const name of ['Create', 'Add', 'Pay']) await page.getByRole('button', { name }).click();
    await page.getByText('paid, items: 1').waitFor();

    await host.stop();
    expect(await host.status, host.output).toBe(0);
    expect(await (await fetch(client.url)).text()).toContain('<h1>paid, items: 1</h1>');
    expect((await client.request('PUT', '18')).code).toBe('ENTITY_TIMEOUT');
  });
});
