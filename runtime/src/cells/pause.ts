import type { Address } from '@synod/protocol';
import type { Mailbox } from '../mailbox.ts';

/** A receiver that has no room for further messages. */
export interface Obstacle {
  readonly address: Address;
  /** The actors that must take messages before there is room. */
  awaited(): readonly Address[];
  /** Calls back once there is room. */
  whenRoom(callback: () => void): void;
}

/** The part of a cell that takes part in a pause. */
interface Party {
  readonly address: Address;
  readonly mailbox: Mailbox;
  awaits(): readonly Address[];
  waitFor(obstacle: Obstacle): void;
}

/**
 * Pauses `sender` until the mailbox of a local actor has room, which it also has once that has ended or is parked.
 * An actor for which the receiver itself waits goes on, because neither would ever go on otherwise.
 */
export function waitForMailbox(sender: Party, receiver: Party): void {
  const awaited = () => [receiver.address, ...receiver.awaits()];
  if (awaited().includes(sender.address)) return;
  sender.waitFor({ address: receiver.address, awaited, whenRoom: (callback) => receiver.mailbox.whenRoom(callback) });
}

/** The receivers for which an actor waits. It is over when the last of them has room. */
export class Pause {
  readonly #obstacles = new Map<Address, Obstacle>();
  readonly #over: () => void;

  constructor(over: () => void) {
    this.#over = over;
  }

  /** The actors for which the actor waits, directly or through others. */
  get awaited(): Address[] {
    return [...new Set([...this.#obstacles.values()].flatMap((each) => each.awaited()))];
  }

  add(obstacle: Obstacle): void {
    const obstacles = this.#obstacles;
    if (obstacles.has(obstacle.address)) return;
    obstacles.set(obstacle.address, obstacle);
    obstacle.whenRoom(() => obstacles.delete(obstacle.address) && obstacles.size === 0 && this.#over());
  }
}
