import { expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { compile } from '../src/index.ts';
import { shareSteps } from '../src/internal.ts';

it('computes the step for a frozen event once for each state, and other steps each time', () => {
  let calls = 0;
  const add = assign(({ context, event }) => {
    calls++;
    return { count: (context.count + event.by) % 3 };
  });
  const engine = compile(createMachine({ context: { count: 0 }, on: { ADD: { actions: add } } }));
  const step = shareSteps(engine);
  const constant = Object.freeze({ type: 'ADD', by: 1 });
  const changing = { type: 'ADD', by: 0 };
  const first = step(engine.initial(undefined).snapshot, changing).snapshot;
  let snapshot = first;
  for (let count = 1; count <= 9; count++) {
    snapshot = step(snapshot, constant).snapshot;
    expect(snapshot.context.count).toBe(count % 3);
  }
  expect(calls).toBe(4);
  expect(step(first, changing).snapshot).toBe(first);
  changing.by = 2;
  expect(step(first, changing).snapshot.context.count).toBe(2);
});

it('does not share snapshots that differ only in their history', () => {
  const engine = compile(
    createMachine({
      initial: 'on',
      states: {
        on: {
          initial: 'a',
          on: { SWITCH: 'off' },
          states: { a: { on: { GO: 'b' } }, b: {}, last: { type: 'history' } },
        },
        off: { on: { SWITCH: 'on.last' } },
      },
    }),
  );
  const step = shareSteps(engine);
  let { snapshot } = engine.initial();
  for (const type of ['SWITCH', 'SWITCH', 'GO', 'SWITCH', 'SWITCH']) ({ snapshot } = step(snapshot, { type }));
  expect(snapshot.value).toEqual({ on: 'b' });
});
