/** @module-tag slow */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PAGE_TIMEOUT_MS, useBrowser } from '@synod/test-support/browser';
import { lacksPostgres, postgresPool, startPostgres } from '@synod/test-support/postgres';
import { afterAll, expect, it, type TestContext, vi } from 'vitest';
import { uninstall } from './support/project.ts';
import { startProxy } from './support/proxy.ts';
import { outputOf, shopFolder, startShop } from './support/shop.ts';
import { type Exchange, startTap, type Tap } from './support/tap.ts';

// Chromium → a tap for each user → nginx → a tap for each instance → the shop → PostgreSQL

const PRODUCTS = { tea: 'Green tea', cup: 'Cup', pot: 'Teapot' };
const ITEMS = ['tea', 'cup', 'pot'] as const;
const CARDS = { declined: '0002', good: '4242' };

const open = useBrowser();
afterAll(uninstall);

const eventually = <T>(check: () => T | Promise<T>) => vi.waitFor(check, { timeout: PAGE_TIMEOUT_MS, interval: 50 });

async function startInstance(folder: string, databaseUrl: string, name: string) {
  const start = () => startShop(folder, `${databaseUrl}?application_name=${name}`);
  let shop = await start();
  const tap = await startTap(shop.url);
  return {
    name,
    tap,
    async kill() {
      await shop.kill('SIGKILL');
      tap.cut();
    },
    async restart() {
      shop = await start();
      tap.target = shop.url;
    },
  };
}

async function openDatabase(url: string) {
  const pool = postgresPool(url);
  const rows = async (sql: string) => (await pool.query(sql)).rows;
  // Only the owner of an entity stores its steps, so this column names the owner.
  await rows("ALTER TABLE synod.entity_history ADD writer text DEFAULT current_setting('application_name')");
  return {
    owner: async () => (await rows('SELECT writer FROM synod.entity_history ORDER BY sequence')).at(-1).writer,
    steps: () =>
      rows(`SELECT record->'by'->>'id' AS by, record->'event' AS event
        FROM synod.entity_history_view WHERE record ? 'by' AND record ? 'event' ORDER BY sequence`),
    order: async () => (await rows('SELECT states, fields FROM synod.entities_view'))[0],
    untilThreeOwners: () =>
      eventually(async () => {
        const owners = await rows('SELECT DISTINCT unnest(owners) AS owner FROM synod.entity_sets');
        expect(owners).toEqual(Array(3).fill({ owner: expect.any(String) }));
      }),
  };
}

async function signIn(context: TestContext, proxy: string, id: string) {
  const tap = await startTap(proxy);
  const { page, complaints } = await open(context, `http://${tap.authority}/?order=17&user=${id}`);
  const clicks: { type: string; item?: string; text?: string }[] = [];
  const shows = (selector: string) => page.locator(selector).waitFor();
  await shows('[data-connection=live]');
  return {
    ...{ id, page, complaints, tap, clicks, shows },
    openAt: ({ exchanges }: Tap) => exchanges.filter((each) => each.isOpen && each.authorization === `Bearer ${id}`),
    async click(name: string, event: (typeof clicks)[number]) {
      await page.getByRole('button', { name, exact: true }).click();
      clicks.push(event);
    },
  };
}

async function deploy(context: TestContext) {
  const [folder, { url }] = await Promise.all([shopFolder(), startPostgres()]);
  await outputOf(folder, 'vite build');
  const instances = await Promise.all(['a', 'b', 'c'].map((name) => startInstance(folder, url, name)));
  const addresses = instances.map(({ tap }) => tap.authority);
  const { url: proxy } = await startProxy(context, addresses);
  const database = await openDatabase(url);
  await database.untilThreeOwners();
  const creation = { method: 'PUT', headers: { authorization: 'Bearer ann', 'idempotency-key': 'new' } };
  await eventually(async () => expect((await fetch(`${proxy}/api/orders/17`, creation)).status).toBe(201));
  const ann = await signIn(context, proxy, 'ann');
  const max = await signIn(context, proxy, 'max');
  return { folder, instances, database, ann, max };
}

type Site = Awaited<ReturnType<typeof deploy>>;
type Instance = Site['instances'][number];
type User = Site['ann'];

function addItem(ann: User): Promise<void> {
  const item = ITEMS[ann.clicks.length % ITEMS.length] ?? 'tea';
  return ann.click(`Add ${PRODUCTS[item]}`, { type: 'ADD', item });
}

async function saveNote(max: User): Promise<void> {
  const text = `confidential-${max.clicks.length}`;
  await max.page.getByLabel('Internal note').fill(text);
  await max.click('Save note', { type: 'NOTE', text });
}

async function pay(ann: User, card: string): Promise<void> {
  await ann.page.getByLabel('Card').selectOption(card);
  await ann.click('Pay', { type: 'PAY' });
}

const countsOf = ({ clicks }: User) => ITEMS.map((id) => clicks.filter(({ item }) => item === id).length);
const isLiveStream = ({ kind, body }: Exchange) => kind === 'stream' && body.includes('"view"');

async function expectEachClickStoredOnce({ database, ann, max }: Site): Promise<void> {
  const steps = await database.steps();
  for (const { id, clicks } of [ann, max]) {
    const stored = steps.filter(({ by }) => by === id).map(({ event }) => event);
    expect(stored, `the stored clicks of ${id}`).toMatchObject(clicks);
  }
}

