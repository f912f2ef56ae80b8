import { createSystem } from '@synod/runtime';
import { describe, expect, test } from 'vitest';
import { assign, createMachine } from 'xstate';
import { type EntityTable, sendToEntity } from '../src/index.ts';
import { localStore } from '../src/stores/local/index.ts';
import { TestInstances } from './instances.ts';

const payer = createMachine({
  id: 'payer',
  context: { cents: 0 },
  on: {
    PAY: {
      actions: [assign({ cents: ({ context }) => context.cents - 1 }), sendToEntity('payee', 'y', { type: 'CREDIT' })],
    },
  },
});

const payee = createMachine({
  id: 'payee',
  context: { cents: 0 },
  on: { CREDIT: { actions: assign({ cents: ({ context }) => context.cents + 1 }) } },
});

/** Instances whose database has a standby. They are not told of its promotion, so their cached rows stay. */
class WithStandby extends TestInstances {
  isLagging = false;
  isPromoted = false;
  /** The kind whose rows cannot be loaded or written. */
  blocked: string | undefined;

  async addTable(name: string, schema: string): Promise<void> {
    const open = async () =>
      localStore().open({ system: await createSystem({ node: 'db', clock: this.clock }), name, shards: 16 });
    const primary = await open();
    const standby = await open();
    const epoch = () => `${schema} ${this.isPromoted}`;
    const current = () => {
      if (this.blocked === name) throw new Error('connection lost');
      return this.isPromoted ? standby : primary;
    };
    const table: EntityTable = {
      ...primary,
      due: (query) => current().due(query),
      updateOwnership: async (update) => {
        if (!this.isLagging && !this.isPromoted) await standby.updateOwnership(update);
        return (this.isPromoted ? standby : primary).updateOwnership(update);
      },
      load: (ids, postpone, check) =>
        current().load(ids, postpone, check && { ...check, found: (now) => check.found({ ...now, epoch: epoch() }) }),
      commit: async (writes) => {
        const valid = writes.filter((write) => (write.epoch ?? epoch()) === epoch());
        const refused = await current().commit(valid);
        if (!this.isLagging && !this.isPromoted) await standby.commit(valid);
        return [...refused, ...writes.filter((write) => !valid.includes(write)).map(({ id }) => id)];
      },
    };
    this.tables.set(name, table);
  }
}

describe.each([
  ['one schema', 'first'],
  ['two schemas', 'second'],
])('a failover of kinds in %s', (_, schema) => {
  /** The host of the payee does not know the payers. */
  async function start() {
    const world = new WithStandby();
    await world.addTable('payer', 'first');
    await world.addTable('payee', schema);
    const y = (await world.open('b', payee)).get('y');
    await world.open('a', payee, { host: false });
    const x = (await world.open('a', payer)).get('x');
    await world.settle(Promise.all([x.create(), y.create()]));
    const wait = () => world.settle(world.sleep(10_000));
    const pay = () => world.settle(x.send({ type: 'PAY' })).then(wait);
    const centsOf = async (entity: typeof x | typeof y) => (await world.settle(entity.getSnapshot()))?.context.cents;
    return { world, x, y, wait, pay, centsOf };
  }

  test.each([0, 1])('leaves the message of a lost step without effect, after %i other messages', async (earlier) => {
    const { world, x, y, wait, pay, centsOf } = await start();
    if (earlier) await pay();
    world.isLagging = true;
    world.blocked = 'payee';
    await pay();
    world.isPromoted = true;
    world.blocked = undefined;
    await wait();
    expect([await centsOf(x), await centsOf(y)]).toEqual([0 - earlier, earlier]);
    await pay();
    expect(await centsOf(y)).toBe(earlier + 1);
  });

  test('delivers a message again although its receiver has cached the lost receipt', async () => {
    const { world, x, y, wait, pay, centsOf } = await start();
    world.blocked = 'payee';
    await pay();
    world.isLagging = true;
    world.blocked = undefined;
    await wait();
    expect(await centsOf(y)).toBe(1);
    world.isPromoted = true;
    expect(await centsOf(x)).toBe(-1);
    await wait();
    expect(await centsOf(y)).toBe(1);
  });
});

test('the undo of a lost step spares another step with the same revision', async () => {
  const world = new WithStandby();
  await world.addTable('payee', 'first');
  const fail = () => {
    world.storeFault = (node) => (node === 'a' ? 'refused' : undefined);
    throw new Error('planned');
  };
  const add = assign({ cents: ({ context }) => context.cents + 1 });
  const machine = createMachine({
    id: 'payee',
    context: { cents: 0 },
    on: { CREDIT: { actions: add }, FAIL: { actions: [add, fail] } },
  });
  await world.settle((await world.open('c', machine)).get('y').create());
  await world.kill('c');
  // The standby misses the token of a, and gives the same one to b.
  world.isLagging = true;
  const onA = (await world.open('a', machine)).get('y');
  await expect(world.settle(onA.send({ type: 'FAIL' }))).rejects.toMatchObject({ definite: false });
  world.isPromoted = true;
  await world.settle((await world.open('b', machine)).get('y').send({ type: 'CREDIT' }));
  await world.kill('b');
  world.storeFault = () => undefined;
  expect(await world.settle(onA.getSnapshot())).toMatchObject({ context: { cents: 1 } });
});
