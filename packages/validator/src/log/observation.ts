import type { AnyEvent, Stimulus } from '@synod/testgen/internal';

/** The information that one log line gives about a machine. All fields are optional. */
export interface Observation {
  /** Identifies the instance if the log has several, such as an order number. Default: a single instance. */
  readonly actor?: string;
  /** Starts the machine with this input. Without such a line, a machine starts at its first observation. */
  readonly start?: { readonly input?: unknown };
  /** The event that the machine handled. Generated values are tried for fields that the log omits. */
  readonly event?: AnyEvent;
  /** The result of an invoked or spawned actor, instead of an event: `{ done: 'pay', output: … }`. */
  readonly outcome?: Exclude<Stimulus, { readonly send: unknown } | { readonly wait: unknown }>;
  /** The resulting state: a state value, or part of one such as `paying` or `checkout.paying`. */
  readonly state?: string | Readonly<Record<string, unknown>>;
  /** The logged fields of the resulting context. */
  readonly context?: Readonly<Record<string, unknown>>;
  /** The time in milliseconds. If all lines have one, it drives the machine's timers. */
  readonly at?: number;
  /**
   * Paths in `event` and `context`, such as `context.people`, whose strings are converted if the machine has a number
   * or boolean there.
   */
  readonly untyped?: readonly string[];
}

/** Maps a log line to observations, or to undefined if the line is not about a machine. */
export type LogMapping = (line: string) => Observation | readonly Observation[] | undefined;
