/** @module-tag slow */

import { randomUUID } from 'node:crypto';
import { createRequire } from 'node:module';
import { runInThisContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import * as xstate from 'xstate';
import { type AppProperty, searchMachine } from '../../src/index.ts';
import { MISLEADING_NAMES } from '../differential/spellings.ts';

const UNCHANGED: AppProperty = {
  name: 'Unchanged',
  kind: 'always',
  holds: ({ context }) => (context as { box: { n: number } }).box.n === 0,
};

/** Checks a machine that runs `actions` on GO. `code` may replace the variable `newBox`. */
function check(code: string, actions: string, outer: object = {}) {
  const config = `{
    context: () => ({ box: newBox(), ids: [] }), initial: 'a',
    states: { a: { on: { GO: { target: 'b', actions: ${actions} } } }, b: { on: { BACK: 'a' } } } }`;
  const source = `let newBox = () => ({ n: 0 }); ${code}; return x.createMachine(${config});`;
  const machine = new Function('x', ...Object.keys(outer), source)(xstate, ...Object.values(outer));
  return searchMachine(machine, { properties: [UNCHANGED], first: true, maxStates: 20 });
}

it.each([
  ['a function', 'function $(box) { box.n = 1; }', '({ context }) => void $(context.box)'],
  ['a method', 'const api = { $(box) { box.n = 1; } }', '({ context }) => api.$(context.box)'],
  [
    'a method in the context',
    'class Box { n = 0; $() { this.n = 1; } }; newBox = () => new Box()',
    '({ context }) => context.box.$()',
  ],
  ['an inline action that throws', 'function $() { throw new Error("No"); }', '$'],
])('the name of %s does not hide a violation', async (_, code, actions) => {
  for (const name of ['plain', ...MISLEADING_NAMES])
    expect((await check(code.replace('$', name), actions.replace('$', name))).verdict, name).toBe('violated');
});

it('a method that changes the context in a skipped action leaves a gap', async () => {
  const code = 'newBox = () => ({ n: 0, bump() { this.n = 1; } })';
  expect((await check(code, '({ context }) => { context.box.bump(); fetch("/"); }')).verdict).toBe('unknown');
});

it.each(['raise', 'sendParent', 'send'])("an app's own %s keeps no event from coming from outside", async (name) => {
  const { bounds } = await check(`const ${name} = () => {}`, `() => ${name}({ type: 'BACK' })`);
  expect(bounds.join()).toContain('Outside events: BACK, GO');
});

it.each(['assign({})', 'sendParent({ type: "A" })', 'forwardTo("a")'])(
  '%s of another XState is an action',
  async (call) => {
    const other = createRequire(import.meta.url)('../../../../node_modules/xstate/dist/xstate.umd.min.js');
    expect((await check('', `() => other.${call}`, { other })).defects).toMatchObject([{ kind: 'returned' }]);
  },
);

describe('a generator of ids', () => {
  const SOURCE = `(function make(size = 8) {
    const bytes = crypto.getRandomValues(new Uint8Array(size));
    if (bytes.length < size) throw new Error('Too short');
    return bytes.join('');
  })`;
  const ofPackage = runInThisContext(SOURCE, { filename: '/app/node_modules/ids/index.js' });
  const ADD = 'x.assign({ ids: ({ context }) => [...context.ids, "id-" + make()] })';

  it.each([
    ['a package', ofPackage],
    ['Node', randomUUID],
    ['a package, behind a helper', () => ofPackage(10)],
  ])('of %s decides nothing', async (_, make) => {
    const { verdict, states, bounds } = await check('', ADD, { make });
    expect([verdict, states]).toEqual(['holds', 2]);
    expect(bounds.join()).toContain('taken never to throw: make');
  });

  it('of the app is followed', async () => {
    const make = runInThisContext(SOURCE, { filename: '/app/ids.js' });
    expect((await check('', ADD, { make })).bounds.join()).not.toContain('taken never to throw');
  });
});

describe('a promise', () => {
  const gapsOf = async (creator: (args: never) => Promise<unknown>) => {
    const invoke = { src: xstate.fromPromise(creator as never), input: {}, onDone: 'b', onError: 'b' };
    return (
      await searchMachine(xstate.createMachine({ initial: 'a', states: { a: { invoke }, b: { type: 'final' } } }), {
        complete: true,
      })
    ).gaps;
  };
  const pending: unknown[] = [];
  const query = async (_: unknown) => void pending.push((url: string) => fetch(url));

  it.each([
    ['stores a listener', ({ input }: { input: unknown }) => query(input)],
    ['is bound', query.bind(null)],
  ])('that %s, and gets no actor, cannot send', async (_, creator) => expect(await gapsOf(creator)).toEqual([]));

  it('that passes an actor on can send', async () =>
    expect(await gapsOf(async ({ self }: { self: unknown }) => pending.push(self))).toHaveLength(1));
});
