import { expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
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
