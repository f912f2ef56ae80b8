import type { Envelope } from '@synod/protocol';
import { OVERHEAD_BYTES } from './link.ts';

/**
 * A message that its receiver has not confirmed.
 * A class, because after a burst V8 allocates a literal in the old generation, where it keeps its envelope alive.
 */
export class BufferedMessage {
  readonly envelope: Envelope;
  /** The envelope as it was when the app sent it. */
  readonly bytes: Uint8Array;
  readonly sentAt: number;
  /** Whether it does not count toward the limit of the buffer, because its sender waits. */
  readonly isExcused: boolean;
  /** Whether its loss has been reported. Only its number is still sent. */
  isGivenUp = false;

  constructor(envelope: Envelope, bytes: Uint8Array, sentAt: number, isExcused: boolean) {
    this.envelope = envelope;
    this.bytes = bytes;
    this.sentAt = sentAt;
    this.isExcused = isExcused;
  }
}

const sizeOf = ({ bytes }: BufferedMessage): number => bytes.length + OVERHEAD_BYTES;

/** The unconfirmed messages of one session, by their numbers. */
export class SendBuffer {
  #messages: BufferedMessage[] = [];
  #confirmed = 0;
  #offered = 0;
  #offeredBytes = 0;
  #bytes = 0;
  #excusedBytes = 0;

  get bytes(): number {
    return this.#bytes;
  }

  /** The bytes that count toward the limit. */
  get countedBytes(): number {
    return this.#bytes - this.#excusedBytes;
  }

  get messages(): readonly BufferedMessage[] {
    return this.#messages;
  }

  /** The number of the last message. */
  get last(): number {
    return this.#confirmed + this.#messages.length;
  }

  /** Whether some messages wait until earlier ones are confirmed. */
  get hasBacklog(): boolean {
    return this.#offered < this.last;
  }

  at(number: number): BufferedMessage | undefined {
    return this.#messages[number - this.#confirmed - 1];
  }

  push(message: BufferedMessage): void {
    this.#messages.push(message);
    this.#bytes += sizeOf(message);
    if (message.isExcused) this.#excusedBytes += sizeOf(message);
  }

  /** Offers further messages while fewer than `maxBytes` are offered and unconfirmed. Returns how many. */
  offer(maxBytes: number): number {
    const before = this.#offered;
    while (this.hasBacklog && this.#offeredBytes < maxBytes)
      this.#offeredBytes += sizeOf(this.at(++this.#offered) as BufferedMessage);
    return this.#offered - before;
  }

  /** Removes the messages up to `number`, which must have been offered. */
  confirm(number: number): void {
    if (number <= this.#confirmed) return;
    for (const message of this.#messages.splice(0, number - this.#confirmed)) {
      this.#bytes -= sizeOf(message);
      if (message.isExcused) this.#excusedBytes -= sizeOf(message);
      this.#offeredBytes -= sizeOf(message);
    }
    this.#confirmed = number;
  }
}
