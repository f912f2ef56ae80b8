import { chartOf, defineProtocol } from '@synod/protocol';
import { expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { ProtocolChart } from '../src/replay/allowed.ts';

const door = (on: Record<string, string | { target: string; meta: object }>) =>
  createMachine({ id: 'door', initial: 'shut', states: { shut: { on }, open: { on: { SHUT: 'shut' } } } });

it.each<[change: string, fits: boolean, on: Record<string, string>]>([
  ['handles a new event', true, { OPEN: 'open', FORCE: 'open' }],
  ['handles a known event in another state', false, { OPEN: 'open', SHUT: 'open' }],
  ['has another target', false, { OPEN: 'shut' }],
  ['lacks an event', false, {}],
])('a machine that %s fits the recorded chart: %s', (_, fits, on) => {
  const chart = new ProtocolChart(defineProtocol({ name: 'door', machine: door(on), messages: {} }));
  expect(chart.is(chartOf(door({ OPEN: 'open' })))).toBe(fits);
});

it('a chart with the labels of the inspector fits its machine', () => {
  const machine = door({ OPEN: 'open' });
  const { id, root } = chartOf(machine);
  const states = root.states.map((state) => ({
    ...state,
    entryLabels: ['sets a'],
    exitLabels: ['sets b'],
    transitions: state.transitions.map((transition) => ({ ...transition, actionLabels: ['sets c'] })),
  }));
  const chart = new ProtocolChart(defineProtocol({ name: 'door', machine, messages: {} }));
  expect(chart.is({ id, root: { ...root, states } })).toBe(true);
});

it('a chart that was recorded before a transition was marked as usual fits its machine', () => {
  const machine = door({ OPEN: { target: 'open', meta: { usual: true } } });
  const chart = new ProtocolChart(defineProtocol({ name: 'door', machine, messages: {} }));
  expect(chart.is(chartOf(door({ OPEN: 'open' })))).toBe(true);
});
