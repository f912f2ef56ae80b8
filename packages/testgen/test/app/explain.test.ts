/** @module-tag slow */

import { describe, expect, it } from 'vitest';
import { createMachine, fromPromise } from 'xstate';
import { replayRun } from '../../src/findings/replay.ts';
import { checkMachine, explore, type MachineProperty, searchMachine } from '../../src/index.ts';
import type { MachineState } from '../../src/properties/property.ts';

const loader = (onDone: string, onError?: string, on = {}) =>
  createMachine({
    initial: 'loading',
    states: {
      loading: { invoke: { id: 'load', src: fromPromise(() => fetch('/')), onDone, ...(onError && { onError }) }, on },
      ok: {},
      bad: {},
    },
  });
const racy = loader('ok', 'ok', { GO: 'bad' });
const holds = ({ value }: MachineState) => value !== 'bad';
const safe = { name: 'Safe', about: 'Nothing bad happens.', kind: 'always', holds } as const;

describe.each([
  ['searchMachine', searchMachine],
  ['explore', explore],
] as const)('%s', (_, search) => {
  it.each<[string, MachineProperty]>([
    ['It is bad.', { ...safe, evidence: ({ value }: MachineState) => `It is ${value}.` }],
    [
      'loading to bad',
      { ...safe, kind: 'step', holds: (_, after) => holds(after), evidence: (a, b) => `${a.value} to ${b.value}` },
    ],
    [
      'Still bad.',
      { ...safe, kind: 'eventually', holds: ({ value }) => value === 'ok', evidence: ({ value }) => `Still ${value}.` },
    ],
    ['evidence() threw', { ...safe, evidence: () => JSON.parse('') }],
    ['must return a string', { ...safe, evidence: () => ({}) as never }],
  ])('reports the meaning and the evidence "%s"', async (text, property) => {
    const { failures } = await search(racy, { properties: [property] });
    expect(failures).toMatchObject([{ about: safe.about, evidence: expect.stringContaining(text) }]);
  });

  it('says what a built-in property means', async () => {
    expect((await search(loader('ok'))).failures[0]?.about).toContain('every failure of an actor is handled');
  });

  it.each(['about', 'evidence'])('refuses a number as %s', async (field) => {
    await expect(search(racy, { properties: [{ ...safe, [field]: 1 }] })).rejects.toThrow(`"${field}" of property`);
  });
});

describe('the deciding step', () => {
  const options = { properties: [safe] };
  const direct = createMachine({ initial: 'ok', states: { ok: { on: { GO: 'bad' } }, bad: {} } });

  it.each([
    ['has another order', racy, ['load resolves', 'GO arrives, and is ignored']],
    ['has another outcome', loader('bad', 'ok'), [expect.stringContaining('load rejects')]],
    ['omits an event', direct, []],
  ])('is the same in a check and its replay, if the passing run %s', async (_, machine, instead) => {
    const [failure] = (await searchMachine(machine, options)).failures;
    expect(failure?.deciding).toEqual({ step: 1, instead });
    expect(failure && replayRun(machine, failure, options)).toEqual(failure);
  });

  it('is the last step that an outside event can avert', async () => {
    const held = { after: { 10: 'bad' }, on: { CONFIRM: 'ok' } };
    const machine = createMachine({ initial: 'idle', states: { idle: { on: { GO: 'held' } }, held, ok: {}, bad: {} } });
    const [failure] = (await searchMachine(machine, options)).failures;
    expect(failure?.deciding).toEqual({ step: 2, instead: ['CONFIRM arrives'] });
    expect(failure && replayRun(machine, failure, options)).toEqual(failure);
  });

  it('is no result that merely comes before the failing event', async () => {
    const loading = { invoke: { src: fromPromise(() => fetch('/')), onDone: 'ready', onError: 'ok' } };
    const machine = createMachine({
      initial: 'loading',
      states: { loading, ready: { on: { GO: 'bad' } }, ok: {}, bad: {} },
    });
    expect((await searchMachine(machine, options)).failures[0]?.deciding).toEqual({ step: 2, instead: [] });
  });

  it('is missing if every run fails', async () => {
    const { failures } = await searchMachine(loader('bad', 'bad'), options);
    expect(failures.map(({ deciding }) => deciding)).toEqual([undefined]);
  });

  it('is in the error of checkMachine', async () => {
    await expect(checkMachine(racy, options)).rejects.toThrow(
      /"Safe" means: .*goes wrong at step 1: GO arrives.*1\. load resolves/s,
    );
  });
});

it('says how to guard or accept an event on which the code throws on purpose', async () => {
  const input = ({ context }: { context: { item: unknown } }) => {
    if (!context.item) throw new Error('Nothing to delete');
  };
  const deleting = { invoke: { src: fromPromise(async () => {}), input, onDone: 'ready' } };
  const states = { ready: { on: { DELETE: 'deleting' } }, deleting };
  const machine = createMachine({ context: { item: null }, initial: 'ready', states } as never);
  const [failure] = (await searchMachine(machine)).failures;
  expect(failure?.story.at(-1)?.at(-1)).toMatch(/a guard refuse DELETE here, .* accept: \['error:.*'\]$/);
  const { verdict } = await searchMachine(machine, { cases: { accept: [failure?.name ?? ''] }, allowPassed: true });
  expect(verdict).toBe('passed');
});

it('names the event after which a goal is out of reach', async () => {
  const order = createMachine({
    initial: 'cart',
    states: { cart: { on: { PAY: 'paid', HOLD: 'held' } }, held: { on: { REMIND: 'held' } }, paid: { type: 'final' } },
  });
  const properties = [
    { name: 'Paid', kind: 'eventually', holds: ({ value }: MachineState) => value === 'paid' },
  ] as const;
  const { failures } = await searchMachine(order, { properties });
  expect(failures[0]?.deciding).toEqual({ step: 1, instead: ['PAY arrives'] });
});
