import { isMachine, stateTitle } from '@synod/statechart/internal';
import { asRecord } from '../../values/as-record.ts';
import { structuralKey } from '../../values/identity.ts';
import { entryOf } from '../../values/memoize.ts';
import { treeSizeOf } from '../../values/size.ts';
import type { App } from '../model/app.ts';
import { type AppState, actorsIn } from '../model/state.ts';

const MAX_SAMPLES = 256;
/** A field with fewer values does not explain a large search. */
const MIN_VALUES = 8;
const MAX_NAMED = 3;

/** Finds the context fields that make a search large, from an even sample of its states. */
export class ContextGrowth {
  #samples: AppState[] = [];
  #seen = 0;
  #stride = 1;

  add(state: AppState): void {
    if (this.#seen++ % this.#stride !== 0 || this.#samples.push(state) < MAX_SAMPLES) return;
    this.#samples = this.#samples.filter((_, index) => index % 2 === 0);
    this.#stride *= 2;
  }

  /** The fields that still take new values in the last quarter of the search. The one with the most values is first. */
  fields(app: App): readonly string[] {
    const values = new Map<string, Set<string>>();
    const growing = new Map<string, number>();
    for (const [index, state] of this.#samples.entries())
      for (const [name, value] of decidingFieldsOf(app, state)) {
        const known = entryOf(values, name, () => new Set<string>());
        const isNew = known.size < known.add(structuralKey(value)).size;
        if (isNew && known.size >= MIN_VALUES && index >= 0.75 * this.#samples.length) growing.set(name, known.size);
      }
    return [...growing]
      .sort(([, a], [, b]) => b - a)
      .slice(0, MAX_NAMED)
      .map(([name]) => name);
  }
}

function* decidingFieldsOf({ main, relevance }: App, state: AppState): Generator<readonly [string, unknown]> {
  for (const { ref, snapshot } of actorsIn(state)) {
    const { logic } = ref;
    if (!isMachine(logic)) continue;
    for (const [name, value] of Object.entries(asRecord(relevance.keptPartOf(logic, snapshot.context))))
      yield [logic === main.machine ? name : `${stateTitle(logic.id)}: ${name}`, value];
  }
}

/**
 * Whether a run has added so many values to its contexts that each further step is slow.
 * An undo history that contains the earlier histories doubles with each step.
 */
export function hasOutgrown(start: AppState, state: AppState, most: number): boolean {
  const sizeOf = (each: AppState) =>
    actorsIn(each).reduce((sum, { snapshot }) => sum + treeSizeOf(snapshot.context), 0);
  return sizeOf(state) > sizeOf(start) + most;
}
