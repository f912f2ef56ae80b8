import { expect, it } from 'vitest';
import { describeStimulus } from '../../src/play/play.ts';
import type { AppStep } from '../../src/steps/app-step.ts';
import type { Stimulus } from '../../src/steps/test-case.ts';
import { describeStep } from '../../src/steps/words.ts';

it.each<[Stimulus, string]>([
  [{ send: { type: 'PAY' }, by: 'ann', to: 'cart' }, "send { type: 'PAY' } by 'ann' to cart"],
  [{ wait: 5, late: 2 }, 'wait 5 ms, 2 ms late'],
  [{ done: 'pay' }, 'pay ends with undefined'],
  [{ fail: 'pay', error: 1 }, 'pay fails with 1'],
  [{ relay: 'socket', event: { type: 'PING' } }, "socket tells { type: 'PING' }"],
  [{ next: 'ticks', value: 1 }, 'ticks has the next value 1'],
])('the step %j of a test keeps the words that generated files contain', (stimulus, text) => {
  expect(describeStimulus(stimulus)).toBe(text);
});

it.each<[AppStep, string, string]>([
  [{ done: 'pay', output: 1 }, 'pay resolves', 'pay resolves with 1'],
  [{ fail: 'pay' }, 'pay rejects', 'pay rejects'],
  [{ done: 'child' }, 'child completes', 'child completes'],
  [{ fail: 'child', error: 1 }, 'child fails', 'child fails with 1'],
  [{ next: 'ticks', value: 1 }, 'ticks yields', 'ticks yields 1'],
  [{ effect: 'pay', input: 1 }, 'pay takes effect', 'pay takes effect with 1'],
  [{ deliver: { type: 'PING' }, from: 'a', on: 'b' }, 'b receives PING from a', 'b receives PING from a'],
  [{ lose: { type: 'PING' }, from: 'a', on: 'b' }, 'PING from a to b is lost', 'PING from a to b is lost'],
])('the step %j of an app has the same words with and without its value', (step, short, long) => {
  const words = {
    actor: (path: string) => path,
    event: ({ type }: { type: string }) => type,
    isPromise: (path: string) => path === 'pay',
    outside: () => '',
  };
  expect([describeStep(step, words), describeStep(step, { ...words, value: String })]).toEqual([short, long]);
});
