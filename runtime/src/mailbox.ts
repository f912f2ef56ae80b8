import type { Address, Message, SynodError } from '@synod/protocol';
import type { EventOutcome } from '@synod/statechart/internal/host';
import type { AnyMachineSnapshot, EventObject } from 'xstate';

/** A caller that waits until the step for its event is stored. */
export interface DurabilityWaiter {
  /** Called as soon as the machine has handled the event, which is before `resolve`. */
  handled?(outcome: EventOutcome): void;
  resolve(snapshot: AnyMachineSnapshot): void;
  reject(error: unknown): void;
}

/** The bytes of a message from another node, which count against the credit of that node while the message waits. */
export interface Charge {
  readonly bytes: number;
  readonly backlog: { add(bytes: number): void; remove(bytes: number): void };
}

/** A message that has reached the node of its receiver. `Tracer.idOf` converts `id` to text. */
export interface ArrivedMessage {
  readonly kind: 'message';
  readonly id: string | number;
  readonly from: Address;
  readonly to: Address;
  readonly message: Message;
  readonly traceparent?: string | undefined;
  readonly receipt?: DurabilityWaiter | undefined;
  /**
   * How the sender is slowed down, so that the message may exceed the capacity: the app's `send` throws, and an actor
   * or a session waits. Without it, a full mailbox refuses the message.
   */
  readonly pacing?: 'throws' | 'waits' | undefined;
  readonly charge?: Charge | undefined;
  /** The error for an `ask` that can get no reply. The message's step sets it. */
  notTaken?: SynodError;
}

/** An entry of a mailbox. */
export type MailboxEntry =
  /** A message from another actor or from the embedder. */
  | ArrivedMessage
  /** A timer that fired. `isCurrent` is false when the actor has cancelled it or set it again since. */
  | { readonly kind: 'timer'; readonly id: string; readonly event: EventObject; readonly isCurrent: () => boolean };

/** A callback that is queued in the mailbox, in order with the messages. It is never dropped. */
export interface MailboxTask {
  readonly kind: 'task';
  run(): void;
}

/** What to do with a message for a full mailbox: drop it, or drop the oldest waiting message. */
export type OverflowPolicy = 'drop-newest' | 'drop-oldest';

/** The size of an actor's mailbox, and what happens when it is full. */
export interface MailboxOptions {
  /**
   * Maximum number of waiting messages. Default 10,000. Timers do not count and are never dropped.
   * Nor do messages count that wait only because the actor lets timers and I/O run.
   */
  readonly capacity?: number;
  /**
   * Drops messages when the mailbox is full, and logs that, so that no sender waits or fails. By default, `send` throws
   * `MAILBOX_FULL`, and actors and other nodes wait.
   */
  readonly overflow?: OverflowPolicy;
}

/** The entries of each empty mailbox. Nothing is added to this array. */
const NO_ENTRIES: undefined[] = [];

/** A bounded first-in-first-out queue with amortised constant cost. */
export class Mailbox {
  readonly #capacity: number;
  readonly #overflow: OverflowPolicy | undefined;
  #entries: (MailboxEntry | MailboxTask | undefined)[] = NO_ENTRIES;
  #head = 0;
  #messages = 0;
  /** The number of messages at the front that do not count against the capacity. */
  #carried = 0;
  /** The number of messages from the app's `send`. */
  #own = 0;
  /** The number of sends for which a place is reserved. */
  #promised = 0;
  #chargedBytes = 0;
  #waiting: { readonly senders: (() => void)[]; readonly app: (() => void)[] } | undefined;

  constructor({ capacity = 10_000, overflow }: MailboxOptions = {}) {
    this.#capacity = capacity;
    this.#overflow = overflow;
  }

  get length(): number {
    return this.#entries.length - this.#head;
  }

  /** Whether senders must wait. */
  get isFull(): boolean {
    return this.#overflow === undefined && this.#messages - this.#carried >= this.#capacity;
  }

  /** The bytes of the messages that sessions have delivered. */
  get chargedBytes(): number {
    return this.#chargedBytes;
  }

  /** Whether an actor of this node waits for room. */
  get isAwaited(): boolean {
    return this.#waiting !== undefined && this.#waiting.senders.length > 0;
  }

