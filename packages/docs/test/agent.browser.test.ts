/** @module-tag exhaustive */

import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { recordElements, useBrowser } from '@synod/test-support/browser';
import { lacksPostgres, postgresPool, startPostgres } from '@synod/test-support/postgres';
import { afterAll, describe, expect, it, type TestContext } from 'vitest';
import { ROOT } from '../src/paths.ts';
import { installedApp, uninstall } from './support/project.ts';
import { shell } from './support/shell.ts';
import { outputOf } from './support/shop.ts';
import { startTap } from './support/tap.ts';

const LINE = 'This text stands for the answer of a language model. It comes one word at a time, and is stored once.';
const ANSWER = `Draft: A letter${Array.from({ length: 104 }, (_, at) => `\n${at + 1}. ${LINE}`).join('')}`;

const open = useBrowser();
afterAll(uninstall);

async function agentFolder(): Promise<string> {
  const folder = await installedApp();
  await cp(join(ROOT, 'packages/examples/apps/agent'), folder, { recursive: true });
  return folder;
}

async function deploy(timeoutMs: number) {
  const [folder, database] = await Promise.all([agentFolder(), startPostgres()]);
  await outputOf(folder, 'vite build');
  const pool = postgresPool(database.url);
  const balance = async () => (await pool.query("SELECT balance FROM credits WHERE user_id = 'ann'")).rows[0].balance;
  async function startServer() {
    const server = shell(folder, `PORT=0 MODEL_TIMEOUT_MS=${timeoutMs} DATABASE_URL=${database.url} jiti server.ts`);
    const sign = /Process (\d+) serves (\S+)\n/;
    expect(await server.shows(sign), server.output).toBe(true);
    const [, pid, url = ''] = sign.exec(server.output) ?? [];
    return { url, kill: () => process.kill(Number(pid), 'SIGKILL') };
  }
  return { pool, balance, startServer };
}

async function visit(context: TestContext, url: string, user: string) {
  const tap = await startTap(url);
  const { page } = await open(context, `http://${tap.authority}/?user=${user}`);
  const click = (name: string) => page.getByRole('button', { name }).click();
  await page.getByRole('heading', { name: 'My runs 0' }).waitFor();
  const received = () => tap.exchanges.reduce((sum, { head, body }) => sum + head.length + body.length, 0);
  const bytesOfLoad = received();
  return {
    tap,
    page,
    click,
    bytes: () => received() - bytesOfLoad,
    answer: () => page.locator('.answer').textContent(),
    rows: (name: string) => page.getByRole('region', { name }).getByRole('listitem').allTextContents(),
    shows: (status: string) => page.getByRole('status').getByText(status).waitFor(),
    async start(prompt: string) {
      await page.getByRole('textbox').fill(prompt);
      await click('Start for');
      await page.getByRole('heading', { name: prompt }).waitFor();
    },
  };
}

it("the agent's machine passes a check without options", async () => {
  expect(await outputOf(await agentFolder(), 'synod check run.ts')).not.toContain('Warning');
});

describe.skipIf(lacksPostgres)('a run of the agent', () => {
  it('survives a kill in mid-stream with one charge, and costs a page at most five times its answer', async (context) => {
    const { balance, startServer } = await deploy(600_000);
    const server = await startServer();
    const ann = await visit(context, server.url, 'ann');
    const max = await visit(context, server.url, 'max');
    const shownTexts = await recordElements(ann.page.locator('main'), '.answer');
    await ann.start('A letter');
    await expect.poll(ann.answer).toContain('\n20. ');
    server.kill();
    await ann.shows('Reconnecting');
    expect(await ann.answer()).not.toBe(ANSWER);

    const { url } = await startServer();
    for (const { tap } of [ann, max]) tap.target = url;
    await ann.shows('In review');
    expect(await ann.page.getByRole('button', { name: 'Approve' }).count()).toBe(0);
    await expect.poll(() => max.rows('To review')).toEqual(['A letter In review']);
    expect(max.tap.exchanges.filter(({ body }) => body.includes(LINE))).toEqual([]);
    await max.click('A letter');
    await max.click('Approve');
    for (const user of [ann, max]) {
      await user.shows('Approved');
      expect(await user.answer()).toBe(ANSWER);
      expect(user.bytes() / ANSWER.length).toBeLessThanOrEqual(5);
    }
    expect((await shownTexts()).filter((text) => !ANSWER.startsWith(text ?? ''))).toEqual([]);
    expect(await balance()).toBe(19);
    await expect.poll(() => max.rows('To review')).toEqual([]);

    await ann.start('hang');
    await ann.click('Cancel');
    await expect.poll(() => ann.rows('My runs')).toEqual(['hang Cancelled', 'A letter Approved']);
  });

  it('returns its credit after a time-out, and does not start without one', { tags: 'exhaustive' }, async (context) => {
    const { pool, balance, startServer } = await deploy(200);
    const ann = await visit(context, (await startServer()).url, 'ann');
    await ann.start('hang');
    await ann.shows('Failed');
    expect(await balance()).toBe(20);
    await pool.query('UPDATE credits SET balance = 0');
    await ann.start('A letter');
    await ann.shows('No credit left');
  });
});
