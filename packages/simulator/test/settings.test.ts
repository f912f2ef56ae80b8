import { defineProtocol } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { simulate } from '../src/index.ts';
import { only } from './support.ts';

const idle = defineProtocol({
  name: 'idle',
  messages: {},
  machine: createMachine({ initial: 'off', states: { off: { on: { 'lamp.*': 'on' } }, on: {} } }),
});
const specificationWith = (settings: object) => only({ idle }, [{ address: 'a@n1', role: 'idle' }], settings);
const run = (settings: object) => simulate(specificationWith(settings), { seconds: 1, schedule: [] });
const request = { to: 'a@n1', event: { type: 'lamp.switch' }, atMs: 1 };
const progress = { about: 'nothing', withinMs: 10, holds: () => true };
const majority = { ...progress, isMajority: () => false };
const oracle = { name: 'O', source: 'this test', observe: () => () => true };

describe('the wrong settings of a simulation', () => {
  it.each<[subject: string, advice: string, settings: object]>([
    ['network', '"network" belongs to a model', { network: { order: 'fifo' } }],
    ['faults', 'is an object; use a list', { faults: { crashes: 1 } }],
    ['faults', 'the closest name is "crash"', { faults: ['crashes', 'delay:high'] }],
    ['oracle', 'the closest name is "oracles"', { oracle: [oracle] }],
    ['oracles[].evidance', 'the closest name is "evidence"', { oracles: [{ ...oracle, evidance: () => '' }] }],
    ['whileDeaf', '"whileDeaf" belongs to "progress"', { progress, whileDeaf: true }],
    ['progress.withinMs', 'is missing', { progress: { ...progress, withinMs: undefined } }],
    ['majority.forksAfter', 'which no role declares', { majority: { ...majority, forksAfter: ['Vote'] } }],
    ['requests[].times', 'each request once', { requests: [{ ...request, times: 'always' }] }],
    ['requests[].event', 'has no transition', { requests: [request, { ...request, event: { type: 'lamps' } }] }],
  ])('are refused, such as %s: %s', (subject, advice, settings) => {
    expect(() => run(settings)).toThrow(`"${subject}" of the simulation`);
    expect(() => run(settings)).toThrow(advice);
  });

  it('do not include correct ones', () => {
    expect(run({ requests: [request], progress, majority, oracles: [oracle], faults: ['all'] }).violations).toEqual([]);
  });

  it('include a setting with which the run cannot start', () => {
    expect(() => run({ requests: request })).toThrow('"requests" of the simulation is an object; use a list.');
  });
});
