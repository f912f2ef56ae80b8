/** @module-tag exhaustive */

// The metrics and the dashboard of the deployed starter.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { useBrowser } from '@synod/test-support/browser';
import { lacksPostgres, startPostgres } from '@synod/test-support/postgres';
import getPort from 'get-port';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { uninstall } from './support/project.ts';
import { deployBlock, startProxy } from './support/proxy.ts';
import { shell } from './support/shell.ts';
import { shopFolder, startShop } from './support/shop.ts';

afterAll(uninstall);
const open = useBrowser();

const OPERATOR_SECRET = '0f1e2d3c4b5a69788796a5b4c3d2e1f0';
const ask = (url: string, secret?: string) => {
  const authorization = url.endsWith('/metrics') ? `Bearer ${secret}` : `Basic ${btoa(`ann:${secret}`)}`;
  return fetch(url, { headers: secret === undefined ? {} : { authorization } });
};
const statuses = (url: string, secret?: string) =>
  Promise.all(['/metrics', '/dashboard/'].map(async (path) => (await ask(url + path, secret)).status));

it.for([{}, { OPERATOR_SECRET: '' }])('both are closed with %o', async (variables) => {
  const { url } = await startShop(await shopFolder(), '', { NODE_ENV: 'production', ...variables });
  for (const secret of [undefined, '', OPERATOR_SECRET]) expect(await statuses(url, secret)).toEqual([404, 404]);
});

it('a short secret stops the start, and is not printed', async () => {
  const secret = OPERATOR_SECRET.slice(1);
  const app = shell(await shopFolder(), `DATABASE_URL= OPERATOR_SECRET=${secret} jiti server.ts`);
  expect([await app.status, app.output]).toEqual([1, expect.stringContaining('OPERATOR_SECRET needs at least 32')]);
  expect(app.output).not.toContain(secret);
});

it('both open only with the secret', async () => {
  const shop = await startShop(await shopFolder(), '', { NODE_ENV: 'production', OPERATOR_SECRET });
  for (const wrong of [undefined, 'ann', `${OPERATOR_SECRET}0`])
    expect(await statuses(shop.url, wrong)).toEqual([401, 401]);
  expect(await statuses(shop.url, OPERATOR_SECRET)).toEqual([200, 200]);
  await shop.request('PUT', '1');
  const metrics = await ask(`${shop.url}/metrics`, OPERATOR_SECRET);
  expect(metrics.headers.get('content-type')).toMatch(/^text\/plain; version=/);
  expect(await metrics.text()).toMatch(/^synod_entities_requests_total\{name="order",operation="create".* 1$/m);
  expect(await shop.kill('SIGTERM')).toBe(0);
  expect(shop.output()).not.toContain(OPERATOR_SECRET);
});

it.skipIf(lacksPostgres)(
  "behind the book's nginx, an open dashboard outlives a deployment and resumes an order",
  { timeout: 200_000 },
  async (context) => {
    const [folder, postgres] = await Promise.all([shopFolder(), startPostgres()]);
    const file = join(folder, 'order.ts');
    const bug = "50: { actions: () => { if (process.env.BUG) throw new Error('planted bug'); } }";
    await writeFile(file, (await readFile(file, 'utf8')).replace("day: 'expired'", `$&, ${bug}`));
    const ports = [await getPort({ host: '127.0.0.1' }), await getPort({ host: '127.0.0.1' })];
    const start = (PORT?: number, BUG = '') => startShop(folder, postgres.url, { PORT, OPERATOR_SECRET, BUG });
    const olds = await Promise.all(ports.map((port) => start(port, 'yes')));
    const proxy = await startProxy(
      context,
      ports.map((port) => `127.0.0.1:${port}`),
    );
    await olds[0]?.request('PUT', 'broken');

    const { page: blank } = await open(context, 'about:blank');
    const httpCredentials = { username: 'ann', password: OPERATOR_SECRET };
    const page = await (blank.context().browser() ?? expect.unreachable()).newPage({ httpCredentials });
    onTestFinished(() => page.close());
    page.setDefaultTimeout(30_000);
    await page.goto(`${proxy.url}/dashboard`);
    await page.getByText('planted bug').first().waitFor();
    await page.screenshot({ path: '/tmp/starter-1.png' });

    for (const [at, old] of olds.entries()) {
      expect(await old.kill('SIGTERM')).toBe(0);
      await start(ports[at]);
    }
    await page.screenshot({ path: '/tmp/starter-2.png' });
    await page.getByText('planted bug').first().click();
    await page.getByText('broken', { exact: true }).first().click();
    await page.getByRole('button', { name: 'Resume', exact: true }).click();
    await page.getByText('Resumed order broken.').waitFor();
    await page.getByText('inspector at 127.0.0.1').first().waitFor();
    await page.screenshot({ path: '/tmp/starter-3.png' });
    expect(await postgres.sql('SELECT status FROM synod.entities_view')).toBe('active');
  },
);
