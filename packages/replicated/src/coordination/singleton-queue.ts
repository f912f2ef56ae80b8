import { type Address, isSynodError, type Message } from '@synod/protocol';
import { decodeEnvelope, encodeEnvelope } from '@synod/runtime/internal/wire';

const MIB = 1024 * 1024;

/** The queue takes no message while this many bytes wait. A session holds as many. */
export const FULL_MIB = 64;

/** `room` waits while more bytes do. */
const ROOM_BYTES = 8 * MIB;

/** A batch ends with the message that reaches this size. */
const BATCH_BYTES = MIB;

/** The memory that a waiting message needs besides its encoded bytes, roughly. */
const OVERHEAD_BYTES = 200;

/** A message as it was when the app sent it. */
export interface MessageCopy {
  readonly bytes: number;
  read(): Message;
}

export interface WaitingMessage {
  readonly copy: MessageCopy;
  readonly since: number;
  /** The caller of a request hears of its loss, and has set its own time limit. */
  readonly isRequest: boolean;
  send(to: Address): void;
}

/** Copies a message, because its sender may change it. A request that cannot be encoded fails when it is sent. */
export function copyMessage(from: Address, message: Message): MessageCopy {
  try {
    const encoded = encodeEnvelope({ id: '', from, to: from, message, clock: {} });
    return { bytes: encoded.length + OVERHEAD_BYTES, read: () => decodeEnvelope(encoded).message };
  } catch (error) {
    if (!isSynodError(error)) throw error;
    return { bytes: OVERHEAD_BYTES, read: () => message };
  }
}

/** The messages and requests of one node that wait for a singleton, in the order in which they were sent. */
export class SingletonQueue {
  /** Called when messages have left the queue. */
  readonly observers = new Set<() => void>();
  readonly #messages = new Set<WaitingMessage>();
  #bytes = 0;

  get isEmpty(): boolean {
    return this.#messages.size === 0;
  }

  get hasRoom(): boolean {
    return this.#bytes < ROOM_BYTES;
  }

  get isFull(): boolean {
    return this.#bytes >= FULL_MIB * MIB;
  }

  get messages(): readonly WaitingMessage[] {
    return [...this.#messages];
  }

  add(message: WaitingMessage): void {
    this.#messages.add(message);
    this.#bytes += message.copy.bytes;
  }

  remove(messages: readonly WaitingMessage[]): void {
    for (const message of messages) if (this.#messages.delete(message)) this.#bytes -= message.copy.bytes;
    for (const observer of this.observers) observer();
  }

  takeBatch(): readonly WaitingMessage[] {
    const batch: WaitingMessage[] = [];
    let bytes = 0;
    for (const message of this.#messages) {
      batch.push(message);
      bytes += message.copy.bytes;
      if (bytes >= BATCH_BYTES) break;
    }
    this.remove(batch);
    return batch;
  }

  /** Resolves once the queue has room for many further messages. */
  async room(): Promise<void> {
    if (this.hasRoom) return;
    await new Promise<void>((resolve) => {
      const check = () => this.hasRoom && this.observers.delete(check) && resolve();
      this.observers.add(check);
    });
  }
}
