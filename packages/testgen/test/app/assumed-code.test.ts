/** @module-tag slow */

import { expect, it, vi } from 'vitest';
import { type AnyActorRef, assign, createMachine } from 'xstate';
import { type AppProperty, generateTests, searchMachine } from '../../src/index.ts';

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
