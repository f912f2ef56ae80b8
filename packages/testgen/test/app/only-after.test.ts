/** @module-tag slow */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, fromCallback, fromPromise, setup, spawnChild } from 'xstate';
import { App } from '../../src/app/model/app.ts';
import type { AppOptions } from '../../src/app/model/options.ts';
import { playableSteps } from '../../src/app/steps/playable.ts';
import { startApp } from '../../src/app/steps/transition.ts';
import { searchMachine } from '../../src/findings/check-machine.ts';
import { generateTests } from '../../src/generate/generate.ts';
import { loadCases } from '../../src/load/cases.ts';
import { mutationScore } from '../../src/mutation/score.ts';
import { createPayloads } from '../../src/payloads/create.ts';
import type { MachineCases } from '../../src/payloads/machine-cases.ts';
import { explore } from '../../src/random/explore.ts';
import { COVERAGE_KINDS } from '../../src/targets/target.ts';

const actors = { charge: fromPromise(async () => {}), refund: fromPromise(async () => {}) };

/** A booking whose hold can expire before or after its charge begins. The webhook is CHARGED. */
const bookingWith = (bug?: 'keeps the money' | 'refunds twice') =>
  setup({
    types: { context: {} as { isPaid: boolean }, events: {} as { type: 'PAY' } | { type: 'CHARGED' } },
    actors,
    actions: { notePayment: assign({ isPaid: true }) },
  }).createMachine({
    id: 'booking',
    context: { isPaid: false },
    initial: 'held',
    states: {
      held: { after: { 1000: 'expired' }, on: { PAY: 'paying' } },
      paying: {
        invoke: { src: 'charge', onDone: 'waiting', onError: 'expired' },
        after: { 1000: 'expired' },
        on: { CHARGED: { target: 'booked', actions: 'notePayment' } },
      },
      waiting: { after: { 1000: 'expired' }, on: { CHARGED: { target: 'booked', actions: 'notePayment' } } },
      booked: {},
      expired: {
        on: { CHARGED: { actions: 'notePayment', ...(bug !== 'keeps the money' && { target: 'refunding' }) } },
      },
      refunding: { invoke: { src: 'refund', onDone: 'refunded', onError: 'refunded' } },
      refunded: { on: bug === 'refunds twice' ? { CHARGED: 'refunding' } : {} },
    },
  });

const booking = bookingWith();
const cases: MachineCases<typeof booking> = { onlyAfter: { CHARGED: 'charge' } };
const deploy = [{ entity: 'booking', id: '1' }];

const moneyWith = (isIdempotent: boolean): AppOptions<{ isPaid: boolean }, { charged: number; refunded: number }> => ({
  shared: { charged: 0, refunded: 0 },
  fakes: {
    charge({ shared }) {
      shared.charged = 500;
    },
    refund({ shared }) {
      shared.refunded = isIdempotent ? 500 : Math.min(1000, shared.refunded + 500);
    },
  },
  properties: [
    { name: 'No refund exceeds the charge', kind: 'always', holds: ({ shared }) => shared.refunded <= shared.charged },
    { name: 'No money is kept', kind: 'always', holds: ({ value, context }) => value !== 'expired' || !context.isPaid },
  ],
});

const namesOf = (steps: readonly object[]) =>
  steps.map((step) => ('send' in step ? (step.send as { type: string }).type : Object.keys(step).join()));

/** Whether the first CHARGED of a run follows a PAY. */
const isPossible = (steps: readonly object[]) =>
  !namesOf(steps).includes('CHARGED') || namesOf(steps).slice(0, namesOf(steps).indexOf('CHARGED')).includes('PAY');

