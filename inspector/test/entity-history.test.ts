/** @module-tag slow */

import { expect, it } from 'vitest';
import { and, createMachine, type MachineContext, not } from 'xstate';
import { explainEntity, foldFailures } from '../src/model/app/entity-status.ts';
import type { EntityRow } from '../src/model/system/one-entity.ts';
import { Shop } from './support/shop.ts';

const id = '17';

const linesOf = (rows: readonly EntityRow[]) =>
  foldFailures(rows).map(({ event, count, by, sender, label, summary }) =>
    [event, count > 1 && count, by ?? sender?.id, label, summary].filter(Boolean).join(' | '),
  );

it('explains an order on its way to being parked', async () => {
  const shop = new Shop();
  const { ask, send, rows, last } = await shop.open({ actors: { charge: { attempts: 6, backoffMs: 100 } } });
  const { chart } = await ask({ kind: 'overview' });
  const explain = async () => explainEntity(await ask({ kind: 'entity', id }), await rows(), chart, [{ version: 1 }]);
  await shop.clock.advance(61_000);
  expect(await explain()).toMatchInlineSnapshot(`
    {
      "isProblem": false,
      "notes": [
        "The timer “after 1 h” is due in 58 min.",
      ],
      "title": "In cart for 1 min, waiting for ADD, MAIL, PAY, REMIND, REMOVE, RESERVED, SET_ADDRESS, SET_IBAN or WAIVE.",
    }
  `);
  await send({ type: 'ADD', sku: 'tea', price: 503 }, { by: 'ann' });
  await send({ type: 'PAY' }, { key: 'k1' });
  expect((await explain()).title).toBe('PAY was refused by canPay, 0 s ago.');
  expect(await ask({ kind: 'record', ...(await last()) })).toMatchObject({
    key: 'k1',
    reason: 'The guard canPay was false: context.address.zip is undefined.',
  });
  await send({ type: 'DELIVERED' });
  await send({ type: 'SET_ADDRESS', address: { zip: 'LS1' } }, { by: { user: 7, token: 'abcdef' } });
  await send({ type: 'PAY' });
  await shop.clock.advance(2_000);
  expect(await explain()).toMatchInlineSnapshot(`
    {
      "error": "gateway answered 503",
      "isProblem": true,
      "notes": [
        "In paying for 2 s, waiting for charge to finish.",
        "It has no timer.",
        "It also handles MAIL, REMIND or RESERVED.",
      ],
      "title": "charge has failed 5 times.",
    }
  `);
  await shop.clock.advance(180_000);
  expect(await explain()).toMatchInlineSnapshot(`
    {
      "error": "gateway answered 503",
      "isProblem": true,
      "notes": [
        "In paying for 3 min.",
        "Resume calls charge again, because no result is stored.",
        "It has no timer.",
      ],
      "title": "Parked for 2 min: charge failed 6 times.",
    }
  `);
  expect(linesOf(await rows())).toMatchInlineSnapshot(`
    [
      "created | Started in cart",
      "ADD | ann | Changed | total, prices, lines",
      "RESERVED | tea | Changed | isReserved added",
      "PAY | Refused by a guard | canPay",
      "DELIVERED | Not handled | in cart",
      "SET_ADDRESS | user 7, (secret) | Changed | address {} → {city: undefined, zip: "LS1"}",
      "PAY | Moved | cart → paying",
      "charge failed | Threw | gateway answered 503",
      "parked | Parked | gateway answered 503",
    ]
  `);
});

it('does not explain a refusal by hidden values or by another machine', async () => {
  const shop = new Shop();
  let app = await shop.open();
  const record = (sequence: number) => app.ask({ kind: 'record', id, sequence });
  await app.send({ type: 'PAY' });
  await app.send({ type: 'WAIVE', password: 'guess' });
  expect(await record(3)).not.toHaveProperty('reason');
  expect(JSON.stringify(await record(3))).not.toMatch(/guess|sesame/);
  expect((await record(3)).caveat).toContain('hidden value');
  for (const [options, caveat] of [
    [{ machine: shop.machine.provide({ guards: { canPay: () => true } }) }, 'does not refuse the same event'],
    [{ version: 2, migrate: { 1: {} } }, 'version 1 refused'],
  ] as const) {
    await app.close();
    app = await shop.open(options);
    expect(await record(2)).toMatchObject({ guards: [], caveat: expect.stringContaining(caveat) });
  }
});

