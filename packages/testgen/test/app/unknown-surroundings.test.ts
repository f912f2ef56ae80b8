/** @module-tag slow */
import { join } from 'node:path';
import { appFolder } from '@synod/test-support/app-folder';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { z } from 'zod';
import { searchMachine } from '../../src/index.ts';
import { loadMachine } from '../../src/load/machine.ts';

// biome-ignore lint/suspicious/noExplicitAny: these machines are untyped on purpose
type Args = any;

async function outcomeOf(config: object, options?: Parameters<typeof searchMachine>[1]) {
  const { verdict, doubts } = await searchMachine(createMachine(config as never), options);
  return verdict === 'unknown' && doubts.some(({ kind }) => kind === 'guess') ? 'guess' : verdict;
}

const load = async (source: string, files = {}) =>
  (
    await loadMachine(
      join(appFolder({ 'm.ts': `import { assign, createMachine } from 'xstate';\n${source}`, ...files }), 'm.ts'),
    )
  ).machine;

describe('the search for values', () => {
  it('runs no getter of a library', async () => {
    const guard = ({ event }: Args) => z.string().startsWith('SKU').safeParse(event.code).success;
    const states = { idle: { on: { SCAN: { guard, target: 'known' } } }, known: {} };
    expect(await outcomeOf({ initial: 'idle', states })).toBe('holds');
  });

  it('passes over a text that is no date', async () => {
    const MOVE = {
      guard: ({ context, event }: Args) => new Date(event.day) > new Date(context.day),
      target: 'moved',
    };
    const states = { idle: { on: { MOVE, STAY: 'moved' } }, moved: {} };
    expect(await outcomeOf({ context: { day: 'soon' }, initial: 'idle', states })).toBe('holds');
  });
});

describe('a crash on a field that an untyped input may have', () => {
  const count = assign({ count: ({ context }: Args) => context.rows.map(String).length });
  const table = (context: object) => ({
    context,
    initial: 'start',
    states: {
      start: { always: [{ guard: ({ context }: Args) => !!context.cached, target: 'shown' }, 'empty'] },
      empty: { on: { COUNT: { actions: count, target: 'shown' } } },
      shown: {},
    },
  });
  const spread = table(({ input }: Args) => ({ ...input }));

  it('is a guess', async () => {
    expect(await outcomeOf(spread)).toBe('guess');
  });

  it('is a violation with given inputs, or if no input sets the field', async () => {
    expect(await outcomeOf(spread, { cases: { inputs: [{}] } })).toBe('violated');
    expect(await outcomeOf(table(({ input }: Args) => ({ cached: input?.cached })))).toBe('violated');
  });
});

describe('a timer that fires before the event which sets a field', () => {
  const slide = (delay: string) =>
    load(`export const slide = createMachine({
      types: {} as { input: { waitMs: number } },
      context: ({ input }) => ({ waitMs: input.waitMs, view: { current: null } }),
      on: { MOUNT: { actions: assign({ view: () => ({ current: { width: 1 } }) }) } },
      initial: 'hidden',
      states: {
        hidden: { after: { wait: 'shown' } },
        shown: { entry: assign({ width: ({ context }) => context.view.current.width }) },
      },
    }, { delays: { wait: ({ context }) => ${delay} } });`);

  it.each([
    ['unknown', 'context.waitMs', {}],
    ['violated', 'context.waitMs', { inputs: [{ waitMs: 1 }] }],
    ['violated', 'context.waitMs', { firstEvents: [] }],
    ['violated', '1', {}],
  ])('gives "%s" for the delay %s and the cases %o', async (verdict, delay, cases) => {
    expect((await searchMachine(await slide(delay), { cases })).verdict).toBe(verdict);
  });
});

describe('an error on entering a state', () => {
  const refuse = () => {
    throw new Error('Refused');
  };
  const job = (end: object) => ({ id: 'job', initial: 'busy', states: { busy: { after: { 5: 'end' } }, end } });

  it.each([
    ['guess', 'the output of a top-level final state throws', { type: 'final', output: refuse }],
    ['guess', 'its entry throws', { type: 'final', entry: assign(refuse) }],
    ['violated', 'its output crashes', { type: 'final', output: ({ context }: Args) => context.result.id }],
    ['violated', 'another state throws', { entry: assign(refuse) }],
    ['violated', 'an inner final state throws', { initial: 'a', states: { a: { type: 'final', output: refuse } } }],
  ])('gives "%s" if %s', async (outcome, _, end) => {
    expect(await outcomeOf(job(end))).toBe(outcome);
  });

  it('is a violation under a parent without onError', async () => {
    const src = createMachine(job({ type: 'final', output: refuse }) as never);
    expect(await outcomeOf({ id: 'parent', invoke: { src } })).toBe('violated');
  });
});

it('has no verdict if a guard that calls an inferred argument hides most states', async () => {
  const machine = await load(`export const createDoorMachine = (lock: { isShut(): boolean }) => createMachine({
    initial: 'closed',
    states: {
      closed: { on: { PUSH: [{ guard: () => lock.isShut() }, { target: 'ajar' }] } },
      ajar: { on: { PUSH: 'open' } },
      open: {},
    },
  });`);
  const { verdict, gaps } = await searchMachine(machine);
  expect([verdict, gaps]).toEqual([
    'unknown',
    [expect.stringMatching(/^Guards hide 2 of 3 states.*inferred argument/)],
  ]);
});

it('loads a .tsx file that is imported as .js', async () => {
  const source = "import { id } from './view.js';\nexport const page = createMachine({ id });";
  expect((await load(source, { 'view.tsx': "export const id: string = 'page';" })).id).toBe('page');
});
