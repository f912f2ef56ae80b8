import { describe, expect, it, vi } from 'vitest';
import { anything, instance, play } from '../../src/play/index.ts';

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
    const unchecked = () => anything;
    const more = { observe: () => ({ state: 'on' }) };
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
    const result = vi.fn();
    const event = { type: 'GO' };
    const emitted = [{ type: 'went' }];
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

class Money {
  readonly #cents: number;
  constructor(cents: number) {
    this.#cents = cents;
  }
  amount() {
    return this.#cents;
  }
}

class Price extends Money {
  toJSON() {
    return this.amount();
  }
}

const bytes = (byte: number) => new Uint8Array([byte]).buffer;

describe('a value with more than public fields', () => {
  const compare = (expected: unknown, actual: unknown) =>
    check(vi.fn().mockReturnValue(expected), () => (actual instanceof Error ? Promise.reject(actual) : actual));
  const observe = (expected: unknown, value: unknown) =>
    play(() => ({ start() {}, send() {}, deadlineMs: 0, observe: () => ({ context: { value } }) }), {
      start: { context: { value: expected } },
      steps: [],
    });

  it.each<[string, (n: number) => unknown]>([
    ['code: 2', (n) => ({ error: new Full('x', n) })],
    ['code: 2', (n) => new Map([['errors', new Set([new Full('x', n)])]])],
    ["Error('x')", (n) => [n === 1 ? new (class Gone extends Error {})('x') : new Error('x')]],
    ['Name2', (n) => new DOMException('x', `Name${n}`)],
    ['ArrayBuffer([2])', bytes],
    ['DataView([2])', (n) => new DataView(bytes(n))],
    ['Price(2)', (n) => new Price(n)],
    ['[2]', (n) => ({ items: [n].values() })],
  ])('is compared as a result, and the message shows %s', async (text, make) => {
    await compare(make(1), make(1));
    const error = await compare(make(1), make(2)).catch((thrown) => thrown);
    expect(error?.message.split('received')[1]).toContain(text);
  });

  it.each([() => new Money(1), () => new Response(), () => ({ files: new Set([new Blob([])]) })])(
    'is refused as a result if it shows no content: %s',
    (make) => expect(compare(make(), make())).rejects.toMatchObject({ code: 'ADAPTER_FAILED' }),
  );

  it('passes as the same object, as an empty class, and with an ignored field', async () => {
    const money = new Money(1);
    const Done = class {};
    const error = Object.assign(new Error('x'), { code: anything });
    await expect(compare([money, new Done(), error], [money, new Done(), new Full('x')])).resolves.toBeUndefined();
  });

  it('is compared in a context, as far as the test states it', async () => {
    await expect(observe(bytes(1), bytes(2))).rejects.toThrow('received ArrayBuffer([2])');
    await expect(observe(new Full('x', 1), new Full('x', 2))).rejects.toThrow('code: 2');
    await expect(observe(new Response(), new Response(null, { status: 500 }))).rejects.toThrow('500');
    const generated = [instance('ArrayBuffer', {}), instance('Money', {}), new Error('x')];
    await observe(generated, [bytes(1), new Money(1), new Full('x')]);
  });
});
