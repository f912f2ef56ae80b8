import type { MembershipCalls, MembershipRequest } from '@synod/protocol/internal/host';
import type { Clock, Timer } from '../clock.ts';
import type { MemberEvent } from './cluster.ts';
import { inTurn } from './in-turn.ts';

/** Maximum number of dead members whose addresses are kept. The same limit applies to members that left. */
const MAX_FORMER = 16;

/** Maximum number of missing seeds to call in a round. The same limit applies to dead members. */
const MAX_CALLS = 4;

/** In a larger cluster, members skip rounds, so that about this many call in each. */
const MAX_CALLERS = 16;

/** The number of rounds for which a dead member is called although no seed is missing. */
const RECENT_ROUNDS = 24;

interface ReconnectorHost {
  readonly node: string;
  readonly clock: Clock;
  ask(request: MembershipRequest): void;
  /** Drops the address of a former member. */
  forget(node: string): void;
}

interface DeadMember {
  readonly node: string;
  readonly livedMs: number;
  readonly diedAt: number;
}

/**
 * Merges the parts of a cluster after a partition or the restart of a seed. It calls seeds and dead members, and
 * exchanges tables with a node that calls or answers but is no member. Its memory and its traffic do not depend on the
 * number of former members.
 */
export class Reconnector {
  readonly #host: ReconnectorHost;
  readonly #calls: MembershipCalls;
  readonly #seeds: readonly string[];
  /** When each member joined, including this node. */
  readonly #joinedAt = new Map<string, number>();
  #dead: DeadMember[] = [];
  #left: string[] = [];
  #exchangedAt = Number.NEGATIVE_INFINITY;
  #round = 0;
  #turn = 0;
  #timer: Timer | undefined;

  constructor(calls: MembershipCalls, host: ReconnectorHost) {
    this.#host = host;
    this.#calls = calls;
    this.#seeds = calls.seeds.filter((seed) => seed !== host.node);
    if (calls.reconnectMs > 0) this.#schedule();
  }

  /** Call with every event of a member. */
  update({ type, member: { node } }: MemberEvent): void {
    const now = this.#host.clock.now();
    const joinedAt = this.#joinedAt.get(node) ?? now;
    if (type === 'joined') {
      this.#joinedAt.set(node, joinedAt);
      this.#dead = this.#dead.filter((dead) => dead.node !== node);
      this.#left = this.#left.filter((left) => left !== node);
    }
    if (type !== 'died' && type !== 'left') return;
    this.#joinedAt.delete(node);
    if (this.#seeds.includes(node)) return;
    if (type === 'left') this.#left.unshift(node);
    else this.#dead.unshift({ node, livedMs: now - joinedAt, diedAt: now });
    for (const former of [...this.#left.splice(MAX_FORMER), ...this.#dropDead()]) this.#host.forget(former);
  }

  /** Call when a node calls or answers. Starts at most one exchange in a period, because many nodes return at once. */
  heard(node: string): void {
    const now = this.#host.clock.now();
    if (!this.#timer || this.#joinedAt.has(node) || now - this.#exchangedAt < this.#calls.periodMs) return;
    this.#exchangedAt = now;
    this.#host.ask({ type: 'member.exchange', node });
  }

  close(): void {
    this.#timer?.cancel();
  }

  /**
   * Half of the places are for the latest deaths.
   * The others are for the longest lives, which short-lived members cannot displace.
   */
  #dropDead(): readonly string[] {
    const older = this.#dead.splice(MAX_FORMER / 2).sort((a, b) => b.livedMs - a.livedMs);
    this.#dead.push(...older.splice(0, MAX_FORMER / 2));
    return older.map(({ node }) => node);
  }

  #schedule(): void {
    this.#timer = this.#host.clock.setTimer(() => {
      this.#schedule();
      const place = [...this.#joinedAt.keys()].sort().indexOf(this.#host.node);
      if (place >= 0 && (place + ++this.#round) % Math.ceil(this.#joinedAt.size / MAX_CALLERS) === 0) this.#call();
    }, this.#calls.reconnectMs);
  }

  #call(): void {
    const recently = this.#host.clock.now() - RECENT_ROUNDS * this.#calls.reconnectMs;
    const turn = this.#turn++;
    const missing = this.#seeds.filter((seed) => !this.#joinedAt.has(seed));
    // A seed that restarted unnoticed answers probes, although it knows no member.
    const present = this.#seeds.filter((seed) => this.#joinedAt.has(seed));
    // A side that has all seeds need not search: the other side misses them.
    const dead = this.#dead.filter(({ diedAt }) => missing.length > 0 || diedAt > recently);
    const direct = [
      ...inTurn(missing, MAX_CALLS, turn),
      ...inTurn(present, 1, turn),
      ...inTurn(dead, MAX_CALLS, turn).map(({ node }) => node),
    ];
    if (direct.length > 0) this.#host.ask({ type: 'member.call', direct, indirect: [] });
  }
}
