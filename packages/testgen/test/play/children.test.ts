import { expect, it } from 'vitest';
import { assign, createMachine, emit, sendTo } from 'xstate';
import { anything, machineAdapter, play } from '../../src/play/index.ts';
import { withChildren } from '../../src/saved/children.ts';
import { createSubject } from '../../src/world/subject.ts';

let counter = 0;
const shopWith = (item: string) => {
  const add = assign(({ context }) => {
    context.items.push(item);
    return { id: counter++ };
  });
  const cart = createMachine({
    context: () => ({ id: 0, items: [] }),
    on: { ADD: { actions: [add, emit({ type: 'added' })] } },
  });
  return createMachine({
    invoke: { id: 'cart', src: cart },
    on: { BUY: { actions: sendTo('cart', { type: 'ADD' }) } },
  });
};
const buy = { send: { type: 'BUY' } };
const bare = { start: { actors: [{ path: 'cart' }] }, steps: [buy, buy] };

it('a test compares the children only if it lists them, and leaves out values that vary', async () => {
  const test = withChildren(createSubject(shopWith('mug')), bare);
  expect(test.steps[0]?.children).toEqual([
    {
      path: 'cart',
      state: {},
      context: { id: anything, items: ['mug'] },
      received: [{ type: 'ADD' }],
      emitted: [{ type: 'added' }],
    },
  ]);
  await play(machineAdapter(shopWith('mug')), test);
  await play(machineAdapter(shopWith('cup')), bare);
  await expect(play(machineAdapter(shopWith('cup')), test)).rejects.toThrow(/Step 1.*children: expected.*cup/s);
});
