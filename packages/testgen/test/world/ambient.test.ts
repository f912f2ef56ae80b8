/** @module-tag slow */

import nodeCrypto, { randomBytes, randomInt, randomUUID } from 'node:crypto';
import { inVirtualTime } from '@synod/statechart/internal';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type AnyStateMachine, assign, createMachine, raise } from 'xstate';
import { generateTests } from '../../src/generate/generate.ts';
import { machineAdapter } from '../../src/play/machine-adapter.ts';
import { play } from '../../src/play/play.ts';
import type { Stimulus } from '../../src/steps/test-case.ts';
import { createSubject } from '../../src/world/subject.ts';

/** A machine with one action, which stores the result of `read`. */
const reading = (read: () => unknown): AnyStateMachine =>
  createMachine({
    context: { all: [] as unknown[] },
    on: { READ: { actions: assign({ all: ({ context }) => [...context.all, read()] }) } },
  });

const READ: Stimulus = { send: { type: 'READ' } };

/** Returns the values that a machine has stored after the stimuli. */
function read(machine: AnyStateMachine, ...stimuli: readonly Stimulus[]): readonly unknown[] {
  const subject = createSubject(machine);
  let { world } = subject.start(undefined);
  for (const stimulus of stimuli) world = subject.step(world, stimulus).world;
  return (world.context as { all: unknown[] }).all;
}

describe('the clock of a machine', () => {
  it.each([
    ['Date.now()', () => Date.now()],
    ['new Date()', () => Date.parse(new Date().toISOString())],
    ['a subclass', () => new (class Day extends Date {})().getTime()],
    ['the class of a date', () => Reflect.construct(new Date(0).constructor, []).getTime()],
    ['performance.now()', () => performance.now()],
  ])('advances only with waits: %s', (_, now) => {
    const [first, second] = read(reading(now), READ, { wait: 90_000 }, READ) as [number, number];
    expect(second - first).toBe(90_000);
  });

  it("equals each timer's due time while that timer fires", () => {
    const machine = createMachine({
      context: { all: [] as number[] },
      entry: [raise({ type: 'A' }, { delay: 10 }), raise({ type: 'B' }, { delay: 25 })],
      on: { '*': { actions: assign({ all: ({ context }) => [...context.all, Date.now()] }) } },
    });
    const [a = 0, b] = read(machine, { wait: 100 }) as number[];
    expect(b).toBe(a + 15);
  });

  it('creates real Date instances', () => {
    const [date] = read(
      reading(() => new Date()),
      READ,
    );
    expect(date).toBeInstanceOf(Date);
    expect(Object.getPrototypeOf(date)).toBe(Date.prototype);
  });
});

describe('the time zone of a machine', () => {
  it.each([
    ['fields', () => new Date(2026, 6, 1, 9, 30).toISOString(), '2026-07-01T09:30:00.000Z'],
    ['a text without a zone', () => new Date('2026-07-01T09:30').toISOString(), '2026-07-01T09:30:00.000Z'],
    ['a long date string', () => new Date('July 1, 2026 09:30').toISOString(), '2026-07-01T09:30:00.000Z'],
    ['a text with a zone', () => new Date('2026-07-01T09:30+02:00').toISOString(), '2026-07-01T07:30:00.000Z'],
    ['an hour', () => new Date('2026-07-01T09:30Z').getHours(), 9],
    [
      'a day that is set',
      () => new Date(new Date('2026-07-01T23:30Z').setDate(3)).toISOString(),
      '2026-07-03T23:30:00.000Z',
    ],
    ['the offset', () => new Date('2026-07-01').getTimezoneOffset(), 0],
    ['text', () => String(new Date(0)), 'Thu Jan 01 1970 00:00:00 GMT+0000 (Coordinated Universal Time)'],
    ['a call without new', () => Date(), 'Wed Jan 07 2026 12:00:00 GMT+0000 (Coordinated Universal Time)'],
    ['a local text', () => new Date(0).toLocaleString(), '1/1/1970, 12:00:00 AM'],
    ['a format', () => new Intl.DateTimeFormat('en-GB').format(), '07/01/2026'],
    ['the name', () => Intl.DateTimeFormat().resolvedOptions().timeZone, 'UTC'],
  ])('is UTC: %s', (_, local, expected) => {
    expect(read(reading(local), READ)).toEqual([expected]);
  });
});