describe('onlyAfter in a check', () => {
  it.each([{}, { complete: true }, { seeds: { from: 1, to: 200 } }, { deploy, crashes: 2 }])(
    'rules out a refund without a charge with %o',
    async (given) => {
      const options = { ...moneyWith(true), ...given };
      const { failures } = await searchMachine(booking, options);
      expect(failures.map(({ property }) => property)).toEqual(['No refund exceeds the charge']);
      const result = await searchMachine(booking, { ...options, cases });
      expect([result.failures, result.unreached]).toEqual([[], []]);
      expect(result.verdict).toBe('holds');
      expect(result.assumptions.flatMap(({ places }) => places.map(({ name }) => name))).toContain(
        'CHARGED after charge',
      );
    },
  );

  it.each([
    ['keeps the money', 'No money is kept', 1],
    ['refunds twice', 'No refund exceeds the charge', 2],
  ] as const)('finds a machine that %s', async (bug, broken, webhooks) => {
    const { failures } = await searchMachine(bookingWith(bug), { ...moneyWith(false), cases });
    expect(failures.map(({ property }) => property)).toEqual([broken]);
    const steps = failures[0]?.steps ?? [];
    expect(namesOf(steps).filter((name) => name === 'CHARGED')).toHaveLength(webhooks);
    expect(isPossible(steps)).toBe(true);
  });

  it.each([{}, moneyWith(true)])('lets the event come before the result of the call', async (options) => {
    const holds = (before: { value: unknown }, after: { value: unknown }) =>
      before.value !== 'paying' || after.value !== 'booked';
    const properties = [{ name: 'Never early', kind: 'step', holds }] as const;
    expect((await searchMachine(booking, { ...options, cases, properties })).verdict).toBe('violated');
  });

  /** Both ways to `over` end in the same snapshot, and the one without the call is shorter. */
  const merging = setup({ actors }).createMachine({
    id: 'charge',
    initial: 'idle',
    states: {
      idle: { on: { SKIP: 'over', PAY: 'paying' } },
      paying: { invoke: { src: 'charge', onDone: 'over', onError: 'over' } },
      over: { on: { CHARGED: 'late' } },
      late: {},
    },
  });
  const neverLate = [
    { name: 'Never', kind: 'always', holds: ({ value }: { value: unknown }) => value !== 'late' },
  ] as const;

  it('keeps apart the states that differ only in a call that has begun', async () => {
    const { failures } = await searchMachine(merging, { cases, properties: neverLate });
    expect(failures.map(({ steps }) => namesOf(steps)[0])).toEqual(['PAY']);
    const { tests } = generateTests(merging, { payloads: createPayloads(merging, cases) });
    expect(tests.flatMap(({ steps }) => namesOf(steps))).toContain('CHARGED');
    expect(tests.filter(({ steps }) => !isPossible(steps))).toEqual([]);
  });

  it('remembers a call that a crash has made the machine forget', async () => {
    const machine = setup({ actors }).createMachine({
      initial: 'idle',
      states: {
        idle: { on: { PAY: { target: 'paying', actions: spawnChild('charge') }, CHARGED: 'late' } },
        paying: {},
        late: {},
      },
    });
    const options = { cases, properties: neverLate, deploy: [{ address: 'shop@a' }], ignore: ['error'] } as const;
    expect((await searchMachine(machine, { ...options, crashes: 0 })).verdict).toBe('holds');
    expect((await searchMachine(machine, { ...options, crashes: 1 })).verdict).toBe('violated');
  });

  it('keeps back the event of a callback, and one that a wildcard takes', async () => {
    const listen = fromCallback(({ sendBack }) => void setInterval(() => sendBack({ type: 'CHARGED' }), 10));
    const listening = setup({ actors: { ...actors, listen } }).createMachine({
      invoke: { src: 'listen' },
      initial: 'idle',
      states: { idle: { on: { CHARGED: 'late' } }, late: {} },
    });
    const wild = setup({ actors }).createMachine({
      initial: 'idle',
      states: { idle: { on: { 'pay.*': 'late' } }, late: {} },
    });
    for (const [machine, type] of [
      [listening, 'CHARGED'],
      [wild, 'pay.done'],
    ] as const) {
      const events = { [type]: [{}] };
      const check = (given: object) => searchMachine(machine, { cases: { events, ...given }, properties: neverLate });
      expect((await check({})).verdict).toBe('violated');
      expect((await check({ onlyAfter: { [type]: 'charge' } })).failures).toEqual([]);
      const { tests, thrown } = generateTests(machine, {
        payloads: createPayloads(machine, { events, onlyAfter: { [type]: 'charge' } }),
      });
      expect(thrown).toEqual([]);
      expect(JSON.stringify(tests.map(({ steps }) => steps))).not.toContain(type);
    }
  });

  it("keeps the event off the machine's page until then", () => {
    const machine = createMachine({ ...merging.config, initial: 'over' } as never);
    const offered = (options: AppOptions) => {
      const app = new App(machine, options);
      return namesOf(playableSteps(app, startApp(app, undefined).state));
    };
    expect([offered({}), offered({ cases })]).toEqual([['CHARGED'], []]);
  });
});

