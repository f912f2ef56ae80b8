/** @module-tag slow */

import { describe, expect, it, vi } from 'vitest';
import { assign, createMachine, fromPromise, setup, spawnChild } from 'xstate';
import { checkUpgrade } from '../src/index.ts';

const charge = vi.fn(async () => 'ok');
const parcel = (state: string) =>
  createMachine({
    context: ({ input }) => ({ parent: input }),
    initial: state,
    states: { [state]: { after: { 50: 'arrived' } }, arrived: { type: 'final' } },
  });

const order = ({ cart = 'cart', timeout = 1_000, way = 'sent', fields = {} } = {}) =>
  setup({ actors: { charge: fromPromise(charge), parcel: parcel(way) } }).createMachine({
    id: 'order',
    context: () => ({ note: '', ...fields }),
    initial: cart,
    states: {
      [cart]: { on: { PAY: 'paying' } },
      paying: { invoke: { src: 'charge', onDone: 'shipping' }, after: { [timeout]: cart } },
      shipping: { invoke: { src: 'parcel', input: ({ self }: { self: unknown }) => self }, on: { CLOSE: 'closed' } },
      closed: { type: 'final' },
    },
  });

describe('checkUpgrade', () => {
  const changed = order({ cart: 'basket', timeout: 2_000, way: 'underWay', fields: { discount: 5 } });

  it('reports each mismatch with the steps that lead to it', () => {
    const check = () => checkUpgrade(order(), changed, { version: 2 });
    for (const text of [/At the start: .*"cart"/, /PAY.*xstate.after.1000/, /"sent"/]) expect(check).toThrow(text);
  });

  it('passes with a correct migration, lists the restored states, and starts no promise actor', () => {
    const migration = {
      states: { cart: 'basket' },
      delays: { 1000: 2_000 },
      actors: { parcel: { states: { sent: 'underWay' } } },
      context: (old: object) => ({ ...old, discount: 0 }),
    };
    expect(checkUpgrade(order(), changed, { version: 2, migrate: { 1: migration } })).toEqual({
      snapshots: 5,
      states: ['cart', 'closed', 'parcel/arrived', 'parcel/sent', 'paying', 'shipping'],
      unconverted: ['the context of "parcel"'],
      isComplete: true,
      added: [],
      dropped: [],
      missingTimers: [],
      unmatched: [],
      unchecked: [],
    });
    expect(charge).not.toHaveBeenCalled();
  });

  it('checks the states and the context of child machines, and the keys of the migration', () => {
    const withChild = (config: object) =>
      setup({ actors: { child: createMachine(config) } }).createMachine({ invoke: { src: 'child' } });
    const hidden = withChild({ initial: 'a', states: { a: {}, b: {} } });
    expect(() => checkUpgrade(hidden, hidden)).toThrow('did not reach child/b');
    expect(() => checkUpgrade(withChild({ context: { kg: 1 } }), withChild({ context: { weight: 1 } }))).toThrow(
      /its actor .* does not fit: its context lacks the new field "weight"/,
    );
    const migrate = { 1: { states: { crat: 'cart' }, actors: { parcle: {} } } };
    expect(() => checkUpgrade(order(), order(), { version: 2, migrate })).toThrow(/"crat".*"parcle"/s);
  });

  it.each([
    ['spawnChild', spawnChild('bot', { id: 'bot' })],
    ['spawn', assign({ bot: ({ spawn }) => spawn('bot') })],
  ])('passes an unchanged machine that finishes while a child of %s runs', (_, actions) => {
    const room = setup({ actors: { bot: createMachine({}) } }).createMachine({
      context: { bot: null },
      initial: 'waiting',
      states: {
        waiting: { on: { START: { target: 'playing', actions: actions as never } } },
        playing: { on: { END: 'over' } },
        over: { type: 'final' },
      },
    });
    for (const version of [1, 2])
      expect(checkUpgrade(room, room, { version })).toMatchObject({
        states: ['over', 'playing', 'waiting'],
        unchecked: [],
      });
  });

  it('fails for a state that the search did not reach, and reports a search that was cut off', () => {
    const counter = createMachine({
      context: { count: 0 },
      initial: 'low',
      on: { ADD: { actions: assign({ count: ({ context }) => context.count + 1 }) } },
      states: { low: { always: { guard: ({ context }) => context.count > 20, target: 'high' } }, high: {} },
    });
    expect(() => checkUpgrade(counter, counter, { maxSnapshots: 10 })).toThrow(/did not reach high/);
    expect(checkUpgrade(counter, counter, { maxSnapshots: 10, unreachable: ['high'] }).states).toEqual(['low']);
    expect(checkUpgrade(counter, counter, { maxSnapshots: 30 })).toMatchObject({ snapshots: 30, isComplete: false });
  });
});
