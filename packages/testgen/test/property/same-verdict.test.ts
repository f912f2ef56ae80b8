/** @module-tag slow */

import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, createMachine, type StateValue } from 'xstate';
import { createPayloads, createSubject, explore, type MachineProperty, searchMachine } from '../../src/index.ts';
import type { MachineState } from '../../src/properties/property.ts';
import { PropertyWalk } from '../../src/random/walk.ts';

const door = (after = {}) =>
  createMachine({
    initial: 'closed',
    states: {
      closed: { on: { OPEN: 'open' } },
      open: { tags: 'draughty', initial: 'ajar', states: { ajar: {}, 'v1.0': {} }, after, on: { CLOSE: 'closed' } },
    },
  });
const closes = (bound: object): MachineProperty => ({
  name: 'Closes',
  kind: 'leadsTo',
  when: ({ value }) => value !== 'closed',
  holds: ({ value }) => value === 'closed',
  ...bound,
});
const never = (state: StateValue): MachineProperty => ({
  name: 'Never',
  kind: 'always',
  holds: ({ matches }) => !matches(state),
});

describe.each(['check', 'sim', 'property'])('%s', (tool) => {
  async function messagesOf(machine: AnyStateMachine, ...properties: MachineProperty[]) {
    const { failures } = await (tool === 'property'
      ? explore(machine, { properties, runs: 10, length: 10, roundTrip: false })
      : searchMachine(machine, { properties, ...(tool === 'sim' && { seeds: { from: 1, to: 3 }, maxDepth: 10 }) }));
    return failures.map(({ message }) => message);
  }

  it('gives properties matches and hasTag', async () => {
    const tagged: MachineProperty = {
      name: 'Tagged',
      kind: 'always',
      holds: ({ matches, hasTag }) => matches('open.ajar') === hasTag('draughty'),
    };
    expect(await messagesOf(door(), tagged, never({ open: 'v1.0' }))).toEqual([]);
  });

  it.each([
    [{}, { withinMs: 100 }, ['It did not hold within 100 ms.']],
    [{ 101: 'closed' }, { withinMs: 100 }, ['It did not hold within 100 ms.']],
    [{ 100: 'closed' }, { withinMs: 100 }, []],
    [{}, { withinSteps: 0 }, ['It did not hold within 0 steps.']],
  ])('judges the timers %j against %j', async (after, bound, messages) => {
    expect(await messagesOf(door(after), closes(bound))).toEqual(messages);
  });

  it.each([
    ['clsoed', 'closed'],
    ['open.ajra', 'open.ajar'],
    [{ opne: 'ajar' }, 'open.ajar'],
    ['ajar', 'open.ajar'],
  ])('refuses the state %j, and suggests %s', async (state, closest) => {
    await expect(messagesOf(door(), never(state))).rejects.toMatchObject({
      code: 'PROPERTY_UNKNOWN_STATE',
      message: expect.stringMatching(`"Never".*did you mean "${closest}"`),
    });
  });

  const isIn = (state: MachineState, name: string) => state.value === name;
  const isNot = (name: string) => (state: MachineState) => name !== state.value;

  it.each<[(state: MachineState) => boolean, string]>([
    [(state) => state.value !== 'clsoed', 'did you mean "closed"'],
    [({ value }) => !['closed', 'clsoed'].includes(String(value)), 'did you mean "closed"'],
    [({ value }) => Object(value).open !== 'ajra', 'did you mean "open.ajar"'],
    [(state) => !isIn(state, 'clsoed'), 'did you mean "closed"'],
    [isNot('clsoed').bind(null), 'did you mean "closed"'],
    [isNot('open'), 'use matches("open")'],
    [({ hasTag }) => !hasTag('drafy'), 'no tag "drafy"; did you mean'],
  ])('refuses a name that can never match (%#)', async (holds, advice) => {
    await expect(messagesOf(door(), { name: 'Never', kind: 'always', holds })).rejects.toMatchObject({
      code: 'PROPERTY_UNKNOWN_STATE',
      message: expect.stringContaining(advice),
    });
  });

  it('takes no other field called value for the state', async () => {
    const holds = ({ value, context }: MachineState) =>
      value && Object(context).value !== 'x' && [{ value: 'y' }].every(({ value }) => value !== 'x');
    expect(await messagesOf(door(), { name: 'Any', kind: 'always', holds: holds as () => boolean })).toEqual([]);
  });
});

it.each([1, 2, 3, 4])('the random run of seed %i sees a timer that is 1 ms late', async (seed) => {
  const machine = createMachine({ initial: 'open', states: { open: { after: { 2: 'closed' } }, closed: {} } });
  const options = { properties: [closes({ withinMs: 1 })], seeds: { from: seed, to: seed } };
  expect((await searchMachine(machine, options)).verdict).toBe('violated');
});

it('a property may ask all deployed machines for a state that only one has', async () => {
  const { verdict } = await searchMachine(door(), {
    deploy: [{ address: 'door@a' }, { address: 'other@a', machine: createMachine({}) }],
    properties: [
      {
        name: 'Opens',
        kind: 'sometimes',
        holds: (s) => Object.values(s.machines).some((each) => each.matches('open')),
      },
    ],
  });
  expect(verdict).toBe('holds');
});

it('a saved wait beyond a deadline passes once the machine has its timeout', () => {
  const machine = door({ 100: 'closed' });
  const walk = new PropertyWalk({
    subject: createSubject(machine),
    payloads: createPayloads(machine, { seed: 1 }),
    properties: [closes({ withinMs: 100 })],
    errors: true,
  });
  walk.replay(undefined, [{ send: { type: 'OPEN' } }, { wait: 101 }]);
  expect([walk.broken, [...walk.decided]]).toEqual([[], ['Closes']]);
});

it('a copy of a state of property has all its data', async () => {
  const holds = (state: object) =>
    Object.keys(structuredClone(state)).join() === 'value,context,status,output,actors,atMs';
  const { failures } = await explore(door(), { properties: [{ name: 'Copied', kind: 'always', holds }], runs: 1 });
  expect(failures).toEqual([]);
});
