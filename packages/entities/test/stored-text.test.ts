/** @module-tag slow */

import { expect, it } from 'vitest';
import { type AnyStateMachine, createMachine, enqueueActions, sendParent } from 'xstate';
import { TestInstances } from './instances.ts';

it.each(['\ud83c', `${'🎲'.repeat(50)}\udfb2\ud83c`, '\ufdd0\ufdefd83c'])(
  'keeps the text %# in every place',
  async (text) => {
    const data = { [text]: [text, new Map([[text, new Set([text])]]), new Error(text)] };
    const child = createMachine({ on: { PING: { actions: sendParent({ type: 'PONG' }) } } });
    const start = enqueueActions(({ enqueue, event }) => {
      enqueue.assign(({ spawn }) => ({ data: Object(event).data, ref: spawn('child', { id: text, systemId: text }) }));
      enqueue.sendTo(text, { type: 'PING' }, { id: text, delay: 30_000 });
    });
    const compare = enqueueActions(({ enqueue, context, self, system }) => {
      enqueue.assign({
        isSame: [self.getSnapshot().children[text], system.get(text)].map((each) => each === context.ref),
      });
    });
    const on = { START: { actions: start }, PONG: { actions: compare } };
    const machine: AnyStateMachine = createMachine({ id: 'game', on } as never, { actors: { child } });
    const test = new TestInstances();
    await test.open('a', machine, { historyMs: Infinity });
    const game = (await test.open('client', machine, { host: false })).get('1');
    await test.settle(game.create());
    const answer = await test.settle(game.send({ type: 'START', data }, { by: text }));
    expect([answer.context.data, answer.waiting?.timers[0]?.id]).toEqual([data, text]);
    const { value: record } = await test.settle(game.history({ last: 1 })[Symbol.asyncIterator]().next());
    expect(record).toMatchObject({ by: text, event: { data }, context: { data } });
    await test.shutdown('a');
    await test.open('a', machine);
    await test.clock.advance(31_000);
    expect((await test.settle(game.getSnapshot()))?.context).toMatchObject({ data, isSame: [true, true] });
  },
);
