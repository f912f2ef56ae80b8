import { SynodError } from '@synod/protocol';

/** Limits of the search. */
export interface SearchBounds {
  /** Maximum distinct states, including context, children and timers. Default 20,000. */
  readonly worlds: number;
  /** Maximum steps per run. Default 100. */
  readonly depth: number;
  /** Maximum values per event or actor result in one state. Explicit cases are always all tried. Default 8. */
  readonly values: number;
  /** The search gives up after this many states without new coverage. Default 2,000. */
  readonly patience: number;
  /** The search stops after this much work. One unit is about one step of a small machine. Default: no limit. */
  readonly work?: number;
  /** The search stops after this many seconds, so its result depends on the computer. Default: no limit. */
  readonly seconds?: number;
}

export const DEFAULT_BOUNDS: SearchBounds = { worlds: 20_000, depth: 100, values: 8, patience: 2_000 };

/** The limit on work that commands give each phase of a search. */
export const DEFAULT_SEARCH_WORK = 1_000_000;

/**
 * Validates bounds and fills in the defaults.
 * @throws SynodError `BOUNDS_INVALID`.
 */
export function resolveSearchBounds(bounds: Partial<SearchBounds> = {}): SearchBounds {
  const all = { ...DEFAULT_BOUNDS, ...bounds };
  for (const [name, value] of Object.entries(all)) {
    if (Number.isInteger(value) && value > 0) continue;
    throw new SynodError('BOUNDS_INVALID', `Invalid bound "${name}" ${value}; use an integer greater than 0.`);
  }
  return all;
}
