import { KEEP_MS } from '@synod/machines/internal/replicated-commit';
import type { Session } from '@synod/replicated/internal/replica';
import type { Clock } from '@synod/runtime';

interface KeptBySession {
  /** The function that releases each outcome, by its sequence number. */
  readonly releases: Map<number, () => void>;
  readonly keptAt: number;
}

/**
 * Releases the outcomes that shards keep for a client, once it has acknowledged them to this node.
 * Otherwise they expire after `KEEP_MS`.
 */
export class TransactionOutcomeReleaser {
  readonly #clock: Clock;
  /** By client id, the least recently used first. */
  readonly #sessions = new Map<number, KeptBySession>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  keep({ clientId, sequenceNum }: Session, release: () => void): void {
    const keptAt = this.#clock.now();
    const releases = this.#sessions.get(clientId)?.releases ?? new Map();
    this.#sessions.delete(clientId);
    this.#sessions.set(clientId, { releases: releases.set(sequenceNum, release), keptAt });
    for (const [id, oldest] of this.#sessions) {
      if (oldest.keptAt + KEEP_MS > keptAt) break;
      this.#sessions.delete(id);
    }
  }

  /** Call this only for a write that a shard has accepted, which proves that the session is the caller's. */
  acknowledge({ clientId, answeredBelow }: Session): void {
    const releases = this.#sessions.get(clientId)?.releases;
    for (const [sequenceNum, release] of releases ?? []) {
      if (sequenceNum >= answeredBelow) continue;
      releases?.delete(sequenceNum);
      release();
    }
  }
}
