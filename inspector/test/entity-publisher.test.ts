/** @module-tag slow */

import { plainJson } from '@synod/protocol/internal/trace';
import { expect, it } from 'vitest';
import { assign, createMachine, fromPromise } from 'xstate';
import { explainEntity } from '../src/model/app/entity-status.ts';
import { presentTroubles } from '../src/model/dashboard/troubles.ts';
import { waitingText } from '../src/model/dashboard/words.ts';
import type { EntityFilter } from '../src/model/system/entity-scans.ts';
import { EntityPublisher } from '../src/publisher/entities.ts';
import { Shop } from './support/shop.ts';

it.each([
  ['iban', ['iban']],
  ['password', []],
])('errors in the trace do not quote the hidden field %s', async (field, redact) => {
  const fail = (values: unknown) => {
    throw new Error(`bank refused ${Object(values)[field]}`);
  };
  const invoke = {
    src: fromPromise(async ({ input }) => fail(input)),
    input: ({ context }: { context: object }) => context,
  };
  const machine = createMachine({
    context: { [field]: 'private-0001' } as Record<string, unknown>,
    initial: 'open',
    states: {
      open: { on: { CHECK: { actions: assign(({ event }) => fail(event)) }, PAY: 'paying' } },
      paying: {
        invoke: {
          ...invoke,
          onError: { target: 'retrying', actions: assign({ problem: ({ event }) => String(event.error) }) },
        },
      },
      retrying: { invoke },
    },
  });
  const shop = new Shop();
  const app = await shop.open({ machine, redact });
  const lines: string[] = [];
  new EntityPublisher(app.system.trace$, true).subscribe((record) => lines.push(JSON.stringify(plainJson(record, {}))));
  await expect(app.send({ type: 'CHECK', [field]: 'private-0002' })).rejects.toThrow();
  await app.send({ type: 'PAY' });
  await shop.clock.advance(120_000);
  await expect(app.send({ type: 'PAY' })).rejects.toThrow('parked');
  lines.push(JSON.stringify(await app.ask({ kind: 'entity', id: '17' })));
  expect(lines.filter((line) => line.includes('private-'))).toEqual([]);
  expect(lines.find((line) => line.includes('"crash"'))).toContain('bank refused (secret)');
});

it.each([true, false])('the list names a refused event only with the permission history: %s', async (history) => {
  const app = await new Shop().open({}, history);
  const refused = async (limit: number) =>
    (await app.ask({ kind: 'search', filter: {}, limit })).result?.map((row) => row.refused);
  await app.send({ type: 'PAY' });
  expect(await refused(1)).toEqual([history ? 'PAY' : undefined]);
  await app.send({ type: 'ADD', sku: 'tea', price: 1 });
  expect(await refused(2)).toEqual([undefined]);
});

it('a query after a shutdown says that the entities are closed', async () => {
  const app = await new Shop().open();
  await app.close();
  await expect(app.ask({ kind: 'counts' })).rejects.toThrow('a has closed the entities "order"');
});

it('after a rollback, the row and the box of an entity say which version it waits for', async () => {
  const shop = new Shop();
  const newer = await shop.open({ version: 2 });
  await newer.send({ type: 'PAY' });
  const steps = await newer.rows();
  await newer.close();
  const { ask } = await shop.open({}, true, '18');
  const { chart, members } = await ask({ kind: 'overview' });
  const entity = await ask({ kind: 'entity', id: '17' });
  const { result = [] } = await ask({ kind: 'search', filter: {}, limit: 2 });
  const texts = (running: typeof members) => {
    const { title, notes } = explainEntity(entity, steps, undefined, running);
    return [...result.map((row) => waitingText(row, chart, 0, running)), title, notes.join(' ')];
  };
  expect(texts(members)).toEqual([
    'needs an instance of version 2 or later',
    expect.stringContaining('PAY'),
    'Cannot run: version 2 has stored it, and all instances run an earlier one.',
    expect.stringMatching(/^In cart.* no timer fires until you deploy version 2 or a later one\.$/),
  ]);
  const upgrading = [...members, { node: 'b', version: 2, isLeaving: false }];
  expect(texts(upgrading).join()).not.toMatch(/instance|deploy/);
});

it.each([
  ['stranded', { version: 2 }, {}, 'needs an instance of version 2 or later'],
  ['overdue', {}, { host: false }, 'a timer, due 2 h ago'],
] as const)(
  'the summary counts an entity that is %s, and the list says why',
  async (trouble, first, second, reason) => {
    const shop = new Shop();
    await (await shop.open(first)).close();
    await shop.clock.advance(3 * 3_600_000 + 1_000);
    const { ask } = await shop.open(second, true, '18');
    const { chart, members } = await ask({ kind: 'overview' });
    const { summary } = await shop.settle(ask({ kind: 'counts' }));
    expect(presentTroubles(summary?.result)).toMatchObject([{ trouble, count: 1 }]);
    const search = (filter: EntityFilter) => shop.settle(ask({ kind: 'search', filter, limit: 5 }));
    const { result = [], now } = await search({ trouble });
    expect(result.map((row) => [row.id, waitingText(row, chart, now, members)])).toEqual([
      ['17', expect.stringContaining(reason)],
    ]);
    expect((await search({ trouble, state: 'paying' })).result).toEqual([]);
    expect((await search({ trouble: 'retrying' })).result).toEqual([]);
  },
);
