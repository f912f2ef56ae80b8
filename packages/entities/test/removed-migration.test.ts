/** @module-tag slow */

import { describe, expect, test } from 'vitest';
import { createMachine } from 'xstate';
import { deployments, STORES } from './deployments.ts';

const machine = createMachine({ id: 'order', context: { price: 5 } });
const toCents = { context: ({ price }: { price: number }) => ({ price: 100 * price }) };
const V2 = { version: 2, migrate: { 1: toCents } };

describe.each(STORES)('on the %s store', (kind) => {
  async function site() {
    const { deploy } = await deployments(kind);
    await (await deploy(machine)).get('idle').create();
    const priceWith = async (options: object) =>
      (await (await deploy(machine, options)).get('idle').getSnapshot())?.context.price;
    return { deploy, priceWith };
  }

  test('a host does not start without a migration that an entity still needs', async () => {
    const { deploy, priceWith } = await site();
    await deploy(machine, V2);
    for (const options of [{ version: 2 }, { version: 3, migrate: { 2: {} } }])
      await expect(deploy(machine, options)).rejects.toMatchObject({
        code: 'MIGRATION_INVALID',
        message: expect.stringContaining('no entry for version 1'),
      });
    expect(await priceWith(V2)).toBe(500);
  });

  test('the entry may go after migrateAll', async () => {
    const { deploy, priceWith } = await site();
    await (await deploy(machine, V2)).migrateAll();
    expect(await priceWith({ version: 2 })).toBe(500);
  });

  test('a rollback, an emptied entry and a version that never had one need none', async () => {
    const { deploy, priceWith } = await site();
    await deploy(machine, V2);
    expect(await priceWith({})).toBe(5);
    expect(await priceWith({ version: 2, migrate: { 1: {} } })).toBe(5);
    expect(await priceWith({ version: 3 })).toBe(5);
  });
});
