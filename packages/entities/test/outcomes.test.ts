/** @module-tag slow */

import { AsyncLocalStorage } from 'node:async_hooks';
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
    const sent = Promise.all(
      ['clerk', 'manager', 'manager'].map((by, at) => remote.send(APPROVE, { by, key: `${at}` })),
    );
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
    expect((await test.settle(again.send(APPROVE, { key: 'clerk' }))).outcome).toEqual(UNHANDLED);
    expect((await test.settle(again.send(APPROVE, { key: 'manager' }))).outcome).toEqual({ ...TAKEN, repeated: true });
  });
});

it('a creation is taken, and getOrCreate says whether it has found its entity', async () => {
  const test = new TestInstances();
  const claims = await test.open('a', claim);
  const calls = [
    claims.get('1').create(),
    claims.get('2').createFrom({ value: 'review' }),
    claims.get('3').getOrCreate(),
    claims.get('3').getOrCreate(),
    claims.get('3').getSnapshot(),
  ];
  const outcomes = (await test.settle(Promise.all(calls))).map((each) => each?.outcome);
  expect(outcomes).toEqual([TAKEN, TAKEN, TAKEN, { ...TAKEN, repeated: true }, undefined]);
});

describe.each(['its owner', 'another instance'])('the option if, at %s', (place) => {
  const FAILED = { taken: false, guards: ['(if)'] };
  const ADD = { type: 'ADD' };
  const counter = createMachine({
    id: 'counter',
    context: { count: 0 },
    initial: 'open',
    on: { ADD: { actions: assign({ count: ({ context }) => context.count + 1 }) } },
    states: {
      open: { on: { END: 'ended', WAIT: 'waiting' } },
      waiting: { after: { 5000: 'open' } },
      ended: { type: 'final' },
    },
  });
  const countIs = (count: number) => ({ if: ({ context }: { context: { count: number } }) => context.count === count });

  async function open() {
    const test = new TestInstances();
    const own = await test.open('a', counter, { shards: 1 });
    await test.settle(own.get('1').create());
    const counters = place === 'its owner' ? own : await test.open('b', counter, { host: false });
    return { test, counters, entity: counters.get('1') };
  }

  it('lets one of several calls pass, and keeps their order', async () => {
    const { test, entity } = await open();
    const options = [countIs(0), countIs(0), undefined, countIs(2), undefined];
    const results = await test.settle(Promise.all(options.map((each) => entity.send(ADD, each))));
    expect(results.map(({ outcome }) => outcome)).toEqual([TAKEN, FAILED, TAKEN, TAKEN, TAKEN]);
    expect(results.map(({ context }) => context.count)).toEqual([1, 1, 2, 3, 4]);
  });

  it('is asked again if the entity changes before the step', async () => {
    const { test, entity, counters } = await open();
    const rival = (await test.open('c', counter, { host: false })).get('1');
    const results = await test.settle(Promise.all([entity, rival].map((each) => each.send(ADD, countIs(0)))));
    expect(results.map(({ outcome }) => outcome.taken).sort()).toEqual([false, true]);
    await test.settle(entity.send({ type: 'WAIT' }));
    const seen: unknown[] = [];
    const isWaiting = ({ value }: { value: unknown }) => seen.push(value) > 0 && value === 'waiting';
    // The timer fires while the owner confirms the snapshot that it is about to show.
    await test.clock.advance(4_900);
    const table = test.tables.get('counter') ?? expect.unreachable();
    const { load } = table;
    table.load = (...given) => test.sleep(200).then(() => load(...given));
    expect((await test.settle(counters.get('1').send(ADD, { if: isWaiting }))).outcome).toEqual(FAILED);
    expect(seen.at(-1)).toBe('open');
  });

  it('is not asked for a repeated key, and leaves a key unused if it fails', async () => {
    const { test, entity } = await open();
    const send = async (options: object) => (await test.settle(entity.send(ADD, { key: 'k', ...options }))).outcome;
    expect([await send(countIs(1)), await send(countIs(0))]).toEqual([FAILED, TAKEN]);
    expect(await send({ if: () => expect.unreachable() })).toEqual({ ...TAKEN, repeated: true });
  });

  it('goes before the end of the machine, and needs an entity', async () => {
    const { test, entity, counters } = await open();
    await test.settle(entity.send({ type: 'END' }));
    expect(await test.settle(entity.send(ADD, countIs(1)))).toMatchObject({ status: 'done', outcome: FAILED });
    await expect(test.settle(entity.send(ADD, countIs(0)))).rejects.toMatchObject({ code: 'ENTITY_DONE' });
    const missing = counters.get('2').send(ADD, countIs(0));
    await expect(test.settle(missing)).rejects.toMatchObject({ code: 'ENTITY_NOT_FOUND' });
  });

  it.each([
    ['EVENT_REFUSED', () => JSON.parse('{')],
    ['ENTITY_INVALID', async () => true],
    ['ENTITY_INVALID', false],
  ])('fails with %s, and changes nothing (%#)', async (code, condition) => {
    const { test, entity } = await open();
    await expect(test.settle(entity.send(ADD, { if: condition as never }))).rejects.toMatchObject({
      code,
      definite: true,
    });
    expect((await test.settle(entity.send(ADD))).context.count).toBe(1);
  });

  it('runs in the async context of its caller', async () => {
    const { test, entity } = await open();
    const tenant = new AsyncLocalStorage<string>();
    const sent = tenant.run('ann', () => entity.send(ADD, { if: () => tenant.getStore() === 'ann' }));
    expect((await test.settle(sent)).outcome).toEqual(TAKEN);
  });

  it('takes its event once if the answer of the store is lost', async () => {
    const { test, entity } = await open();
    let faults = 0;
    test.storeFault = (_, method) => (method === 'commit' && faults++ === 0 ? 'lost' : undefined);
    expect(await test.settle(entity.send(ADD, countIs(0)))).toMatchObject({ context: { count: 1 }, outcome: TAKEN });
    expect(faults).toBeGreaterThan(0);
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
