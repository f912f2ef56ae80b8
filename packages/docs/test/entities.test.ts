/** @module-tag slow */

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { startNatsServer } from '@synod/test-support/nats-server';
import { lacksPostgres, postgresPool, startPostgres } from '@synod/test-support/postgres';
import { afterAll, describe, expect, it } from 'vitest';
import { read } from '../src/pages.ts';
import { typeErrors } from './support/play.ts';
import { uninstall } from './support/project.ts';
import { shell } from './support/shell.ts';
import { outputOf, SHOP, shopFolder, startShop } from './support/shop.ts';

const PAID = { view: { state: 'paid', items: ['tea'], receipt: expect.stringMatching(/^R-/) } };
const PAY = { type: 'PAY', card: '4242', cents: 850 };
const AS_MANAGER = { authorization: 'Bearer max' };

afterAll(uninstall);

describe('the shop example', { tags: 'exhaustive' }, () => {
  it('opens the orders of its earlier machine with the migrations that released copies have', async () => {
    const folder = await shopFolder();
    await writeFile(join(folder, 'earlier.ts'), read('packages/docs/test/support/earlier-shop.ts.txt'));
    await outputOf(folder, 'jiti earlier.ts');
    const migrations = `version: 3,
      migrate: {
        1: { context: (old) => ({ ...emptyOrder, customer: 'ann', ...old }), children: { '0.order.paying': null } },
        2: { context: (old) => ({ ...emptyOrder, ...old }) },
      },`;
    const api = read(`${SHOP}/api.ts`).replace('orderMachine }', 'emptyOrder, orderMachine }');
    const released = api.replace('...versions,', migrations).replace(/^import \{ versions .*/m, '');
    await writeFile(join(folder, 'api.ts'), released);
    await writeFile(join(folder, 'order.ts'), `${read(`${SHOP}/order.ts`)}export { emptyOrder };`);
    const output = await outputOf(folder, 'rm order.versions.ts\nsynod shape order.ts');
    expect(output).toContain('It has taken over version 3 and the migrations from api.ts');
    await writeFile(join(folder, 'api.ts'), read(`${SHOP}/api.ts`));
    const { json } = await startShop(folder);
    expect(await json('GET', 'expired')).toMatchObject({ view: { state: 'expired' } });
    expect(await json('GET', 'paid')).toMatchObject({ view: { state: 'paid', receipt: 'receipt for paid' } });
    expect(await json('GET', 'paid', undefined, AS_MANAGER)).toMatchObject({ can: { REFUND: false } });
    expect(await json('POST', 'cart', PAY)).toMatchObject({ code: 'EVENT_NOT_TAKEN' });
    await json('POST', 'cart', { type: 'REMOVE', item: 'scone' });
    await json('POST', 'cart', PAY);
    for (const id of ['cart', 'paying']) await expect.poll(() => json('GET', id)).toMatchObject(PAID);
  });

  it("lists each user's own orders, and gives a reason for each refusal", async () => {
    const { json } = await startShop(await shopFolder());
    const as = (user: string) => ({ authorization: `Bearer ${user}` });
    await json('PUT', '1');
    await json('PUT', '2', undefined, as('bob'));
    for (const [user, ids] of Object.entries({ ann: ['1'], bob: ['2'], max: ['2', '1'] }))
      expect(await json('GET', '-?list=mine', undefined, as(user))).toMatchObject({ items: ids.map((id) => ({ id })) });

    const reasonFor = async (event: object, user = 'ann') => (await json('POST', '1', event, as(user))).detail;
    expect(await reasonFor(PAY)).toBe('The cart is empty.');
    expect(await reasonFor(PAY, 'max')).toBe('Only the customer can change or pay this order.');
    expect(await reasonFor({ type: 'REMOVE', item: 'tea' })).toBe('That item is not in the cart.');
    expect(await reasonFor({ type: 'NOTE', text: '' })).toBe('Only a manager can do that.');
    expect(await reasonFor({ type: 'RETRY' })).toBe('Only a stalled payment can be retried.');
    expect(await reasonFor({ type: 'REFUND' }, 'max')).toBe('Only a paid order can be refunded.');
    await json('POST', '1', { type: 'ADD', item: 'tea' });
    expect(await reasonFor({ ...PAY, cents: 1 })).toMatch(/^The total has changed/);
    expect(await reasonFor(PAY, 'bob')).toBe('There is no such order.');
    await json('POST', '1', PAY);
    expect(await reasonFor(PAY)).toBe('The order has already left the cart.');
  });

  it('gives stored orders the edited code in development, and does not serve its data as files', async () => {
    const folder = await shopFolder();
    const vite = shell(folder, 'DATABASE_URL= node node_modules/vite/bin/vite.js --port 0');
    const sign = /Local: +(\S+)\n/;
    expect(await vite.shows(sign), vite.output).toBe(true);
    const [, url] = sign.exec(vite.output) ?? [];
    const request = (init = {}) => fetch(`${url}api/orders/17`, { headers: { authorization: 'Bearer ann' }, ...init });
    const refill = async () => (await request({ method: 'POST', body: '{"type":"ADD","item":"tea"}' })).text();
    await request({ method: 'PUT' });
    await refill();
    await writeFile(join(folder, 'order.ts'), read(`${SHOP}/order.ts`).replace('items, item]', "items, 'gift']"));
    await expect.poll(refill).toContain('"tea","gift"');
    expect((await fetch(`${url}data/data.mdb`)).status).toBe(403);
    expect(vite.output.match(/dashboard is at/g), vite.output).toHaveLength(1);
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
    expect(await json('POST', '17', { type: 'NOTE', text: 'Regular' }, AS_MANAGER)).toMatchObject({
      view: { note: 'Regular' },
    });
    expect(await json('GET', '17', undefined, AS_MANAGER)).not.toHaveProperty('view.card');
    expect(await json('GET', '17')).not.toHaveProperty('view.note');
    expect(await kill('SIGTERM')).toBe(0);
  });

  it.skipIf(lacksPostgres)(
    'keeps all orders, keys and stock when one of three instances is killed and another stops',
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

      const pool = postgresPool(url);
      const stock = async () => (await pool.query('SELECT json_object_agg(item, count) AS all FROM stock')).rows[0].all;
      await pool.query("UPDATE stock SET count = 5 WHERE item = 'cup'");
      await c.json('POST', 'order-0', { ...PAY, card: '0002', cents: 2050 });
      await expect.poll(() => c.json('GET', 'order-0')).toMatchObject({ view: { state: 'cart', declines: 1 } });
      expect(await stock()).toEqual({ tea: 999, cup: 5, pot: 1000 });

      await Promise.all(ids.map((id) => c.json('POST', id, { ...PAY, cents: 2050 })));
      const fateOf = async (id: string) => {
        const { view } = (await c.json('GET', id)) as { view: { state: string; obstacle: string | null } };
        return view.obstacle ?? view.state;
      };
      await expect
        .poll(async () => (await Promise.all(ids.map(fateOf))).sort())
        .toEqual([...Array(5).fill('paid'), ...Array(25).fill('soldOut')]);
      expect(await stock()).toEqual({ tea: 994, cup: 0, pot: 1000 });
    },
  );
});

describe.skipIf(lacksPostgres)('entities in an installed app', { tags: 'exhaustive' }, () => {
  it('compile strictly, and run on each store, with NATS between the instances', async (context) => {
    const nats = await startNatsServer(context);
    const [folder, postgres] = await Promise.all([shopFolder(), startPostgres()]);
    await writeFile(join(folder, 'app.ts'), read('packages/docs/test/support/entities-app.ts.txt'));
    await writeFile(join(folder, 'machine.ts'), read('packages/docs/test/support/entities-machine.ts.txt'));
    await outputOf(folder, 'synod shape machine.ts');
    expect(await typeErrors(folder, ['app.ts', 'server.ts'])).toEqual([]);
    const output = await outputOf(folder, `jiti app.ts ${postgres.url} ${nats.url}`);
    expect(output.match(/^\w+ passed$/gm)).toEqual(['local passed', 'replicated passed', 'postgres passed']);
  });
});
