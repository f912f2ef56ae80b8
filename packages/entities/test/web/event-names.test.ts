import { createMemoryStorage, createSystem } from '@synod/runtime';
import { expect, it, onTestFinished } from 'vitest';
import { type AnyStateMachine, createMachine } from 'xstate';
import { entities } from '../../src/index.ts';
import { serveEntities } from '../../src/web/server/index.ts';

/** Serves a machine with the given events, and posts the first twice. */
async function serve(machine: AnyStateMachine, ...types: string[]) {
  const logs: string[] = [];
  const system = await createSystem({
    node: 'n',
    log: ({ code, text }) => logs.push(`${code}: ${text}`),
    storage: createMemoryStorage(),
  });
  onTestFinished(() => system.shutdown());
  const orders = await entities({ system, name: 'order', machine, shards: 1 });
  const events = Object.fromEntries(types.map((type) => [type, true as const]));
  const handler = serveEntities(orders, { caller: () => 'ann', view: () => ({}), events });
  await orders.get('17').create();
  const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body: `{"type":"${types[0]}"}` };
  const post = () => handler(new Request('http://localhost/orders/17', init));
  await post();
  return { logs, status: (await post()).status };
}

const order = createMachine({
  id: 'order',
  invoke: { src: createMachine({ on: { FEE: { actions: () => {} } } }) },
  initial: 'open',
  states: { open: { on: { SUBMIT: 'sent' }, after: { 60000: 'sent' } }, sent: { on: { 'card.*': 'open', NOTE: {} } } },
});

it.each([
  ['SUBMTI', 'the closest name is "SUBMIT"'],
  ['note', 'the closest name is "NOTE"'],
  // A child gets an event only through a transition of its parent.
  ['FEE', 'the machine takes SUBMIT, card.*, NOTE'],
])('the served event %s, which no transition takes, is logged once', async (type, advice) => {
  expect(await serve(order, type)).toEqual({
    status: 409,
    logs: [
      `OPTION_UNKNOWN: The option events of serveEntities names "${type}", but no transition of "order" takes it; ${advice}.`,
    ],
  });
});

it('an event of any state, or for a wildcard, is not logged', async () => {
  expect((await serve(order, 'SUBMIT', 'NOTE', 'card.lost')).logs).toEqual([]);
  expect((await serve(createMachine({ on: { '*': { actions: () => {} } } }), 'FEE')).logs).toEqual([]);
});

it('a machine without events is served, with a warning', async () => {
  expect((await serve(createMachine({}), 'SUBMIT')).logs).toEqual([expect.stringContaining('takes no event.')]);
});
