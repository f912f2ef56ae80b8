import { describe, expect, it, vi } from 'vitest';
import { anything, play } from '../../src/play/index.ts';

class Full extends Error {
  readonly code: number;
  constructor(message: string, code = 409) {
    super(message);
    this.code = code;
  }
}

const throws = (error: unknown) => () => {
  throw error;
};

const check = (result: () => unknown, send: () => unknown, more = {}) =>
  play(() => ({ start() {}, send, expectedResult: result, ...more }), {
    steps: [{ send: { type: 'GO' }, state: 'on' }],
  });

type Case = [title: string, result: () => unknown, send: () => unknown];

describe('the result of send', () => {
  it.each<Case>([
    ['equal values', () => ({ a: [1], b: 2 }), async () => ({ b: 2, a: [1] })],
    ['undefined', () => {}, () => {}],
    ['an ignored field', () => ({ a: 1, at: anything }), () => ({ a: 1, at: 5 })],
    ['a subclass with a longer message', throws(new Error('full')), () => Promise.reject(new Full('is full'))],
    ['a TypeError that result returns', () => new TypeError(), throws(new TypeError('bad'))],
    ['equal thrown values', throws('no'), throws('no')],
  ])('passes for %s', (_, result, send) => expect(check(result, send)).resolves.toBeUndefined());

  it.each<Case>([
    ['expected undefined, received null', () => {}, () => null],
    ['expected 1, received undefined', () => 1, () => {}],
    ['expected {}, received { a: 1 }', () => ({}), () => ({ a: 1 })],
    ["expected 1, received a thrown Error 'x'", () => 1, throws(new Error('x'))],
    ["expected a thrown Error 'x', received Error 'x'", throws(new Error('x')), () => new Error('x')],
    ["received a thrown Error 'y'", throws(new Error('x')), throws(new Error('y'))],
    ["received a thrown Error 'x'", () => new RangeError('x'), throws(new Error('x'))],
    ["received a thrown Full 'x' with { code: 500 }", throws(new Full('x')), throws(new Full('x', 500))],
  ])('fails with "%s"', (message, result, send) => expect(check(result, send)).rejects.toThrow(message));

  it('is unchecked for anything, but send must not throw, and the test must compare something', async () => {
    const [unchecked, more] = [() => anything, { observe: () => ({ state: 'on' }) }];
    await check(unchecked, () => 1, more);
    await expect(check(unchecked, throws(new Error('x')), more)).rejects.toThrow('x');
    await expect(check(unchecked, () => 1)).rejects.toMatchObject({ code: 'ADAPTER_SEES_NOTHING' });
  });

  it.each([() => JSON.parse('null').total, () => JSON.parse('{'), async () => 1])(
    'does not excuse the same mistake in result: %s',
    (mistake) => expect(check(mistake, mistake)).rejects.toMatchObject({ code: 'ADAPTER_FAILED' }),
  );

  it('is unchecked if the implementation keeps its own data in result and ids', async () => {
    const own = { expectedResult: undefined, result: () => 5, ids: [1, 2], observe: () => ({ state: 'on' }) };
    await expect(check(vi.fn(), () => 1, own)).resolves.toBeUndefined();
  });

  it('is computed from the whole context before and after the step', async () => {
    const [result, event, emitted] = [vi.fn(), { type: 'GO' }, [{ type: 'went' }]];
    await play(() => ({ start() {}, send() {}, wait() {}, expectedResult: result }), {
      start: { state: 'a', context: { x: 0, y: 0 } },
      steps: [
        { wait: 1, context: { x: 1 } },
        { send: event, state: 'b', context: { y: 2 }, emitted },
        { send: event, refused: true },
      ],
    });
    const after = { state: 'b', context: { x: 1, y: 2 } };
    expect(result.mock.calls.flat()).toEqual([
      { event, accepted: true, before: { state: 'a', context: { x: 1, y: 0 } }, after, emitted },
      { event, accepted: false, before: after, after, emitted: [] },
    ]);
  });
});
