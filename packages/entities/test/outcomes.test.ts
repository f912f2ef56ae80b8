/** @module-tag slow */

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { and, assign, createActor, createMachine, forwardTo, fromCallback, not, raise, setup } from 'xstate';
import { callerOf, sendToEntity, withCaller } from '../src/index.ts';
import { range, TestInstances } from './instances.ts';

const APPROVE = { type: 'APPROVE' };
const TAKEN = { taken: true };
const UNHANDLED = { taken: false, guards: [] };
const REFUSED = { taken: false, guards: ['isManager'] };

const claim = setup({
  guards: { isManager: ({ event }) => callerOf(event) === 'manager', isOpen: () => true },
  actors: { greeter: fromCallback(({ sendBack }) => sendBack({ type: 'HELLO' })) },
}).createMachine({
  id: 'claim',
  initial: 'review',
  states: {
    review: {
      on: {
        APPROVE: { guard: 'isManager', target: 'approved' },
        PAY: [
          { guard: and(['isManager', not('isOpen')]), target: 'approved' },
          { guard: () => false, target: 'approved' },
          { guard: { type: 'isManager' }, target: 'approved' },
        ],
      },
    },
    approved: { invoke: { src: 'greeter' } },
  },
});

async function openClaim() {
  const test = new TestInstances();
  const entity = (await test.open('a', claim, { version: 2 })).get('1');
  await test.settle(entity.create());
  return { test, entity };
}

describe('the outcome of an event', () => {
  it('names composed and inline guards, and is no field of the snapshot', async () => {
    const { test, entity } = await openClaim();
    const sent = await test.settle(entity.send({ type: 'PAY' }));
    expect(sent.outcome.guards).toEqual(['isManager and not isOpen', '(inline)', 'isManager']);
    expect(Object.keys(sent)).toEqual(['value', 'context', 'status', 'output', 'error', 'revision']);
    expect(sent).toStrictEqual(await test.settle(entity.getSnapshot()));
  });

  it('agrees with XState on random charts, and calls the same guards', async () => {
    const test = new TestInstances();
    const names = range(8).map((at) => (at < 2 ? `yes${at}` : `no${at}`));
    const calls: string[] = [];
    const guards = Object.fromEntries(
      names.map((name) => [name, () => calls.push(name) > 0 && name.startsWith('yes')]),
    );
    const transition = fc
      .tuple(fc.constantFrom(undefined, ...names), fc.constantFrom({}, { actions: 'note' }, { target: '#end' }))
      .map(([guard, rest]) => ({ guard, ...rest }));
    const handlers = fc.dictionary(fc.constantFrom('a.b', 'a.*', '*', 'c'), fc.array(transition, { maxLength: 2 }), {
      maxKeys: 2,
    });
    const charts = fc.sample(fc.array(handlers, { minLength: 5, maxLength: 5 }), { numRuns: 150 });
    const states = charts.map(([on, left, leaf, inactive, right]) => ({
      type: 'parallel',
      on,
      states: {
        left: { on: left, initial: 'x', states: { x: { on: leaf }, y: { on: inactive } } },
        right: { on: right },
      },
    }));
    const on = Object.fromEntries(states.map((_, at) => [`to${at}`, `${at}`]));
    const machine = createMachine(
      { id: 'random', initial: 'end', states: { ...(states as object), end: { id: 'end', on } } },
      { guards },
    );
    const all = await test.open('a', machine);
    const kinds = new Set<string>();
    for (const type of Object.keys(on)) {
      const actor = createActor(machine).start();
      actor.send({ type });
      const taken = actor.getSnapshot().can({ type: 'a.b' });
      const expected = calls.splice(0);
      const failed = [...new Set(expected.filter((name) => name.startsWith('no')))];
      const entity = all.get(type);
      const [, , { outcome }] = await test.settle(
        Promise.all([entity.create(), entity.send({ type }), entity.send({ type: 'a.b' })]),
      );
      expect(outcome).toEqual(taken ? TAKEN : { taken, guards: failed });
      expect(calls.splice(0)).toEqual(expected);
      kinds.add(`${taken} ${failed.length > 0}`);
    }
    expect(kinds.size).toBe(4);
  });

  it.each(['none', 'lost answer', 'failover'])('reaches a caller on another instance (fault: %s)', async (fault) => {
    const { test } = await openClaim();
    const remote = (await test.open('b', claim)).get('1');
    await test.clock.advance(2_000);
    if (fault !== 'none') test.deliveries = ({ to }) => (to.endsWith('@b') ? [] : [1]);
    const sent = Promise.all(['clerk', 'manager', 'manager'].map((by) => remote.send(APPROVE, { by })));
    await test.clock.advance(500);
    if (fault === 'failover') await test.kill('a');
    test.deliveries = () => [1];
    if (fault === 'failover') await test.open('c', claim, { version: 2 });
    expect((await test.settle(sent)).map(({ outcome }) => outcome)).toEqual([REFUSED, TAKEN, UNHANDLED]);
  });

  it.each([0, 20])('stays with its key after %i other keys and a restart', async (count) => {
    const { test, entity } = await openClaim();
    for (const by of ['clerk', 'manager', ...range(count)])
      await test.settle(entity.send(APPROVE, { by, key: `${by}` }));
    await test.shutdown('a');
    const again = (await test.open('a', claim, { version: 2 })).get('1');
    expect(await test.settle(again.send(APPROVE, { key: 'clerk' }))).toMatchObject({
      value: 'approved',
      outcome: REFUSED,
    });
    expect((await test.settle(again.send(APPROVE, { key: 'manager' }))).outcome).toEqual({ ...TAKEN, repeated: true });
  });
});

