import { defineSpecification } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { judgeLinearizable } from '../src/history/linearizable.ts';
import { check } from '../src/index.ts';
import { mouth, property, roles, talk } from './support.ts';

const fine = property('always', 'fine', () => true);
const checked = (more: object) => check(talk(1, [fine], more), roles);
const members = (more: object) => talk(1, []).members.map((member) => ({ ...member, ...more }));
const say = { to: mouth, event: { type: 'say' } };

describe('the notes on the settings of a model', () => {
  it.each<[subject: string, code: string, advice: string, settings: object]>([
    ['faults', 'MISSHAPEN', 'is a list; use an object, whose settings are crashes,', { faults: ['drop'] }],
    ['faults.drop', 'UNKNOWN', 'the closest name is "drops"', { faults: { drop: 1 } }],
    ['faults.drops', 'MISSHAPEN', 'is a string; use an integer', { faults: { drops: 'one' } }],
    ['faults.crashes', 'MISSHAPEN', 'is Infinity; use an integer', { faults: { crashes: Infinity } }],
    ['drops', 'UNKNOWN', '"drops" belongs to "faults"', { drops: 1 }],
    ['faults.lossy', 'UNKNOWN', '"lossy" belongs to "network"', { faults: { lossy: true } }],
    ['network', 'MISSHAPEN', 'is a string; use an object', { network: 'fifo' }],
    ['network.order', 'MISSHAPEN', 'the closest name is "fifo"', { network: { order: 'FIFO' } }],
    ['progress', 'UNKNOWN', '"progress" belongs to a simulation', { progress: {} }],
    ['requests[].atMs', 'UNKNOWN', 'belongs to "requests[]" of a simulation', { requests: [{ ...say, atMs: 1 }] }],
    ['requests[].times', 'MISSHAPEN', 'is 2; use one of once, always', { requests: [{ ...say, times: 2 }] }],
    [
      'requests[].event',
      'MISSHAPEN',
      'use an object with a "type"',
      { requests: [say, { ...say, event: { kind: 'say' } }] },
    ],
    ['requests[].event', 'UNUSED', 'closest name is "say"', { requests: [say, { ...say, event: { type: 'says' } }] }],
    ['members[].stabel', 'UNKNOWN', 'the closest name is "stable"', { members: members({ stabel: true }) }],
    ['members[].changesOnRestart', 'UNUSED', 'only a simulation', { members: members({ changesOnRestart: [{}] }) }],
    ['properties[].when', 'UNUSED', 'only the kind "leadsTo"', { properties: [{ ...fine, when: () => true }] }],
    ['crashStop', 'UNUSED', 'set "faults.crashes"', { crashStop: () => ({ type: 'say' }) }],
    ['crashStop', 'UNUSED', 'closest name is "say"', { crashStop: () => ({ type: 'sya' }), faults: { crashes: 1 } }],
  ])('name %s: %s, %s', (subject, code, advice, settings) => {
    const { notes, properties } = checked(settings);
    expect(notes).toEqual([{ code: `SETTING_${code}`, subject, message: expect.stringContaining(advice) }]);
    expect(properties[0]?.verdict).not.toBe('violated');
  });

  it('are absent for correct settings, and for those without a value', () => {
    expect(checked({ faults: { drops: 1, drop: undefined }, network: undefined })).not.toHaveProperty('notes');
  });

  it('are not needed for a setting beside configure, which is refused', () => {
    const model = { name: 'talk', faults: { drops: 1 }, configure: () => talk(1, [fine]) };
    expect(() => defineSpecification({ name: 'talk', roles, models: [model] })).toThrow('has no option "faults"');
  });

  it('explain a sequential object that returns no list', () => {
    const object = { initial: 0, apply: () => ({ state: 1, output: 1 }) } as never;
    const operations = [
      { client: 'c', operation: 1, input: 1, invokedAt: 1, returnedAt: 2, outcome: 'returned' } as const,
    ];
    expect(() => judgeLinearizable(object, operations)).toThrow(/return \[nextState, output\]/);
  });

  it('explain a setting with which the search cannot start', () => {
    expect(() => checked({ symmetry: ['a', 'b'] })).toThrow(
      expect.objectContaining({
        code: 'MODEL_INVALID',
        message: expect.stringContaining('"symmetry" of the model is a list'),
      }),
    );
  });
});
