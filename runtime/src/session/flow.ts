// Decides who waits before it sends more to an actor of another node. No message waits for credit, only its sender
// does, so a session keeps its order, and a slow actor holds up no other.
//
// Actors can wait for each other in a cycle. Each credit names the actors for which its own actor waits, so an actor of
// the cycle finds itself there. The one with the least credit then goes on, which empties the fullest mailbox:
//
//   reader@a: credit -2 MB, awaits archive@b       reader goes on, and takes the pages in its mailbox
//   archive@b: credit 0,    awaits reader@a        archive waits, so it sends no further ones

import type { Address } from '@synod/protocol';
import type { Credit, Credits } from '@synod/protocol/internal/session';
import type { Obstacle } from '../cells/pause.ts';
import { CREDIT_BYTES, OVERDRAFT_BYTES } from './link.ts';

/** An actor that can pause. */
export interface PacedActor {
  readonly address: Address;
  /** Its own credit, or minus infinity if an actor of its node waits for it. */
  readonly credit: number;
  waitFor(obstacle: Obstacle): void;
}

/** Who sends a message: an actor that can pause, the app, or neither. */
export type Origin = PacedActor | 'app' | undefined;

interface FlowSession {
  readonly credits: Credits | undefined;
  readonly unconfirmedBytes: number;
  /** Called after each step of the session. */
  readonly observers: Set<() => void>;
}

const stopsSession = ({ bytes }: Credit): boolean => bytes <= -OVERDRAFT_BYTES;

/** Paces the senders of one outgoing session. */
export class Flow {
  readonly #session: FlowSession;
  readonly #isPage: () => boolean;
  /** The number of the app's sends for which `room` has resolved. */
  #promised = 0;

  constructor(session: FlowSession, isPage: () => boolean) {
    this.#session = session;
    this.#isPage = isPage;
  }

  /** Resolves when the app may send. Each call keeps a place for one message, because many may wait together. */
  async room(to: Address): Promise<void> {
    if (!this.#hasRoom(to)) await new Promise<void>((resolve) => this.#when(() => this.#hasRoom(to), resolve));
    this.#promised++;
  }

  /**
   * Must be called before each message is buffered. Returns whether it may exceed the limit of the buffer, because it
   * finds no room there although its sender waits.
   */
  excuses(origin: Origin, to: Address): boolean {
    const isPromised = origin === 'app' && this.#promised > 0;
    if (isPromised) this.#promised--;
    if (this.#session.unconfirmedBytes < CREDIT_BYTES) return false;
    return typeof origin === 'object' ? this.#mustWait(origin, to) : isPromised;
  }

  /** Pauses an actor that has sent to `to`, if it must wait. */
  pace(actor: PacedActor, to: Address): void {
    if (!this.#mustWait(actor, to)) return;
    actor.waitFor({
      address: to,
      awaited: () => this.#awaited(to),
      whenRoom: (callback) => this.#when(() => !this.#mustWait(actor, to), callback),
    });
  }

  #hasRoom(to: Address): boolean {
    const { unconfirmedBytes, credits } = this.#session;
    return unconfirmedBytes < Math.min(CREDIT_BYTES, credits?.[to]?.bytes ?? CREDIT_BYTES);
  }

  #mustWait(actor: PacedActor, to: Address): boolean {
    if (this.#hasRoom(to) || this.#isPage()) return false;
    if (!this.#awaited(to).includes(actor.address)) return true;
    const { unconfirmedBytes, credits = {} } = this.#session;
    // A session that has stopped confirms nothing, so the actor goes on until it has room, or the session ends.
    if (Object.values(credits).some(stopsSession)) return false;
    return unconfirmedBytes >= CREDIT_BYTES || actor.credit > (credits[to]?.bytes ?? 0);
  }

  /** The actors that must take messages before `to` has room. If there are none, it is enough to wait for Acks. */
  #awaited(to: Address): Address[] {
    return Object.entries(this.#session.credits ?? {}).flatMap(([actor, credit]) =>
      stopsSession(credit) || (actor === to && credit.bytes <= 0) ? [actor as Address, ...credit.awaits] : [],
    );
  }

  #when(holds: () => boolean, callback: () => void): void {
    const { observers } = this.#session;
    const check = () => holds() && observers.delete(check) && callback();
    observers.add(check);
  }
}
