import { type Address, nodeOf } from '@synod/protocol';
import type { MemberChanged, MemberStatus } from '@synod/protocol/internal/host';
import type { EventObject } from 'xstate';

/** Records when the members of a run saw one member in a given status. Times are simulated milliseconds. */
export interface StatusObservation {
  /** When the first member saw the status. */
  firstMs: number;
  /** When the most recent member saw the status. */
  lastMs: number;
  /** The members that saw the status. */
  readonly by: Set<string>;
}

/** Observes all members of a simulated cluster. Pass its `onEmit` to `simulate`. */
export class MemberObserver {
  readonly #sightings = new Map<string, StatusObservation>();
  readonly #counted: ((observer: string, member: string, status: MemberStatus, atMs: number) => void) | undefined;

  /** `onStatus` is called when a member changes the status of another one. */
  constructor(onStatus?: (observer: string, member: string, status: MemberStatus, atMs: number) => void) {
    this.#counted = onStatus;
  }

  readonly onEmit = (observer: Address, event: EventObject, atMs: number): void => {
    if (event.type !== 'memberChanged') return;
    const { member, before } = event as MemberChanged;
    if (member.status === before) return;
    const by = nodeOf(observer);
    this.#counted?.(by, member.node, member.status, atMs);
    // A member that learns of a death directly counts as having learnt of the suspicion as well.
    if (member.status === 'suspect' || member.status === 'dead') this.#see(member.node, 'suspect', by, atMs);
    if (member.status !== 'suspect') this.#see(member.node, member.status, by, atMs);
  };

  /** When members saw `node` in a status. Undefined if none did. */
  sighting(node: string, status: MemberStatus): StatusObservation | undefined {
    return this.#sightings.get(`${node} ${status}`);
  }

  #see(node: string, status: MemberStatus, by: string, atMs: number): void {
    const key = `${node} ${status}`;
    const known = this.#sightings.get(key);
    if (!known) this.#sightings.set(key, { firstMs: atMs, lastMs: atMs, by: new Set([by]) });
    else if (!known.by.has(by)) {
      known.by.add(by);
      known.lastMs = atMs;
    }
  }
}
