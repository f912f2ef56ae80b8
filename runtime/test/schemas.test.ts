import * as v from 'valibot';
import { describe, expect, it, onTestFinished } from 'vitest';
import { assign, createMachine, forwardTo, setup } from 'xstate';
import { createMemoryStorage, createSystem, createTestCluster, type LogEntry } from '../src/index.ts';

const SPEND = v.strictObject({ cents: v.pipe(v.number(), v.minValue(1)), at: v.optional(v.date()) });

/** A custom action makes a machine run as XState's own actor. */
const cardWith = (entry: (() => void)[] = []) =>
  setup({ schemas: { input: v.object({ cents: v.number() }), events: { SPEND } } }).createMachine({
    context: ({ input }) => ({ cents: Object(input).cents as number }),
    entry,
    on: { SPEND: { actions: assign({ cents: ({ context, event }) => context.cents - event.cents }) } },
  });

async function start() {
  const logs: LogEntry[] = [];
  const system = await createSystem({ node: 'a', storage: createMemoryStorage(), log: (entry) => logs.push(entry) });
  onTestFinished(() => system.shutdown());
  return { system, logs };
}

describe.each([
  { kind: 'a compiled', persist: false, entry: [] },
  { kind: 'an interpreted', persist: false, entry: [() => {}] },
  { kind: 'a persisted', persist: true, entry: [] },
])('$kind actor', ({ persist, entry }) => {
  const card = cardWith(entry);

  it.each([undefined, { onFailure: 'stop' } as const])(
    'refuses an event that does not fit its schema, and logs no value (supervision: %o)',
    async (supervision) => {
      const { system, logs } = await start();
      const actor = await system.spawn('card', card, { persist, supervision, input: { cents: 50 } });
      const refusal = { code: 'EVENT_REFUSED', cause: { details: { field: 'cents' } } };
      await expect(actor.dispatch({ type: 'SPEND', cents: -90 })).rejects.toMatchObject(refusal);
      actor.send({ type: 'SPEND', cents: 'hunter2' });
      expect((await actor.dispatch({ type: 'SPEND', cents: 20 })).context).toEqual({ cents: 30 });
      expect(logs).toMatchObject([{ code: 'EVENT_REFUSED', text: expect.not.stringContaining('hunter2') }]);
    },
  );

  it('refuses such an event from another node', async () => {
    const { nodes, wait, stop } = await createTestCluster({ nodes: ['a', 'b'], log: false });
    onTestFinished(stop);
    const actor = await wait(nodes.a.spawn('card', card, { persist, input: { cents: 50 } }));
    nodes.b.send('card@a', { type: 'SPEND', cents: '9' });
    const asked = wait(nodes.b.ask('card@a', { type: 'SPEND', cents: -9 }));
    await expect(asked).rejects.toMatchObject({ code: 'EVENT_REFUSED', definite: true });
    expect(actor.getSnapshot().context).toEqual({ cents: 50 });
  });

  it('does not start with an input that does not fit', async () => {
    const { system } = await start();
    const spawned = system.spawn('card', card, { persist, input: { cents: '50' } });
    await expect(spawned).rejects.toMatchObject({ code: 'MESSAGE_INVALID', details: { field: 'cents' } });
  });

  it('gets the output of its schemas', async () => {
    const { system } = await start();
    const cents = v.object({ cents: v.pipe(v.string(), v.transform(Number)) });
    const machine = setup({ schemas: { input: cents, events: { ADD: cents } } }).createMachine({
      context: ({ input }) => ({ cents: Object(input).cents as number }),
      entry,
      on: { ADD: { actions: assign({ cents: ({ context, event }) => context.cents + event.cents }) } },
    });
    const actor = await system.spawn('card', machine, { persist, input: { cents: '100' } });
    expect((await actor.dispatch({ type: 'ADD', cents: '5' })).context).toEqual({ cents: 105 });
  });
});

it.each([false, true])('the schema of a child applies to a forwarded event, with persist: %s', async (persist) => {
  const { system } = await start();
  const wallet = createMachine({
    invoke: { id: 'card', src: cardWith(), input: { cents: 50 } },
    on: { SPEND: { actions: forwardTo('card') } },
  });
  const actor = await system.spawn('wallet', wallet, { persist });
  await expect(actor.dispatch({ type: 'SPEND', cents: -90 })).rejects.toMatchObject({ code: 'EVENT_REFUSED' });
  const { children } = await actor.dispatch({ type: 'SPEND', cents: 20 });
  expect(children.card?.getSnapshot().context).toEqual({ cents: 30 });
});

it('a persisted actor needs a fitting input only when it is created', async () => {
  const { system } = await start();
  const spawn = (input?: Record<string, unknown>) => system.spawn('card', cardWith(), { persist: true, input });
  await (await spawn({ cents: 50 })).stop();
  expect((await spawn()).getSnapshot().context).toEqual({ cents: 50 });
});

it('a persisted actor without an input gets none, whatever words its context function has', async () => {
  const { system } = await start();
  const machine = createMachine({ context: ({ input }) => Object(input ?? { seed: 7 }) });
  expect((await system.spawn('dice', machine, { persist: true })).getSnapshot().context).toEqual({ seed: 7 });
});
