import type { Address, OperationEvent } from '@synod/protocol';
import { isOperationEvent } from '@synod/protocol/internal/verify';
import type { EventObject } from 'xstate';

/** An operation's event, at the time of the step that produced it. */
interface Entry {
  readonly client: Address;
  readonly at: number;
  readonly event: OperationEvent;
}

/**
 * Collects the history of a real run. The records of emitted events do not give it: a node may send a request, and be
 * paused or killed before it records the invocation. So each event counts at its step, which is recorded before it has
 * any effect. The end of an operation counts only once it is emitted, because a crash may still undo its step.
 */
export class OperationLog {
  #entries: Entry[] = [];
  readonly #unconfirmed = new Set<Entry>();

  get length(): number {
    return this.#entries.length;
  }

  /** Notes what a start or step is going to emit. */
  stepped(client: Address, at: number, events: readonly EventObject[]): void {
    for (const event of events.filter(isOperationEvent)) {
      const entry = { client, at, event };
      this.#entries.push(entry);
      if (event.type !== 'operation.invoked') this.#unconfirmed.add(entry);
    }
  }

  /** Notes that a client has emitted an event. Clients emit in the order of their steps. */
  emitted(client: Address, event: EventObject): void {
    if (!isOperationEvent(event) || event.type === 'operation.invoked') return;
    const entry = [...this.#unconfirmed].find((each) => each.client === client);
    if (entry) this.#unconfirmed.delete(entry);
  }

  /** Forgets the ends that a client has not emitted, and never will. Their operations stay open. */
  lose(client: Address): void {
    const lost = new Set([...this.#unconfirmed].filter((each) => each.client === client));
    for (const entry of lost) this.#unconfirmed.delete(entry);
    if (lost.size > 0) this.#entries = this.#entries.filter((entry) => !lost.has(entry));
  }

  /** Removes and returns the entries before the first unconfirmed one. */
  take(): Entry[] {
    const [first] = this.#unconfirmed;
    return this.#entries.splice(0, first ? this.#entries.indexOf(first) : this.#entries.length);
  }
}
