import { describe, expect, it } from 'vitest';
import {
  type AnyActorLogic,
  assign,
  createMachine,
  emit,
  fromCallback,
  fromEventObservable,
  fromObservable,
  fromPromise,
  fromTransition,
  raise,
  setup,
} from 'xstate';
import { type LogicKind, logicKindOf } from '../src/chart/logic.ts';
import { createPureMachine, snapshotOf } from '../src/pure/open-machine.ts';
import type { PureActorRef, PureTimer } from '../src/pure/open-world.ts';
import {
  withFirstTimerFired,
  withoutTimersOf,
  withTimeElapsed,
  withTimerAdded,
  withTimerCancelled,
} from '../src/pure/timers.ts';

const silent = { subscribe: () => ({ unsubscribe: () => {} }) } as never;
const kinds: readonly [LogicKind, AnyActorLogic | undefined][] = [
  ['machine', createMachine({})],
  ['promise', fromPromise(async () => 1)],
  ['callback', fromCallback(() => {})],
  ['observable', fromObservable(() => silent)],
  ['events', fromEventObservable(() => silent)],
  ['transition', fromTransition((n: number) => n, 0)],
  ['other', undefined],
];

describe('the kind of an actor', () => {
  it.each(kinds)('is detected from its logic: %s', (kind, logic) => expect(logicKindOf(logic)).toBe(kind));
});

describe('createPureMachine', () => {
  const counter = setup({ types: { context: {} as { n: number } } }).createMachine({
    id: 'counter',
    context: { n: 0 },
    entry: [raise({ type: 'TICK' }, { delay: 10 }), 'wake' as never],
    on: {
      TICK: {
        guard: ({ context }) => context.n < 2,
        actions: [assign({ n: ({ context }) => context.n + 1 }), emit({ type: 'ticked' })],
      },
    },
  });

  it('records actions without running them, and leaves earlier states unchanged', () => {
    const open = createPureMachine(counter);
    const { world, actions } = open.start(undefined);
    expect(actions).toEqual([{ path: '', type: 'wake', context: { n: 0 }, params: undefined }]);
    const ticked = open.step(world, { kind: 'send', event: { type: 'TICK' } });
    expect(ticked.emitted).toEqual([{ path: '', event: { type: 'ticked' } }]);
    expect(ticked.transitions).toEqual([{ actor: '', transition: 'counter#TICK[0]' }]);
    expect(ticked.guards).toEqual([{ actor: '', transition: 'counter#TICK[0]', condition: '', outcome: true }]);
    expect(snapshotOf(ticked.world).context).toEqual({ n: 1 });
    expect(snapshotOf(world).context).toEqual({ n: 0 });
  });

  it.each([
    [true, 0],
    [false, undefined],
  ])('with the option hosted = %s, sets `at` of timer events to %s', (hosted, at) => {
    const noted = setup({ types: { context: {} as { at?: unknown } } }).createMachine({
      context: {},
      initial: 'waiting',
      states: {
        waiting: {
          after: { 10: { target: 'over', actions: assign(({ event }) => ({ at: (event as { at?: unknown }).at })) } },
        },
        over: {},
      },
    });
    const open = createPureMachine(noted, { hosted });
    const { world } = open.step(open.start(undefined).world, { kind: 'wait', ms: 10 });
    expect(snapshotOf(world)).toMatchObject({ value: 'over', context: { at } });
  });

  it('generates an id for a timer without one, and fires the timer', () => {
    const open = createPureMachine(counter);
    const { world } = open.start(undefined);
    expect(world.timers).toMatchObject([{ id: 'TICK#1', isNamed: false, dueMs: 10, current: true }]);
    const waited = open.step(world, { kind: 'wait', ms: 10 });
    expect(waited.world.timers).toEqual([]);
    expect(snapshotOf(waited.world).context).toEqual({ n: 1 });
  });
});

describe('timers', () => {
  const source = {} as unknown as PureActorRef;
  const other = {} as unknown as PureActorRef;
  const timer = (id: string, dueMs: number, more: Partial<PureTimer> = {}): PureTimer => ({
    token: {},
    source,
    target: source,
    id,
    isNamed: true,
    event: { type: id },
    dueMs,
    current: true,
    ...more,
  });
  const set = (...timers: readonly PureTimer[]) => timers.reduce<readonly PureTimer[]>(withTimerAdded, []);
  const shown = (timers: readonly PureTimer[]) => timers.map(({ id, dueMs, current }) => [id, dueMs, current]);

  it('are sorted by due time, then by creation order', () => {
    const timers = set(timer('c', 20), timer('a', 10), timer('d', 20), timer('b', 10));
    expect(timers.map(({ id }) => id)).toEqual(['a', 'b', 'c', 'd']);
  });

  it('with the same id all remain, but only the latest can be cancelled', () => {
    const timers = set(timer('a', 10), timer('a', 5));
    expect(shown(timers)).toEqual([
      ['a', 5, true],
      ['a', 10, false],
    ]);
    expect(shown(withTimerCancelled(timers, source, 'a'))).toEqual([['a', 10, false]]);
    expect(shown(withFirstTimerFired(timers))).toEqual([['a', 10, false]]);
  });

  it('of different actors are independent', () => {
    const timers = set(timer('a', 10), timer('a', 10, { source: other }));
    expect(shown(timers)).toEqual([
      ['a', 10, true],
      ['a', 10, true],
    ]);
    expect(withTimerCancelled(timers, other, 'a')).toEqual([timers[0]]);
    expect(withoutTimersOf(timers, source)).toEqual([timers[1]]);
  });

  it('have their remaining time reduced by the elapsed time', () => {
    expect(shown(withTimeElapsed(set(timer('a', 10), timer('b', 15)), 4))).toEqual([
      ['a', 6, true],
      ['b', 11, true],
    ]);
  });
});
