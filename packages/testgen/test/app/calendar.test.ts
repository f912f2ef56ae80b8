/** @module-tag slow */

import { deadline, dueAt } from '@synod/protocol';
import { cron } from '@synod/protocol/cron';
import { expect, it } from 'vitest';
import { assign, createMachine, raise } from 'xstate';
import { createPayloads, generateTests, machineAdapter, play, searchMachine } from '../../src/index.ts';

// A check starts at noon UTC on 7 January 2026.
const machine = createMachine(
  {
    context: ({ input }) => ({ endsAt: input }),
    initial: 'trial',
    states: {
      trial: { after: { end: 'ended', nightly: 'billed' } },
      ended: { type: 'final' },
      billed: { type: 'final' },
    },
  },
  {
    delays: {
      end: deadline(({ context }) => context.endsAt),
      nightly: cron('0 3 * * *', { timeZone: 'Europe/Berlin' }),
    },
  },
);

it.each([
  ['01:59', 'billed'],
  ['02:01', 'ended'],
])('a check orders a schedule and a deadline at %s UTC', async (time, unreached) => {
  const result = await searchMachine(machine, { cases: { inputs: [new Date(`2026-01-08T${time}Z`)] }, waits: [] });
  expect(result).toMatchObject({ verdict: 'holds', unreached: [`(machine).${unreached}`] });
});

it('the step of a schedule reads its due time in a check', async () => {
  const guard = ({ event }: { event: { type: string } }) => dueAt(event) === Date.parse('2026-01-08T02:00Z');
  const job = createMachine(
    {
      initial: 'waiting',
      states: {
        waiting: { after: { nightly: [{ guard, target: 'right' }, { target: 'wrong' }] } },
        right: { type: 'final' },
        wrong: { type: 'final' },
      },
    },
    { delays: { nightly: cron('0 3 * * *', { timeZone: 'Europe/Berlin' }) } },
  );
  expect(await searchMachine(job, { waits: [] })).toMatchObject({ unreached: ['(machine).wrong'] });
});

it('a deadline that is no time is a violation', async () => {
  const { failures } = await searchMachine(machine, { cases: { inputs: [null] }, waits: [] });
  expect(failures).toMatchObject([{ message: expect.stringContaining('A deadline is null') }]);
});

it('a deadline may be longer than setTimeout allows', async () => {
  const result = await searchMachine(machine, { cases: { inputs: [new Date('2027-01-01')] }, waits: [] });
  expect(result).toMatchObject({ verdict: 'holds', warnings: [] });
  expect(result.bounds.join()).not.toMatch(/corrected|scheduler/);
});

const DAY = 86_400_000;
const NOON = Date.UTC(2026, 0, 7, 12);

/** A subscription that can be extended once, and notices if it ends at another time than its own. */
const subscription = (start: object, until: (context: { days: number }) => number | Temporal.Instant) =>
  createMachine(
    {
      context: { days: 2 },
      initial: 'active',
      states: {
        active: {
          ...start,
          on: {
            EXTEND: { guard: ({ context }) => context.days < 5, actions: assign({ days: 5 }) },
            END: [
              { guard: ({ context }) => Date.now() !== NOON + context.days * DAY, target: 'wrong' },
              { guard: ({ context }) => context.days === 5, target: 'late' },
              { target: 'early' },
            ],
          },
        },
        ...{ early: { type: 'final' }, late: { type: 'final' }, wrong: { type: 'final' } },
      },
    },
    { delays: { end: deadline(({ context }) => until(context)) } },
  );

const AFTER = { after: { end: { actions: raise({ type: 'END' }) } } };

it.each([
  ['after', subscription(AFTER, ({ days }) => NOON + days * DAY)],
  [
    'raise',
    subscription({ entry: raise({ type: 'END' }, { delay: 'end' as never }) }, ({ days }) => NOON + days * DAY),
  ],
  ['Temporal.Now', subscription(AFTER, ({ days }) => Temporal.Now.instant().add({ hours: 24 * days }))],
])('a check and the generated tests move a deadline with %s', async (_, machine) => {
  const cases = { events: { END: [] } };
  const result = await searchMachine(machine, { cases });
  expect(result).toMatchObject({ verdict: 'passed', unreached: ['(machine).wrong'] });
  const { tests } = generateTests(machine, { payloads: createPayloads(machine, cases) });
  expect(JSON.stringify(tests)).toContain('"late"');
  for (const test of tests) await play(machineAdapter(machine), test);
});

it('a check tells states apart by their Temporal values, and waits for Temporal.Now', async () => {
  const isOver = ({ context }: { context: { day: Temporal.PlainDate } }) =>
    context.day.day === 9 && Temporal.Now.plainDateISO().day > 7;
  const diary = createMachine({
    context: { day: Temporal.PlainDate.from('2026-01-07') },
    initial: 'open',
    states: {
      open: {
        on: {
          NEXT: {
            guard: ({ context }) => context.day.day < 9,
            actions: assign({ day: ({ context }) => context.day.add({ days: 1 }) }),
          },
          CLOSE: { guard: isOver, target: 'closed' },
        },
      },
      closed: { type: 'final' },
    },
  });
  expect(await searchMachine(diary)).toMatchObject({ verdict: 'holds', unreached: [] });
});
