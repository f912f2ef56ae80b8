import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, assertEvent, assign, createMachine, fromCallback, sendTo, setup } from 'xstate';
import { createPayloads } from '../../src/payloads/create.ts';
import { worldOf } from './support.ts';

const eventsOf = (machine: AnyStateMachine, descriptor: string): readonly unknown[] =>
  createPayloads(machine).events(descriptor, worldOf({ last: '' }), 20);

describe('a wildcard expands to', () => {
  it('the event types that its actions test for, each with its own payload', () => {
    const machine = createMachine({
      context: { last: '' },
      on: {
        '*': {
          // biome-ignore lint/suspicious/noExplicitAny: events as people write them without types
          actions: assign(({ event }: any) => {
            if (event.type === 'key.down') return { last: event.letter.toUpperCase() };
            if (['pasted', 'dropped'].includes(event.type)) return { last: event.text.trim() };
            return {};
          }),
        },
      },
    });
    const events = eventsOf(machine, '*');
    expect(events).toContainEqual({ type: 'key.down', letter: expect.any(String) });
    expect(events).toContainEqual({ type: 'pasted', text: expect.any(String) });
    expect(events).toContainEqual({ type: 'dropped', text: expect.any(String) });
    expect(events).toContainEqual(expect.objectContaining({ type: 'anything' }));
  });

  it('only the declared events, unless a wildcard is declared', () => {
    const machine = createMachine({ on: { 'pick.*': {}, 'drop.*': {} } });
    const typesFor = (descriptor: string, ...declared: string[]) => {
      const events = new Map(declared.map((type) => [type, { kind: 'object' as const, fields: new Map() }]));
      const payloads = createPayloads(machine, { types: { events, actors: new Map(), notes: [] } });
      return payloads.events(descriptor, worldOf({}), 20).map(({ type }) => type);
    };
    expect(typesFor('pick.*', 'pick.root', 'other')).toEqual(['pick.root']);
    expect(typesFor('drop.*', 'pick.root')).toEqual([]);
    expect(typesFor('pick.*', 'pick.root', 'pick.*')).toEqual(['pick.root', 'pick.anything']);
  });

  it('the types that assertEvent names', () => {
    const machine = createMachine({
      context: { last: '' },
      on: {
        'mouse.*': {
          actions: assign({
            last: ({ event }) => {
              assertEvent(event, ['mouse.up', 'mouse.down'] as never);
              return event.type;
            },
          }),
        },
      },
    });
    expect(eventsOf(machine, 'mouse.*')).toEqual(
      expect.arrayContaining([{ type: 'mouse.up' }, { type: 'mouse.down' }]),
    );
  });

  it('the event types of a child that it forwards to', () => {
    const child = createMachine({
      context: { volume: 0 },
      on: { TUNE: { guard: ({ event }) => event.station > 88, actions: () => {} }, MUTE: { actions: () => {} } },
    });
    const machine = setup({
      actors: {
        radio: child,
        lamp: fromCallback(({ receive }) => receive((event) => void (event.type === 'DIM'))),
      },
    }).createMachine({
      invoke: [
        { src: 'radio', id: 'radio' },
        { src: 'lamp', id: 'lamp' },
      ],
      on: { '*': { actions: sendTo('radio', ({ event }) => event) } },
    });
    const events = eventsOf(machine, '*');
    expect(events).toContainEqual({ type: 'TUNE', station: 89 });
    expect(events).toContainEqual({ type: 'MUTE' });
    expect(events).toContainEqual({ type: 'DIM' });
  });
});