async function expectAgreement(site: Site): Promise<void> {
  const { ann, max } = site;
  for (const { shows } of [ann, max]) await shows('[data-pending="0"] [data-connection=live]');
  await expectEachClickStoredOnce(site);
  for (const { page } of [ann, max]) {
    await eventually(async () =>
      expect(await page.locator('.count').allInnerTexts()).toEqual(countsOf(ann).map(String)),
    );
    expect(await page.getByRole('alert').allInnerTexts()).toEqual([]);
  }
}

/** Reconnects until nginx has given the user's stream to this instance. */
async function moveStream(user: User, instance: Tap): Promise<void> {
  while (!user.openAt(instance).some(isLiveStream)) {
    const earlier = user.tap.exchanges.length;
    await user.page.evaluate("dispatchEvent(new Event('online'))");
    await eventually(() => expect(user.tap.exchanges.slice(earlier).some(isLiveStream)).toBe(true));
  }
}

/** Clicks until this instance has taken a click whose answer does not arrive. */
async function clickUntilHeld(user: User, instance: Tap, click: (user: User) => Promise<void>): Promise<void> {
  const isHeld = () => user.openAt(instance).some((exchange) => exchange.isHeld);
  while (!isHeld()) {
    await click(user);
    await eventually(async () => expect(isHeld() || (await user.page.isVisible('[data-pending="0"]'))).toBe(true));
  }
}

/** Kills an instance while it has each user's stream, and a click of each user that is stored but not answered. */
async function killDuringClicks(site: Site, { isOwner }: { isOwner: boolean }, tries = 4): Promise<Instance> {
  const { instances, database, ann, max } = site;
  await database.untilThreeOwners();
  await addItem(ann);
  await expectAgreement(site);
  const owner = await database.owner();
  const victim = instances.find(({ name }) => (name === owner) === isOwner) ?? expect.unreachable();
  for (const user of [ann, max]) await moveStream(user, victim.tap);
  victim.tap.holdsAnswers = true;
  await clickUntilHeld(max, victim.tap, saveNote);
  await clickUntilHeld(ann, victim.tap, addItem);
  await expectEachClickStoredOnce(site);
  // This click waits in the page, behind the unanswered one.
  await addItem(ann);

  const carriesAll = [ann, max]
    .map(({ openAt }) => openAt(victim.tap))
    .every((exchanges) => exchanges.some(isLiveStream) && exchanges.some(({ isHeld }) => isHeld));
  // On a busy machine, the order may have moved, or a request may have timed out.
  if (!carriesAll || (await database.owner()) !== owner) {
    expect(tries, 'tries left to hit the owner, the streams and the clicks').toBeGreaterThan(1);
    victim.tap.cut();
    return killDuringClicks(site, { isOwner }, tries - 1);
  }
  await victim.kill();

  for (const _ of ITEMS) await addItem(ann);
  await expectAgreement(site);
  expect(await database.owner()).not.toBe(victim.name);
  return victim;
}

/** Returns all answers to a user, without the bodies that equal a built file. Those name all fields and test cards. */
function receivedBy({ tap }: User, folder: string): string {
  const assets = join(folder, 'dist/assets');
  const built = readdirSync(assets).map((name) => readFileSync(join(assets, name), 'latin1'));
  const received = tap.exchanges.map(({ head, body }) => `${head}\n${built.includes(body) ? '' : body}`).join('\n');
  expect(received, 'compression would hide a leak').not.toMatch(/content-encoding/i);
  return received;
}

it.skipIf(lacksPostgres)(
  'the shop behind nginx stays live, stores each click once, and keeps fields private while instances are killed',
  { tags: 'exhaustive', timeout: 300_000 },
  async (context) => {
    const site = await deploy(context);
    const { folder, database, ann, max } = site;
    // A declined card stays in the order, so both private fields are set before the first kill.
    await saveNote(max);
    await addItem(ann);
    await pay(ann, CARDS.declined);
    for (const { shows } of [ann, max]) await shows('text=The card was declined');

    const killed = await killDuringClicks(site, { isOwner: true });
    await killed.restart();
    await killDuringClicks(site, { isOwner: false });

    await pay(ann, CARDS.good);
    await max.shows('[data-state=paid]');
    await max.click('Refund', { type: 'REFUND' });
    await ann.shows('[data-state=refunded]');
    await expectAgreement(site);
    const [tea = 0, cup = 0, pot = 0] = countsOf(ann);
    const cents = 850 * tea + 1200 * cup + 3400 * pot;
    expect(await database.order()).toMatchObject({ states: ['refunded'], fields: { cents } });

    const toAnn = receivedBy(ann, folder);
    const toMax = receivedBy(max, folder);
    for (const card of Object.values(CARDS)) expect(toAnn).toContain(`"card":"${card}"`);
    for (const { text } of max.clicks) if (text) expect(toMax).toContain(`"note":"${text}"`);
    expect(toAnn).not.toMatch(/\bnote\b|confidential/);
    // The age of a stream can equal the number of a card.
    expect(toMax.replaceAll(/"ms":\d+/g, '')).not.toMatch(new RegExp(`\\b(card|${CARDS.declined}|${CARDS.good})\\b`));
    expect([...ann.complaints, ...max.complaints].filter((text) => !/^Failed to load resource/.test(text))).toEqual([]);
  },
);
