/** @module-tag slow */

import { entities } from '@synod/entities';
import { createLmdbStorage, createSystem, createVirtualClock } from '@synod/runtime';
import { synod, synodJson, WITHIN } from '@synod/test-support/command/synod';
import { temporaryFile } from '@synod/test-support/nats-server';
import { expect, it, onTestFinished } from 'vitest';
import { fromPromise, setup } from 'xstate';

const fail = fromPromise(async () => {
  throw new TypeError('fetch failed', { cause: new Error('connect ECONNREFUSED') });
});
const machine = setup({
  actors: { charge: fail, mail: fail, ship: fromPromise(() => new Promise(() => {})) },
}).createMachine({
  initial: 'open',
  on: { PAY: '.paying', MAIL: '.mailing', SHIP: '.shipping', CANCEL: '.open' },
  states: {
    open: {},
    paying: { invoke: { src: 'charge' } },
    mailing: { invoke: { src: 'mail' } },
    shipping: { invoke: { src: 'ship' } },
  },
});

it('shows the causes of errors, and the abandoned calls in a history', async () => {
  const directory = `${temporaryFile('')}.new`;
  const clock = createVirtualClock(Date.now());
  const ticks = setInterval(() => clock.advance(500), 1);
  onTestFinished(() => clearInterval(ticks));
  const system = await createSystem({
    node: 'main',
    storage: createLmdbStorage({ directory, cluster: 'shop' }),
    clock,
    log: false,
  });
  onTestFinished(() => system.shutdown());
  const actors = { charge: { attempts: 2, backoffMs: 1e8 }, ship: { concurrency: 1 } };
  const limits = { historyMs: 1e10, timeoutMs: 36e5, leaseMs: 36e5 };
  const orders = await entities({ system, name: 'order', machine, actors, ...limits });
  for (const [id, type] of Object.entries({
    retrying: 'PAY',
    cancelled: 'PAY',
    parked: 'MAIL',
    began: 'SHIP',
    queued: 'SHIP',
  })) {
    await orders.get(id).create();
    await orders.get(id).send({ type });
  }
  for (const id of ['queued', 'began']) await orders.get(id).send({ type: 'CANCEL' });
  const cancelled = orders.get('cancelled');
  await expect.poll(async () => (await cancelled.getSnapshot())?.waiting.promises[0]?.failures, WITHIN).toBe(1);
  await cancelled.send({ type: 'CANCEL' });
  await expect.poll(async () => (await orders.count()).statuses.parked, WITHIN).toBe(1);
  await system.shutdown();
  clearInterval(ticks);

  const words = (id: string) => ['entities', 'show', 'order', id, '--data', directory];
  const show = async (id: string) => (await synod(...words(id))).out;
  const failure = 'fetch failed (cause: connect ECONNREFUSED)';
  expect(await show('retrying')).toContain(`promise charge, after 1 failure: ${failure}`);
  expect(await show('cancelled')).toContain(`promise charge: abandoned after 1 failure: ${failure}`);
  expect(await show('began')).toContain('promise ship: abandoned; it may have taken effect');
  expect(await show('queued')).toContain('promise ship: abandoned; it was never called');
  expect(await show('parked')).toMatch(
    /error +fetch failed\ncause +connect ECONNREFUSED\n.* parked .*\(cause: connect/s,
  );
  expect(await synodJson(...words('parked'))).toMatchObject({ error: 'fetch failed', cause: 'connect ECONNREFUSED' });
});
