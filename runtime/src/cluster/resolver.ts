import type { MemberView } from '@synod/protocol/internal/host';
import type { Clock, Timer } from '../clock.ts';
import { joinOrderOf, METADATA_KEYS } from './metadata.ts';
import {
  DEFAULT_STABLE_MS,
  resolveSplitBrain,
  type SplitBrainOptions,
  type SplitDecision,
  type SplitMember,
} from './split-brain.ts';

export interface ResolverHost {
  readonly clock: Clock;
  /** Returns all members, including this node. Those with the status `dead` await a decision. */
  members(): Iterable<MemberView>;
  /** Reports the decision: this side either continues without the dead members, or stops. */
  decided(decision: SplitDecision, dead: readonly string[]): void;
}

/**
 * Resolves a split brain for a membership protocol without calls. It decides once the members, and which of them are
 * dead, have been stable for long enough. It first waits until each member suspected at that moment is confirmed alive
 * or dead.
 */
export class SplitBrainResolver {
  readonly #options: SplitBrainOptions;
  readonly #host: ResolverHost;
  /** The members and whether each is dead, encoded for comparison. A decision requires it to stay unchanged. */
  #signature = '';
  #timer: Timer | undefined;
  /** The members that were suspected when the stable period ended. */
  #awaited: ReadonlySet<string> | undefined;
  /** The position of each member in the order of arrival. */
  readonly #arrivalOrder = new Map<string, number>();
  /** For each unresponsive member, the number of members that had arrived when it stopped responding. */
  readonly #since = new Map<string, number>();
  #count = 0;

  constructor(options: SplitBrainOptions, host: ResolverHost) {
    this.#options = options;
    this.#host = host;
  }

  /** Call after every change of the members. */
  update(): void {
    const members = [...this.#host.members()];
    this.#remember(members);
    const signature = members
      .map(({ node, status }) => `${node} ${status === 'dead'}`)
      .sort()
      .join();
    if (signature === this.#signature) return this.#await(members);
    this.#signature = signature;
    this.close();
    if (!members.some(isDead)) return;
    const { stableAfterMs = DEFAULT_STABLE_MS } = this.#options;
    this.#timer = this.#host.clock.setTimer(() => {
      const now = [...this.#host.members()];
      this.#awaited = new Set(now.filter(isSuspect).map(({ node }) => node));
      this.#await(now);
    }, stableAfterMs);
  }

  close(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#awaited = undefined;
  }

  #remember(members: readonly MemberView[]): void {
    const present = new Set(members.map(({ node }) => node));
    for (const node of this.#arrivalOrder.keys()) if (!present.has(node)) this.#arrivalOrder.delete(node);
    for (const node of present) if (!this.#arrivalOrder.has(node)) this.#arrivalOrder.set(node, ++this.#count);
    const silent = new Set(members.filter(({ status }) => status !== 'alive').map(({ node }) => node));
    for (const node of this.#since.keys()) if (!silent.has(node)) this.#since.delete(node);
    for (const node of silent) if (!this.#since.has(node)) this.#since.set(node, this.#count);
  }

  #await(members: readonly MemberView[]): void {
    const awaited = this.#awaited;
    if (!awaited || members.some((member) => isSuspect(member) && awaited.has(member.node))) return;
    this.close();
    const dead = members.filter(isDead).map(({ node }) => node);
    const beforeSplit = Math.min(...dead.map((node) => this.#since.get(node) ?? 0));
    const sides = members.map((member) =>
      splitMemberOf(member, !isDead(member), (this.#arrivalOrder.get(member.node) ?? 0) > beforeSplit),
    );
    this.#host.decided(resolveSplitBrain(this.#options, sides), dead);
  }
}

export const splitMemberOf = (member: MemberView, isReachable: boolean, isJoining: boolean): SplitMember => ({
  node: member.node,
  isReachable,
  isJoining,
  role: member.metadata[METADATA_KEYS.role],
  age: joinOrderOf(member),
});

const isDead = ({ status }: MemberView): boolean => status === 'dead';
const isSuspect = ({ status }: MemberView): boolean => status === 'suspect';
