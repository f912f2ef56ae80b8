import type { SimulatedWorld } from '../world.ts';

interface Commit {
  readonly id: string;
  readonly firstSeenAt: number;
  readonly locked: ReadonlyMap<string, unknown>;
  readonly unlockedAt: number;
}

interface Key {
  /** The earliest time at which a node may regard the key as expired. */
  keptUntil: number;
  commit?: Commit;
  /** The time at which a caller first got `abort`. */
  abortedAt?: number;
}

/** Judges keys. A key counts for `keyTtlMs` from its first use, and while its committed transaction holds a lock. */
export class KeyOracle {
  readonly #world: SimulatedWorld;
  readonly #ttlMs: number;
  readonly #keys = new Map<string, Key>();

  constructor(world: SimulatedWorld, ttlMs: number) {
    this.#world = world;
    this.#ttlMs = ttlMs;
  }

  used(name: string): void {
    if (!this.#keys.has(name)) this.#keys.set(name, { keptUntil: this.#world.time.now() + this.#ttlMs });
  }

  mayHaveExpired(name: string): boolean {
    return this.#world.time.now() >= (this.#keys.get(name) as Key).keptUntil;
  }

  /** A clock that jumps ahead shortens the life of the existing keys. */
  clockJumped(ms: number): void {
    if (ms > 0) for (const key of this.#keys.values()) key.keptUntil -= ms;
  }

  committed(name: string, commit: Commit): void {
    const key = this.#keys.get(name) as Key;
    const earlier = key.commit;
    key.commit = commit;
    const isTwice = earlier && commit.firstSeenAt < Math.max(key.keptUntil, openUntil(earlier));
    this.#world.check('a key commits at most once', isTwice && `${name} commits as ${earlier.id} and ${commit.id}`);
    if (key.abortedAt !== undefined && Math.max(key.abortedAt, commit.firstSeenAt) < key.keptUntil)
      this.#world.fail('a key gets the first decision', `${name} commits as ${commit.id} after a caller got abort`);
  }

  answered(name: string, decision: 'commit' | 'abort'): void {
    const key = this.#keys.get(name) as Key;
    const now = this.#world.time.now();
    if (decision === 'abort') key.abortedAt ??= now;
    if (now >= key.keptUntil) return;
    const text = key.commit && `a caller gets abort for ${name}, which has committed as ${key.commit.id}`;
    this.#world.check('a key gets the first decision', decision === 'abort' && text);
  }
}

const openUntil = ({ locked, unlockedAt }: Commit) => (locked.size > 0 ? Infinity : unlockedAt);
