/** @module-tag slow */
import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, assign, createActor, createMachine } from 'xstate';
import { App } from '../../src/app/model/app.ts';
import type { AppOptions } from '../../src/app/model/options.ts';
import { searchApp } from '../../src/check/check.ts';
import { DEFAULT_WORK } from '../../src/check/work.ts';

// biome-ignore lint/suspicious/noExplicitAny: these machines are untyped on purpose
type Args = any;

const EMPTY = { name: '', city: '', street: '', email: '', phone: '', born: '', code: '', agreed: false };
const NAMES = Object.keys(EMPTY);
const digitsIn = (text: string) => [...text].filter((each) => '0123456789'.includes(each)).length;

function* errorsOf(form: Args) {
  for (const name of ['name', 'city', 'street']) if (!form[name]) yield name;
  if (!/^\S+@\S+\.\S+$/.test(form.email)) yield 'email';
  if (digitsIn(String(form.phone)) !== 10) yield 'phone';
  if (!/^\d{4}-\d\d-\d\d$/.test(form.born)) yield 'born';
  if (!/^[A-Z]{2}-\d{3}$/.test(form.code)) yield 'code';
  if (form.agreed !== true) yield 'agreed';
}

const UPDATE = { actions: assign(({ event }: Args) => ({ [event.field]: event.value })) };
const SUBMIT = { guard: ({ context }: Args) => [...errorsOf(context)].length === 0, target: 'sent' };
const settersOf = (names: readonly string[]) =>
  Object.fromEntries(names.map((name) => [name, { actions: assign({ [name]: ({ event }: Args) => event.value }) }]));
const formOf = (on: object, context: object = EMPTY, more: object = {}): AnyStateMachine =>
  createMachine({ context, initial: 'editing', states: { editing: { on }, sent: {}, ...more } } as never);

function search(machine: AnyStateMachine, options: AppOptions = {}) {
  const properties = [{ name: 'Unsent', kind: 'always', holds: ({ value }: Args) => value !== 'sent' }] as const;
  const work = { ...DEFAULT_WORK, complete: 500, chart: 40_000, values: 10_000, model: 500, random: 500 };
  return searchApp(new App(machine, { properties, first: true, ...options }), work);
}

describe('a guard that needs many fields', () => {
  it.each(
    Object.entries({
      'one event for all fields': formOf({ UPDATE, SUBMIT }),
      'one event for each field': formOf({ ...settersOf(NAMES), SUBMIT }),
      'fields on earlier pages': formOf({ ...settersOf(NAMES.slice(0, 5)), NEXT: 'second' }, EMPTY, {
        second: { on: { ...settersOf(NAMES.slice(5)), NEXT: 'review' } },
        review: { on: { SUBMIT } },
      }),
      'nested fields, and a validator that stops at the first error': formOf(
        {
          UPDATE: {
            actions: assign({ form: ({ context, event }: Args) => ({ ...context.form, [event.field]: event.value }) }),
          },
          SUBMIT: { guard: ({ context }: Args) => errorsOf(context.form).next().done, target: 'sent' },
        },
        { form: EMPTY },
      ),
    }),
  )('is passed with %s', async (_, machine) => {
    const { failures } = await search(machine);
    const actor = createActor(machine).start();
    for (const step of failures[0]?.steps ?? []) if ('send' in step) actor.send(step.send);
    expect(actor.getSnapshot().value).toBe('sent');
  });

  it('stays closed if the cases lack a value', async () => {
    const cases = { events: { phone: [{ value: '1' }] } };
    const { failures } = await search(formOf({ ...settersOf(NAMES), SUBMIT }), { cases });
    expect(failures).toEqual([]);
  });
});

describe('a computed key', () => {
  const CLEAN = { actions: assign({ items: ({ context }: Args) => context.items.filter(Boolean) }) };
  const PAY = { guard: ({ context }: Args) => context.items.length > 0, target: 'paid' };
  const ADD = { actions: assign({ items: ['tea'] }) };
  const SET = { actions: assign(({ context, event }: Args) => ({ ...context, [event.field]: event.value })) };
  const cart = formOf({ UPDATE: SET, ADD, CLEAN, PAY }, { items: [], note: '' }, { paid: {} });

  it('gets values of the kind that its field holds', async () => {
    const { failures, doubts } = await search(cart);
    expect([...failures, ...doubts].map(({ message }) => message).join()).not.toContain('filter');
  });

  it('gets any value of its cases', async () => {
    const { failures } = await search(cart, { cases: { events: { UPDATE: [{ field: 'items', value: 'a' }] } } });
    expect(failures[0]?.message).toContain('filter');
  });
});
