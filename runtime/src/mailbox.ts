import type { Address, Message } from '@synod/protocol';
import type { AnyMachineSnapshot, EventObject } from 'xstate';

/** A caller that waits until the step for its event is stored. */
export interface Receipt {
  resolve(snapshot: AnyMachineSnapshot): void;
  reject(error: unknown): void;
}

/** A message that has reached the node of its receiver. `id`: for `Tracer.idOf`. */
export interface Arrived {
  readonly kind: 'message';
  readonly id: string | number;
  readonly from: Address;
  readonly to: Address;
  readonly message: Message;
  readonly traceparent?: string | undefined;
  readonly receipt?: Receipt | undefined;
}

/** An entry of a mailbox. */
export type Letter =
  /** A message from another actor or from the embedder. */
  | Arrived
  /** A timer that fired. `isCurrent` is false when the actor has cancelled it or set it again since. */
  | { readonly kind: 'timer'; readonly id: string; readonly event: EventObject; readonly isCurrent: () => boolean };

/** Other work that takes turns with messages. It is never dropped. */
export interface Task {
  readonly kind: 'task';
  run(): void;
}

/** What to do with a message for a full mailbox: drop it, or drop the oldest waiting message. */
export type OverflowPolicy = 'drop-newest' | 'drop-oldest';

export interface MailboxOptions {
  /** Maximum number of waiting messages. Timers do not count and are never dropped. Default 10,000. */
  readonly capacity?: number;
  /** Default `drop-newest`. The trace shows a dropped message as `drop` with the reason `mailbox-full`. */
  readonly overflow?: OverflowPolicy;
}

/** A bounded first-in-first-out queue with amortised constant cost. */
export class Mailbox {
  readonly #capacity: number;
  readonly #overflow: OverflowPolicy;
  #letters: (Letter | Task | undefined)[] = [];
  #head = 0;
  #messages = 0;

  constructor({ capacity = 10_000, overflow = 'drop-newest' }: MailboxOptions = {}) {
    this.#capacity = capacity;
    this.#overflow = overflow;
  }

  get length(): number {
    return this.#letters.length - this.#head;
  }

  /** Adds an entry. Returns the message that was dropped, if any; this may be the new one. */
  push(letter: Letter | Task): Arrived | undefined {
    if (letter.kind !== 'message' || this.#messages < this.#capacity) {
      this.#add(letter);
      return undefined;
    }
    if (this.#overflow === 'drop-newest') return letter;
    const index = this.#letters.findIndex((each) => each?.kind === 'message');
    const [oldest] = this.#letters.splice(index, 1) as [Arrived];
    this.#messages--;
    this.#add(letter);
    return oldest;
  }

  /** The messages that wait. */
  get messages(): Arrived[] {
    return this.#letters.slice(this.#head).filter((letter) => letter?.kind === 'message');
  }

  shift(): Letter | Task | undefined {
    const letter = this.#letters[this.#head];
    if (!letter) return undefined;
    // What was taken may be large, and must not stay until the list is cut.
    this.#letters[this.#head++] = undefined;
    if (letter.kind === 'message') this.#messages--;
    // An idle actor keeps no slots.
    if (this.#head === this.#letters.length) this.#letters.length = this.#head = 0;
    else if (this.#head > 1_024 && this.#head * 2 > this.#letters.length) {
      this.#letters = this.#letters.slice(this.#head);
      this.#head = 0;
    }
    return letter;
  }

  /** Empties the mailbox and returns its messages. */
  drain(): Arrived[] {
    const rest = this.messages;
    this.#letters = [];
    this.#head = 0;
    this.#messages = 0;
    return rest;
  }

  #add(letter: Letter | Task): void {
    this.#letters.push(letter);
    if (letter.kind === 'message') this.#messages++;
  }
}
