import { expect, it } from 'vitest';
import { assign, createActor, createMachine, fromPromise, setup } from 'xstate';
import { progressOf, reportedProgress } from '../src/index.ts';
import { TestInstances } from './instances.ts';

function writer() {
  const calls: (ReturnType<typeof progressOf> & { reject(error: Error): void })[] = [];
  const write = fromPromise(({ signal }) => new Promise((_, reject) => calls.push({ ...progressOf(signal), reject })));
  const stop = { target: 'stopped', actions: 'keep' } as const;
  const machine = setup({
    types: { context: {} as { text: string; items: readonly unknown[] } },
    actors: { write },
    actions: {
      keep: assign(({ self }) => {
        const { text = '', items = [] } = reportedProgress(self).write ?? {};
        return { text, items };
      }),
    },
  }).createMachine({
    id: 'run',
    context: { text: '', items: [] },
    initial: 'writing',
    on: { SAVE: { actions: 'keep' } },
    states: {
      writing: { invoke: { src: 'write', onError: stop }, after: { 20000: stop }, on: { STOP: stop } },
      stopped: {},
    },
  });
  return { machine, call: (index = 0) => calls[index] ?? expect.fail('no call') };
}

async function start() {
  const world = new TestInstances();
  const { machine, call } = writer();
  const runs = await world.open('a', machine);
  for (const id of ['1', '2']) await world.settle(runs.get(id).create());
  call(0).append('one');
  call(1).append('other');
  const send = async (type: string) => (await world.settle(runs.get('1').send({ type }))).context;
  return { world, machine, call, send };
}

it.each(['event', 'timer', 'failure'])('the step of a %s keeps the text of the promise that it ends', async (cause) => {
  const { world, machine, call, send } = await start();
  if (cause === 'event') await send('STOP');
  if (cause === 'failure') call().reject(new Error('cut off'));
  await world.clock.advance(cause === 'timer' ? 21_000 : 100);
  await world.shutdown('a');
  const run = (await world.open('b', machine)).get('1');
  expect(await world.settle(run.getSnapshot())).toMatchObject({ value: 'stopped', context: { text: 'one' } });
});

it('an action gets a copy, and nothing of a promise that an earlier step has ended', async () => {
  const { call, send } = await start();
  call().push(1);
  await send('SAVE');
  call().push(2);
  expect(await send('OTHER')).toEqual({ text: 'one', items: [1] });
  expect(await send('STOP')).toEqual({ text: 'one', items: [1, 2] });
  expect(await send('SAVE')).toEqual({ text: '', items: [] });
});

it('the text is kept although the write of the step fails at first', async () => {
  const { world, send } = await start();
  let faults = 1;
  world.storeFault = (_, method) => (method === 'commit' && faults-- > 0 ? 'refused' : undefined);
  expect([(await send('STOP')).text, faults < 0]).toEqual(['one', true]);
});

it('a child machine keeps the text of its promise', async () => {
  const world = new TestInstances();
  const { machine: src, call } = writer();
  const texts: string[] = [];
  const onSnapshot = {
    actions: ({ event }: { event: object }) => void texts.push(Object(event).snapshot.context.text),
  };
  const parents = await world.open('a', createMachine({ id: 'parent', invoke: { src, onSnapshot } }));
  await world.settle(parents.get('1').create());
  call().append('one');
  await world.clock.advance(21_000);
  expect(texts.at(-1)).toBe('one');
});

it('there is no progress under createActor, and a wrong argument is refused', () => {
  const { machine, call } = writer();
  const actor = createActor(machine).start();
  call().append('one');
  actor.send({ type: 'STOP' });
  expect(actor.getSnapshot()).toMatchObject({ value: 'stopped', context: { text: '' } });
  expect(() => reportedProgress({} as never)).toThrow(expect.objectContaining({ code: 'ENTITY_INVALID' }));
});
