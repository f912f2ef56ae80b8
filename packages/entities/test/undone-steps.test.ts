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

it("a call fails if the write of its action's change in place fails", async () => {
  const world = new TestInstances();
  let faults = 0;
  const join = ({ context }: { context: { guests: string[] } }): void => {
    faults = context.guests.push('ann');
  };
  const machine = createMachine({ id: 'party', context: { guests: [] as string[] }, on: { JOIN: { actions: join } } });
  const party = (await world.open('a', machine)).get('1');
  await world.settle(party.create());
  world.storeFault = (_, method) => (method === 'commit' && faults-- > 0 ? 'refused' : undefined);
  const refusal = { code: 'CONTEXT_MUTATED', definite: false };
  await expect(world.settle(party.send({ type: 'JOIN' }))).rejects.toMatchObject(refusal);
  expect((await world.settle(party.getSnapshot()))?.context.guests).toEqual([]);
});
