import * as v from 'valibot';
import { expect, it, onTestFinished } from 'vitest';
import { assign, createMachine, setup } from 'xstate';
import { createMemoryStorage, createSystem, type LogEntry } from '../src/index.ts';

const SPEND = v.strictObject({ cents: v.pipe(v.number(), v.minValue(1)), at: v.optional(v.date()) });

const card = setup({ schemas: { input: v.object({ cents: v.number() }), events: { SPEND } } }).createMachine({
  context: ({ input }) => ({ cents: Object(input).cents as number }),
  on: { SPEND: { actions: assign({ cents: ({ context, event }) => context.cents - event.cents }) } },
});

async function start() {
  const logs: LogEntry[] = [];
  const system = await createSystem({ node: 'a', storage: createMemoryStorage(), log: (entry) => logs.push(entry) });
  onTestFinished(() => system.shutdown());
  return { system, logs };
}

it('a persisted actor refuses an event that does not fit its schema, and logs no value', async () => {
  const { system, logs } = await start();
  const actor = await system.spawn('card', card, { persist: true, input: { cents: 50 } });
  const refusal = { code: 'EVENT_REFUSED', cause: { details: { field: 'cents' } } };
  await expect(actor.dispatch({ type: 'SPEND', cents: -90 })).rejects.toMatchObject(refusal);
  actor.send({ type: 'SPEND', cents: 'hunter2' });
  expect((await actor.dispatch({ type: 'SPEND', cents: 20 })).context).toEqual({ cents: 30 });
  expect(logs).toMatchObject([{ code: 'EVENT_REFUSED', text: expect.not.stringContaining('hunter2') }]);
});

it('a persisted actor gets the output of its schemas', async () => {
  const { system } = await start();
  const cents = v.object({ cents: v.pipe(v.string(), v.transform(Number)) });
  const machine = setup({ schemas: { input: cents, events: { ADD: cents } } }).createMachine({
    context: ({ input }) => ({ cents: Object(input).cents as number }),
    on: { ADD: { actions: assign({ cents: ({ context, event }) => context.cents + event.cents }) } },
  });
  const actor = await system.spawn('card', machine, { persist: true, input: { cents: '100' } });
  expect((await actor.dispatch({ type: 'ADD', cents: '5' })).context).toEqual({ cents: 105 });
});

it('a persisted actor needs a fitting input only when it is created', async () => {
  const { system } = await start();
  const spawn = (input?: Record<string, unknown>) => system.spawn('card', card, { persist: true, input });
  await expect(spawn({ cents: '50' })).rejects.toMatchObject({ code: 'MESSAGE_INVALID', details: { field: 'cents' } });
  await (await spawn({ cents: 50 })).stop();
  expect((await spawn()).getSnapshot().context).toEqual({ cents: 50 });
});

it('a persisted actor without an input gets none, whatever words its context function has', async () => {
  const { system } = await start();
  const machine = createMachine({ context: ({ input }) => Object(input ?? { seed: 7 }) });
  expect((await system.spawn('dice', machine, { persist: true })).getSnapshot().context).toEqual({ seed: 7 });
});
