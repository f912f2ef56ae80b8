import { describeState } from '@synod/protocol/internal/trace';

/** A slice on a thread's track. Times are in microseconds. */
export interface PerfettoSlice {
  readonly name: string;
  readonly category: string;
  readonly pid: number;
  readonly tid: number;
  readonly ts: number;
  readonly dur: number;
  readonly args: object;
}

/**
 * A thread's track in Perfetto. Every slice start and end gets a distinct, increasing microsecond, because slices
 * must nest and importers order simultaneous ones differently.
 */
export class PerfettoTrack {
  readonly node: string;
  readonly pid: number;
  readonly tid: number;
  /** The first microsecond that is still free. */
  #free = Number.NEGATIVE_INFINITY;
  readonly #states: { readonly name: string; readonly ts: number; readonly at: number }[] = [];

  constructor(node: string, pid: number, tid: number) {
    this.node = node;
    this.pid = pid;
    this.tid = tid;
  }

  /** Reserves the next unused timestamp, in microseconds. It is at least `at` (in ms) and `least` (in µs). */
  moment(at: number, least = Number.NEGATIVE_INFINITY): number {
    const ts = Math.max(Math.round(at * 1_000), this.#free, least);
    this.#free = ts + 1;
    return ts;
  }

  /** Creates a slice that lasts one microsecond. */
  slot(at: number, name: string, category: string, args: object, least?: number): PerfettoSlice {
    const ts = this.moment(at, least);
    this.#free = ts + 2;
    return { name, category, pid: this.pid, tid: this.tid, ts, dur: 1, args };
  }

  /** Changes the state and returns the slices of the exited states. */
  become(at: number, state: unknown): readonly PerfettoSlice[] {
    const path = pathOf(state);
    let same = 0;
    while (same < path.length && this.#states[same]?.name === path[same]) same++;
    const left = this.#close(at, same);
    for (const name of path.slice(same)) this.#states.push({ name, ts: this.moment(at), at });
    return left;
  }

  /** Ends the slices of all active states. */
  leave(at: number): readonly PerfettoSlice[] {
    return this.#close(at, 0);
  }

  /** Ends the states deeper than `depth`, innermost first. */
  #close(at: number, depth: number): readonly PerfettoSlice[] {
    return this.#states
      .splice(depth)
      .reverse()
      .map(({ name, ts, at: since }) => ({
        name,
        category: 'state',
        pid: this.pid,
        tid: this.tid,
        ts,
        dur: this.moment(at) - ts,
        args: { at: since },
      }));
  }
}

/** The path of nested states. Parallel regions are merged into its last element. */
function pathOf(state: unknown): readonly string[] {
  if (typeof state !== 'object' || state === null) return typeof state === 'string' ? [state] : [];
  const entries = Object.entries(state);
  const [only] = entries;
  if (entries.length === 1 && only) return [only[0], ...pathOf(only[1])];
  return entries.length === 0 ? [] : [describeState(state)];
}
