import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { startNatsServer } from '@synod/test-support/nats-server';
import { lacksPostgres, startPostgres } from '@synod/test-support/postgres';
import { afterAll, describe, expect, it } from 'vitest';
import { read } from '../src/pages.ts';
import { typeErrors } from './support/play.ts';
import { uninstall } from './support/project.ts';
import { outputOf, SHOP, shopFolder, startShop } from './support/shop.ts';

const PAID = { view: { state: 'paid', items: ['tea'], receipt: expect.stringMatching(/^R-/) } };
const PAY = { type: 'PAY', card: '4242' };

afterAll(uninstall);

describe('the shop example', { tags: 'exhaustive' }, () => {
  it('has a server of at most 40 lines', () => {
    expect(read(`${SHOP}/server.ts`).trimEnd().split('\n').length).toBeLessThanOrEqual(40);
  });

  it('completes a payment after a kill, without a database', async () => {
    const folder = await shopFolder();
    const first = await startShop(folder);
    await first.followReadme();
    await first.kill('SIGKILL');
    const { json, request, kill } = await startShop(folder);
    await expect.poll(() => json('GET', '17')).toMatchObject(PAID);
    const refused = [
      request('POST', '17', PAY),
      request('POST', '18', PAY),
      request('GET', '18'),
      request('PUT', 'x'.repeat(2_000)),
    ];
    expect((await Promise.all(refused)).map(({ status }) => status)).toEqual([409, 404, 404, 400]);
    expect(await kill('SIGTERM')).toBe(0);
  });

  it.skipIf(lacksPostgres)(
    'keeps all orders and keys when one of three instances is killed and another stops',
    async () => {
      const [folder, { url }] = await Promise.all([shopFolder(), startPostgres()]);
      const [a, b, c] = await Promise.all([startShop(folder, url), startShop(folder, url), startShop(folder, url)]);
      const ids = Array.from({ length: 30 }, (_, at) => `order-${at}`);
      const add = (shop: typeof a, item: string) =>
        Promise.all(ids.map((id) => shop.json('POST', id, { type: 'ADD', item }, { 'idempotency-key': item })));
      const having = (...items: string[]) => ids.map(() => ({ view: { items } }));
      await Promise.all(ids.map((id) => c.json('PUT', id)));
      expect(await add(a, 'tea')).toMatchObject(having('tea'));
      await a.followReadme();
      await a.kill('SIGKILL');
      expect(await add(b, 'cup')).toMatchObject(having('tea', 'cup'));
      expect(await Promise.all([b.kill('SIGTERM'), add(c, 'tea')])).toMatchObject([0, having('tea', 'cup')]);
      await expect.poll(() => c.json('GET', '17')).toMatchObject(PAID);
    },
  );
});

describe.skipIf(lacksPostgres)('entities in an installed app', { tags: 'exhaustive' }, () => {
  it('compile strictly, and run on each store, with NATS between the instances', async (context) => {
    const nats = await startNatsServer(context);
    const [folder, postgres] = await Promise.all([shopFolder(), startPostgres()]);
    await writeFile(join(folder, 'app.ts'), read('packages/docs/test/support/entities-app.ts.txt'));
    expect(await typeErrors(folder, ['app.ts', 'server.ts'])).toEqual([]);
    const output = await outputOf(folder, `jiti app.ts ${postgres.url} ${nats.url}`);
    expect(output.match(/^\w+ passed$/gm)).toEqual(['local passed', 'replicated passed', 'postgres passed']);
  });
});
