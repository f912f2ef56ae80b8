import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, assign, createMachine, raise } from 'xstate';
import { generateTests, machineAdapter, play } from '../../src/index.ts';
import { anything, instance } from '../../src/values/instance.ts';

const reasonsOf = (machine: AnyStateMachine): readonly string[] =>
  generateTests(machine, { coverage: ['transitions'], bounds: { patience: 300 } }).unreached.map(
    ({ reason }) => reason,
  );

describe('the reasons for uncovered targets', () => {
  it('blame a false guard or an earlier candidate for the untaken `always` transitions of an initial state', () => {
    const always = [{ guard: () => false, target: 'b' }, { guard: () => true, target: 'b' }, { target: 'b' }];
    expect(reasonsOf(createMachine({ initial: 'a', states: { a: { always }, b: {} } }))).toEqual([
      expect.stringContaining('was false the one time'),
      expect.stringContaining('an earlier candidate came first each time'),
    ]);
  });

  it('treat a state as reached even if a raised event leaves it at once', () => {
    const states = { a: { on: { GO: 'b', OTHER: 'b' } }, b: {} };
    expect(reasonsOf(createMachine({ entry: raise({ type: 'GO' }), initial: 'a', states }))).toEqual([
      expect.stringContaining('it was not taken'),
    ]);
  });

  it('do not cite an error that another state threw on the same event', () => {
    const states = {
      a: { on: { GO: { guard: () => BigInt('x') > 0 }, ON: 'b' } },
      b: { on: { GO: [{ guard: () => true }, { guard: () => true }] } },
    };
    expect(reasonsOf(createMachine({ initial: 'a', states }))[1]).toMatch(/never asked, as .* was never false/);
  });

  it('name an output that throws', () => {
    const states = { a: { invoke: { src: 'job', onDone: 'b' } }, b: { type: 'final' as const } };
    const machine = createMachine({ initial: 'a', states, output: () => BigInt('x') });
    expect(reasonsOf(machine)).toEqual([expect.stringContaining('threw: Cannot convert x')]);
  });

  it('explain that a child never receives an event, finishes or fails', () => {
    const src = createMachine({ on: { SAVE: { guard: () => true } } });
    expect(reasonsOf(createMachine({ invoke: { id: 'form', src, onDone: {}, onError: {} } }))).toEqual([
      expect.stringContaining('form has no final state'),
      expect.stringContaining('form is a machine, which fails only by throwing'),
      expect.stringContaining('SAVE never came to form'),
    ]);
  });
});

describe('the search', () => {
  it('satisfies a guard that needs six context fields, each set by a different event', () => {
    const names = [...'abcdef'];
    const machine = createMachine({
      context: Object.fromEntries(names.map((name) => [name, null])),
      on: {
        ...Object.fromEntries(
          names.map((name) => [name, { actions: assign({ [name]: ({ event }) => [String(event.to)] }) }]),
        ),
        SEND: { guard: ({ context }) => Object.values(context).every(Boolean) },
      },
    });
    expect(reasonsOf(machine)).toEqual([]);
  });

  it('gives a copy of the context to an assign() that changes it in place', async () => {
    const machine = createMachine({
      context: { tags: new Set<string>(), rows: [{ seen: false }] },
      on: {
        TAG: { actions: assign({ tags: ({ context }) => context.tags.add('new') }) },
        SEE: {
          actions: assign(({ context }) => {
            for (const row of context.rows) row.seen = true;
            return context;
          }),
        },
        SEND: { guard: ({ context }) => context.tags.size > 0 },
      },
    });
    const { tests, thrown, unreached } = generateTests(machine);
    expect(thrown).toEqual([]);
    // SEND has no effect, and neither collection ever has a second item.
    expect(new Set(unreached.map(({ target }) => target.kind))).toEqual(new Set(['conditions', 'items']));
    for (const test of tests) await play(machineAdapter(machine), test);
  });
});

describe('generated tests pass on a machine whose context holds', () => {
  class Ranking {
    readonly compare = (a: number, b: number) => a - b;
  }

  it.each([
    ['its own id', createMachine({ context: ({ self }) => ({ id: self.id }), on: { GO: {} } })],
    ['an instance with a function', createMachine({ context: () => ({ best: new Ranking() }), on: { GO: {} } })],
  ])('%s', async (_, machine) => {
    for (const test of generateTests(machine).tests) await play(machineAdapter(machine), test);
  });

  it('a class instance with a function field, expected as the matcher `anything`', () =>
    play(machineAdapter(createMachine({ context: { best: new Ranking() } })), {
      start: { context: { best: instance('Ranking', { compare: anything }) } },
      steps: [],
    }));
});
