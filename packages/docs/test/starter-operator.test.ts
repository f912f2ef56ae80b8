/** @module-tag exhaustive */

// The metrics and the dashboard of the deployed starter.
import { spawnSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { useBrowser } from '@synod/test-support/browser';
import { lacksPostgres, startPostgres } from '@synod/test-support/postgres';
import { expectValidMetrics, lacksPromtool } from '@synod/test-support/promtool';
import getPort from 'get-port';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { uninstall } from './support/project.ts';
import { deployBlock, startProxy } from './support/proxy.ts';
import { shell } from './support/shell.ts';
import { outputOf, shopFolder, startShop } from './support/shop.ts';

afterAll(uninstall);
const open = useBrowser();

const OPERATOR_SECRET = '0f1e2d3c4b5a69788796a5b4c3d2e1f0';
const PRODUCTION = { NODE_ENV: 'production', DATA_FOLDER: 'data', DEMO_SIGN_IN: 'on' };
const ask = (url: string, secret?: string) => {
  const authorization = url.endsWith('/metrics') ? `Bearer ${secret}` : `Basic ${btoa(`ann:${secret}`)}`;
  return fetch(url, { headers: secret === undefined ? {} : { authorization } });
};
const statuses = (url: string, secret?: string) =>
  Promise.all(['/metrics', '/dashboard/'].map(async (path) => (await ask(url + path, secret)).status));

it.for([{}, { OPERATOR_SECRET: '' }])('both are closed with %o', async (variables) => {
  const { url } = await startShop(await shopFolder(), '', { ...PRODUCTION, ...variables });
  for (const secret of [undefined, '', OPERATOR_SECRET]) expect(await statuses(url, secret)).toEqual([404, 404]);
});

it('a short secret stops the start, and is not printed', async () => {
  const secret = OPERATOR_SECRET.slice(1);
  const app = shell(await shopFolder(), `DATABASE_URL= OPERATOR_SECRET=${secret} jiti server.ts`);
  expect([await app.status, app.output]).toEqual([1, expect.stringContaining('OPERATOR_SECRET needs at least 32')]);
  expect(app.output).not.toContain(secret);
});

it('both open only with the secret', async () => {
  const shop = await startShop(await shopFolder(), '', { ...PRODUCTION, OPERATOR_SECRET });
  for (const wrong of [undefined, 'ann', `${OPERATOR_SECRET}0`])
    expect(await statuses(shop.url, wrong)).toEqual([401, 401]);
  expect(await statuses(shop.url, OPERATOR_SECRET)).toEqual([200, 200]);
  await shop.request('PUT', '1');
  const metrics = await ask(`${shop.url}/metrics`, OPERATOR_SECRET);
  expect(metrics.headers.get('content-type')).toMatch(/^text\/plain; version=/);
  const text = await metrics.text();
  if (!lacksPromtool) expectValidMetrics(text);
  expect(text).toMatch(/^synod_entities_requests_total\{name="order",operation="create".* 1$/m);
  expect(await shop.kill('SIGTERM')).toBe(0);
  expect(shop.output()).not.toContain(OPERATOR_SECRET);
});

it("Prometheus scrapes an instance with the book's configuration", async ({ skip }) => {
  skip(process.env.CI !== 'true' && !!spawnSync('prometheus', ['--version']).error, 'Prometheus is not installed');
  const folder = await shopFolder();
  const { url } = await startShop(folder, '', { ...PRODUCTION, OPERATOR_SECRET });
  const config = deployBlock('scrape_configs').replace(/\['127.*\]/, `['${new URL(url).host}']`);
  await writeFile(join(folder, 'prometheus.yml'), `global: { scrape_interval: 1s }\n${config}`);
  await writeFile(join(folder, 'operator.secret'), `${OPERATOR_SECRET}\n`);
  const address = `127.0.0.1:${await getPort({ host: '127.0.0.1' })}`;
  shell(
    folder,
    `exec prometheus --config.file prometheus.yml --storage.tsdb.path tsdb --web.listen-address ${address}`,
  );
  const query = async () => (await fetch(`http://${address}/api/v1/query?query=synod_entities_instances`)).text();
  await expect.poll(query).toContain('"name":"order"');
});

it.skipIf(lacksPostgres)(
  "behind the book's nginx, an open dashboard outlives a deployment and resumes an order",
  { timeout: 300_000 },
  async (context) => {
    const [folder, postgres] = await Promise.all([shopFolder(), startPostgres()]);
    const file = join(folder, 'order.ts');
    const bug = "50: { guard: () => { if (process.env.BUG) throw new Error('planted bug'); return false; } }";
    await writeFile(file, (await readFile(file, 'utf8')).replace("day: 'expired'", `$&, ${bug}`));
    await outputOf(folder, 'synod shape');
    const ports = [await getPort({ host: '127.0.0.1' }), await getPort({ host: '127.0.0.1' })];
    const start = (PORT?: number, BUG = '') => startShop(folder, postgres.url, { PORT, OPERATOR_SECRET, BUG });
    const olds = await Promise.all(ports.map((port) => start(port, 'yes')));
    const proxy = await startProxy(
      context,
      ports.map((port) => `127.0.0.1:${port}`),
    );
    await olds[0]?.request('PUT', 'broken');
    const status = () => postgres.sql('SELECT status FROM synod.entities_view');
    await expect.poll(status, { timeout: 120_000, interval: 500 }).toBe('parked');

    const { page: blank } = await open(context, 'about:blank');
    const httpCredentials = { username: 'ann', password: OPERATOR_SECRET };
    const page = await (blank.context().browser() ?? expect.unreachable()).newPage({ httpCredentials });
    onTestFinished(() => page.close());
    await page.goto(`${proxy.url}/dashboard`);
    await page.getByText('planted bug').first().waitFor();

    for (const [at, old] of olds.entries()) {
      expect(await old.kill('SIGTERM')).toBe(0);
      await start(ports[at]);
    }
    await page.getByText('broken', { exact: true }).first().click();
    await page.getByRole('button', { name: 'Resume', exact: true }).click();
    await page.getByText('inspector at 127.0.0.1').first().waitFor();
    expect(await status()).toBe('active');
  },
);
