/** @module-tag slow */

import { createMemoryStorage, createSystem } from '@synod/runtime';
import * as v from 'valibot';
import { expect, onTestFinished, test } from 'vitest';
import { type AnyStateMachine, setup } from 'xstate';
import { entities } from '../../src/index.ts';
import { serveEntities } from '../../src/web/server/index.ts';

test('a schema of both the handler and the machine converts a value once', async () => {
  const inCents = v.object({
    amount: v.pipe(
      v.number(),
      v.transform((euros) => 100 * euros),
    ),
  });
  const base = setup({ schemas: { input: inCents, events: { ADD: inCents } } });
  const machine: AnyStateMachine = base.createMachine({
    context: ({ input }) => ({ sum: Object(input).amount }),
    on: { ADD: { actions: base.assign(({ context, event }) => ({ sum: context.sum + event.amount })) } },
  });
  const system = await createSystem({ node: 'a', storage: createMemoryStorage() });
  onTestFinished(() => system.shutdown());
  const api = serveEntities(await entities({ system, name: 'jar', machine, shards: 1 }), {
    caller: () => ({ id: 'ann' }),
    view: ({ context }) => context,
    events: { ADD: inCents },
    create: { schema: inCents, input: (checked) => checked },
  });
  async function sumAfter(method: string, body: object) {
    const init = { method, headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
    return Object(await (await api(new Request('http://localhost/jars/1', init))).json()).view?.sum;
  }
  expect(await sumAfter('PUT', { amount: 1 })).toBe(100);
  expect(await sumAfter('POST', { type: 'ADD', amount: 2 })).toBe(300);
});
