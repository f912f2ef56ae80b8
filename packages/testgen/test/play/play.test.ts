import { describe, expect, it } from 'vitest';
import { StepFailed } from '../../src/play/failure.ts';
import { play } from '../../src/play/play.ts';
import type { Adapter, Implementation } from '../../src/steps/implementation.ts';
import type { Expectation } from '../../src/steps/test-case.ts';
import { anything, instance } from '../../src/values/instance.ts';

class Money {
  readonly amount: bigint;
  constructor(amount: bigint) {
    this.amount = amount;
  }
}

/** An adapter that returns the given observations in order and ignores all stimuli. */
function showing(...observations: readonly Expectation[]): Adapter & { readonly stopped: () => number } {
  let stopped = 0;
  const adapter = (): Implementation => {
    let at = 0;
    return {
      deadlineMs: 0,
      start: () => {},
      send: () => {},
      observe: () => observations[at++] ?? {},
      stop: () => void stopped++,
    };
  };
  return Object.assign(adapter, { stopped: () => stopped });
}

const failure = async (run: Promise<void>): Promise<StepFailed> => {
  const error: unknown = await run.then(
    () => undefined,
    (thrown: unknown) => thrown,
  );
  expect(error).toBeInstanceOf(StepFailed);
  return error as StepFailed;
};

const GO = { type: 'GO' };

describe('play', () => {
  it.each([
    ['dates', new Date(1), new Date(2)],
    ['maps', new Map([['a', new Set([1])]]), new Map([['a', new Set([2])]])],
    ['sets', new Set([{ a: 1 }]), new Set([{ a: 2 }])],
    ['bigints', 1n, 1],
    ['instances', new Money(1n), new Money(2n)],
    ['an instance and a plain object', new Money(1n), { amount: 1n }],
    ['NaN', Number.NaN, 0],
    ['minus zero', -0, 0],
  ])('compares %s by value', async (_, a, b) => {
    const test = { start: { context: { it: a } }, steps: [] };
    await play(showing({ context: { it: structuredCloneOf(a) } }), test);
    const { message, expected, actual } = await failure(play(showing({ context: { it: b } }), test));
    expect(message).toContain('At the start:\n  context.it: expected ');
    expect([expected, actual]).toEqual([a, b]);
  });

  it('supports the matchers instance() and anything', async () => {
    const context = { price: new Money(5n), call: () => 1, deep: [{ call: () => 1, n: 1 }] };
    const expected = { price: instance('Money', { amount: 5n }), call: anything, deep: [{ call: anything, n: 1 }] };
    await play(showing({ context }), { start: { context: expected }, steps: [] });
    const other = { ...expected, deep: [{ call: anything, n: 2 }] };
    expect((await failure(play(showing({ context }), { start: { context: other }, steps: [] }))).field).toBe(
      'context.deep',
    );
  });

  it('expects omitted context and actors to be unchanged, and omitted lists to be empty', async () => {
    const start = { state: 'a', context: { n: 1 }, actors: [{ path: 'job' }] };
    const same = { state: 'a', context: { n: 1 }, actors: [{ path: 'job' }], actions: [], emitted: [] };
    const test = { start, steps: [{ send: GO, state: 'a' }] };
    await play(showing(same, same), test);
    const others: readonly Expectation[] = [
      { ...same, context: { n: 2 } },
      { ...same, actors: [] },
      { ...same, actions: ['save'] },
      { ...same, emitted: [GO] },
      { ...same, status: 'done' },
      { ...same, output: 1 },
    ];
    for (const other of others) expect((await failure(play(showing(same, other), test))).step).toBe(1);
  });

  it('does not check fields that the implementation does not report', async () => {
    const start = { state: 'a', context: { n: 1, secret: 2 } };
    const steps = [{ send: GO, state: 'b', context: { n: 2 }, actions: ['save'], emitted: [GO] }];
    await play(showing({ state: 'a', context: { n: 1 } }, { state: 'b', context: { n: 2 } }), { start, steps });
  });

  it('reports the step with expected and actual values, and always stops the implementation', async () => {
    const adapter = showing({ state: 'a' }, { state: { on: 'c' }, emitted: [] });
    const error = await failure(
      play(adapter, {
        start: { state: 'a' },
        steps: [{ send: { type: 'GO', to: 1n }, state: { on: 'b' }, emitted: [GO] }],
      }),
    );
    expect(error.message).toBe(
      "Step 1, send { type: 'GO', to: 1n }:\n  state: expected { on: 'b' }, received { on: 'c' }\n  emitted: expected [{ type: 'GO' }], received []",
    );
    expect(error).toMatchObject({ step: 1, field: 'state, emitted' });
    expect(adapter.stopped()).toBe(1);
  });

  it.each([
    ['wait', { wait: 1 }],
    ['done', { done: 'job' }],
    ['fail', { fail: 'job' }],
    ['relay', { relay: 'job', event: GO }],
    ['next', { next: 'job', value: 1 }],
  ])('names the method "%s" that an adapter lacks', async (method, step) => {
    await expect(play(showing(), { steps: [step] })).rejects.toMatchObject({
      code: 'ADAPTER_INCOMPLETE',
      message: expect.stringContaining(`the adapter has no method "${method}"`),
    });
  });
});

const structuredCloneOf = (value: unknown): unknown =>
  value instanceof Money ? new Money(value.amount) : structuredClone(value);
