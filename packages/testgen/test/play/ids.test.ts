import { describe, expect, it, vi } from 'vitest';
import { type Implementation, play } from '../../src/play/index.ts';

type Fields = Record<string, unknown>;

/** Shows the contexts `seen` in turn where the model has `context`, and returns the payload the system then gets. */
async function sent(ids: unknown, context: Fields, seen: Fields[], payload: Fields = {}, more = {}) {
  const send = vi.fn();
  const deadlineMs = seen.length > 1 ? 10_000 : 0;
  const observe = () => ({ state: 'on', context: seen.length > 1 ? seen.shift() : seen[0] });
  await play(() => ({ start() {}, send, observe, idFields: ids, deadlineMs, ...more }) as Implementation, {
    start: { context },
    steps: [{ send: { type: 'USE', ...payload }, state: 'on' }],
  });
  const { type: _, ...rest } = Object(send.mock.calls[0]?.[0]);
  return rest;
}

const mapOf = (record: object) => new Map(Object.entries(record));

describe('the ids that a system makes', () => {
  it.each<[string, unknown, unknown]>([
    ['a list', ['a', 'b'], ['x', 'y']],
    ['objects in a list', [{ id: 'a' }, { id: 'b' }], [{ id: 'x' }, { id: 'y' }]],
    ['the keys of a record', { a: 1, b: 2 }, { y: 2, x: 1 }],
    ['the keys of a Map', mapOf({ a: 1, b: 2 }), mapOf({ y: 2, x: 1 })],
    ['keys and values', { a: { id: 'a' }, b: { id: 'b', n: 1 } }, { y: { id: 'y', n: 1 }, x: { id: 'x' } }],
    ['records that refer to each other', { a: { id: 'b' }, b: { id: 'b' } }, { y: { id: 'y' }, x: { id: 'y' } }],
    ['a Set', new Set(['a', 'b']), new Set(['x', 'y'])],
    ['objects in a Set', new Set([{ id: 'a' }, { id: 'b', n: 1 }]), new Set([{ id: 'y', n: 1 }, { id: 'x' }])],
  ])('are bound and substituted in %s', async (_, model, system) => {
    const payload = { id: 'b', note: 'b', deep: { all: model } };
    const received = await sent(['id', 'all'], { all: model }, [{ all: system }], payload);
    expect(received).toEqual({ id: 'y', note: 'b', deep: { all: system } });
  });

  it('are bound by ordered places first', async () => {
    const seen = { all: new Set([7, 8]), id: 7 };
    expect(await sent(['id', 'all'], { all: new Set([1, 2]), id: 2 }, [seen], { id: 1 })).toEqual({ id: 8 });
  });

  it('stay numbers if they were seen as keys', async () => {
    expect(await sent(['id', 'all'], { all: { 0: 'a' } }, [{ all: { 7: 'a' } }], { id: 0 })).toEqual({ id: 7 });
  });

  it('are separate for each kind, and the longest name decides', async () => {
    const ids = { order: ['id'], user: ['users.*.id', 'USE.by'] };
    const context = (id: number, user: number) => ({ id, users: { ann: { id: user } } });
    expect(await sent(ids, context(1, 1), [context(5, 9)], { id: 1, by: 1 })).toEqual({ id: 5, by: 9 });
  });

  it.each([
    [2, 2_000_000_001],
    ['ord_2', 'ord_2000000001'],
    ['3f0c1a52-9d1e-4b7a-8c55-0a1b2c3d4e5f', '3f0c1a52-9d1e-4b7a-8c55-0a2000000001'],
  ])('give their format to an unbound id, which misses the record %s', async (id, unknown) => {
    const received = await sent(['id'], { id: 1 }, [{ id }], { id: [2, 2, '', -1, null] });
    expect(received).toEqual({ id: [unknown, unknown, '', -1, null] });
  });

  it('leave the format of an unbound id to unknownId', async () => {
    const unknownId = (serial: number, kind: string) => `${kind}/${serial}`;
    expect(await sent({ user: ['id'] }, {}, [{}], { id: 1 }, { unknownId })).toEqual({ id: 'user/2000000000' });
  });

  it('must be one-to-one, and the message shows both sides', async () => {
    await expect(sent(['id'], { id: [1, 2] }, [{ id: [7, 7] }])).rejects.toThrow(
      'the system uses the id 7 for both 1 and 2; ids, model = system: 1 = 7',
    );
    await expect(sent(['id'], { id: [1, 1] }, [{ id: [7, 1] }])).rejects.toThrow('<system id 1>');
  });

  it('are not bound by an observation that is repeated', async () => {
    const seen = [
      { id: 'draft', saved: false },
      { id: 'x', saved: true },
    ];
    expect(await sent(['id'], { id: 1, saved: true }, seen, { id: 1 })).toEqual({ id: 'x' });
  });

  it('reach the assertions, without a change to the state', async () => {
    const assertion = vi.fn();
    const state = { id: 'known' };
    const system = {
      start() {},
      send: () => 'x',
      expectedResult: () => 1,
      idFields: ['id', 'result'],
      states: { id: assertion },
    };
    await play(() => system, { steps: [{ send: { type: 'ADD' }, state, context: { id: 1 } }] });
    expect(assertion.mock.lastCall).toMatchObject([{ state, context: { id: 'x' } }]);
  });

  it('must be shown before they are used, and be named in a list', async () => {
    await expect(sent(['id'], { id: 1 }, [{}], { id: 1 })).rejects.toThrow('the system has not shown its own');
    await expect(sent('id', {}, [{}])).rejects.toMatchObject({ code: 'ADAPTER_INCOMPLETE' });
  });
});

