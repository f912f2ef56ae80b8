/** @module-tag slow */

import { swim } from '@synod/machines/swim';
import { type Address, fromWatch, nodeOf, senderOf, sendToActor, singletonAddress } from '@synod/protocol';
import { type Clock, createMemoryNetwork, createMemoryStorage, createSystem, createVirtualClock } from '@synod/runtime';
import { expect, it, onTestFinished } from 'vitest';
import { assign, createMachine } from 'xstate';
import { coordinate } from '../../src/coordination/coordinate.ts';

const NODES = ['a', 'b', 'c'];

const echo = createMachine({
  on: {
    Jobs: {
      actions: sendToActor(
        ({ event }) => senderOf(event),
        ({ event }) => ({ type: 'Done', jobs: Object(event).jobs }),
      ),
    },
  },
});

/** Sends its open jobs again whenever its watch fires. */
const deskFor = (actor: Address) =>
  createMachine({
    context: { open: [] as number[] },
    initial: 'serving',
    states: {
      serving: {
        entry: sendToActor(actor, ({ context }) => ({ type: 'Jobs', jobs: context.open })),
        invoke: { src: fromWatch(), input: { actor }, onDone: { target: 'serving', reenter: true } },
      },
    },
    on: {
      Submit: {
        actions: [
          assign({ open: ({ context, event }) => [...context.open, event.job] }),
          sendToActor(actor, ({ event }) => ({ type: 'Jobs', jobs: [Object(event).job] })),
        ],
      },
      Done: { actions: assign({ open: ({ context, event }) => context.open.filter((n) => !event.jobs.includes(n)) }) },
    },
  });

/** Three members. While `c` is paused, its timers wait and its messages are lost, so it suspects nobody. */
async function start() {
  const clock = createVirtualClock();
  let overdue: (() => void)[] | undefined;
  const pausable: Clock = {
    ...clock,
    setTimer(callback, delayMs) {
      let isCancelled = false;
      const fire = () => isCancelled || callback();
      const timer = clock.setTimer(() => (overdue ? overdue.push(fire) : fire()), delayMs);
      return {
        ...timer,
        cancel() {
          isCancelled = true;
          timer.cancel();
        },
      };
    },
  };
  const network = createMemoryNetwork({
    route: ({ from, to }, deliver) => void ((overdue && [from, to].map(nodeOf).includes('c')) || deliver()),
  });
  const started = NODES.map(async (node) => {
    const system = await createSystem({
      node,
      seed: 1,
      clock: node === 'c' ? pausable : clock,
      storage: createMemoryStorage(),
      transport: network.transport(),
      membership: swim({ seeds: ['a', 'b'] }),
      log: () => {},
    });
    onTestFinished(() => system.kill());
    await system.spawn('echo', echo);
    const coordination = await coordinate({ system, peers: NODES.filter((other) => other !== node) });
    if (node === 'a') await coordination.singleton('one', echo);
    return system;
  });
  for (let second = 0; second < 10; second++) await clock.advance(1_000);
  const [a, , c] = await Promise.all(started);
  async function pause(ms: number, atFirst: () => void) {
    const timers: (() => void)[] = [];
    overdue = timers;
    atFirst();
    await clock.advance(ms);
    expect(a?.cluster.members.map(({ node }) => node)).toEqual(['a', 'b']);
    overdue = undefined;
    for (const fire of timers) fire();
  }
  return { clock, c: c as NonNullable<typeof c>, pause };
}

it.each<Address>(['echo@a', singletonAddress('one')])(
  'a node that was paused until it was declared dead sends its open work to %s again',
  async (actor) => {
    const { clock, c, pause } = await start();
    const desk = await c.spawn('desk', deskFor(actor));
    desk.send({ type: 'Submit', job: 1 });
    await clock.advance(1_000);
    expect(desk.getSnapshot().context.open).toEqual([]);
    await pause(30_000, () => desk.send({ type: 'Submit', job: 2 }));
    expect(desk.getSnapshot().context.open).toEqual([2]);
    await clock.advance(15_000);
    expect(desk.getSnapshot().context.open).toEqual([]);
  },
);
