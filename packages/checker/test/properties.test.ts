/** @module-tag slow */

import { type CheckConfiguration, type NodeView, restrictToRole, send } from '@synod/protocol';
import type { StateProperty } from '@synod/protocol/internal/define';
import { canonical } from '@synod/protocol/internal/values';
import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { check, ModelBrowser } from '../src/index.ts';
import { ear, heard, mouth, property, roles, talk, verdict } from './support.ts';
import { toyProtocol } from './toy-protocol.ts';

type Condition = StateProperty['holds'];
const leadsTo = (when: Condition, holds: Condition): StateProperty => ({
  name: 'it',
  source: '',
  kind: 'leadsTo',
  when,
  holds,
});
const isSent: Condition = (_, { inFlight }) => inFlight.length > 0;
const isQuiet: Condition = (_, { inFlight }) => inFlight.length === 0;
const hears = (words: string) => (nodes: readonly NodeView[]) => heard(nodes) === words;
const actionsOf = ({ trace }: ReturnType<typeof verdict>) => trace?.steps.map(({ action }) => action);
const deaf = { ...roles, hearing: toyProtocol({ name: 'deaf', machine: createMachine({}), messages: {} }) };

describe('leadsTo', () => {
  it.each([
    ['holds if every fair run responds', leadsTo(isSent, isQuiet), {}, 'holds'],
    ['holds if the goal is true at once', leadsTo(hears('1'), hears('1')), {}, 'holds'],
    ['ignores runs without the condition', leadsTo(hears('2'), hears('2,1')), {}, 'holds'],
    ['is not satisfied by an earlier goal', leadsTo(hears('1'), hears('')), {}, 'violated'],
    ['is unknown if the condition is never true', leadsTo(hears('3'), isQuiet), {}, 'unknown'],
    ['is unknown if a run leaves the bounds first', leadsTo(isSent, isQuiet), { maxInFlight: 1 }, 'unknown'],
    [
      'sees one role if restricted to it',
      restrictToRole(
        'hearing',
        leadsTo((nodes, network) => nodes.length === 1 && isSent(nodes, network), isQuiet),
      ),
      {},
      'holds',
    ],
  ])('%s', (_, promised, more, expected) => {
    expect(verdict(talk(2, [promised], more)).verdict).toBe(expected);
  });

  it('still awaits the goal after the condition has passed', () => {
    const found = verdict(talk(1, [leadsTo(isSent, hears('1'))], { faults: { drops: 1 } }));
    expect(actionsOf(found)).toEqual(['request', 'drop']);
    expect(found.trace?.tracks[0]?.changes.flat()).toEqual([0, true, 1, false]);
  });

  it('is violated by a cycle that only sends stale messages', () => {
    const actions = send(() => ({ to: ear, message: { type: 'Word' } }) as never) as never;
    const machine = createMachine({
      initial: 'on',
      states: { on: { after: { 1: { target: 'on', reenter: true, actions } } } },
    });
    const model = talk(
      0,
      [
        leadsTo(
          () => true,
          () => false,
        ),
        property('eventually', 'never', () => false),
      ],
      { stale: () => true, accept: ['MESSAGE_UNKNOWN:Word from saying to hearing'] },
    );
    const { properties } = check(model, { ...deaf, saying: toyProtocol({ name: 'heart', machine, messages: {} }) });
    expect(properties.map(({ verdict }) => verdict)).toEqual(['violated', 'violated', 'holds']);
  });
});

