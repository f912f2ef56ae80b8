import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, and, assign, createMachine, enqueueActions, fromPromise, raise, setup } from 'xstate';
import { relevantContextFields } from '../../src/relevance/fields.ts';

const fieldsOf = (machine: AnyStateMachine) => {
  const fields = relevantContextFields(machine).get(machine);
  return fields === 'all' ? fields : [...(fields ?? [])].sort();
};

type Context = Readonly<Record<string, number>>;
type Args = { readonly context: Context };
const guarded = (guard: unknown) =>
  createMachine({ id: 'm', on: { GO: { guard: guard as () => boolean, actions: () => {} } } });
const helper = (context: Context) => context.a === 1;

describe('the context fields that affect transitions', () => {
  it.each([
    ['a field', ({ context }: Args) => context.a === 1, ['a']],
    ['a quoted field with optional chaining', ({ context }: Args) => context?.['a b'] === 1, ['a b']],
    ['destructured fields', ({ context: { a, b: c = 1 } }: Args) => a === c, ['a', 'b']],
    ['an alias', ({ context: c }: Args) => c.a === 1, ['a']],
    ['the arguments as a whole', (args: Args) => args.context.a === 1, ['a']],
    [
      'local variables',
      (args: Args) => {
        const { context } = args;
        const { a } = context;
        return a === 1;
      },
      ['a'],
    ],
    [
      'a method',
      {
        guard({ context }: Args) {
          return context.a === 1;
        },
      }.guard,
      ['a'],
    ],
    ['none', () => true, []],
    [
      'conditions of a composed guard',
      and([({ context }: Args) => context.a === 1, ({ context }: Args) => context.b === 1] as never),
      ['a', 'b'],
    ],
    ['in a helper', ({ context }: Args) => helper(context), ['a']],
    [
      'all, if a key is computed',
      ({ context, event }: Args & { event: { key: string } }) => context[event.key] === 1,
      'all',
    ],
    ['all, if the context is copied', ({ context }: Args) => Object.keys({ ...context }).length === 1, 'all'],
    ['all, if the guard is a built-in', Boolean.bind(undefined), 'all'],
  ])('include the fields that a guard reads: %s', (_, guard, fields) => {
    expect(fieldsOf(guarded(guard))).toEqual(fields);
  });

  it('include the fields from which such fields are computed, and no others', () => {
    const machine = createMachine({
      id: 'm',
      context: { total: 0, price: 1, name: '', shown: '', tax: 0, note: '', rest: 1, wait: 5 },
      on: {
        ADD: {
          actions: assign({
            total: ({ context }) => context.total + context.price,
            shown: ({ context }) => context.name,
          }),
        },
        TAX: { actions: assign(({ context }) => ({ price: context.price * context.tax, note: context.shown })) },
        ALL: {
          actions: assign(({ context }) => {
            const { rest } = context;
            return { ...context, tax: rest };
          }),
        },
      },
      initial: 'a',
      states: {
        a: { always: { guard: ({ context }) => context.total > 9, target: 'b' } },
        b: { after: { soon: 'a' } },
      },
    }).provide({ delays: { soon: ({ context }: { context: Context }) => context.wait as number } } as never);
    expect(fieldsOf(machine)).toEqual(['price', 'rest', 'tax', 'total', 'wait']);
  });

  it('include fields that select actions or raised events, but not fields that are only sent out', () => {
    const machine = setup({
      types: { context: {} as { a: number; b: number; c: number; d: number } },
      actors: { load: fromPromise(async () => 1) },
    }).createMachine({
      id: 'm',
      context: { a: 0, b: 0, c: 0, d: 0 },
      invoke: { src: 'load', input: ({ context }) => context.d },
      on: {
        RAISE: { actions: raise(({ context }) => ({ type: context.a > 1 ? 'X' : 'Y' })) },
        CHOOSE: {
          actions: enqueueActions(({ context, enqueue }) => {
            if (context.b > 1) enqueue(() => {});
          }),
        },
        TELL: { actions: ({ context }) => context.c },
      },
    });
    expect(fieldsOf(machine)).toEqual(['a', 'b']);
  });
});
