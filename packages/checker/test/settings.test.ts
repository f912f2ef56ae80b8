import { defineSpecification, inRole } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { judgeLinearizable } from '../src/history/linearizable.ts';
import { check } from '../src/index.ts';
import { mouth, property, roles, talk } from './support.ts';

const fine = property('always', 'fine', () => true);
const checked = (more: object) => check(talk(1, [fine], more), roles);
const members = (more: object) => talk(1, []).members.map((member) => ({ ...member, ...more }));
const say = { to: mouth, event: { type: 'say' } };

describe('the wrong settings of a model', () => {
  it.each<[subject: string, advice: string, settings: object]>([
    ['faults', 'is a list; use an object, whose settings are crashes,', { faults: ['drop'] }],
    ['faults.drop', 'the closest name is "drops"', { faults: { drop: 1 } }],
    ['faults.drops', 'is a string; use an integer', { faults: { drops: 'one' } }],
    ['faults.crashes', 'is Infinity; use an integer', { faults: { crashes: Infinity } }],
    ['drops', '"drops" belongs to "faults"', { drops: 1 }],
    ['faults.lossy', '"lossy" belongs to "network"', { faults: { lossy: true } }],
    ['network', 'is a string; use an object', { network: 'fifo' }],
    ['network.order', 'the closest name is "fifo"', { network: { order: 'FIFO' } }],
    ['progress', '"progress" belongs to a simulation', { progress: {} }],
    ['requests[].atMs', 'belongs to "requests[]" of a simulation', { requests: [{ ...say, atMs: 1 }] }],
    ['requests[].times', 'is 2; use one of once, always', { requests: [{ ...say, times: 2 }] }],
    [
      'requests[].event',

      'use an object with a "type"',
      { requests: [say, { ...say, event: { kind: 'say' } }] },
    ],
    ['requests[].event', 'closest name is "say"', { requests: [say, { ...say, event: { type: 'says' } }] }],
    ['members[].stabel', 'the closest name is "stable"', { members: members({ stabel: true }) }],
    ['members[].changesOnRestart', 'only a simulation', { members: members({ changesOnRestart: [{}] }) }],
    ['properties[].when', 'only the kind "leadsTo"', { properties: [{ ...fine, when: () => true }] }],
    ['crashStop', 'set "faults.crashes"', { crashStop: () => ({ type: 'say' }) }],
    ['crashStop', 'closest name is "say"', { crashStop: () => ({ type: 'sya' }), faults: { crashes: 1 } }],
  ])('are refused, such as %s: %s', (subject, advice, settings) => {
    expect(() => checked(settings)).toThrow(expect.objectContaining({ code: 'MODEL_INVALID' }));
    expect(() => checked(settings)).toThrow(`"${subject}" of the model`);
    expect(() => checked(settings)).toThrow(advice);
  });

  it('do not include those without a value', () => {
    expect(checked({ faults: { drops: 1, drop: undefined }, network: undefined }).complete).toBe(true);
  });

  it('include a setting beside configure', () => {
    const model = { name: 'talk', faults: { drops: 1 }, configure: () => talk(1, [fine]) };
    expect(() => defineSpecification({ name: 'talk', roles, models: [model] })).toThrow('has no option "faults"');
  });

  it('include a sequential object that returns no list', () => {
    const object = { initial: 0, apply: () => ({ state: 1, output: 1 }) } as never;
    const operations = [
      { client: 'c', operation: 1, input: 1, invokedAt: 1, returnedAt: 2, outcome: 'returned' } as const,
    ];
    expect(() => judgeLinearizable(object, operations)).toThrow(/return \[nextState, output\]/);
  });

  it('include a setting with which the search cannot start', () => {
    expect(() => checked({ symmetry: ['a', 'b'] })).toThrow(
      expect.objectContaining({
        code: 'MODEL_INVALID',
        message: expect.stringContaining('"symmetry" of the model is a list'),
      }),
    );
  });
});

it('refuses a property about a role that the specification lacks', () => {
  const about = (role: string) => [property('always', 'P', (nodes) => inRole(nodes, role).length < 9)];
  expect(() => check(talk(1, about('mouths')), roles)).toThrow("There is no role 'mouths'");
  const absent = { ...roles, spare: Object.values(roles)[0] as never };
  expect(check(talk(1, about('spare')), absent).properties[0]?.verdict).toBe('holds');
});
