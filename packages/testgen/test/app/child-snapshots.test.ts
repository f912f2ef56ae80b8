/** @module-tag slow */

// biome-ignore-all lint/suspicious/noExplicitAny: the machines are written as in JavaScript
import { describe, expect, it } from 'vitest';
import { assign, createMachine, forwardTo, fromPromise, fromTransition, sendTo } from 'xstate';
import { searchMachine } from '../../src/index.ts';

const storing = (value: (args: any) => unknown) =>
  createMachine({ context: { value: '' }, on: { SET: { actions: assign({ value }) } } } as never);
const field = storing(({ event }) => event.value);
const reducer = fromTransition((_, event: any) => ({ value: event.value }), { value: 0 });
const storedIn = (ref: any) => ref.getSnapshot().context.value;
const isLarge = ({ context }: any) => context.child.getSnapshot().context.value > 20;

const spawning = (logic: unknown, guard: unknown = isLarge) =>
  createMachine({
    context: ({ spawn }: any) => ({ child: spawn(logic, { id: 'child' }) }),
    initial: 'a',
    states: { a: { on: { SET: { actions: forwardTo('child') }, GO: { guard, target: 'b' } } }, b: {} },
  } as never);

const NEVER = { name: 'Never b', kind: 'always', holds: ({ value }: any) => value !== 'b' } as const;
const REACHES = { name: 'Reaches b', kind: 'eventually', holds: ({ value }: any) => value === 'b' } as const;

describe('a guard that reads the snapshot of a child', () => {
  it('gets the value that it needs through a reducer', async () => {
    const onSnapshot = { guard: ({ event }: any) => event.snapshot.context.value > 20, target: 'b' };
    const SET = { actions: sendTo('child', ({ event }: any) => ({ type: 'STORE', value: event.qty })) };
    const states = { a: { invoke: { id: 'child', src: reducer, onSnapshot }, on: { SET } }, b: {} };
    const machine = createMachine({ initial: 'a', states } as never);
    const { failures } = await searchMachine(machine, { properties: [NEVER, REACHES] });
    expect(failures.map(({ property }) => property)).toEqual(['Never b']);
  });

  it.each(
    Object.entries({
      'a spawned machine that copies': spawning(field),
      'a spawned machine that computes': spawning(storing(({ event }) => (event.value ?? 0) * 2)),
      'a reducer': spawning(reducer),
      'a helper function': spawning(field, ({ context }: any) => storedIn(context.child) > 20),
      'a missing field that throws': spawning(field, ({ context }: any) => storedIn(context.child).length > 7),
    }),
  )('leaves a gap with %s', async (_, machine) => {
    const { verdict, failures, bounds } = await searchMachine(machine, { properties: [NEVER, REACHES] });
    expect({ verdict, failures }).toEqual({ verdict: 'unknown', failures: [] });
    expect(bounds.join()).toMatch(/No sample makes.*SET/);
  });

  it('depends on the result of a promise in the child', async () => {
    const onDone = { actions: assign({ value: ({ event }: any) => event.output }) };
    const invoke = { src: fromPromise(async () => 21), onDone, onError: {} };
    const { bounds } = await searchMachine(spawning(createMachine({ invoke } as never)), { properties: [NEVER] });
    expect(bounds.join()).toMatch(/No sample makes.*done/);
  });

  it('leaves no gap if the child reads no payload', async () => {
    const flag = fromTransition((_, event) => ({ value: event.type === 'SET' ? 1 : 0 }), { value: 0 });
    for (const child of [flag, storing(() => 1)])
      expect((await searchMachine(spawning(child), { properties: [NEVER] })).verdict).toBe('holds');
  });
});
