/** @module-tag slow */

import { deadline, dueAt } from '@synod/protocol';
import { cron } from '@synod/protocol/cron';
import { expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { searchMachine } from '../../src/index.ts';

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
