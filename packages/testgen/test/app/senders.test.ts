/** @module-tag slow */

import { expect, it } from 'vitest';
import { type AnyActorRef, type AnyEventObject, assign, createMachine, fromCallback, fromPromise } from 'xstate';
import { type AppOptions, type AppProperty, searchMachine } from '../../src/index.ts';

type Input = { input: { parent: AnyActorRef; onProgress(percent: number): void } };
type Args = { context: { file: { size: number }; count: number }; event: AnyEventObject; self: AnyActorRef };

const withParent = ({ self }: Args) => ({ parent: self });
const withFunction = ({ self }: Args) => ({
  onProgress: (percent: number) => self.send({ type: 'PROGRESS', percent }),
});
const direct = fromPromise(async ({ input }: Input) => input.parent.send({ type: 'PROGRESS', percent: 50 }));
const update = (change: (args: Args) => object) => ({ actions: assign(change as never) });
const readFile = update(({ context }) => ({ count: context.file.size }));
const never = (state: string): AppProperty => ({ name: 'safe', kind: 'always', holds: ({ value }) => value !== state });

function check(invoke: object, on: object, options: AppOptions = {}, end = {}) {
  const loading = { invoke: { id: 'load', src: direct, input: withParent, onDone: 'end', onError: 'end', ...invoke } };
  const states = { idle: { on: { GO: 'loading' } }, loading, end, other: {} };
  const context = { file: null, count: 0 };
  return searchMachine(createMachine({ context, initial: 'idle', states, on } as never), options);
}

it.each([
  { src: direct },
  { src: fromPromise(async ({ input }: Input) => input.onProgress(50)), input: withFunction },
  { src: fromCallback(({ input }: Input) => input.onProgress(50)), input: withFunction },
])('sends the events that an actor or its input names, while the actor runs (%#)', async (invoke) => {
  const { verdict, bounds } = await check(invoke, { PROGRESS: '.other' });
  expect(verdict).toBe('passed');
  expect(bounds.join()).toContain('is taken to send only PROGRESS to its parent');
  const { failures } = await check(invoke, { PROGRESS: readFile });
  expect(failures).toMatchObject([{ steps: [{ send: { type: 'GO' } }, { relay: 'load' }] }]);
});

it('keeps the literal fields of an event', async () => {
  const PROGRESS = { guard: ({ event }: Args) => event.percent !== 50, target: '.other' };
  expect(await check({}, { PROGRESS }, { properties: [never('other')] })).toMatchObject({ verdict: 'passed' });
});

it('sends an event that a state expects after the promise', async () => {
  const { verdict } = await check({}, {}, { properties: [never('other')] }, { on: { PROGRESS: 'other' } });
  expect(verdict).toBe('violated');
});

const DOUBTED = {
  verdict: 'unknown',
  doubts: expect.arrayContaining([expect.objectContaining({ message: expect.stringContaining('chosen order') })]),
};

it('is unknown if the promise must end without its event', async () => {
  const invoke = { onDone: { target: 'end', ...readFile } };
  expect(await check(invoke, { PROGRESS: update(() => ({ file: { size: 1 } })) })).toMatchObject(DOUBTED);
  expect(await check(invoke, { PROGRESS: update(() => ({ count: 1 })) })).toMatchObject({ verdict: 'violated' });
});

it('is unknown if the promise must repeat its event', async () => {
  const PROGRESS = [
    { guard: ({ context }: Args) => context.count > 0, target: '.other' },
    update(() => ({ count: 1 })),
  ];
  expect(await check({}, { PROGRESS }, { properties: [never('other')] })).toMatchObject(DOUBTED);
});

it('is unknown if a goal waits for the event', async () => {
  const properties: AppProperty[] = [
    { name: 'ends', kind: 'leadsTo', when: ({ value }) => value === 'loading', holds: ({ value }) => value === 'end' },
  ];
  expect(await check({ onDone: undefined }, { PROGRESS: '.end' }, { properties })).toMatchObject(DOUBTED);
});

it('still finds a state that is stuck after a rejection', async () => {
  const { failures } = await check({ onError: {} }, { PROGRESS: update(() => ({ count: 1 })) });
  expect(failures).toMatchObject([{ kind: 'stuck' }]);
});

it('passes with an assumption if the code names no event, and holds with cases', async () => {
  const src = fromPromise(async ({ input }: Input) => input.parent.send(JSON.parse(process.title)));
  const { verdict, bounds } = await check({ src }, {});
  expect(verdict).toBe('passed');
  expect(bounds.join()).toContain('only events that also come from outside');
  expect(await check({ src }, {}, { cases: { actors: { load: { relay: [] } } } })).toMatchObject({ verdict: 'holds' });
});
