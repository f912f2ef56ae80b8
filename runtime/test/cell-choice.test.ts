import { receivedAt, senderOf, sendToActor } from '@synod/protocol';
import { mayNeedActor } from '@synod/statechart/internal';
import { expect, it, onTestFinished } from 'vitest';
import { type AnyStateMachine, assign, createMachine } from 'xstate';
import { createSystem } from '../src/index.ts';

// The text of a machine's functions decides whether it is compiled. That may change its speed, but loses no event.

const counterOf = (n: (args: { context: { n: number } }) => number): AnyStateMachine =>
  createMachine({ context: { n: 0 }, on: { ADD: { actions: assign({ n }) } } });

const compiled = counterOf(({ context }) => context.n + 1);
const interpreted = counterOf((args) => args.context.n + 1);

async function spawn(machine: AnyStateMachine) {
  const system = await createSystem({ node: 'a', log: false });
  onTestFinished(() => system.shutdown());
  return system.spawn('counter', machine);
}

const turn = () => new Promise(setImmediate);

/** Returns the count of an actor once it has stopped rising. */
async function finalCountOf(actor: { getSnapshot(): { context: { n: number } } }): Promise<number> {
  for (let before = -1; ; await turn().then(turn)) {
    const { n } = actor.getSnapshot().context;
    if (n === before) return n;
    before = n;
  }
}

it.each([500, 6_000, 10_000])(
  'a compiled machine and an interpreted one take all bursts of %i events',
  async (burst) => {
    expect([compiled, interpreted].map(mayNeedActor)).toEqual([false, true]);
    for (const machine of [compiled, interpreted]) {
      const actor = await spawn(machine);
      for (let sent = 1; sent <= 30_000; sent++) {
        actor.send({ type: 'ADD' });
        if (sent % burst === 0) await turn();
      }
      expect(await finalCountOf(actor)).toBe(30_000);
    }
  },
);

it('a compiled machine refuses what one burst has beyond its capacity', async () => {
  const actor = await spawn(compiled);
  for (let sent = 0; sent < 10_000; sent++) actor.send({ type: 'ADD' });
  expect(() => actor.send({ type: 'ADD' })).toThrow('is full');
  expect(await finalCountOf(actor)).toBe(10_000);
});

it('a compiled machine lets other work run during a burst', async () => {
  const actor = await spawn(compiled);
  const next = turn();
  for (let sent = 0; sent < 9_000; sent++) actor.send({ type: 'ADD' });
  await next;
  expect(actor.getSnapshot().context.n).toBe(64);
});

it('a compiled machine that multiplies its events does not fill the mailbox of their receiver', async () => {
  const system = await createSystem({ node: 'a', log: false });
  onTestFinished(() => system.shutdown());
  const receiver = await system.spawn('counter', interpreted);
  const actions = [1, 2, 3, 4].map(() => sendToActor('counter@a', { type: 'ADD' }));
  const forwarder = await system.spawn('forwarder', createMachine({ on: { ROW: { actions } } }));
  for (let sent = 0; sent < 5_000; sent++) forwarder.send({ type: 'ROW' });
  await turn();
  expect(await finalCountOf(receiver)).toBe(20_000);
});

it('a compiled machine and an interpreted one get the same event, sender and time', async () => {
  const note = (event: { type: string }) => ({
    event,
    from: senderOf(event),
    hasTime: receivedAt(event) !== undefined,
  });
  const machines = [assign(({ event }) => note(event)), assign((args) => note(args.event))].map(
    (actions): AnyStateMachine => createMachine({ on: { GO: { actions } } } as never),
  );
  expect(machines.map(mayNeedActor)).toEqual([false, true]);
  for (const machine of machines) {
    const { context } = await (await spawn(machine)).dispatch({ type: 'GO' });
    expect(context).toStrictEqual({ event: { type: 'GO' }, from: 'system@a', hasTime: true });
    expect([senderOf(context.event), senderOf({ ...context.event })]).toEqual(['system@a', undefined]);
  }
});

it('a method or a getter of an event sees its sender and time', async () => {
  class Visit {
    readonly type = 'VISIT';
    get origin(): unknown {
      return senderOf(this);
    }
  }
  const byGetter = assign({ seen: ({ event }) => event.origin });
  const visited = await spawn(createMachine({ on: { VISIT: { actions: byGetter } } } as never));
  expect((await visited.dispatch(new Visit())).context.seen).toEqual(expect.any(String));

  const byMethod = assign({ seen: ({ event }) => event.time() });
  const timed = await spawn(createMachine({ on: { VISIT: { actions: byMethod } } } as never));
  function time(this: Visit): unknown {
    return receivedAt(this);
  }
  expect((await timed.dispatch({ type: 'VISIT', time } as never)).context.seen).toEqual(expect.any(Number));
});
