import type { MutexUse } from './member-messages.ts';

/** How many recent critical sections are checked for overlap. Reports of different processes arrive nearly in order. */
const RECENT = 100;

/** The time on the monotonic clock that all processes of this computer share, in milliseconds. */
export const sharedNow = (): number => Number(process.hrtime.bigint()) / 1e6;

interface Visit {
  readonly from: number;
  readonly to: number;
}

export interface MutexSummary {
  readonly entries: number;
  /** Null while nobody has had the resource. */
  readonly messagesPerEntry: number | null;
  /** The longest wait for the resource, including waits that have not ended. */
  readonly longestWaitMs: number;
  /** How often two members had the resource at the same time. */
  readonly overlaps: number;
}

/** Tracks which members hold or wait for the resource, and counts entries, messages and overlaps. */
export class MutexVisits {
  readonly #uses = new Map<string, MutexUse & { readonly entries: number }>();
  #sent = 0;
  #recent: readonly Visit[] = [];
  #entries = 0;
  #longestWaitMs = 0;
  #overlaps = 0;

  sent(count: number): void {
    this.#sent += count;
  }

  add(node: string, use: MutexUse): void {
    const before = this.#uses.get(node);
    const isEntry = use.state === 'holding';
    this.#uses.set(node, { ...use, entries: (before?.entries ?? 0) + Number(isEntry) });
    if (!before) return;
    if (isEntry) {
      this.#entries++;
      this.#longestWaitMs = Math.max(this.#longestWaitMs, use.at - before.at);
    } else if (before.state === 'holding') this.#left({ from: before.at, to: use.at });
  }

  /** Returns a member's state, and how often it has held the resource. */
  of(node: string): { readonly state: MutexUse['state']; readonly entries: number } {
    const { state, entries } = this.#uses.get(node) ?? { state: 'idle', entries: 0 };
    return { state, entries };
  }

  /** Forgets a member that is down, so that it no longer counts as waiting. */
  end(node: string): void {
    this.#uses.delete(node);
  }

  summary(now: number): MutexSummary {
    const waiting = [...this.#uses.values()].filter(({ state }) => state === 'waiting').map(({ at }) => now - at);
    return {
      entries: this.#entries,
      messagesPerEntry: this.#entries === 0 ? null : Number((this.#sent / this.#entries).toFixed(2)),
      longestWaitMs: Math.round(Math.max(this.#longestWaitMs, ...waiting)),
      overlaps: this.#overlaps,
    };
  }

  #left(visit: Visit): void {
    this.#overlaps += this.#recent.filter(({ from, to }) => from < visit.to && visit.from < to).length;
    this.#recent = [...this.#recent, visit].slice(-RECENT);
  }
}
