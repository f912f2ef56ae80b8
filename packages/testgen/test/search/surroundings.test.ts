/** @module-tag slow */

import { addressOf } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, and, assign, createMachine, not } from 'xstate';
import {
  createSubject,
  explore,
  failingTests,
  generateTests,
  mutationScore,
  play,
  writeTests,
} from '../../src/index.ts';
import { COVERAGE_KINDS } from '../../src/targets/target.ts';

/** Generates tests, expects that they cover everything and pass under XState, and returns their file. */
async function fileCovering(machine: AnyStateMachine): Promise<string> {
  const suite = generateTests(machine);
  const { source, leftOut } = writeTests(suite, { module: './machine.ts', name: 'machine' });
  expect([...suite.unreached, ...suite.thrown, ...leftOut]).toEqual([]);
  expect(await failingTests(createSubject(machine), suite.tests)).toEqual([]);
  return source;
}

const machineWith = (first: object, guards = {}): AnyStateMachine =>
  createMachine({ initial: 'first', states: { first, yes: {}, no: {} } }, { guards });
const choice = (guard: unknown) => [{ guard, target: 'yes' }, { target: 'no' }];

describe('a guard that the app provides', () => {
  const review = { on: { APPROVE: choice('may') } };
  const throwing = () => {
    throw new Error('not provided');
  };

  it.each([
    ['is missing', machineWith(review)],
    ['is a constant', machineWith(review, { may: () => true })],
    ['throws', machineWith(review, { may: throwing })],
    ['is a condition', machineWith({ on: { APPROVE: choice(and(['may', not('late')])) } })],
    ['follows a delay', machineWith({ after: { 500: choice('may') } })],
    ['belongs to a child', createMachine({ invoke: { src: machineWith({ after: { 5: choice('may') } }) } })],
  ])('is tried both ways if it %s', async (_, machine) => {
    expect(await fileCovering(machine)).toContain('guards: { may: false }');
  });

  it('is tried both ways at the start', async () => {
    expect(await fileCovering(machineWith({ always: choice('may') }))).toContain('input: withGuards({ may: false }),');
  });

  it.each([review, { always: choice('may') }])('has results in random runs and for mutants', async (first) => {
    expect((await explore(machineWith(first), { runs: 10, real: true })).failures).toEqual([]);
    await expect(mutationScore(machineWith(first))).resolves.toBeDefined();
  });

  it.each([review, { always: choice('may') }])('has results in tests of refusals and history', async (first) => {
    const subject = createSubject(machineWith(first));
    expect(await failingTests(subject, generateTests(subject, { coverage: COVERAGE_KINDS }).tests)).toEqual([]);
  });

  it('needs setGuards in a custom adapter', async () => {
    const adapter = () => ({ start() {}, send() {}, observe: () => ({ state: 'first' }) });
    await expect(play(adapter, { steps: [{ send: { type: 'APPROVE' }, guards: { may: true } }] })).rejects.toThrow(
      '"setGuards"',
    );
  });
});

describe('an error of a class that a guard names', () => {
  class HttpError extends Error {
    readonly status: number = 500;
  }
  type Failure = { readonly event: { readonly error: unknown } };

  it.each([
    ['HttpError', ({ event }: Failure) => event.error instanceof HttpError && event.error.status === 404],
    ['DOMException', ({ event }: Failure) => event.error instanceof DOMException && event.error.name === 'AbortError'],
  ])('is thrown by an actor: %s', async (name, guard) => {
    expect(await fileCovering(machineWith({ invoke: { src: 'load', onError: choice(guard) } }))).toContain(
      `instanceOf: '${name}'`,
    );
  });

  it('is sent in an event', () =>
    fileCovering(machineWith({ on: { FAILED: choice(({ event }: Failure) => event.error instanceof HttpError) } })));
});

describe('a guard that reads the clock', () => {
  const cooldown = (ms: number, after = {}) =>
    createMachine({
      context: { at: 0 },
      initial: 'ready',
      states: {
        ready: { on: { FIRE: { target: 'cooling', actions: assign({ at: () => Date.now() }) } } },
        cooling: { after, on: { CHECK: { guard: ({ context }) => Date.now() - context.at >= ms, target: 'ready' } } },
      },
    });

  it('gets the shortest wait that it needs, with and without timers', async () => {
    expect(await fileCovering(cooldown(2_592_000_123))).toContain('wait: 2592000123,');
    expect(await fileCovering(cooldown(5_000, { 1000: { target: 'cooling', reenter: true } }))).toContain(
      'wait: 5000,',
    );
  });

  it('is tried at other hours', () =>
    fileCovering(machineWith({ on: { GO: choice(() => new Date().getHours() === 3) } })));

  it('keeps the search from claiming that everything was explored', () => {
    expect(generateTests(cooldown(Infinity)).ended).toBe('clock');
  });
});

it('a search stops at its time limit, with the tests that it has found', { tags: 'exhaustive' }, () => {
  const counter = createMachine({
    context: { count: 0 },
    on: {
      ADD: {
        guard: ({ context }) => context.count >= 0,
        actions: assign({ count: ({ context }) => context.count + 1 }),
      },
    },
  });
  const { ended, tests } = generateTests(counter, { bounds: { seconds: 1, worlds: 1e9, patience: 1e9, depth: 1e9 } });
  expect([ended, tests.length]).toEqual(['time', 1]);
});

it('the time limit interrupts an endless step', { tags: 'exhaustive' }, async () => {
  const guard = () => {
    for (;;);
  };
  const subject = createSubject(
    createMachine({ initial: 'a', states: { a: { on: { GO: 'b' } }, b: { on: { HANG: { guard } } } } }),
  );
  const { random } = Math;
  const { ended, tests } = generateTests(subject, { bounds: { seconds: 1 } });
  expect(Math.random).toBe(random);
  expect(() => addressOf({ system: {} })).toThrow('works only in a machine that system.spawn has started');
  expect([ended, tests.length, await failingTests(subject, tests)]).toEqual(['slow', 1, []]);
  expect(Date.now()).toBeGreaterThanOrEqual(Math.floor(performance.timeOrigin));
});
