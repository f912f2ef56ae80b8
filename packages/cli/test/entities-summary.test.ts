/** @module-tag slow */

import { entities } from '@synod/entities';
import { postgresStore } from '@synod/entities/postgres';
import { createLmdbStorage, createSystem, createVirtualClock } from '@synod/runtime';
import { synod, synodJson, WITHIN } from '@synod/test-support/command/synod';
import { temporaryFile } from '@synod/test-support/nats-server';
import { lacksPostgres, postgresPool, startPostgres } from '@synod/test-support/postgres';
import { expect, it, onTestFinished } from 'vitest';
import { fromPromise, setup } from 'xstate';

const HOUR = 3_600_000;

const charge = fromPromise(() => Promise.reject(new Error('the bank is down')));
const machine = setup({ actors: { charge } }).createMachine({
  initial: 'cart',
  states: {
    cart: { on: { PAY: 'paying', HOLD: 'held' } },
    paying: { invoke: { src: 'charge' } },
    held: { after: { [HOUR]: 'cart' } },
  },
});

it.for(['local', 'postgres'])('summarizes and lists the troubles of a stopped app (%s)', async (kind, { skip }) => {
  skip(kind === 'postgres' && !!lacksPostgres);
  const place = kind === 'local' ? `${temporaryFile('')}.new` : (await startPostgres()).url;
  const flags = [kind === 'local' ? '--data' : '--postgres', place];
  const clock = createVirtualClock(Date.now() - 5 * HOUR);
  const ticks = setInterval(() => clock.advance(10), 10);
  onTestFinished(() => clearInterval(ticks));
  const storage = kind === 'local' ? createLmdbStorage({ directory: place, cluster: 'shop' }) : undefined;
  const system = await createSystem({ node: 'main', log: () => {}, clock, ...(storage && { storage }) });
  onTestFinished(() => system.shutdown());
  const store = storage ? undefined : postgresStore(postgresPool(place));
  const orders = await entities({ system, store, name: 'order', machine, actors: { charge: { attempts: 1_000 } } });
  await entities({ system, store, name: 'quote', machine });
  for (const type of ['PAY', 'HOLD']) {
    await orders.get(type).create();
    await orders.get(type).send({ type });
  }
  await expect.poll(async () => (await orders.summary()).retrying.count, WITHIN).toBe(1);
  const { retrying } = await orders.summary();
  await system.shutdown();

  const run = (line: string) => synod('entities', ...line.split(' '), ...flags);
  const { out, code } = await run('summary');
  expect(code).toBe(0);
  expect(out).toMatch(/1 retrying +the oldest for [45] h +synod entities list order --trouble retrying\n/);
  expect(out).toMatch(/1 overdue +the oldest for [34] h +synod entities list order --trouble overdue\n/);
  expect(out).toContain('quote: none is parked, stranded, failed, retrying or overdue');
  expect(await synodJson('entities', 'summary', 'order', ...flags)).toMatchObject({
    kind: 'order',
    parked: { count: 0 },
    stranded: { count: 0 },
    retrying,
    overdue: { count: 1 },
  });
  expect((await run('list order --trouble retrying')).out).toMatch(/^PAY .*charge has failed \d+ times?: .*is down$/m);
  expect((await run('list order --trouble overdue')).out).toMatch(/^HOLD .*a timer is [34] h late$/m);
  expect((await run('list order --trouble overdue --state paying')).out).not.toContain('HOLD');
  expect((await run('resume order --all --trouble parked')).out).toContain('resumed 0 entities');
  for (const line of ['list --trouble parked', 'list order --trouble late', 'summary nothing'])
    expect((await run(line)).code, line).toBe(2);
});
