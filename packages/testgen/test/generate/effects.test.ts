/** @module-tag slow */

import { send } from '@synod/protocol';
import { expect, it } from 'vitest';
import { type AnyStateMachine, assign, createMachine, enqueueActions, fromPromise, raise } from 'xstate';
import { createSubject, failingTests, generateTests, writeTests } from '../../src/index.ts';

/** Each page needs a confirmation. Only the first has an optional note, and only the last clears it. */
function wizard(hasBug: boolean): AnyStateMachine {
  const page = (at: number) => ({
    on: {
      ...(at === 0 && { NOTE: { actions: 'note' } }),
      CONFIRM: { actions: 'confirm' },
      NEXT: {
        guard: 'isConfirmed',
        target: `page${at + 1}`,
        actions: at === 5 && !hasBug ? ['turn', 'clear'] : 'turn',
      },
    },
  });
  const pages = Object.fromEntries([0, 1, 2, 3, 4, 5].map((at) => [`page${at}`, page(at)]));
  return createMachine(
    { context: { note: '', isConfirmed: false }, initial: 'page0', states: { ...pages, page6: {} } },
    {
      guards: { isConfirmed: ({ context }) => context.isConfirmed },
      actions: {
        note: assign({ note: 'Fragile' }),
        clear: assign({ note: '' }),
        confirm: assign({ isConfirmed: true }),
        turn: assign({ isConfirmed: false }),
      },
    },
  );
}

const BUGS: Record<string, (hasBug: boolean) => AnyStateMachine> = {
  'a missing reset behind several guards': wizard,
  'a counter that is set instead of increased': (hasBug) =>
    createMachine({
      context: { count: 0 },
      on: { ADD: { actions: assign({ count: ({ context }) => (hasBug ? 1 : context.count + 1) }) } },
    }),
  'a flag that is set instead of toggled': (hasBug) =>
    createMachine({
      context: { isOn: false },
      on: { TOGGLE: { actions: assign({ isOn: ({ context }) => hasBug || !context.isOn }) } },
    }),
  'an input that ignores the context': (hasBug) =>
    createMachine({
      context: { text: '' },
      initial: 'editing',
      states: {
        editing: { on: { SAVE: 'saving', TYPE: { actions: assign({ text: 'a' }) } } },
        saving: {
          invoke: {
            src: fromPromise(async () => {}),
            input: ({ context }) => ({ id: 1, text: hasBug ? '' : context.text }),
          },
        },
      },
    }),
  'a limit that is off by one': (hasBug) => {
    const least = hasBug ? 6 : 7;
    return createMachine({
      context: { count: 0 },
      initial: 'open',
      states: {
        open: {
          on: {
            ADD: { actions: assign({ count: ({ context }) => context.count + 1 }) },
            CLOSE: { guard: ({ context }) => context.count >= least, target: 'closed' },
          },
        },
        closed: {},
      },
    });
  },
};

it.each(Object.entries(BUGS))(
  'the default tests catch %s, and stay the same when generated again',
  async (_, create) => {
    const machine = create(false);
    const file = { module: './machine.ts', name: 'machine' };
    const suite = generateTests(machine);
    expect(suite.unreached.filter(({ target }) => !target.title.startsWith('hasBug'))).toEqual([]);
    expect(await failingTests(createSubject(machine), suite.tests)).toEqual([]);
    expect(await failingTests(createSubject(create(true)), suite.tests)).not.toEqual([]);
    const previous = writeTests(suite, file).source;
    expect(writeTests(generateTests(machine, { previous }), { ...file, previous }).source).toBe(previous);
  },
);

it('the tests of effects catch a missing message beside another one', async () => {
  const tell = (type: string) => send((() => ({ to: 'other@node', message: { type } })) as never) as never;
  const create = (hasBug: boolean) =>
    createMachine({
      context: { isOpen: false },
      on: {
        OPEN: { actions: assign({ isOpen: true }) },
        ASK: {
          actions: enqueueActions(({ context, enqueue }) => {
            enqueue(tell('Answer'));
            if (context.isOpen && !hasBug) enqueue(tell('News'));
          }),
        },
      },
    });
  const { tests } = generateTests(create(false), { coverage: ['transitions', 'effects'] });
  expect(await failingTests(createSubject(create(false)), tests)).toEqual([]);
  expect(await failingTests(createSubject(create(true)), tests)).not.toEqual([]);
});

it('the tests of pairs catch a timer that is not set', async () => {
  const create = (hasBug: boolean) =>
    createMachine({
      context: { isRung: false },
      on: {
        SNOOZE: { actions: hasBug ? [] : raise({ type: 'RING' }, { id: 'alarm', delay: 100 }) },
        RING: { actions: assign({ isRung: true }) },
      },
    });
  // `RING` also comes from outside, which covers its pairs without a wait.
  const payloads = { inputs: [undefined], events: (type: string) => [{ type }], values: () => [] };
  const { tests, unreached } = generateTests(create(false), { coverage: ['pairs'], payloads });
  expect(unreached).toEqual([]);
  expect(await failingTests(createSubject(create(false)), tests)).toEqual([]);
  expect(await failingTests(createSubject(create(true)), tests)).not.toEqual([]);
});