describe('onlyAfter in the other tools', () => {
  it('holds in each generated test', () => {
    const { tests, thrown, coverage } = generateTests(booking, {
      payloads: createPayloads(booking, cases),
      coverage: COVERAGE_KINDS,
    });
    expect(thrown).toEqual([]);
    const { covered, total } = coverage.find(({ kind }) => kind === 'transitions') ?? {};
    expect(covered).toBe(total);
    expect(tests.filter(({ steps }) => !isPossible(steps))).toEqual([]);
  });

  it('does not apply to runs from a starting point', () => {
    const from = { state: 'expired', context: { isPaid: false } };
    const { tests } = generateTests(booking, { payloads: createPayloads(booking, cases), from });
    expect(tests.map(({ steps }) => namesOf(steps)[0])).toContain('CHARGED');
  });

  it('holds in the shrunk run of a property', async () => {
    const holds = ({ value }: { value: unknown }) => value !== 'refunding';
    const { failures } = await explore(booking, { values: cases, properties: [{ name: 'No', kind: 'always', holds }] });
    expect(failures.map(({ steps }) => [isPossible(steps), steps.length])).toEqual([[true, 3]]);
  });

  it('holds in the runs that tell a mutant from the machine', async () => {
    const { survivors } = await mutationScore(booking, {
      payloads: createPayloads(booking, cases),
      coverage: ['states'],
    });
    const runs = survivors.flatMap(({ seenBy }) => (seenBy && 'steps' in seenBy ? [seenBy.steps] : []));
    expect(runs).not.toEqual([]);
    expect(runs.filter((steps) => !isPossible(steps))).toEqual([]);
  });

  it('is read from a JSON file', async () => {
    const file = join(await emptyDirectory(), 'cases.json');
    await writeFile(file, JSON.stringify(cases));
    expect(await loadCases(file)).toEqual(cases);
  });

  it.each<[MachineCases<typeof booking>, string, RegExp]>([
    // @ts-expect-error The machine has no such event.
    [{ onlyAfter: { CHRAGED: 'charge' } }, 'PAYLOAD_UNKNOWN', /"CHRAGED".* CHARGED, PAY/],
    [{ onlyAfter: { CHARGED: 'chrage' } }, 'PAYLOAD_UNKNOWN', /"chrage".* charge, refund/],
    [{ onlyAfter: ['CHARGED'] as never }, 'PAYLOAD_INVALID', /onlyAfter/],
    [{ onlyAfter: { CHARGED: ['charge'] as never } }, 'PAYLOAD_INVALID', /onlyAfter/],
    [{ ...cases, firstEvents: ['CHARGED'] }, 'PAYLOAD_INVALID', /firstEvents/],
  ])('refuses %o', (given, code, message) => {
    const error = expect.objectContaining({ code, message: expect.stringMatching(message) });
    expect(() => createPayloads(booking, given)).toThrow(error);
  });
});