describe('the caller', () => {
  it('counts in can, and cannot be sent in an event', async () => {
    const { test, entity } = await openClaim();
    const forged = withCaller({ ...APPROVE, by: 'manager', 'synod.by': 'manager' }, 'manager');
    for (const event of [forged, { ...APPROVE, [Symbol.for('synod.by')]: 'manager' }]) {
      const snapshot = await test.settle(entity.send(event));
      expect(snapshot.outcome).toEqual(REFUSED);
      expect([snapshot.can(APPROVE), snapshot.can(forged)]).toEqual([false, true]);
    }
  });

  it('must be small and storable', async () => {
    const { entity } = await openClaim();
    await expect(entity.delete({ by: 'x'.repeat(4_096) })).rejects.toMatchObject({ code: 'ENTITY_TOO_LARGE' });
    await expect(entity.send(APPROVE, { by: { save() {} } })).rejects.toThrow('by.save');
  });

  it('stays with its own event, and within its entity', async () => {
    const test = new TestInstances();
    const seen: Record<string, unknown> = {};
    const note =
      (place: string) =>
      ({ event }: { event: { type: string } }) => {
        seen[place] = callerOf(event);
        return true;
      };
    const child = createMachine({ on: { GO: { actions: note('child') } } });
    const other = createMachine({ id: 'other', on: { GO: { actions: note('message') } } });
    const machine = createMachine({
      id: 'relay',
      context: { kept: APPROVE },
      entry: note('initial'),
      invoke: { id: 'child', src: child },
      initial: 'idle',
      states: {
        idle: { on: { GO: 'passing' } },
        passing: {
          entry: [
            note('action'),
            assign({ kept: ({ event }) => event }),
            forwardTo('child'),
            raise({ type: 'RAISED' }),
            raise(({ event }) => event, { delay: 10 }),
            sendToEntity('other', '1', ({ event }) => event, { input: null }),
          ],
          always: { guard: note('always'), target: 'passed' },
        },
        passed: { on: { RAISED: { actions: note('raised') }, GO: { actions: note('timer') } } },
      },
    });
    await test.open('a', other);
    const entity = (await test.open('a', machine)).get('1');
    const by = { roles: new Set(['manager']) };
    await test.settle(entity.create(undefined, { by }));
    const { context } = await test.settle(entity.send({ type: 'GO' }, { by }));
    await test.clock.advance(100);
    expect(seen).toStrictEqual({
      action: by,
      always: by,
      child: by,
      initial: undefined,
      raised: undefined,
      timer: undefined,
      message: undefined,
    });
    expect(callerOf(context.kept)).toBeUndefined();
  });
});
