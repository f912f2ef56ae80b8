import type { Address, Protocol, Specification } from '@synod/protocol';
import type { TraceHeader, TraceLimits } from '@synod/protocol/internal/trace';
import type { Misfit } from './misfit.ts';
import type { TransportGuarantees } from './replay/messages.ts';

/** The machines that a trace is validated against: a specification with its roles, or a single protocol. */
export type ValidationTarget = Specification | Protocol;

export interface ValidatorOptions {
  /** The guarantees of the run's network. Default: all, unless a recording states fewer. */
  readonly transport?: TransportGuarantees;
  /** Limits up to which changed fields are compared. Default: those of the recording, else those of `encodeTrace`. */
  readonly limits?: TraceLimits;
  /** The first line of the trace file, which says how it was recorded. */
  readonly header?: TraceHeader;
  /** Maximum number of messages in flight to track. The arrival of others is not validated. Default 100,000. */
  readonly maxInFlight?: number;
}

/** Counts of what was validated, and a list of what was skipped. */
export interface ValidationSummary {
  readonly records: number;
  readonly nodes: readonly string[];
  readonly actors: readonly Address[];
  /** `lives`: starts of actors in the trace. `recoveries`: those with recovered state. */
  readonly lives: number;
  readonly recoveries: number;
  readonly steps: number;
  readonly messages: number;
  readonly durableWrites: number;
  readonly timers: number;
  /** The skipped parts of the trace, one line each, with the reason. */
  readonly notJudged: readonly string[];
  /** The actors whose steps were not validated because the trace hides their secrets. Absent if there are none. */
  readonly withSecrets?: readonly Address[];
}

/** Whether the machines allow a trace. If they do not, `misfit` is the first record that they refuse. */
export interface TraceVerdict {
  readonly valid: boolean;
  readonly misfit?: Misfit;
  readonly summary: ValidationSummary;
}
