import { isSynodError } from '@synod/protocol';
import type { Timer } from '@synod/runtime';
import type { Subscription } from 'rxjs';
import type { Replicated } from '../replicate.ts';
import { type LeaseAnswer, type LeaseCommand, type LeaseRecord, type LeaseTable, leaseTableMachine } from './names.ts';
import type { CoordinationDeps } from './parts.ts';
import { leaseMsOf } from './times.ts';

/**
 * The time between two scans of the table, in milliseconds.
 * For this long, an expired lease is left to the calls that wait for it.
 */
const SCAN_MS = 500;

/** Maximum number of leases that are being removed at a time. */
const MAX_REMOVING = 256;

interface ExpiryDeps extends Pick<CoordinationDeps, 'clock' | 'leaseMs'> {
  readonly log: Replicated<LeaseTable, LeaseCommand, LeaseAnswer>;
}

/**
 * Times all leases in this node's copy of the table, whether or not a call waits for them. The leader removes those
 * that have expired, so that the table holds no names of dead nodes, and a node that has just started need not wait for
 * a whole lease.
 */
export class LeaseExpiry {
  readonly #parts: ExpiryDeps;
  readonly #following: Subscription;
  /** The last renewal of each lease and when it was first seen, by token. */
  #seen = new Map<number, { readonly renewal: number; readonly at: number }>();
  readonly #removing = new Set<string>();
  #held = leaseTableMachine.initial.held;
  #timer: Timer | undefined;

  constructor(parts: ExpiryDeps) {
    this.#parts = parts;
    this.#following = parts.log.state$.subscribe(({ held }) => {
      this.#held = held;
      this.#scanLater();
    });
    // Leases that arrive in a snapshot are seen by the next scan.
    this.#following.add(parts.log.applied$.subscribe(({ answer }) => 'token' in answer && this.#see(answer)));
  }

  readonly seenAt = ({ token, renewal }: LeaseRecord): number | undefined => {
    const seen = this.#seen.get(token);
    return seen?.renewal === renewal ? seen.at : undefined;
  };

  close(): void {
    this.#following.unsubscribe();
    this.#timer?.cancel();
  }

  #see(lease: LeaseRecord) {
    const seen = { renewal: lease.renewal, at: this.seenAt(lease) ?? this.#parts.clock.now() };
    this.#seen.set(lease.token, seen);
    return seen;
  }

  #scanLater(): void {
    this.#timer ??= this.#parts.clock.setTimer(() => this.#scan(), SCAN_MS);
  }

  #scan(): void {
    const { log, clock, leaseMs } = this.#parts;
    this.#timer = undefined;
    this.#seen = new Map(Array.from(this.#held.values(), (lease) => [lease.token, this.#see(lease)]));
    if (this.#held.size > 0) this.#scanLater();
    if (log.status().role !== 'leader') return;
    const expiredBefore = clock.now() - SCAN_MS;
    for (const [name, lease] of this.#held)
      if (this.#see(lease).at + leaseMsOf(lease, leaseMs) <= expiredBefore) void this.#remove(name, lease);
  }

  /**
   * Takes the name for a millisecond, and releases it.
   * A release alone could overtake a renewal of a holder that is alive.
   */
  async #remove(name: string, { node, token, renewal }: LeaseRecord): Promise<void> {
    if (this.#removing.has(name) || this.#removing.size >= MAX_REMOVING) return;
    const { log } = this.#parts;
    this.#removing.add(name);
    try {
      const over = { token, renewal };
      const answer = await log.execute({
        type: 'acquire',
        name,
        holder: crypto.randomUUID(),
        node,
        leaseMs: 1,
        over,
        since: null,
      });
      if (answer.type === 'granted') await log.execute({ type: 'release', name, token: answer.token, done: null });
    } catch (error) {
      // The next scan tries again.
      if (!isSynodError(error)) throw error;
    } finally {
      this.#removing.delete(name);
    }
  }
}
