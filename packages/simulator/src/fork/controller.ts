// A fork repeats the run with deviations instead of copying it, because the simulator's state is mutable, for speed.

import { type SimulationConfiguration, SynodError } from '@synod/protocol';
import type { NetworkView } from '@synod/protocol/internal/define';
import type { SimCluster } from '../cluster.ts';
import type { Schedule } from '../faults.ts';
import { networkViewOf } from '../network-view.ts';
import { micros } from '../time.ts';
import { choicesOf, performChoice, type SimulationChoice } from './choices.ts';

/** A step that the user chose instead of the next scheduled event. */
export interface Deviation {
  /** Number of turns before it. A turn is an event of the run or a deviation. */
  readonly after: number;
  /** The `id` of a `SimulationChoice` at that point. */
  readonly choice: string;
}

/** Where to stop a run: before the turn with this number, or after all events before a time. */
export interface StopPoint {
  readonly turn?: number;
  /** Simulated milliseconds. */
  readonly atMs?: number;
}

/** Counts the turns of a run, executes each deviation at its turn, and stops the run at the requested point. */
export class TurnController {
  /** For each turn, the number of trace records before it. */
  readonly marks: number[] = [];
  /** The possible next steps at the point where the run was stopped. */
  choices: readonly SimulationChoice[] | undefined;
  /** The network of the run, once it has begun. */
  network: NetworkView | undefined;
  readonly #deviations: readonly Deviation[];
  readonly #halt: StopPoint;
  readonly #records: () => number;
  #done = 0;

  /** `records` returns the current length of the trace. */
  constructor(deviations: readonly Deviation[], halt: StopPoint, records: () => number) {
    this.#deviations = deviations;
    this.#halt = halt;
    this.#records = records;
  }

  /**
   * Whether the next queued event may run. False if a deviation ran instead, or the run was stopped.
   * @throws SynodError `DEVIATION_INVALID`.
   */
  mayContinue(cluster: SimCluster, configuration: SimulationConfiguration, schedule: Schedule): boolean {
    this.network ??= networkViewOf(cluster);
    const next = cluster.queue.peek();
    if (!next || next.kind === 'cancelled') return true;
    const turn = this.marks.push(this.#records()) - 1;
    const { turn: last = Number.POSITIVE_INFINITY, atMs } = this.#halt;
    if (turn >= last || (atMs !== undefined && next.at > micros(atMs))) {
      this.choices = choicesOf(cluster, configuration, schedule);
      cluster.over = true;
      return false;
    }
    const deviation = this.#deviations[this.#done];
    if (deviation?.after !== turn) return true;
    this.#done++;
    if (performChoice(cluster, configuration, deviation.choice)) return false;
    throw new SynodError(
      'DEVIATION_INVALID',
      `The choice "${deviation.choice}" is not possible after ${turn} turns of this run; the protocol may have changed since the run was saved.`,
    );
  }
}
