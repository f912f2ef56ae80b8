import { type Address, type CheckConfiguration, inRole, type NodeView, type SendEvent, send } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { assign, setup } from 'xstate';
import { check } from '../src/index.ts';
import { property } from './support.ts';
import { toyProtocol } from './toy-protocol.ts';

interface Context {
  readonly peers: readonly Address[];
  readonly log: readonly { readonly type: string; readonly from: Address }[];
}

/** Greets its peers on request, and logs each greeting and each report of a crash. */
const machine = setup({
  types: {
    context: {} as Context,
    input: {} as Pick<Context, 'peers'>,
    events: {} as { readonly type: 'greet' | 'Hello' | 'down'; readonly from: Address },
    emitted: {} as SendEvent<{ readonly type: 'Hello' }>,
  },
  actions: {
    greet: send(({ context }) => ({ to: context.peers, message: { type: 'Hello' } })),
    log: assign(({ context, event: { type, from } }) => ({ log: [...context.log, { type, from }] })),
  },
}).createMachine({
  context: ({ input: { peers } }) => ({ peers, log: [] }),
  on: { greet: { actions: 'greet' }, Hello: { actions: 'log' }, down: { actions: 'log' } },
});

const roles = { peer: toyProtocol({ name: 'peer', machine, messages: {} }) };

function model(nodes: readonly string[], more: Partial<CheckConfiguration>): CheckConfiguration {
  const all = nodes.map((node): Address => `peer@${node}`);
  return {
    members: all.map((address) => ({ address, role: 'peer', input: { peers: all.filter((to) => to !== address) } })),
    requests: all.map((to) => ({ to, event: { type: 'greet' } })),
    faults: { crashes: 1 },
    crashStop: (from) => ({ type: 'down', from }),
    properties: [],
    ...more,
  };
}

const logsOf = (nodes: readonly NodeView[]) =>
  inRole<Context>(nodes, 'peer').map(({ context }) => context.log.map(({ type }) => type).join());

/** The logs that a member has in any run. */
function allLogs(more: Partial<CheckConfiguration>): string[] {
  const logs = new Set<string>();
  const note = (nodes: readonly NodeView[]) => logsOf(nodes).every((log) => logs.add(log));
  check(model(['a', 'b'], { ...more, properties: [property('always', 'notes the logs', note)] }), roles);
  return [...logs].sort();
}

describe('a model with crashStop', () => {
  it.each<[string, Partial<CheckConfiguration>]>([
    ['unordered', {}],
    ['fifo', { network: { order: 'fifo' } }],
    ['lossy', { network: { order: 'unordered', lossy: true, capacity: 1, lazyLoss: true } }],
    ['partitioned', { faults: { crashes: 1, partitions: 1 } }],
    ['restricted in its requests', { requestMayCome: ({ event }) => event.type === 'greet' }],
  ])('reports a crash once, after the last message: %s', (_, more) => {
    expect(allLogs(more)).toEqual(['', 'Hello', 'Hello,down', 'down']);
  });

  it('reports a crash after the duplicates of the last message', () => {
    const logs = allLogs({ faults: { crashes: 1, duplicates: 1 } });
    expect(logs).toEqual(['', 'Hello', 'Hello,Hello', 'Hello,Hello,down', 'Hello,down', 'down']);
  });

  it('tells each other member of a crash, and reports only a node that stays down', () => {
    const reported = (nodes: readonly NodeView[]) =>
      inRole<Context>(nodes, 'peer').flatMap(({ context }) => context.log.filter(({ type }) => type === 'down'));
    const properties = [
      property('always', 'accurate', (nodes) =>
        reported(nodes).every(({ from }) => nodes.some(({ actor, up }) => actor === from && !up)),
      ),
      {
        ...property('eventually', 'complete', (nodes) => reported(nodes).length === 2),
        kind: 'leadsTo',
        when: (nodes: readonly NodeView[]) => nodes.some(({ up }) => !up),
      },
    ] as CheckConfiguration['properties'];
    const result = check(model(['a', 'b', 'c'], { properties }), roles);
    expect(result.properties.map(({ verdict }) => verdict)).toEqual(['holds', 'holds', 'holds']);
  });

  it('has the same verdict with symmetry, in fewer states', () => {
    const configuration = model(['a', 'b', 'c'], {
      faults: { crashes: 2 },
      symmetry: { nodes: ['a', 'b', 'c'], sets: ['peers'] },
      properties: [property('always', 'P', (nodes) => !logsOf(nodes).includes('Hello,down,down'))],
    });
    const part = check(configuration, roles);
    const whole = check(configuration, roles, { symmetry: false });
    expect(part.warnings).toBeUndefined();
    expect(part.distinct).toBeLessThan(whole.distinct / 5);
    expect(part.properties[0]?.verdict).toBe('violated');
    expect(part.properties[0]?.trace?.steps).toHaveLength(whole.properties[0]?.trace?.steps.length as number);
  });

  it.each<[string, Partial<CheckConfiguration>]>([
    ['"duplicating" network', { network: { order: 'duplicating' } }],
    ['"faults.restarts"', { faults: { crashes: 1, restarts: true } }],
  ])('is refused beside %s', (setting, more) => {
    const both = model(['a', 'b'], { ...more, within: (nodes) => logsOf(nodes).every((log) => log.length < 12) });
    expect(() => check(both, roles)).toThrow(setting);
  });
});
