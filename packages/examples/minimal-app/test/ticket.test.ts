// These tests keep the tickets in memory, and skip time with a virtual clock.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { createSystem, createVirtualClock } from 'synod/runtime';
import { createApi, openTickets } from '../api.ts';
import { WEEK } from '../ticket.ts';
import { signIn } from '../users.ts';

async function start(t: TestContext) {
  const clock = createVirtualClock();
  const system = await createSystem({ node: 'test', clock });
  t.after(() => system.shutdown());
  const tickets = await openTickets({ system });
  const ticket = tickets.get('1');
  await ticket.create({ owner: 'ann' });
  return { clock, ticket, api: createApi(tickets) };
}

test('a closed ticket is archived after a week', async (t) => {
  const { clock, ticket } = await start(t);
  await ticket.send({ type: 'CLOSE' });

  await clock.advance(WEEK);

  assert.equal((await ticket.getSnapshot())?.value, 'archived');
});

test('the API shows a ticket only to its owner', async (t) => {
  const { api } = await start(t);
  const readAs = (id: string) => api(new Request('http://localhost/api/tickets/1', signIn({ id })));

  assert.equal((await readAs('ann')).status, 200);
  assert.equal((await readAs('bob')).status, 404);
});
