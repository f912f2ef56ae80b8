import { defineProtocol } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { simulate } from '../src/index.ts';
import { runSeeds } from '../src/internal.ts';
import { only } from './support.ts';

const idle = defineProtocol({
  name: 'idle',
  messages: {},
  machine: createMachine({ initial: 'off', states: { off: { on: { 'lamp.*': 'on' } }, on: {} } }),
});
const specificationWith = (settings: object) => only({ idle }, [{ address: 'a@n1', role: 'idle' }], settings);
const notesOf = (settings: object) => simulate(specificationWith(settings), { seconds: 1, schedule: [] }).notes;
const request = { to: 'a@n1', event: { type: 'lamp.switch' }, atMs: 1 };
const progress = { about: 'nothing', withinMs: 10, holds: () => true };
const majority = { ...progress, isMajority: () => false };
const oracle = { name: 'O', source: 'this test', observe: () => () => true };

describe('the notes on the settings of a simulation', () => {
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
  ])('name %s: %s', (subject, advice, settings) => {
    expect(notesOf(settings)).toMatchObject([{ subject, message: expect.stringContaining(advice) }]);
  });

  it('are absent for correct settings', () => {
    expect(notesOf({ requests: [request], progress, majority, oracles: [oracle], faults: ['all'] })).toBeUndefined();
  });

  it('appear once for many seeds, and fail none with strict', () => {
    const result = runSeeds(specificationWith({ echo: true }), { from: 1, to: 3 }, { seconds: 1, strict: true });
    expect(result).toMatchObject({ failing: [], notes: [{ code: 'SETTING_UNKNOWN', subject: 'echo' }] });
  });

  it('explain a setting with which the run cannot start', () => {
    expect(() => notesOf({ requests: request })).toThrow('"requests" of the simulation is an object; use a list.');
  });
});
