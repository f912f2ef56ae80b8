import type { Operation } from '@synod/checker/history';
import type { Address } from '@synod/protocol';
import type { AnyEvent } from './test-case.ts';

export const MAX_CLIENTS = 8;

/** An event that one of several concurrent clients sends. Each client sends its commands in the order of their list. */
export interface ClientCommand {
  /** The number of the client, from 0. */
  readonly client: number;
  readonly send: AnyEvent;
  readonly by?: unknown;
  readonly sender?: Address | undefined;
  /** How long the client waits before it sends the event. */
  readonly delayMs?: number;
  /** How many microtasks the client waits before it sends the event. */
  readonly ticks?: number;
}

/** Concurrent commands that have failed after the sequential steps of a run. */
export interface FailedRace {
  readonly commands: readonly ClientCommand[];
  /** The clients' operations in one failure. Times are in milliseconds, and outputs are text. */
  readonly history: readonly Operation[];
  /** How often the run was repeated, and how many of these repeats failed. */
  readonly repeats: number;
  readonly failed: number;
}

/** The coverage of the runs with concurrent clients. */
export interface ClientCoverage {
  readonly clients: number;
  /** The runs in which commands overlapped, and the system was compared with the model afterwards. */
  readonly decided: number;
  /** The commands of these runs. */
  readonly commands: number;
  /** The pairs of event types that overlapped in these runs. */
  readonly pairs: readonly (readonly [string, string])[];
  /** The event types that are in no pair. */
  readonly neverOverlapped: readonly string[];
  /** Whether the results of commands were compared, in addition to the final observation. */
  readonly comparesResults: boolean;
  readonly timeouts: number;
  /** The other runs, counted by the reason why they decided nothing. */
  readonly undecided: Readonly<Record<string, number>>;
}
