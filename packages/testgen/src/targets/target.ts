import type { TransitionRef } from '@synod/statechart/internal';
import type { ActorPath } from '../steps/test-case.ts';

/** The kinds of coverage that find mistakes in a separate implementation of the machine. */
export const CONFORMANCE_KINDS = ['refusals', 'boundaries', 'history'] as const;

export type ConformanceKind = (typeof CONFORMANCE_KINDS)[number];

/** The kinds of coverage whose runs are found by changing those of the chart's targets. */
export const DETAIL_KINDS = ['conditions', 'items', 'cases', 'inherited'] as const;

export type DetailKind = (typeof DETAIL_KINDS)[number];

/** The kinds of coverage, in report order. */
export const COVERAGE_KINDS = [
  'states',
  'transitions',
  'pairs',
  'effects',
  'guards',
  'regions',
  'delays',
  'sometimes',
  ...CONFORMANCE_KINDS,
  ...DETAIL_KINDS,
] as const;

/**
 * - `states`, `transitions`: each is entered or taken
 * - `pairs`: each pair of consecutive transitions; includes `transitions` and `effects`
 * - `effects`: each effect of a step that the search observes
 * - `guards`: each guard and each of its conditions, both true and false; includes `refusals` if events have callers
 * - `regions`: each combination of the states of parallel regions
 * - `delays`: each delayed transition, on time and not earlier
 * - `sometimes`: each condition that a protocol declares reachable
 * - `refusals`: each event in each state that does not handle it, or where a guard refuses it
 * - `boundaries`: both sides of each comparison in a guard, and each given case
 * - `history`: steps after different earlier transitions, and repeated cycles
 * - `conditions`: each test of an `if` or `?:`, and each part of an `&&`, `||`, `and` or `or`, both true and false
 *   where it alone decides; each fallback where it has content
 * - `items`: each change of an item in a collection, beside an item that must stay
 * - `cases`: each given case, if possible where the machine accepts it
 * - `inherited`: each event that a state leaves to an ancestor, in that state
 */
export type CoverageKind = (typeof COVERAGE_KINDS)[number];

/** The default of Synod 0.4 and earlier. */
export const CHART_COVERAGE = ['states', 'transitions', 'guards', 'regions', 'delays', 'sometimes'] as const;

export const DEFAULT_COVERAGE: readonly CoverageKind[] = COVERAGE_KINDS.filter((kind) =>
  [...CHART_COVERAGE, 'effects', ...DETAIL_KINDS].includes(kind),
);

/** The default for tests that drive a separate system through an adapter. */
export const ADAPTER_COVERAGE: readonly CoverageKind[] = [...CHART_COVERAGE, ...CONFORMANCE_KINDS];

interface Common {
  /** A unique id, stable as long as the names in the chart do not change. */
  readonly id: string;
  /** A readable title, such as `follower → candidate on electionTimeout`. */
  readonly title: string;
  /** The path of the target's machine; empty for the machine under test. */
  readonly actor: ActorPath;
}

/** A state, transition or other item that the tests should cover. */
export type CoverageTarget =
  | (Common & { readonly kind: 'states'; readonly state: string })
  | (Common & { readonly kind: 'transitions' | 'delays'; readonly transition: TransitionRef })
  | (Common & { readonly kind: 'pairs'; readonly first: TransitionRef; readonly second: TransitionRef })
  | (Common & { readonly kind: 'effects'; readonly transition: TransitionRef; readonly effect: string })
  | (Common & {
      readonly kind: 'guards';
      readonly transition: TransitionRef;
      readonly condition: string;
      readonly outcome: boolean;
    })
  | (Common & { readonly kind: 'regions'; readonly states: readonly string[] })
  | (Common & { readonly kind: ConformanceKind | DetailKind })
  | (Common & { readonly kind: 'sometimes'; readonly name: string });

/** The total and covered number of targets for one kind of coverage. */
export interface CoverageCount {
  readonly kind: CoverageKind;
  readonly covered: number;
  readonly total: number;
}