describe('ids that first appear together, without an order', () => {
  const setOf = (ids: string) => new Set(ids);
  const recordOf = (ids: string) => Object.fromEntries([...ids].map((id) => [id, true]));

  /** Each letter is an id, and each word is a step. */
  function run(of: (ids: string) => unknown, model: string, system: string, payload = {}) {
    const [start = {}, ...steps] = model.split(' ').map((ids) => ({ context: { all: of(ids) } }));
    const seen = system.split(' ');
    const observe = () => ({ context: { all: of(seen.shift() ?? '') } });
    return play(() => ({ start() {}, send() {}, observe, idFields: ['all', 'id'], deadlineMs: 0 }), {
      start,
      steps: steps.map((step) => ({ ...step, send: { type: 'POP', ...payload } })),
    });
  }

  it.each([setOf, recordOf])('are paired when a step tells them apart', async (of) => {
    await run(of, 'abc bcd cd ac', 'xyz wxy wx xz');
    await expect(run(of, 'abc bc c', 'xyz xy z')).rejects.toThrow('context.all');
    await expect(run(of, 'ab b', 'xy w')).rejects.toThrow('<system id w>');
  });

  it('stay paired once sent, and a failure names the guess', () =>
    expect(run(setOf, 'ab b', 'xy x', { id: 'a' })).rejects.toThrow(
      "the system may be correct: Synod guessed the ids of 'a'",
    ));
});

describe.each([true, false])('an id in the message of an error (thrown: %s)', (isThrown) => {
  const error = (text: string, id: number) => Object.assign(new Error(text), { id });
  const run = (text: string) =>
    sent(
      ['id'],
      { id: [1, 2] },
      [{ id: [7, 8] }],
      {},
      {
        expectedResult: () => (isThrown ? error('(2 tries) No ticket 1', 1) : [error('(2 tries) No ticket 1', 1)]),
        send: () => (isThrown ? Promise.reject(error(text, 7)) : [error(text, 7)]),
      },
    );

  it('is translated', async () => {
    await run('(2 tries) No ticket 7');
    for (const id of [8, 77]) await expect(run(`(2 tries) No ticket ${id}`)).rejects.toThrow(`No ticket ${id}`);
  });
});