describe('the random numbers of a machine', () => {
  const UUID = /^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/;

  it.each([
    ['Math.random', () => Math.random()],
    ['crypto.randomUUID', () => crypto.randomUUID()],
    ['crypto.getRandomValues', () => [...crypto.getRandomValues(new Uint16Array(4))]],
    ['randomUUID of node:crypto', () => randomUUID()],
    ['randomBytes of node:crypto', () => randomBytes(8).toString('hex')],
    ['randomInt of node:crypto', () => randomInt(10, 1_000_000)],
    ['many at once', () => [...crypto.getRandomValues(new Uint8Array(1_000))]],
  ])('are the same in every run, but differ between steps: %s', (_, draw) => {
    const drawn = read(reading(draw), READ, READ);
    expect(drawn).toEqual(read(reading(draw), READ, READ));
    expect(drawn[0]).not.toEqual(drawn[1]);
  });

  it.each([
    ['crypto.getRandomValues', (pool: Uint8Array<ArrayBuffer>) => crypto.getRandomValues(pool)],
    ['randomFillSync', (pool: Uint8Array<ArrayBuffer>) => nodeCrypto.randomFillSync(pool)],
  ])('stay deterministic for ids from a prefilled pool: %s', (_, refill) => {
    let pool = Buffer.alloc(0);
    let at = 0;
    const id = () => {
      const isUsedUp = pool.length < at + 16;
      if (pool.length < 16) pool = Buffer.alloc(320);
      if (isUsedUp) {
        refill(pool);
        at = 0;
      }
      at += 16;
      return pool.toString('hex', at - 16, at);
    };
    const machine = reading(() => [id(), id(), Math.random()]);
    const drawn = read(machine, READ, READ);
    for (let run = 0; run < 12; run++) expect(read(machine, READ, READ)).toEqual(drawn);
    expect(new Set(drawn.flat()).size).toBe(6);
  });

  it('do not change the length of a Uint32Array that they fill', () => {
    const filled = () => nodeCrypto.randomFillSync(new Uint32Array(100)).length;
    expect([...read(reading(filled), READ), filled()]).toEqual([100, 100]);
  });

  it('produce valid UUIDs', () => {
    expect(
      read(
        reading(() => crypto.randomUUID()),
        READ,
      )[0],
    ).toMatch(UUID);
  });
});

it('tests under XState get the same time and random numbers as the search', async () => {
  const stamp = () => [Date.now(), Math.random(), crypto.randomUUID(), new Date().getHours()];
  const machine = createMachine({
    context: () => ({ at: stamp() }),
    initial: 'idle',
    states: {
      idle: {
        entry: raise({ type: 'TICK' }, { delay: 1_500 }),
        on: { TICK: { target: 'busy', actions: assign({ at: stamp }) } },
      },
      busy: {
        entry: assign({ at: stamp }),
        after: { 4000: { target: 'late', guard: () => Date.now() % 1_000 === 500 } },
      },
      late: { on: { MORE: { actions: assign({ at: stamp }) } } },
    },
  });
  const { tests, coverage } = generateTests(machine, { coverage: ['transitions'] });
  expect(coverage).toEqual([{ kind: 'transitions', covered: 3, total: 3 }]);
  for (const test of tests) await play(machineAdapter(machine), test);
});

it('generated tests do not depend on the date, even if a guard reads the clock', async () => {
  const machine = createMachine({
    context: () => ({ opened: new Date() }),
    initial: 'open',
    states: { open: { on: { BOOK: { target: 'booked', guard: ({ event }) => event.at > Date.now() } } }, booked: {} },
  });
  onTestFinished(() => void vi.useRealTimers());
  const on = (day: string) => {
    vi.useFakeTimers({ toFake: ['Date'], now: new Date(day) });
    return generateTests(machine, { coverage: ['transitions', 'guards'] });
  };
  const generated = on('2026-05-01');
  expect(generated.coverage.every(({ covered, total }) => covered === total)).toBe(true);
  expect(on('2031-11-30T23:59:59Z').tests).toEqual(generated.tests);
  for (const test of generated.tests) await play(machineAdapter(machine), test);
});

it('only the transition that reads module state is rejected as nondeterministic', () => {
  let count = 0;
  const machine = createMachine({
    id: 'm',
    context: { n: 0 },
    initial: 'a',
    states: { a: { on: { GO: 'b', COUNT: { actions: assign({ n: () => ++count }) } } }, b: { on: { BACK: 'a' } } },
  });
  const { tests, coverage, thrown } = generateTests(machine, { coverage: ['transitions'] });
  expect(coverage).toEqual([{ kind: 'transitions', covered: 2, total: 3 }]);
  expect(tests.flatMap(({ steps }) => steps.filter((step) => 'send' in step && step.send.type === 'COUNT'))).toEqual(
    [],
  );
  expect(thrown.map(({ error }) => error.message)).toEqual([expect.stringMatching(/m\.a#COUNT.*"n".*counter/)]);
});

it('a transition is not rejected for sharing a step with a nondeterministic one', () => {
  let count = 0;
  const machine = createMachine({
    context: { isOdd: false },
    initial: 'a',
    states: {
      a: { on: { COUNT: { target: 'b', actions: assign({ isOdd: () => ++count % 2 === 1 }) }, GO: { target: 'b' } } },
      b: { always: 'c' },
      c: {},
    },
  });
  const { coverage } = generateTests(machine, { coverage: ['transitions'] });
  expect(coverage).toEqual([{ kind: 'transitions', covered: 2, total: 3 }]);
});

describe('modules loaded in virtual time', () => {
  it('get the same time and random numbers on each load', async () => {
    const load = async () => [Date.now(), new Date(2026, 0, 1).toISOString(), crypto.randomUUID()];
    const first = await inVirtualTime(load);
    expect(await inVirtualTime(load)).toEqual(first);
    expect(first[1]).toBe('2026-01-01T00:00:00.000Z');
    expect((await load())[2]).not.toBe(first[2]);
  });

  it('get the real time from a captured Date.now outside of steps', async () => {
    const now = await inVirtualTime(async () => Date.now);
    expect(now()).toBeGreaterThan(Date.now() - 1_000);
  });
});

it('the globals are restored after a step', () => {
  const before = [Date, Date.now, Math.random, crypto.randomUUID, performance.now, Date.prototype.getHours];
  read(
    reading(() => Date.now()),
    READ,
  );
  expect([Date, Date.now, Math.random, crypto.randomUUID, performance.now, Date.prototype.getHours]).toEqual(before);
});
