/** @module-tag slow */

import { ok } from 'node:assert';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, fromPromise } from 'xstate';
import { z } from 'zod';
import { searchMachine } from '../../src/index.ts';

// biome-ignore lint/suspicious/noExplicitAny: these machines are untyped on purpose
type Args = any;

describe('a rejection with a plain Error', () => {
  class ApiError extends Error {}
  const read = ({ event }: Args) => event.error.response.status;
  const loader = (onError: object, code: () => Promise<unknown> = () => fetch('/'), b = {}) =>
    createMachine({
      context: {},
      initial: 'a',
      states: {
        a: {
          invoke: {
            id: 'job',
            src: fromPromise(code),
            onDone: 'c',
            onError: [{ target: 'b', ...onError }, ...('guard' in onError ? ['c'] : [])],
          },
        },
        b,
        c: {},
      },
    } as never);
  const stores = { actions: assign({ read }) };

  it.each<[string, object, object?]>([
    ['an assignment', stores],
    ['a guard', { guard: (args: Args) => read(args) === 401 }],
    ['params', { actions: { type: 'show', params: read } }],
    ['a parser', { actions: assign(({ event }: Args) => JSON.parse(event.error.message)) }],
    [
      'a later step',
      { actions: assign({ error: ({ event }: Args) => event.error }) },
      { on: { RETRY: { guard: ({ context }: Args) => context.error.response.status > 499, target: 'a' } } },
    ],
  ])('is a violation if %s crashes on it', async (_, onError, b) => {
    const { failures } = await searchMachine(loader(onError, undefined, b));
    expect(failures[0]?.steps[0]).toMatchObject({ fail: 'job', error: expect.any(Error) });
  });

  it('is not tried if the actor has fail cases', async () => {
    const cases = { actors: { job: { fail: [{ response: {} }] } } };
    expect((await searchMachine(loader(stores), { cases })).verdict).toBe('holds');
  });

  it.each<[string, string, () => Promise<unknown>]>([
    [
      'holds',
      'wraps each error',
      async () => {
        try {
          return await fetch('/');
        } catch {
          throw new ApiError();
        }
      },
    ],
    ['holds', 'replaces each error', () => fetch('/').catch(() => Promise.reject({ response: {} }))],
    ['holds', 'rejects with an object', () => new Promise((_, reject) => setTimeout(() => reject({ response: {} })))],
    [
      'violated',
      'wraps only some',
      async () => {
        if (!(await fetch('/')).ok) throw new ApiError();
      },
    ],
    [
      'violated',
      'throws one',
      async () => {
        throw new Error('Down');
      },
    ],
  ])('gives "%s" if the promise %s', async (verdict, _, code) => {
    expect((await searchMachine(loader(stores, code))).verdict).toBe(verdict);
  });
});

describe('a deliberate throw', () => {
  function demand(condition: unknown, error = () => new Error('Refused')) {
    if (!condition) throw error();
  }
  const search = (use: (args: Args) => unknown, shape: object = { kind: 'string' }, given = {}) => {
    const payload = { kind: 'object', fields: new Map([['name', { shape, optional: false }]]) };
    const types = { events: new Map(['A', 'B'].map((type) => [type, payload])), actors: new Map(), notes: [] };
    const actions = assign({ use });
    const machine = createMachine({
      context: { user: null, known: {} },
      on: { A: { actions }, B: { actions }, C: {} },
    } as never);
    return searchMachine(machine, { cases: { types, ...given } as never, ignore: ['effect'] });
  };
  const needsName = ({ event }: Args) => demand(event.name);

  it.each<[string, (args: Args) => unknown]>([
    ['a helper', needsName],
    ['a TypeError', ({ event }) => demand(event.name, () => new TypeError('Refused'))],
    ['an assertion of Node', ({ event }) => ok(event.name.length > 1, 'Too short')],
    ['a schema', ({ event }) => z.uuid().parse(event.name)],
    ['a test that no sample passes', ({ event }) => demand([...event.name].reverse().join('') === 'sesame')],
    ['a look-up', ({ context, event }) => demand(context.known[event.name])],
  ])('on an invented value is one doubt, with %s', async (_, use) => {
    expect(await search(use)).toMatchObject({ verdict: 'unknown', doubts: [{ kind: 'guess' }] });
  });

  it.each<[string, (args: Args) => unknown]>([
    ['a helper', ({ context, event }) => [event.name, demand(context.user)]],
    ['an assertion of Node', ({ context, event }) => [event.name, ok(context.user, 'No user')]],
    [
      'a message that quotes the value',
      ({ context, event }) => demand(context.user, () => new Error(`No user for ${event.name}`)),
    ],
    ['a refusal before it', (args) => [needsName(args), demand(args.context.user, () => new Error('No user'))]],
  ])('on the context is a violation, with %s', async (_, use) => {
    expect((await search(use)).verdict).toBe('violated');
  });

  it.each<[string, string, (args: Args) => unknown]>([
    ['unknown', 'a schema', ({ context }) => z.object({ name: z.uuid(), n: z.number() }).parse(context)],
    ['unknown', 'a test of its format', ({ context }) => demand(btoa(context.name) === 'c2VzYW1l')],
    ['violated', 'a test of its absence', ({ context }) => demand(!context.name)],
  ])('on a stored input gives "%s" with %s', async (verdict, _, use) => {
    const context = ({ input }: Args) => ({ name: input.name, n: 1 });
    const machine = createMachine({ context, on: { A: { actions: assign({ use }) }, B: {} } } as never);
    expect((await searchMachine(machine)).verdict).toBe(verdict);
  });

  it('is a precondition on a member of a union, and a violation on a case', async () => {
    const members = ['a', ''].map((value) => ({ kind: 'literal', value }));
    expect((await search(needsName, { kind: 'union', members })).verdict).toBe('unknown');
    expect((await search(needsName, undefined, { events: { A: [{ name: '' }] } })).verdict).toBe('violated');
  });
});
