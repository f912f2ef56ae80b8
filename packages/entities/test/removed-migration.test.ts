/** @module-tag slow */

import { describe, expect, test } from 'vitest';
import { assign, createMachine } from 'xstate';
import { sendToEntity } from '../src/index.ts';
import { deployments, STORES } from './deployments.ts';

const machine = createMachine({
  id: 'order',
  context: { price: 5 },
  on: {
    LOOK: { actions: () => {} },
    GIVE: { actions: sendToEntity('order', 'other', { type: 'ADD', price: 5 }) },
    ADD: { actions: assign({ price: ({ context, event }) => context.price + event.price }) },
  },
});
const inCents = <T extends { price: number }>(old: T) => ({ ...old, price: 100 * old.price });
const V2 = { version: 2, migrate: { 1: { context: inCents, events: { ADD: inCents } } } };
const MISSING = 'migrate has no entry for version 1';

describe.each(STORES)('on the %s store', (kind) => {
  async function site() {
    const { deploy, logs } = await deployments(kind);
    const first = await deploy(machine);
    await first.get('idle').create();
    const priceWith = async (options: object) =>
      (await (await deploy(machine, options)).get('idle').send({ type: 'LOOK' })).context.price;
    return { first, deploy, logs, priceWith };
  }

  test('an entity waits for a migration that has been removed', async () => {
    const { deploy, priceWith } = await site();
    await deploy(machine, V2);
    await expect(priceWith({ version: 2 })).rejects.toThrow(MISSING);
    await expect(priceWith({ version: 3, migrate: { 2: {} } })).rejects.toThrow(MISSING);
    expect(await priceWith({ ...V2, version: 3 })).toBe(500);
  });

  test('the entry may go after migrateAll, but a message then waits for it', async () => {
    const { first, deploy, priceWith } = await site();
    await first.get('idle').send({ type: 'GIVE' });
    await expect.poll(async () => (await first.summary()).deadLetters.count).toBe(1);
    await (await deploy(machine, V2)).migrateAll();
    expect(await priceWith({ version: 2 })).toBe(500);
    const orders = await deploy(machine, { version: 2 });
    await orders.get('other').create();
    for await (const { key } of orders.keptMessages.list()) await orders.keptMessages.resend(key);
    const repaired = await deploy(machine, V2);
    const price = async () => (await repaired.get('other').getSnapshot())?.context.price;
    await expect.poll(price, { timeout: 20_000 }).toBe(505);
  });

  test('a message needs no removed entry that converted only the context', async () => {
    const { first, deploy } = await site();
    await first.get('idle').send({ type: 'GIVE' });
    await expect.poll(async () => (await first.summary()).deadLetters.count).toBe(1);
    await (await deploy(machine, { version: 2, migrate: { 1: { context: inCents } } })).migrateAll();
    const orders = await deploy(machine, { version: 2 });
    await orders.get('other').create();
    for await (const { key } of orders.keptMessages.list()) await orders.keptMessages.resend(key);
    await expect.poll(async () => (await orders.get('other').getSnapshot())?.context.price).toBe(10);
  });

  test('a rollback and an emptied entry need none', async () => {
    const { deploy, priceWith } = await site();
    await deploy(machine, V2);
    expect(await priceWith({})).toBe(5);
    await deploy(machine, { version: 2, migrate: { 1: {} } });
    expect(await priceWith({ version: 3 })).toBe(5);
  });

  test('a release that has run without the entry may return', async () => {
    const { deploy, priceWith } = await site();
    await deploy(machine, { version: 2 });
    await deploy(machine, V2);
    expect(await priceWith({ version: 2 })).toBe(5);
  });
});
