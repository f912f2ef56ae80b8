import { stepsTo } from '../explore/search.ts';
import type { Stimulus } from '../steps/test-case.ts';
import type { ChartIndex } from '../targets/chart-index.ts';
import { fieldsOf, isFilled } from '../values/filled.ts';
import { entryOf } from '../values/memoize.ts';
import type { SearchNode } from './run.ts';

/** The limit for one state. A context that is a dictionary always has new fields. */
const MAX_FACTS = 200;

/**
 * Collects the first runs in which each state has each field empty, filled, and changed since the start. An assignment
 * changes something in one of them, and their number grows only with states times fields (Lipovetzky and Geffner,
 * "Width and Serialization of Classical Planning Problems", 2012).
 */
export class VariedContexts {
  /** The runs that the search has yet to continue. */
  readonly waiting: SearchNode[] = [];
  readonly #seen = new Map<string, Set<string>>();

  add(node: SearchNode, index: ChartIndex): void {
    const initial = fieldsOf(node.origin.taken.world.context);
    const facts = Object.entries(fieldsOf(node.world.context)).map(
      ([field, value]) => `${field} ${isFilled(value)} ${value === initial[field]}`,
    );
    let isNew = false;
    for (const state of index.active(node.world.value)) {
      const seen = entryOf(this.#seen, state, () => new Set());
      for (const fact of facts) if (seen.size < MAX_FACTS && seen.size < seen.add(fact).size) isNew = true;
    }
    if (isNew) this.waiting.push(node);
  }
}

/** Returns the steps with which other runs have prepared and passed a guard in the state value of `node`. */
export function waysThroughGuards(node: SearchNode, runs: Iterable<SearchNode>): readonly (readonly Stimulus[])[] {
  const value = JSON.stringify(node.world.value);
  const isHere = (other: Pick<SearchNode, 'world'> | undefined) => JSON.stringify(other?.world.value) === value;
  return [...runs]
    .filter(({ step, parent }) => step?.taken.guards.length && isHere(parent))
    .map((run) => {
      const steps = stepsTo(run);
      const arrival = [run.origin, ...steps].findIndex(({ taken }) => isHere(taken));
      return steps.slice(arrival).map(({ stimulus }) => stimulus);
    });
}
