import type { Address, Message } from '@synod/protocol';
import type { Credit, Credits } from '@synod/protocol/internal/session';
import type { Charge } from '../mailbox.ts';
import { sizeOf } from '../message-size.ts';
import { CREDIT_BYTES, OVERDRAFT_BYTES, OVERHEAD_BYTES } from './link.ts';

/** An actor lags behind from this backlog on. Smaller ones are not reported, so that an Ack stays small. */
const LAG_BYTES = 1024 * 1024;

/** An actor of this node that takes messages of a session. */
export interface Recipient {
  readonly address: Address;
  /** Whether its mailbox is full. */
  readonly isFull: boolean;
  /** The actors for which it waits, directly or through others. */
  awaits(): readonly Address[];
}

/** The credit of an actor for which `bytes` wait. A full mailbox has none. */
export const creditOf = (bytes: number, isFull: boolean): number =>
  isFull ? Math.min(0, CREDIT_BYTES - bytes) : CREDIT_BYTES - bytes;

/** The bytes that one other node has put into one mailbox, and that still wait there. */
class Backlog {
  bytes = 0;
  readonly actor: Recipient;
  readonly #lagging: Set<Backlog>;
  readonly #eased: () => void;
  #isLagging = false;

  constructor(actor: Recipient, lagging: Set<Backlog>, eased: () => void) {
    this.actor = actor;
    this.#lagging = lagging;
    this.#eased = eased;
  }

  get isOverdrawn(): boolean {
    return this.bytes >= CREDIT_BYTES + OVERDRAFT_BYTES;
  }

  add(bytes: number): void {
    this.bytes += bytes;
    if (this.#isLagging || (this.bytes < LAG_BYTES && !this.actor.isFull)) return;
    this.#isLagging = true;
    this.#lagging.add(this);
  }

  remove(bytes: number): void {
    const wasOverdrawn = this.isOverdrawn;
    this.bytes -= bytes;
    if (!this.#isLagging) return;
    this.#isLagging = this.bytes >= LAG_BYTES || (this.bytes > 0 && this.actor.isFull);
    if (!this.#isLagging) this.#lagging.delete(this);
    if (!this.#isLagging || wasOverdrawn !== this.isOverdrawn) this.#eased();
  }
}

/** The backlogs of one other node, from which its credits follow. They outlast the end of a session. */
export class Backlogs {
  readonly #all = new WeakMap<Recipient, Backlog>();
  readonly #lagging = new Set<Backlog>();
  readonly #eased: () => void;

  /** `eased` is called when an actor has caught up, or is no longer overdrawn. */
  constructor(eased: () => void) {
    this.#eased = eased;
  }

  get isAnyLagging(): boolean {
    return this.#lagging.size > 0;
  }

  /** Whether the other node has sent an actor far more than its credit. */
  get isOverdrawn(): boolean {
    return this.isAnyLagging && [...this.#lagging].some(({ isOverdrawn }) => isOverdrawn);
  }

  /** What the mailbox of `actor` must count while it holds a message. */
  chargeFor(actor: Recipient, message: Message): Charge {
    let backlog = this.#all.get(actor);
    if (!backlog) {
      backlog = new Backlog(actor, this.#lagging, this.#eased);
      this.#all.set(actor, backlog);
    }
    return { bytes: sizeOf(message) + OVERHEAD_BYTES, backlog };
  }

  /** `isForPage`: a page learns no names of other actors. No actor waits for it, so it closes no cycle. */
  credits(isForPage: boolean): Credits {
    const credits: Record<Address, Credit> = {};
    for (const { actor, bytes } of this.#lagging)
      credits[actor.address] = { bytes: creditOf(bytes, actor.isFull), awaits: isForPage ? [] : [...actor.awaits()] };
    return credits;
  }
}
