import { expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { TestInstances } from './instances.ts';

const contract = createMachine({
  id: 'contract',
  context: ({ input }) => input as Record<string, unknown>,
  on: { SET: { actions: assign(({ event }) => event.fields) } },
});

it.each([
  [{ fees: Number.NaN }, ['context.fees']],
  [{ items: [{ cents: 1 }, { cents: Number.NaN }, { cents: Number.NaN }] }, ['context.items[1].cents']],
  [{ dueAt: new Date(Number.NaN) }, ['context.dueAt']],
  [{ fees: Infinity, dueAt: new Date(0), note: 'NaN' }, []],
])('steps that store %o log the fields %o once', async (fields, places) => {
  const world = new TestInstances();
  const contracts = await world.open('a', contract);
  for (let id = 1; id <= 11; id++) {
    await world.settle(contracts.get(String(id)).create({}));
    await world.settle(contracts.get(String(id)).send({ type: 'SET', fields }));
  }
  const logged = places.map((place) => ({ code: 'VALUE_NOT_A_NUMBER', text: expect.stringContaining(`in ${place}.`) }));
  expect(world.logs).toMatchObject(logged);
});
