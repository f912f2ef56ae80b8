/** @module-tag slow */

import { expect, it, vi } from 'vitest';
import { type AnyActorRef, assertEvent, assign, createMachine } from 'xstate';
import { type AppProperty, generateTests, machineAdapter, play, searchMachine } from '../../src/index.ts';

type Args = { context: { row: { n: number }; log: string[]; other: unknown } };

const foreign = vi.fn();
const isChanged = ({ context }: Args) => context.row.n > 0;
const machineWith = (actions: unknown, guard: (args: Args) => unknown = isChanged, other?: unknown) =>
  createMachine(
    {
      context: () => ({ row: { n: 0 }, log: [], other }),
      initial: 'a',
      states: { a: { on: { ACT: { actions }, GO: { guard, target: 'b' } } }, b: {} },
    } as never,
    { actions: { mark: (_, row) => void Object.assign(row as object, { n: 1 }) } },
  );
const properties: AppProperty[] = [{ name: 'Never b', kind: 'always', holds: ({ value }) => value !== 'b' }];
async function reportOf(...parts: Parameters<typeof machineWith>) {
  const { verdict, gaps, bounds } = await searchMachine(machineWith(...parts), { properties });
  return [verdict, ...gaps, ...bounds].join(' ');
}

it('names a skipped action that passes a deciding object to foreign code', async () => {
  const save = ({ context }: Args) => foreign(context.row);
  expect(await reportOf(save)).toMatch(/^holds .*not to change it: action "save"/);
  expect(await reportOf(({ context }: Args) => foreign(context.log, context.row.n))).not.toContain('not to change it');
});

it('names outer state, unfollowed calls and hidden state', async () => {
  const flags = { isOn: false };
  expect(await reportOf([], () => flags.isOn)).toMatch(/^holds .*Taken as constant: flags/);
  expect(await reportOf([], () => foreign())).toMatch(/^holds .*taken as pure: foreign/);
  expect(await reportOf([], isChanged, new Blob([]))).toMatch(/^holds .*hidden state of: Blob/);
  expect(await reportOf([])).not.toMatch(/flags|pure|hidden/);
});

it('has a gap for a change through params, and for a random function in a list', async () => {
  const sources = [Math.random];
  expect(await reportOf({ type: 'mark', params: ({ context }: Args) => context.row })).toContain(
    'changes "context.row"',
  );
  expect(await reportOf([], () => sources.some((draw) => draw() > 1))).toContain('stored reference to Math.random');
});

it('skips an action that sends through a registry which the app fills', async () => {
  const registry = new Map<string, AnyActorRef>();
  expect(await reportOf(() => (registry.get('toasts') as AnyActorRef).send({ type: 'SHOW' }))).toMatch(
    /^holds .*not run/,
  );
});

it('tells a constant from its copy if a function returns it', async () => {
  const DEFAULTS = {};
  const defaults = () => DEFAULTS;
  const isCopy = ({ context }: Args) => context.other !== defaults();
  expect(await reportOf(assign({ other: () => ({}) }), isCopy, DEFAULTS)).toMatch(/^violated/);
});

it('refuses a guard that changes the context through an alias', async () => {
  await expect(reportOf([], ({ context: { row } }) => row.n++ > 1e9)).rejects.toMatchObject({
    code: 'CONTEXT_MUTATED',
  });
});

it('runs a change through an alias in a check, while generated tests still expect the action by name', async () => {
  const change = ({ context: { row } }: Args) => void Object.assign(row, { n: 1 });
  expect(await reportOf(change)).toMatch(/^violated/);
  expect(JSON.stringify(generateTests(machineWith(change)).tests)).toContain('"actions":["change"]');
});

it('does not call a service whose method has the name of one of a Set', async () => {
  const service = { delete: vi.fn() };
  const remove = ({ context: { other } }: Args) => (other as Set<number>).delete(1);
  expect(await reportOf(remove, isChanged, service)).toMatch(/changes "context.other".*not run: remove/);
  expect(service.delete).not.toHaveBeenCalled();
});

const actionOf = (code: string) => new Function(`return function act({ context }) { ${code} }`)();

it.each([
  'context.other.delete(1)',
  'context.other.clear()',
  'context.other.add(1)',
  'context.other.get().push(1)',
  'context.other.theme = 1',
  'Object.assign(context.other, { theme: 1 })',
])('skips the effect behind %s', async (code) => {
  const effect = vi.fn();
  const queue = { push: () => effect() };
  class Store {
    clear = this.delete.bind(this);
    delete() {
      effect();
    }
    add() {
      this.theme = 1;
    }
    get() {
      return queue;
    }
    set theme(value: number) {
      effect(value);
    }
  }
  expect(await reportOf(actionOf(code), isChanged, new Store())).toContain('not run: act');
  const machine = machineWith(actionOf(code), isChanged, new Store());
  expect((await searchMachine(machine, { ignore: ['stuck'] })).warnings).toEqual([]);
  const { tests } = generateTests(machine);
  for (const test of tests) await play(machineAdapter(machine), test);
  expect(effect).not.toHaveBeenCalled();
  for (const test of tests) await play(machineAdapter(machine, { runActions: true }), test);
  expect(effect).toHaveBeenCalled();
});

it.each(['context.other.add(1)', 'const { other } = context; other.add(1)', 'context.other.items.push(1)'])(
  'runs %s, which only changes an object with a getter',
  async (code) => {
    const cart = {
      items: [] as number[],
      get size() {
        return this.items.length;
      },
      add(item: number) {
        this.insert(item);
      },
      insert(item: number) {
        this.items.push(item);
      },
    };
    expect(await reportOf(actionOf(code), actionOf('return context.other.size > 1'), cart)).toMatch(/^violated/);
    expect(cart.items).toEqual([]);
  },
);

it('warns of an effect in a method and in params', async () => {
  class Repository {
    save() {
      foreign();
    }
  }
  for (const action of [
    assign({ log: actionOf('return context.other.save()') }),
    assign({ log: () => new Repository().save() }),
    { type: 'provided later', params: () => new Repository().save() },
  ]) {
    const { warnings } = await searchMachine(machineWith(action, isChanged, new Repository()), { ignore: ['stuck'] });
    expect(warnings).toMatchObject([{ kind: 'effect' }]);
  }
});

it('names the deciding objects that other code may hold', async () => {
  const given = { ref: { current: false }, unused: {} };
  for (const context of [given, ({ input }: { input: object }) => ({ ...input })]) {
    const machine = createMachine({ context, on: { GO: { guard: actionOf('return context.ref.current') } } } as never);
    const { assumptions } = await searchMachine(machine, { cases: { inputs: [given] } });
    expect(assumptions.filter(({ kind }) => kind === 'outer')).toMatchObject([{ places: [{ name: 'context.ref' }] }]);
  }
});

it('names the variables that helpers and properties read, but not those of XState', async () => {
  const flags = { isOn: false };
  const limits = { max: 1 };
  const isOn = () => flags.isOn;
  const machine = machineWith(assign({ log: ({ event }) => assertEvent(event, 'ACT') }), () => isOn());
  const { assumptions } = await searchMachine(machine, {
    properties: [{ name: 'Has room', kind: 'always', holds: () => limits.max > 0 }],
  });
  expect(assumptions.filter(({ kind }) => kind === 'outer')).toMatchObject([
    { places: [{ name: 'flags' }, { name: 'other' }, { name: 'limits' }] },
  ]);
});
