import { describe, expect, expectTypeOf, it } from 'vitest';
import { createActor, type EventObject, setup } from 'xstate';
import type { Message } from '../src/authoring/message.ts';
import { rulesFor } from '../src/authoring/rules.ts';
import { AssertionError } from '../src/base/assert.ts';
import { compile, createEngine } from '../src/index.ts';

type Address = `${string}@${string}`;
type Asked = { readonly type: 'Ask'; readonly from: Address; readonly at: number; readonly limit: number };
type Answer = { readonly type: 'Answer'; readonly count: number };

const { types, guard, act, delay } = rulesFor<{
  context: { readonly count: number };
  event: Asked | { readonly type: 'announce' | 'count' | 'wait' } | { readonly type: 'due'; readonly at: number };
  input: unknown;
  message: Answer;
  emitted: { readonly type: 'counted'; readonly count: number };
}>();

const machine = setup({
  types,
  delays: { pause: delay(({ count }) => count * 10) },
  guards: { isBelow: guard('Ask', ({ count }, { limit }) => count < limit) },
  actions: {
    answer: act('Ask', ({ count }) => ({
      change: { count: count + 1 },
      reply: { type: 'Answer', count },
      send: { to: ['a@n1', 'b@n1'], message: { type: 'Answer', count: 0 } },
      emit: { type: 'counted', count },
    })),
    count: act(({ count }) => ({ change: { count: count + 1 } })),
    countAgain: act(({ count }, event) => (count < 5 ? { raise: event } : {})),
    announce: act(({ count }) => ({ send: { to: 'a@n1', message: { type: 'Answer', count }, early: true } })),
    wait: act(() => ({ cancel: 'old', set: { id: 'new', delayMs: 7, event: { type: 'due' } } })),
  },
}).createMachine({
  context: { count: 1 },
  initial: 'idle',
  states: {
    idle: {
      after: { pause: 'idle' },
      on: {
        Ask: { guard: 'isBelow', actions: 'answer' },
        count: { actions: ['count', 'countAgain'] },
        wait: { actions: 'wait' },
        announce: { actions: 'announce' },
        // This rule is bound to a different event.
        due: { actions: 'answer' },
      },
    },
  },
});

const ask = { type: 'Ask', from: 'c@n2', at: 0, limit: 9 } as const;

describe.each([
  ['interpreted', createEngine(machine)],
  ['compiled', compile(machine)],
])('a rule, %s', (_, engine) => {
  const { snapshot, effects: first } = engine.initial();
  const step = (event: EventObject) => engine.step(snapshot, event);

  it('changes the context, replies, sends and emits', () => {
    expect(step(ask).snapshot.context).toEqual({ count: 2 });
    expect(step(ask).effects).toEqual([
      { kind: 'send', to: ['c@n2'], message: { type: 'Answer', count: 1 } },
      { kind: 'send', to: ['a@n1', 'b@n1'], message: { type: 'Answer', count: 0 } },
      { kind: 'emit', event: { type: 'counted', count: 1 } },
    ]);
  });

  it('passes the `early` flag of a message on to the send effect', () => {
    expect(step({ type: 'announce' }).effects).toEqual([
      { kind: 'send', to: ['a@n1'], message: { type: 'Answer', count: 1 }, early: true },
    ]);
  });

  it('receives the fields of its event', () => {
    expect(step({ ...ask, limit: 1 } as EventObject).effects).toEqual([]);
  });

  it('cancels and sets timers', () => {
    expect(step({ type: 'wait' }).effects).toEqual([
      { kind: 'cancelTimer', id: 'old' },
      { kind: 'setTimer', id: 'new', delayMs: 7, event: { type: 'due' } },
    ]);
    expect(first).toMatchObject([{ kind: 'setTimer', delayMs: 10 }]);
  });

  it('can raise an event within the same step', () => {
    expect(step({ type: 'count' }).snapshot.context).toEqual({ count: 5 });
  });

  it('throws for an event that it is not bound to', () => {
    expect(() => step({ type: 'due' })).toThrow(AssertionError);
    expect(() => step({ type: 'due' })).toThrow('a rule about Ask is named where "due" arrives');
  });
});

describe('rules', () => {
  it('work in plain XState', () => {
    const actor = createActor(machine);
    const sent: Message[] = [];
    actor.on('send', ({ message }) => sent.push(message));
    actor.start();
    actor.send(ask);
    expect(sent).toEqual([
      { type: 'Answer', count: 1 },
      { type: 'Answer', count: 0 },
    ]);
  });

  it('have typed events, and accept only declared messages', () => {
    act('Ask', (context, event) => {
      expectTypeOf(event).toEqualTypeOf<Asked>();
      expectTypeOf(context.count).toEqualTypeOf<number>();
      return {};
    });
    // @ts-expect-error: "Nonsense" is not among the machine's messages.
    act('Ask', () => ({ reply: { type: 'Nonsense' } }));
    // @ts-expect-error: nor is there such an event.
    act('Nonsense', () => ({}));
  });
});
