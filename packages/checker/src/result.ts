import type { ProtocolWarning } from '@synod/protocol/internal/verify';
import type { Counterexample } from './counterexample.ts';
import type { FixedValue } from './space/dependence.ts';
import type { GrowingField } from './space/growth.ts';

/** Why a search ended before it was complete. */
export type StopReason = 'depth' | 'states' | 'time' | 'memory' | 'interrupted' | 'violation';

export interface PropertyResult {
  readonly name: string;
  readonly kind: 'always' | 'sometimes' | 'eventually' | 'step' | 'leadsTo' | 'deadlock' | 'linearizable';
  /** `unknown`: the explored states neither prove nor violate the property. */
  readonly verdict: 'holds' | 'violated' | 'unknown';
  /**
   * For `violated`, a description of the violation. For `unknown`, the reason, unless it is a limit.
   * For `holds`, what was only sampled.
   */
  readonly message?: string;
  /** If a machine threw: the text from the option `describeCause`. Saved runs omit it: it may contain local paths. */
  readonly cause?: string;
  /** A run that violates the property or, for `sometimes`, a run that reaches it. */
  readonly trace?: Counterexample;
}

/** The result of `check`: the size of the search, and the verdict on each property. */
export interface CheckResult {
  /** Number of steps, including those to known states and those before a restart of the search. */
  readonly states: number;
  readonly distinct: number;
  /**
   * Number of distinct states outside the model's `within`. They are checked, but not explored further. TLC does not
   * count such states.
   */
  readonly outside?: number;
  /** Number of steps in which a machine changed its state, sent a message or failed. If 0, no property is proved. */
  readonly machineSteps: number;
  /** Number of steps that were faults: crashes, lost disks, lost or duplicated messages, partitions. */
  readonly faults: number;
  /** Number of states on the shortest path to the farthest state, including the initial state. */
  readonly depth: number;
  readonly seconds: number;
  /** Whether every state within the model was explored. */
  readonly complete: boolean;
  readonly stopped?: StopReason;
  /** For a stopped search: fields whose values were still growing. They may have a bound that it did not reach. */
  readonly growing?: readonly GrowingField[];
  /** Number of random walks. */
  readonly walks?: number;
  /** How often the search started again, because a reduction or a merge of states was unsound. Absent if never. */
  readonly restarts?: number;
  /** The values that the search has fixed although steps depend on them. The verdicts apply only to those tried. */
  readonly fixed?: readonly FixedValue[];
  /** With `fixed`: the number of searches, each with other values. The counts are their sums. */
  readonly draws?: number;
  /** Messages that the runtime would lose or change, steps that are not pure, and an unused `symmetry`, if any. */
  readonly warnings?: readonly ProtocolWarning[];
  readonly properties: readonly PropertyResult[];
}

/** The property name under which failed assertions of machines are reported. */
export const ASSERTIONS = 'Assertions of the machines';

/** The reason for the verdict `unknown` if a model depends on the time, and does not accept `time`. */
export const TIME_STANDS_STILL = 'a step depends on the time, which never passes in a search';
