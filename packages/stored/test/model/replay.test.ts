/** @module-tag slow */

import { expect, it, onTestFinished, vi } from 'vitest';
import { afterMove, canMove, MOVES, type Move } from './moves.ts';
import { RealWorld, viewOfModel } from './real-world.ts';
import { rules } from './rules.ts';
import { initialWorld, type Scenario, scenarios, type World } from './world.ts';

interface State {
  readonly world: World;
  /** The last edge of a shortest path to the state. */
  readonly reachedBy: Edge | undefined;
  /** The edges that no run has taken yet. */
  readonly untaken: Edge[];
}

interface Edge {
  readonly from: State;
  readonly move: Move;
  to: State;
}

function statesOf(scenario: Scenario): State[] {
  const start: State = { world: initialWorld(scenario), reachedBy: undefined, untaken: [] };
  const states = new Map([[JSON.stringify(start.world), start]]);
  for (const from of states.values())
    for (const move of MOVES.filter((each) => canMove(from.world, each))) {
      const world = afterMove({ scenario, rules }, from.world, move);
      const key = JSON.stringify(world);
      const edge: Edge = { from, move, to: from };
      edge.to = states.get(key) ?? { world, reachedBy: edge, untaken: [] };
      states.set(key, edge.to);
      from.untaken.push(edge);
    }
  return [...states.values()];
}

const pathTo = ({ reachedBy }: State): Edge[] => (reachedBy ? [...pathTo(reachedBy.from), reachedBy] : []);

/** Yields runs from the initial state that together take each edge. */
function* runsThrough(states: readonly State[]): Generator<Edge[]> {
  for (const state of states)
    while (state.untaken.length > 0) {
      const run = pathTo(state);
      for (let edge = state.untaken.pop(); edge; edge = edge.to.untaken.pop()) run.push(edge);
      yield run;
    }
}

it.each(scenarios)(
  'storedMachine makes each move of each state of the scenario $name as the model does',
  async (scenario) => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    const states = statesOf(scenario);
    expect(states.length).toBe(scenario.states);
    const real = new RealWorld(scenario);
    onTestFinished(() => real.close());
    for (const run of runsThrough(states)) {
      real.reset();
      for (const [index, { from, move, to }] of run.entries()) {
        await real.make(move, from.world);
        const expected = viewOfModel(to.world);
        // Comparing the texts first is much faster.
        if (JSON.stringify(real.view) === JSON.stringify(expected)) continue;
        const moves = run.slice(0, index + 1).map((edge) => edge.move.name);
        expect(real.view, `after ${moves.join(', ')}`).toEqual(expected);
      }
    }
  },
);
