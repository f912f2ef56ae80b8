/** @module-tag slow */

import { sendToActor } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { createMemoryNetwork, createVirtualClock } from '../src/index.ts';
import { counter, traced } from './support.ts';

describe('the virtual clock', () => {
  it('fires a 10 ms timer that sets itself again ten times within 100 ms', async () => {
    const clock = createVirtualClock();
    const fired: number[] = [];
    const again = () => {
      fired.push(clock.now());
      clock.setTimer(again, 10);
    };
    clock.setTimer(again, 10);
    await clock.advance(100);
    expect(fired).toEqual([10, 20, 30, 40, 50, 60, 70, 80, 90, 100]);
  });

  it("fires a machine's repeating 10 ms timer ten times within 100 ms", async () => {
    const clock = createVirtualClock();
    const { system } = await traced({ clock });
    const actor = await system.spawn('c', counter);
    await clock.advance(100);
    expect(actor.getSnapshot().context.seen).toBe(10);
    await system.shutdown();
  });

  it('lets a long chain of promises settle before a timer fires', async () => {
    const clock = createVirtualClock();
    let links = 0;
    let seen = -1;
    clock.setTimer(() => (seen = links), 1);
    const chain = async () => {
      for (; links < 1_000; links++) await undefined;
    };
    await Promise.all([chain(), clock.advance(1)]);
    expect(seen).toBe(1_000);
  });

  it.each([4, 2_500])('lets %i round trips between two nodes end before a timeout', async (trips) => {
    const clock = createVirtualClock();
    const network = createMemoryNetwork();
    const start = async (node: string) => (await traced({ node, clock, transport: network.transport() })).system;
    const a = await start('a');
    const b = await start('b');
    await b.spawn('echo', createMachine({ on: { Ping: { actions: sendToActor('caller@a', { type: 'Pong' }) } } }));
    const machine = createMachine({
      context: { left: trips },
      initial: 'calling',
      states: {
        calling: {
          entry: [assign({ left: ({ context }) => context.left - 1 }), sendToActor('echo@b', { type: 'Ping' })],
          after: { 1: 'late' },
          on: {
            Pong: [
              { guard: ({ context }) => context.left === 0, target: 'done' },
              { target: 'calling', reenter: true },
            ],
          },
        },
        done: {},
        late: {},
      },
    });
    const caller = await a.spawn('caller', machine, { persist: true });
    await clock.advance(3_600_000);
    expect(caller.getSnapshot().value).toBe('done');
    await Promise.all([a.shutdown(), b.shutdown()]);
  });

  it('runs timers by time, then in the order of setting, and none that was cancelled', async () => {
    const clock = createVirtualClock(1_000);
    const fired: string[] = [];
    clock.setTimer(() => fired.push('b'), 20);
    clock.setTimer(() => fired.push('a'), 10);
    clock.setTimer(() => fired.push('c'), 20);
    clock.setTimer(() => fired.push('never'), 15).cancel();
    clock.defer(() => fired.push('first'));
    await clock.advance(30);
    expect(fired).toEqual(['first', 'a', 'b', 'c']);
    expect(clock.now()).toBe(1_030);
  });
});
