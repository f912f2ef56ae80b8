import { describe, expect, it } from 'vitest';
import { assign, createMachine, setup } from 'xstate';
import { generateTests, machineAdapter, play } from '../../src/index.ts';
import { onlyMutatesContext } from '../../src/summary/summary.ts';

interface Context {
  ms: number;
  rounds: number;
  log: string[];
}

const LIMIT = 3_000;
const longer = (ms: number, by: number) => ms + by;

/** Mutates its context in actions, as many apps do. */
const rounds = setup({
  types: { context: {} as Context, events: {} as { type: 'PASSED'; ms: number } | { type: 'STOP' } },
  actions: {
    passed: ({ context, event }) => {
      if (event.type === 'PASSED') context.ms = longer(context.ms, event.ms);
    },
    next: (args) => {
      args.context.rounds++;
      args.context.log.push('next');
    },
  },
  guards: { isOver: ({ context }) => context.ms >= LIMIT },
}).createMachine({
  initial: 'running',
  context: { ms: 0, rounds: 0, log: [] },
  on: { PASSED: { actions: 'passed' } },
  states: {
    running: { always: { guard: 'isOver', target: 'over' } },
    over: {
      entry: ['next', ({ context }) => void delete (context as Partial<Context>).ms],
      on: { STOP: { guard: ({ context }) => context.rounds === 1, target: 'stopped' } },
    },
    stopped: {},
  },
});

describe('actions that change the context in place', () => {
  it('are treated as assign() by both the search and the tests', async () => {
    const { tests, coverage, thrown } = generateTests(rounds, { coverage: ['transitions'] });
    expect(thrown).toEqual([]);
    expect(coverage).toEqual([{ kind: 'transitions', covered: 3, total: 3 }]);
    // Run the tests twice on the same machine, to detect mutations of its shared initial context.
    for (const test of [...tests, ...tests]) await play(machineAdapter(rounds), test);
    expect(rounds.config.context).toEqual({ ms: 0, rounds: 0, log: [] });
  });

  it('are distinguished from actions with other side effects', () => {
    const send = (text: string) => fetch(text);
    type Args = { context: { n: number; list: number[] }; self: { send(event: object): void } };
    const judged = [
      ({ context }: Args) => {
        context.n = Math.max(1, context.n);
      },
      ({ context: own }: Args) => void own.list.sort(),
      ({ context }: Args) => context.n + 1,
      ({ context }: Args) => {
        context.n = 2;
        void send('n');
      },
      ({ context, self }: Args) => {
        context.n = 2;
        self.send({ type: 'N' });
      },
      ({ context }: Args) => void setTimeout(() => context.n++, 10),
    ].map((action) => onlyMutatesContext(action as never));
    expect(judged).toEqual([true, true, false, false, false, false]);
  });

  it('do not change the tests of a machine whose actions never mutate the context', () => {
    const machine = createMachine({ context: { n: 0 }, on: { GO: { actions: [assign({ n: 1 }), 'tell'] } } });
    const [test] = generateTests(machine, { coverage: ['transitions'] }).tests;
    expect(test?.steps[0]).toMatchObject({ actions: ['tell'], context: { n: 1 } });
  });
});
