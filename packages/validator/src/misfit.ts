import type { Address } from '@synod/protocol';
import type { TransitionRef } from '@synod/statechart/internal';
import type { StateValue } from 'xstate';

/** The reason why a trace does not match the machines. The codes are stable. */
export type MisfitCode =
  // Records
  | 'RECORD_ORDER'
  | 'RECORD_MISSING'
  | 'TIME_BACKWARD'
  | 'CLOCK_DIFFERS'
  // Actor lifecycle
  | 'CHART_DIFFERS'
  | 'SPAWN_OF_LIVING'
  | 'INITIAL_DIFFERS'
  | 'RECOVERY_DIFFERS'
  | 'ACTOR_NOT_ALIVE'
  | 'CRASH_UNEXPLAINED'
  | 'MACHINE_THREW'
  // Steps
  | 'EVENT_UNEXPLAINED'
  | 'STEP_MISSING'
  | 'STEP_UNPROVOKED'
  | 'TRANSITION_NOT_ALLOWED'
  | 'STATE_DIFFERS'
  | 'CONTEXT_DIFFERS'
  // Timers
  | 'TIMER_DIFFERS'
  | 'TIMER_NOT_ARMED'
  | 'TIMER_EARLY'
  // Writes and outputs
  | 'DURABLE_DIFFERS'
  | 'SENT_BEFORE_DURABLE'
  | 'SEND_DIFFERS'
  | 'SEND_MISSING'
  | 'EMIT_DIFFERS'
  // Incoming messages
  | 'MESSAGE_NOT_SENT'
  | 'MESSAGE_NOT_DELIVERED'
  | 'MESSAGE_DIFFERS'
  | 'MESSAGE_TWICE'
  | 'MESSAGE_ORDER';

/** A transition from an active state. */
export interface AllowedTransition {
  readonly ref: TransitionRef;
  readonly kind: 'event' | 'after' | 'always';
  readonly event: string;
  readonly guard?: string;
  readonly targets: readonly string[];
}

/** The transitions and timers that the chart allows at the point of a mismatch. */
export interface AllowedSteps {
  readonly state: StateValue;
  readonly transitions: readonly AllowedTransition[];
  /** Ids of the active timers. */
  readonly timers: readonly string[];
}

/** The first record of a trace that does not match the machines. */
export interface Misfit {
  readonly code: MisfitCode;
  /** One sentence that describes the difference. */
  readonly message: string;
  /** Number of the record among all records, from 1, without headers. */
  readonly record: number;
  readonly node: string;
  readonly seq: number;
  /** Time of the record, in milliseconds of the node's clock. */
  readonly at: number;
  readonly actor?: Address;
  /** The value in the trace. */
  readonly told?: string;
  /** The value that the machine computes. */
  readonly machine?: string;
  /** For a step: what the chart would have allowed instead. */
  readonly allowed?: AllowedSteps;
}

export type MismatchFacts = Pick<Misfit, 'actor' | 'told' | 'machine' | 'allowed'>;

/** Thrown internally when a record does not match. `Validator` converts it to a `Misfit`. */
export class Mismatch extends Error {
  readonly code: MisfitCode;
  readonly facts: MismatchFacts;

  constructor(code: MisfitCode, message: string, facts: MismatchFacts = {}) {
    super(message);
    this.code = code;
    this.facts = facts;
  }
}