it('explains inline and composed guards', async () => {
  const machine = createMachine(
    {
      context: { left: 0 },
      on: {
        TAKE: [
          { guard: ({ event }) => event.count < 0, actions: 'take' },
          { guard: and(['isOpen', not('isEmpty')]), actions: 'take' },
        ],
      },
    },
    { guards: { isOpen: () => true, isEmpty: ({ context }) => context.left === 0 } },
  );
  const { send, ask, last } = await new Shop().open({ machine });
  await send({ type: 'TAKE', count: 1 });
  expect((await ask({ kind: 'record', ...(await last()) })).reason).toBe(
    'The guard (inline) was false: event.count is 1. The guard isOpen and not isEmpty was false: context.left is 0.',
  );
});

it('names the caller that a guard has refused', async () => {
  const { send, ask, last } = await new Shop().open();
  await send({ type: 'MAIL' }, { by: { role: 'clerk' } });
  expect((await ask({ kind: 'record', ...(await last()) })).reason).toContain('callerOf(event) is {role: "clerk"}');
});

it('pages cover each record once', { tags: 'exhaustive' }, async () => {
  const { send, ask } = await new Shop().open();
  for (let zip = 2; zip <= 101; zip++) await send({ type: 'SET_ADDRESS', address: { zip } });
  const pages = [];
  for (const before of [undefined, 52, 2]) pages.push(await ask({ kind: 'history', id, before }));
  expect(pages.map(({ rows, hasOlder }) => [rows[0]?.sequence, rows.length, hasOlder])).toEqual([
    [52, 50, true],
    [2, 50, true],
    [1, 1, false],
  ]);
  expect(pages[0]?.rows[0]?.summary).toBe('address.zip 51 → 52');
});

it('without permission for history, shows the live steps of a selected entity, without callers and secrets', async () => {
  const shop = new Shop();
  let calls = 0;
  const canPay = ({ context }: { context: MachineContext }) => ++calls > 0 && context.address.zip;
  const machine = shop.machine.provide({ guards: { canPay } });
  const { send, ask } = await shop.open({ machine, redact: ['iban'] }, false);
  for (const query of [{ kind: 'history' }, { kind: 'record', sequence: 1 }, { kind: 'test', sequence: 1 }] as const)
    await expect(ask({ ...query, id })).rejects.toThrow('does not permit history');
  await send({ type: 'PAY' });
  expect(calls).toBe(1);
  expect((await ask({ kind: 'liveHistory', id })).rows).toEqual([]);
  await send({ type: 'PAY' }, { by: 'ann' });
  await send({ type: 'SET_IBAN', iban: 'GB0012345' });
  await expect(send({ type: 'SET_ADDRESS' })).rejects.toThrow();
  await send({ type: 'SET_ADDRESS', address: { zip: 'LS1' } });
  await expect(send({ type: 'PAY', bounces: true })).rejects.toThrow();
  await send({ type: 'PAY' });
  expect(linesOf((await ask({ kind: 'liveHistory', id })).rows)).toMatchInlineSnapshot(`
    [
      "PAY | Refused by a guard | canPay",
      "SET_IBAN | Changed | iban null → "(secret)"",
      "SET_ADDRESS | Threw | order/17@a refused the event SET_ADDRESS and keeps its state: Cannot read properties of undefined (reading 'city')",
      "SET_ADDRESS | Changed | address {} → {city: undefined, zip: "LS1"}",
      "PAY | Threw | order/17@a refused the event PAY and keeps its state: no such mailbox for (secret)",
      "PAY | Moved | cart → paying",
      "charge done | Moved | paying → shipping",
    ]
  `);
  expect((await ask({ kind: 'liveRecord', id, sequence: 1 })).reason).toContain('context.address.zip is undefined');
  expect((await ask({ kind: 'liveRecord', id, sequence: 1 })).guards[0]).not.toHaveProperty('code');
  expect(JSON.stringify(await ask({ kind: 'liveRecord', id, sequence: 2 }))).not.toContain('GB00');
});
