import type { Address, Protocol } from '@synod/protocol';
import { toReceivedEvent } from '@synod/protocol/internal/define';
import { validateMessage } from '@synod/protocol/internal/host';
import { plainJson } from '@synod/protocol/internal/trace';
import type { EventObject } from 'xstate';
import { Mismatch } from '../misfit.ts';
import { sameJson } from '../same.ts';
import { compareEvent, type RecordDifference, withRecordedHostValues } from './compare.ts';
import type { InFlightMessage } from './messages.ts';
import type { TraceRecordOf } from './records.ts';

interface Dequeued {
  readonly event: EventObject;
  readonly differs?: RecordDifference | undefined;
}

/** The messages that were delivered to an actor and not yet handled, in order. */
export class MailboxTracker {
  readonly #self: Address;
  readonly #protocol: Protocol;
  #messages: InFlightMessage[] = [];

  constructor(self: Address, protocol: Protocol) {
    this.#self = self;
    this.#protocol = protocol;
  }

  add(message: InFlightMessage): void {
    this.#messages.push(message);
  }

  find(id: string): InFlightMessage | undefined {
    return this.#messages.find((each) => each.id === id);
  }

  /** Removes a dropped message. Returns whether it was in the mailbox. */
  lose(id: string): boolean {
    const at = this.#messages.findIndex((each) => each.id === id);
    if (at >= 0) this.#messages.splice(at, 1);
    return at >= 0;
  }

  clear(): void {
    this.#messages = [];
  }

  /**
   * Removes the next message, and returns the machine's event with any difference from the record. A message passed by
   * reference keeps the sender's objects. With `mayBeUnknown`, the trace may lack the delivery.
   */
  take({ id, from, event, receivedAt }: TraceRecordOf<'receive'>, mayBeUnknown: boolean): Dequeued {
    const [first] = this.#messages;
    const message = this.find(id as string);
    if (!message) {
      if (mayBeUnknown) return { event };
      throw this.#mismatch('MESSAGE_NOT_DELIVERED', `receives message ${id}, which is not in its mailbox`);
    }
    if (message !== first)
      throw this.#mismatch('MESSAGE_ORDER', `receives message ${id} before ${first?.id}, which arrived earlier`);
    this.#messages.shift();
    if (from !== message.from)
      throw this.#mismatch('MESSAGE_DIFFERS', `receives message ${id} from ${from}, but ${message.from} sent it`);
    if (receivedAt !== undefined) {
      // The recorded event may lack the payload's `from`: the host strips it if another node put an address there.
      const { from: _, at: __, ...rest } = message.message as EventObject & { from?: unknown; at?: unknown };
      const isRemoved = 'from' in message.message && !Object.keys(event).includes('from');
      return { event, differs: compareEvent(this.#self, event, isRemoved ? rest : message.message, `message ${id}`) };
    }
    const at = (event as { at?: number }).at as number;
    const sent = withRecordedHostValues(event, toReceivedEvent(message.message, message.from, at), this.#protocol);
    if (sameJson(plainJson(event, {}), plainJson(sent, {}))) return { event: message.isShared ? sent : event };
    // Schema validation on arrival may have added defaults.
    const checked = validateMessage(this.#protocol, message.message).message;
    const expected = checked
      ? withRecordedHostValues(event, toReceivedEvent(checked, message.from, at), this.#protocol)
      : sent;
    return { event, differs: compareEvent(this.#self, event, expected, `message ${id}`) };
  }

  #mismatch(code: 'MESSAGE_NOT_DELIVERED' | 'MESSAGE_ORDER' | 'MESSAGE_DIFFERS', what: string): Mismatch {
    return new Mismatch(code, `${this.#self} ${what}.`, { actor: this.#self });
  }
}
