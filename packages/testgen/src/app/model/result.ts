import type { MachineViolation, PropertyExplanation } from '../../properties/property.ts';
import type { AppStep } from '../../steps/app-step.ts';

/** A run of an app as data. */
export interface AppRun {
  /** The name of the property that the run violated, or that of its warning, defect or doubt. */
  readonly property: string;
  readonly input?: unknown;
  readonly steps: readonly AppStep[];
}

/** A violation with its run, which XState has repeated. */
export interface AppFailure extends MachineViolation, PropertyExplanation, AppRun {
  /** The name for `accept` of the cases. */
  readonly name: string;
  /** The start and each step in words, followed by its consequences. */
  readonly story: readonly (readonly string[])[];
  /** Where the run leaves the nearest passing one, if one was found. */
  readonly deciding?: {
    /** The number of the step, from 1. */
    readonly step: number;
    /** The first steps of the passing run from there on, in words. Empty if it ends there. */
    readonly instead: readonly string[];
  };
  /** The seed of the random run. */
  readonly seed?: number;
}

/** Something that a verdict rests on. If it is wrong, the check can miss a violation. */
export interface AppAssumption {
  readonly kind: 'events' | 'values' | 'code' | 'outer' | 'bounds';
  /** A sentence, or the title of `places` if there are any. */
  readonly text: string;
  /** Only the command finds files and lines. */
  readonly places: readonly { readonly name: string; readonly file?: string; readonly line?: number }[];
}

/** A finding besides the violations that XState has repeated. Its run is empty if the code alone shows it. */
export interface AppFinding extends Pick<AppFailure, 'name' | 'message' | 'input' | 'steps' | 'story'> {
  /** `violated` for a certain defect, and `unknown` for a rule that breaks only on a guess. */
  readonly grade: 'violated' | 'unknown' | 'warning';
  readonly kind:
    | 'error'
    | 'overridden'
    | 'history'
    | 'missing'
    | 'returned'
    | 'guess'
    | 'stuck'
    | 'effect'
    | 'dropped'
    | 'stale'
    | 'in-place'
    | 'unhandled'
    | 'unmatched';
  /** For a guess, the key of the cases that would settle it, such as `events["ADD"]`. */
  readonly cases?: string;
  /** For a guess, the events that the chart waits for, and that the run lacks. */
  readonly firstEvents?: readonly string[];
  /** The name of the property that the run breaks, if any. */
  readonly property?: string;
  /** Findings that share this text are reported as one. */
  readonly cause?: string;
}

/** The verdict of the check of an app, with its failing runs and its coverage. */
export interface AppResult {
  /**
   * `holds` applies under `assumptions`, and with `seeds` only to the runs taken.
   * `passed` means that no complete search was possible and the runs taken have no violation, or that only accepted
   * findings break a rule.
   */
  readonly verdict: 'holds' | 'passed' | 'violated' | 'unknown';
  readonly failures: readonly AppFailure[];
  /** Certain defects, such as a transition that another always overrides. Each makes the verdict `violated`. */
  readonly defects: readonly AppFinding[];
  /** Runs that break a rule only on a guess. Each makes that rule `unknown`. */
  readonly doubts: readonly AppFinding[];
  /** Findings that are often intended. Each fails the option `strict`. */
  readonly warnings: readonly AppFinding[];
  /** The names of all findings above, for `accept` of the cases. A finding in several places has one for each. */
  readonly findingNames: readonly string[];
  /** The names of the findings that the cases accept. */
  readonly accepted: readonly string[];
  readonly properties: readonly {
    readonly name: string;
    readonly verdict: AppResult['verdict'];
    /** Set if the property is not violated, but a run with a guess or an accepted finding breaks it. */
    readonly brokenBy?: 'guess' | 'accepted';
    /** What was not looked at for this property, in words. */
    readonly caveat?: string;
  }[];
  readonly states: number;
  readonly steps: number;
  /** The number of random runs, with `seeds` or without a complete search. */
  readonly runs?: number;
  /** For a search that was cut off: it took all runs of up to this many steps. */
  readonly depth?: number;
  readonly assumptions: readonly AppAssumption[];
  /** The assumptions as sentences, and remarks on the search. */
  readonly bounds: readonly string[];
  /** The parts that the search left out, with advice. Any entry prevents the verdicts `holds` and `passed`. */
  readonly gaps: readonly string[];
  /** The entries of `gaps` that `assume` of the cases can accept, with their names. Only set if there are any. */
  readonly namedGaps?: readonly { readonly name: string; readonly text: string }[];
  /** The ids of the outermost states that no run entered. */
  readonly unreached: readonly string[];
  /** The same states with titles that name their machines. Only set if one is in a child machine without an id. */
  readonly unreachedTitles?: readonly { readonly id: string; readonly title: string }[];
  /** The transitions of entered states that no run took, in words. */
  readonly untaken: readonly string[];
  /** How many states and transitions the charts have, and how many of them the runs reached. */
  readonly reached: Readonly<Record<'states' | 'transitions', { readonly reached: number; readonly total: number }>>;
}
