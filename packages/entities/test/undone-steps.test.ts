import { expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { sendToEntity } from '../src/index.ts';
import { TestInstances } from './instances.ts';

it('a client that has seen a step in the store also sees its undo', async () => {
  const world = new TestInstances();
  const read = () => client.get('1').getSnapshot();
  let tentative: ReturnType<typeof read> | undefined;
  const audit = (): void => {
    tentative = read();
    throw new Error('the audit log is down');
  };
  const machine = createMachine({
    id: 'account',
    context: { balance: 0 },
    on: { ADD: { actions: [assign({ balance: 1 }), audit] } },
  });
  const account = (await world.open('a', machine)).get('1');
  const client = await world.open('script', machine, { host: false });
  await world.settle(account.create());
  // The undo takes effect after the client's read.
  world.storeFault = (_, method) => (tentative && method === 'commit' ? 'slow' : undefined);
  await expect(world.settle(account.send({ type: 'ADD' }))).rejects.toMatchObject({ code: 'EVENT_REFUSED' });
  expect(await tentative).toMatchObject({ revision: 2, context: { balance: 1 } });
  // Watchers notice a change by its revision, whether they ask the store or the owner.
  for (const snapshot of await world.settle(Promise.all([read(), account.getSnapshot()])))
    expect(snapshot).toMatchObject({ revision: 3, context: { balance: 0 } });
});

it.each(['refused', 'lost'] as const)(
  'a request runs its actions once, if the write of its undo is %s',
  async (fault) => {
    const world = new TestInstances();
    let mails = 0;
    let faults = 0;
    const mail = (): void => {
      faults = Number(++mails === 1);
      throw new Error('the mail server has hung up');
    };
    const machine = createMachine({
      id: 'letter',
      context: { isSent: false },
      on: { SEND: { actions: [assign({ isSent: true }), mail] } },
    });
    const letter = (await world.open('a', machine)).get('1');
    await world.settle(letter.create());
    world.storeFault = (_, method) => (method === 'commit' && faults-- > 0 ? fault : undefined);
    const send = () => world.settle(letter.send({ type: 'SEND' }, { key: 'k' }));
    await expect(send()).rejects.toMatchObject({ code: 'EVENT_REFUSED', definite: false });
    expect([mails, (await world.settle(letter.getSnapshot()))?.context]).toEqual([1, { isSent: false }]);
    await expect(send()).rejects.toMatchObject({ code: 'EVENT_REFUSED' });
    expect(mails).toBe(2);
  },
);

it('an action that throws on the report of a rejected message parks its entity, and runs once', async () => {
  const world = new TestInstances();
  let mails = 0;
  const mail = (): void => {
    if (++mails === 1) throw new Error('the mail server has hung up');
  };
  const machine = createMachine({
    id: 'account',
    context: { isRefunded: false },
    on: {
      PAY: { actions: sendToEntity('account', 'nobody', { type: 'CREDIT' }) },
      'entity.undelivered': { actions: [assign({ isRefunded: true }), mail] },
    },
  });
  const account = (await world.open('a', machine)).get('1');
  await world.settle(account.create());
  await world.settle(account.send({ type: 'PAY' }));
  await world.clock.advance(3_600_000);
  expect([mails, (await world.settle(account.getSnapshot()))?.status]).toEqual([1, 'parked']);
  await world.settle(account.resume());
  await world.clock.advance(60_000);
  expect([mails, (await world.settle(account.getSnapshot()))?.context]).toEqual([2, { isRefunded: true }]);
});

it('a request that waits behind the failing action of a timer learns that the entity is parked', async () => {
  const world = new TestInstances();
  let waiting: Promise<unknown> | undefined;
  const send = assign(() => {
    waiting ??= order.send({ type: 'PAY' }).catch(({ code }) => code);
    return {};
  });
  const machine = createMachine({ id: 'order', after: { 1000: { actions: [send, () => JSON.parse('{')] } } });
  const order = (await world.open('a', machine)).get('1');
  await world.settle(order.create());
  world.storeFault = (_, method) => (method === 'commit' ? 'slow' : undefined);
  await world.clock.advance(60_000);
  expect(await waiting).toBe('ENTITY_PARKED');
});
