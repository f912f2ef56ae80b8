/** @module-tag slow */

import type { CheckConfiguration, Property } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, assign, createMachine, enqueueActions } from 'xstate';
import { check, ModelBrowser } from '../src/index.ts';
import { heard, property, roles, talk, verdict } from './support.ts';
import { toyProtocol } from './toy-protocol.ts';

const anything = property('always', 'anything', () => true);
const verdicts = (model: CheckConfiguration, all = roles) => check(model, all).properties.map(({ verdict }) => verdict);
const refusal = (code: string, text: string) =>
  expect.objectContaining({ code, message: expect.stringContaining(text) });

describe('each property gets its own verdict', () => {
  it.each([29, 30, 31, 32, 64])('even when %i other properties precede it', (count) => {
    const others = Array.from({ length: count }, (_, index) => property('always', `true ${index}`, () => true));
    const model = talk(1, [
      ...others,
      property('always', 'silent', (nodes) => heard(nodes) === ''),
      property('sometimes', 'two', (nodes) => heard(nodes) === '2'),
      property('eventually', 'never', () => false),
      property('eventually', 'one', (nodes) => heard(nodes) === '1'),
    ]);
    const { properties } = check(model, roles);
    const last = properties.slice(count, -1);
    expect(last.map(({ verdict }) => verdict)).toEqual(['violated', 'violated', 'violated', 'holds']);
    expect(last[0]?.trace?.tracks[count]?.changes.flat()).toEqual([0, true, 2, false]);
    expect(check(model, roles, { order: 'walk', maxStates: 1 }).properties[count]?.verdict).toBe('violated');
    expect(new ModelBrowser(model, roles).graph(10).states.at(-1)?.broken).toEqual(['silent']);
  });

  it.each(['always', 'sometimes', 'eventually'] as const)(
    'even when two properties of kind %s have the same name',
    (kind) => {
      const model = talk(1, [property(kind, 'same', () => true), property(kind, 'same', () => false)]);
      expect(verdicts(model)).toEqual(['holds', 'violated', 'holds']);
    },
  );
});

describe('a model is refused', () => {
  it('without members', () => {
    expect(() => check({ members: [], properties: [anything] }, roles)).toThrow(refusal('MODEL_INVALID', 'no members'));
  });

  it.each([
    ['PROPERTY_INVALID', 'the unknown kind "invariant"', { kind: 'invariant', holds: (): boolean => false }],
    ['PROPERTY_FAILED', 'returned a promise', { holds: async (): Promise<boolean> => false }],
  ])('with %s: %s', (code, text, fields) => {
    expect(() => verdict(talk(1, [{ ...anything, ...fields } as unknown as Property]))).toThrow(refusal(code, text));
  });
});

describe('the verdict is unknown', () => {
  it.each([
    ['no request', talk(0, [anything], { faults: { crashes: 1 } }), 'no machine'],
    ['an initial state outside the bounds', talk(1, [anything], { within: () => false }), 'initial state'],
  ])('for a model with %s', (_, model, text) => {
    expect(verdict(model)).toMatchObject({ verdict: 'unknown', message: expect.stringContaining(text) });
    expect(verdict(model).result.machineSteps).toBe(0);
  });

  it('for an eventually property that lies beyond maxDepth', () => {
    const model = talk(1, [property('eventually', 'one', (nodes) => heard(nodes) === '1')]);
    expect(verdict(model, { maxDepth: 2 }).verdict).toBe('unknown');
  });
});

it('the result counts the steps of machines and the faults', () => {
  expect(check(talk(1, []), roles)).toMatchObject({ machineSteps: 2, faults: 0 });
  expect(check(talk(1, [], { faults: { drops: 1 } }), roles)).toMatchObject({ machineSteps: 2, faults: 1 });
});

describe('a role that is not a pure function', () => {
  const child = createMachine({});
  const run = (working: object, initial = 'idle') => {
    const states = { idle: { on: { go: 'working', rest: 'resting' } }, resting: {}, working };
    const machine: AnyStateMachine = createMachine({ id: 'job', context: {}, initial, states });
    return (type = 'go') =>
      verdicts(
        {
          members: [{ address: 'job@a', role: 'job' }],
          requests: ['rest', type].map((each) => ({ to: 'job@a', event: { type: each } })),
          properties: [anything],
        },
        { job: toyProtocol({ name: 'job', machine, messages: {} }) },
      );
  };

  it.each(['idle', 'working'])('is refused with the state that invokes, from the initial state %s', (initial) => {
    expect(run({ invoke: { src: child } }, initial)).toThrow(refusal('PROTOCOL_IMPURE', '"job.working" invokes'));
  });

  it.each([
    ['assign', assign({ child: ({ spawn }) => spawn(child) })],
    ['enqueueActions', enqueueActions(({ enqueue }) => enqueue.spawnChild(child))],
  ])('is refused when it spawns in %s', (_, entry) => {
    expect(run({ entry })).toThrow(refusal('PROTOCOL_IMPURE', 'spawns an actor'));
  });

  it('is checked if the model never reaches that state', () => {
    expect(run({ invoke: { src: child } })('rest')).toEqual(['holds', 'holds']);
  });

  it('gets the verdict unknown and a failed assertion if a step throws an ordinary error', () => {
    const entry = assign(() => {
      throw new Error('broken');
    });
    expect(run({ entry })()).toEqual(['unknown', 'violated']);
  });
});