describe('deadlock', () => {
  const endsWithWord = property('deadlock', 'it', hears('1'));

  it.each(['unordered', 'duplicating'] as const)('allows the declared ends on the network %s', (order) => {
    const ends = property('deadlock', 'it', hears(order === 'unordered' ? '1' : '1,1,1'));
    expect(verdict(talk(1, [ends], { network: { order } })).verdict).toBe('holds');
  });

  it.each(['breadth', 'depth', 'walk'] as const)('is found by the search %s', (order) => {
    const found = verdict(talk(1, [endsWithWord], { faults: { drops: 1 } }), { order, maxStates: 1 });
    expect(actionsOf(found)).toEqual(['request', 'drop']);
  });

  it('is not resolved by a fault, and is marked in the graph', () => {
    const model = talk(1, [property('deadlock', 'it', () => false)], { faults: { crashes: 1 } });
    expect(actionsOf(verdict(model))).toEqual(['request', 'deliver']);
    expect(new ModelBrowser(model, roles).graph(99).states.find(({ broken }) => broken.length > 0)?.depth).toBe(2);
  });

  it('is not caused by the bounds', () => {
    expect(verdict(talk(1, [endsWithWord], { within: isQuiet })).verdict).toBe('holds');
  });
});

describe('a property over the network', () => {
  it('tells apart states with the same actors', () => {
    const model = talk(1, [property('always', 'it', (_, { connected }) => connected('a', 'b'))], {
      faults: { partitions: 1 },
    });
    expect(actionsOf(verdict(model))).toEqual(['partition']);
  });

  it('sees stale messages, even if it first reads them late in the search', () => {
    const holds: Condition = ([sender], network) =>
      canonical(sender?.context).includes('"last":2') &&
      network.inFlight.filter(({ from, to }) => from === mouth && to === ear).length === 2;
    const model = talk(2, [property('sometimes', 'both', holds)], { stale: () => true });
    expect(check(model, deaf).properties[0]?.verdict).toBe('holds');
  });
});

describe('lazy loss', () => {
  const lazy = (capacity: number) =>
    ({ network: { order: 'unordered', lossy: true, capacity, lazyLoss: true } }) as const;

  it.each([1, 2, 3])('reaches the same actors in fewer states with a capacity of %i', (capacity) => {
    const explore = (reduction: boolean) => {
      const seen = new Set<string>();
      const collect = property('always', 'it', (nodes) => Boolean(seen.add(canonical(nodes))));
      return {
        seen,
        ...check(talk(4, [collect], { ...lazy(capacity), faults: { crashes: 1 } }), roles, { reduction }),
      };
    };
    const part = explore(true);
    const whole = explore(false);
    expect(part.seen).toEqual(whole.seen);
    expect(part.distinct).toBeLessThan(whole.distinct);
  });

  it('shows the loss in a counterexample', () => {
    const found = verdict(talk(2, [property('sometimes', 'it', hears('2'))], lazy(1)));
    expect(actionsOf(found)).toEqual(['request', 'drop', 'request', 'deliver']);
  });

  it.each(['eventually', 'deadlock'] as const)('does not hide a violation of kind %s', (kind) => {
    expect(verdict(talk(1, [property(kind, 'it', hears('1'))], lazy(1))).verdict).toBe('violated');
  });

  it('does not hide a step that waits for a quiet network', () => {
    const model = talk(2, [property('sometimes', 'it', hears('2'))], {
      ...lazy(1),
      requestMayCome: (_, nodes, network) => isQuiet(nodes, network),
    });
    expect(verdict(model).verdict).toBe('holds');
  });
});

it.each([
  ['has no function "when"', { properties: [{ ...leadsTo(isSent, isQuiet), when: undefined }] }],
  ['"properties[].withinMs" of the model is unknown', { properties: [{ ...leadsTo(isSent, isQuiet), withinMs: 5 }] }],
  ['"properties[].holds" of the model is missing', { properties: [{ name: 'it', kind: 'deadlock' }] }],
  ['"lazyLoss" needs', { network: { order: 'fifo', lossy: true, capacity: 1, lazyLoss: true } }],
  ['cannot be combined with "object"', { ordered: ['number'], object: { initial: 0, apply: () => [0, 0] } }],
])('a model is refused with: %s', (message, more) => {
  expect(() => verdict(talk(1, [], more as Partial<CheckConfiguration>))).toThrow(message);
});
