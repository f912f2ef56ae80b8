import { type Address, sendToActor } from '@synod/protocol';
import { expect, it, onTestFinished } from 'vitest';
import { createMachine, setup } from 'xstate';
import { createTestCluster } from '../src/index.ts';

it('sendToActor passes the params of its action to both functions', async () => {
  const { nodes, clock, stop } = await createTestCluster({ nodes: ['a', 'b'] });
  onTestFinished(stop);
  const taken: unknown[] = [];
  await nodes.b.spawn('stock', createMachine({ on: { Reserve: { actions: ({ event }) => taken.push(event.item) } } }));
  const order = setup({
    actions: {
      reserve: sendToActor(
        (_, params: { to: Address; item: string }) => params.to,
        (_, params) => ({ type: 'Reserve', item: params.item }),
      ),
      close: sendToActor('stock@b', { type: 'Close' }),
    },
  });
  const entry = [{ type: 'reserve', params: { to: 'stock@b', item: 'tea' } }, 'close'] as const;
  await nodes.a.spawn('order', order.createMachine({ entry }));
  await clock.advance(100);
  expect(taken).toEqual(['tea']);
  // @ts-expect-error The item is no string.
  order.createMachine({ entry: { type: 'reserve', params: { to: 'stock@b', item: 1 } } });
  // @ts-expect-error The params are missing.
  order.createMachine({ entry: 'reserve' });
});
