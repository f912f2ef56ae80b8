import { receivedAt, senderOf } from '@synod/protocol';
import { mayNeedActor } from '@synod/statechart/internal';
import { expect, it, onTestFinished } from 'vitest';
import { type AnyStateMachine, assign, createMachine } from 'xstate';
import { createSystem } from '../src/index.ts';

// The text of a machine's functions decides whether it is compiled. That may change its speed, and nothing else.

const counterOf = (n: (args: { context: { n: number } }) => number): AnyStateMachine =>
  createMachine({ context: { n: 0 }, on: { ADD: { actions: assign({ n }) } } });

const compiled = counterOf(({ context }) => context.n + 1);
const interpreted = counterOf((args) => args.context.n + 1);

async function spawn(machine: AnyStateMachine) {
  const system = await createSystem({ node: 'a', log: false });
  onTestFinished(() => system.shutdown());
  return system.spawn('counter', machine);
}

/** Sends a burst in each turn of the event loop, and returns the count after each. */
async function countsOf(machine: AnyStateMachine, burst: number): Promise<number[]> {
  const actor = await spawn(machine);
  const counts: number[] = [];
  for (let sent = 0; sent < 20_000; sent += burst) {
    for (let index = 0; index < burst; index++) actor.send({ type: 'ADD' });
    await new Promise(setImmediate);
    counts.push(actor.getSnapshot().context.n);
  }
  return counts;
}

it.each([500, 10_000])('a compiled machine and an interpreted one both take all bursts of %i events', async (burst) => {
  expect([compiled, interpreted].map(mayNeedActor)).toEqual([false, true]);
  const counts = await countsOf(compiled, burst);
  expect(counts).toEqual(await countsOf(interpreted, burst));
  expect(counts.at(-1)).toBe(20_000);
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