  /** Whether the app's `send` throws. Only its own messages count, so that a busy peer cannot make it fail. */
  get refusesApp(): boolean {
    return this.#promised === 0 && this.#isFullForApp;
  }

  get #isFullForApp(): boolean {
    return this.#own >= this.#capacity && this.isFull;
  }

  /** Calls back once the mailbox is not full; at once if that is so. */
  whenRoom(callback: () => void): void {
    if (this.isFull) this.#waiters().senders.push(callback);
    else callback();
  }

  /** Resolves when the app may send. Each call keeps a place for one message, because many may wait together. */
  async room(): Promise<void> {
    if (this.#isFullForApp) await new Promise<void>((resolve) => this.#waiters().app.push(resolve));
    this.reserve();
  }

  /** Lets one more message of the app enter, even if the mailbox is full. */
  reserve(): void {
    this.#promised++;
  }

  /** Tells those who wait, if there is room for them. */
  wake(): void {
    if (!this.#waiting) return;
    const { senders, app } = this.#waiting;
    if (!this.#isFullForApp) for (const resolve of app.splice(0)) resolve();
    if (this.isFull) return;
    this.#waiting = undefined;
    for (const callback of senders) callback();
  }

  /** Adds an entry. Returns the message that was dropped, if any; this may be the new one. */
  push(entry: MailboxEntry | MailboxTask): ArrivedMessage | undefined {
    const mayExceed = entry.kind !== 'message' || (entry.pacing && !this.#overflow);
    if (mayExceed || this.#messages - this.#carried < this.#capacity) {
      this.#add(entry);
      return undefined;
    }
    if (this.#overflow !== 'drop-oldest') return entry;
    const index = this.#entries.findIndex((each) => each?.kind === 'message');
    const [oldest] = this.#entries.splice(index, 1) as [ArrivedMessage];
    this.#removed(oldest);
    this.#add(entry);
    return oldest;
  }

  /**
   * Makes room for a further capacity of messages, while the actor lets other work run.
   * Returns false if more than the capacity is waiting, so that the actor must go on.
   */
  carryOver(): boolean {
    if (this.#messages > this.#capacity) return false;
    this.#carried = this.#messages;
    return true;
  }

  /** The messages that wait. */
  get messages(): ArrivedMessage[] {
    return this.#entries.slice(this.#head).filter((entry) => entry?.kind === 'message');
  }

  shift(): MailboxEntry | MailboxTask | undefined {
    const entry = this.#entries[this.#head];
    if (!entry) return undefined;
    // Clear the slot, so that a large message can be collected before the array is compacted.
    this.#entries[this.#head++] = undefined;
    if (entry.kind === 'message') this.#removed(entry);
    if (entry.kind === 'message' && this.#carried > 0) this.#carried--;
    // An idle actor keeps no slots.
    if (this.#head === this.#entries.length) {
      this.#entries = NO_ENTRIES;
      this.#head = 0;
    } else if (this.#head > 1_024 && this.#head * 2 > this.#entries.length) {
      this.#entries = this.#entries.slice(this.#head);
      this.#head = 0;
    }
    return entry;
  }

  /** Empties the mailbox and returns its messages. */
  drain(): ArrivedMessage[] {
    const rest = this.messages;
    this.#entries = NO_ENTRIES;
    this.#head = 0;
    this.#carried = 0;
    for (const message of rest) this.#removed(message);
    return rest;
  }

  #add(entry: MailboxEntry | MailboxTask): void {
    if (this.#entries === NO_ENTRIES) this.#entries = [entry];
    else this.#entries.push(entry);
    if (entry.kind !== 'message') return;
    this.#messages++;
    if (entry.charge && !this.#overflow) {
      this.#chargedBytes += entry.charge.bytes;
      entry.charge.backlog.add(entry.charge.bytes);
    }
    if (entry.pacing !== 'throws') return;
    this.#own++;
    if (this.#promised > 0) this.#promised--;
  }

  #removed({ pacing, charge }: ArrivedMessage): void {
    this.#messages--;
    if (pacing === 'throws') this.#own--;
    if (!charge || this.#overflow) return;
    this.#chargedBytes -= charge.bytes;
    charge.backlog.remove(charge.bytes);
  }

  #waiters() {
    this.#waiting ??= { senders: [], app: [] };
    return this.#waiting;
  }
}
