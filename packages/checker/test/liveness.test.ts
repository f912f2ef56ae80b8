import type { CheckConfiguration, NodeView } from '@synod/protocol';
import type { Roles } from '@synod/protocol/internal/verify';
import { describe, expect, it } from 'vitest';
import { setup } from 'xstate';
import { check } from '../src/index.ts';
import { property } from './support.ts';
import { toyProtocol } from './toy-protocol.ts';

const delays = { delays: { while: 10 } };

/** A machine that cycles forever. */
const wheel = setup(delays).createMachine({
  id: 'wheel',
  initial: 'up',
  states: { up: { after: { while: 'down' } }, down: { after: { while: 'up' } } },
});

/** A machine that a failure detector notifies when the candle's node is down. */
const watcher = setup({}).createMachine({
  id: 'watcher',
  initial: 'trusting',
  states: { trusting: { on: { down: 'suspecting' } }, suspecting: {} },
});

/** A machine that terminates. */
const candle = setup(delays).createMachine({
  id: 'candle',
  initial: 'burning',
  states: { burning: { after: { while: 'out' } }, out: {} },
});

const roles: Roles = {
  wheel: toyProtocol({ name: 'wheel', machine: wheel, messages: {} }),
  candle: toyProtocol({ name: 'candle', machine: candle, messages: {} }),
  watcher: toyProtocol({ name: 'watcher', machine: watcher, messages: {} }),
};

const value = (nodes: readonly NodeView[], role: string) => nodes.find((node) => node.role === role)?.value;

const model = (
  eventually: (nodes: readonly NodeView[]) => boolean,
  more: Partial<CheckConfiguration> = {},
): CheckConfiguration => ({
  members: [
    { address: 'wheel@a', role: 'wheel' },
    { address: 'candle@b', role: 'candle' },
  ],
  properties: [property('eventually', 'at last', eventually)],
  ...more,
});

const verdictOf = (configuration: CheckConfiguration) => check(configuration, roles).properties[0];

describe('eventually, under weak fairness', () => {
  it('a cycle that starves an enabled action is not a counterexample', () => {
    expect(verdictOf(model((nodes) => value(nodes, 'candle') === 'out'))?.verdict).toBe('holds');
  });

  it('a fair cycle is a counterexample, shown as a lasso', () => {
    const result = verdictOf(
      model((nodes) => value(nodes, 'candle') === 'out' && value(nodes, 'wheel') === 'elsewhere'),
    );
    expect(result?.verdict).toBe('violated');
    const { steps = [], cycleFrom = 0 } = result?.trace ?? {};
    const around = steps.slice(cycleFrom).map(({ node }) => node);
    expect(around.length).toBeGreaterThan(1);
    expect(new Set(around)).toEqual(new Set(['a']));
    expect(steps.slice(0, cycleFrom).filter(({ node }) => node === 'b')).toHaveLength(1);
  });

  it('a run that ends without the property is a counterexample with no cycle', () => {
    const alone = { members: [{ address: 'candle@b' as const, role: 'candle' }] };
    const result = verdictOf(model(() => false, alone));
    expect([result?.verdict, result?.trace?.steps.length, result?.trace?.cycleFrom]).toEqual(['violated', 1, 1]);
  });

  it('a property passes if it becomes true once, even if it does not stay true', () => {
    expect(verdictOf(model((nodes) => value(nodes, 'wheel') === 'down'))?.verdict).toBe('holds');
  });

  it('a property that only a crash can satisfy is violated, because fairness does not force faults', () => {
    const down = model((nodes) => nodes.some(({ up }) => !up), { faults: { crashes: 1 } });
    expect(verdictOf(down)?.verdict).toBe('violated');
  });

  it('the verdict is unknown if a path leaves the bounds before the property holds', () => {
    const within = (nodes: readonly NodeView[]) => value(nodes, 'candle') !== 'out';
    expect(verdictOf(model((nodes) => value(nodes, 'wheel') === 'elsewhere', { within }))?.verdict).toBe('unknown');
  });

  it('an assumption of synchrony keeps a timer from firing', () => {
    const only = model((nodes) => value(nodes, 'candle') === 'out', {
      timerMayFire: ({ actor }) => actor === 'wheel@a',
    });
    expect(verdictOf(only)?.verdict).toBe('violated');
  });

  it('requestMayCome can model a perfect failure detector', () => {
    const isDown = (nodes: readonly NodeView[]) => nodes.some(({ role, up }) => role === 'candle' && !up);
    const suspects = (nodes: readonly NodeView[]) => value(nodes, 'watcher') === 'suspecting';
    const detector = {
      members: [
        { address: 'watcher@a', role: 'watcher', stable: true },
        { address: 'candle@b', role: 'candle' },
      ],
      requests: [{ to: 'watcher@a', event: { type: 'down' } }],
      faults: { crashes: 1, restarts: false },
      properties: [
        property('always', 'accurate', (nodes) => !suspects(nodes) || isDown(nodes)),
        property('eventually', 'complete', (nodes) => suspects(nodes) || value(nodes, 'candle') === 'out'),
      ],
    } as const;
    const verdicts = (configuration: CheckConfiguration) =>
      check(configuration, roles).properties.map(({ verdict }) => verdict);
    expect(verdicts(detector)[0]).toBe('violated');
    expect(verdicts({ ...detector, requestMayCome: (_, nodes) => isDown(nodes) }).slice(0, 2)).toEqual([
      'holds',
      'holds',
    ]);
  });
});
