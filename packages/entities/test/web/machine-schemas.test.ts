import * as v from 'valibot';
import { expect, it } from 'vitest';
import { setup } from 'xstate';
import { serveEntities } from '../../src/web/server/index.ts';
import { TestInstances } from '../instances.ts';
import { requestOf } from './served-claims.ts';

it("a request gets 400 with the field, but not the text of the machine's schema", async () => {
  const schema = v.object({ price: v.object({ cents: v.number('secret') }) });
  const machine = setup({ schemas: { input: schema, events: { SET: schema } } }).createMachine({
    id: 'offer',
    on: { SET: { actions: () => {} } },
  });
  const world = new TestInstances();
  const api = serveEntities(await world.open('a', machine), {
    caller: () => 'ann',
    view: () => ({}),
    events: { SET: v.any() },
    create: { schema: v.any(), input: (body) => body },
  });
  for (const [line, status] of Object.entries({ 'PUT 1': 201, 'POST 1': 200 })) {
    const call = (cents: unknown) => world.settle(api(requestOf('ann', line, { type: 'SET', price: { cents } })));
    const problem = await (await call('5')).json();
    expect(problem).toMatchObject({ status: 400, definite: true, details: { field: 'price.cents' } });
    expect(JSON.stringify(problem)).not.toContain('secret');
    expect((await call(5)).status).toBe(status);
  }
});
