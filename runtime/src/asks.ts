import { type Address, actorOf, address, type Message, nodeOf, SynodError } from '@synod/protocol';
import type { Clock, Timer } from './clock.ts';

export interface AskOptions {
  /** Milliseconds until the request fails with `ASK_TIMEOUT`. `Infinity`: never. Default 5,000. */
  readonly timeoutMs?: number;
}

/** Names of the temporary actors that wait for an answer; no other actor may have such a name. */
const PREFIX = 'ask-';

export const isAskName = (actor: string): boolean => actor.startsWith(PREFIX) && /^ask-\d+\.[0-9a-z]+-\d+$/.test(actor);

interface Pending {
  readonly resolve: (message: Message) => void;
  readonly reject: (error: SynodError) => void;
  readonly to: Address;
  readonly timeoutMs: number;
  /** When it fails, on the clock. */
  readonly due: number;
}

/** Requests that wait for their answer: each has an address of its own, and the first message to it is the answer. */
export class Asks {
  readonly #clock: Clock;
  readonly #node: string;
  readonly #life: string;
  readonly #pending = new Map<Address, Pending>();
  #count = 0;
  /** One for all requests: it runs out when the first of them may be due. */
  #timer: Timer | undefined;
  #timerDue = Number.POSITIVE_INFINITY;

  /** `life` tells the lives of a node apart, lest an answer to an earlier one's request be taken for this one's. */
  constructor(node: string, clock: Clock, life: string) {
    this.#node = node;
    this.#life = life;
    this.#clock = clock;
  }

  /** Sends a request by `send` and waits for the answer. Rejects with `ASK_TIMEOUT` after `timeoutMs`, as not definite. */
  ask(to: Address, timeoutMs: number, send: (from: Address) => void): Promise<Message> {
    const name = `${PREFIX}${this.#life}-${++this.#count}`;
    const from = address(name, this.#node);
    return new Promise((resolve, reject) => {
      const due = this.#clock.now() + timeoutMs;
      this.#pending.set(from, { resolve, reject, to, timeoutMs, due });
      this.#wakeAt(due);
      send(from);
    });
  }

  /** Takes the answer. False when nobody waits for it any more. */
  answer(to: Address, message: Message): boolean {
    return this.#settle(to, ({ resolve }) => resolve(message));
  }

  /** Whether `to` is a request that went to `node`, or one that is over, so that an answer reaches nobody. */
  mayAnswer(to: Address, node: string): boolean {
    const pending = this.#pending.get(to);
    return pending ? nodeOf(pending.to) === node : isAskName(actorOf(to));
  }

  /** Ends the request of `from`. False when it is no request of this node, or over. */
  fail(from: Address, error: SynodError): boolean {
    return this.#settle(from, ({ reject }) => reject(error));
  }

  /** Ends the request of `from`, if `node` is the one that was asked. */
  refuse(from: Address, node: string, error: SynodError): void {
    const pending = this.#pending.get(from);
    if (pending && nodeOf(pending.to) === node) this.fail(from, error);
  }

  /** Ends all requests. */
  close(): void {
    const error = new SynodError(
      'SYSTEM_STOPPED',
      'The actor system stopped before the reply arrived; the request may have taken effect.',
      {
        definite: false,
      },
    );
    for (const from of [...this.#pending.keys()]) this.fail(from, error);
  }

  #settle(from: Address, how: (pending: Pending) => void): boolean {
    const pending = this.#pending.get(from);
    if (!pending) return false;
    this.#pending.delete(from);
    if (this.#pending.size === 0) this.#sleep();
    how(pending);
    return true;
  }

  #wakeAt(due: number): void {
    if (due >= this.#timerDue) return;
    this.#sleep();
    this.#timerDue = due;
    this.#timer = this.#clock.setTimer(() => this.#expire(), due - this.#clock.now());
  }

  #sleep(): void {
    this.#timer?.cancel();
    this.#timerDue = Number.POSITIVE_INFINITY;
  }

  /** Fails the requests that are due. */
  #expire(): void {
    this.#sleep();
    const now = this.#clock.now();
    let next = Number.POSITIVE_INFINITY;
    for (const [from, { to, timeoutMs, due }] of this.#pending) {
      if (due > now) next = Math.min(next, due);
      else {
        const text = `No reply from ${to} within ${timeoutMs} ms; the request may still take effect.`;
        this.fail(from, new SynodError('ASK_TIMEOUT', text, { definite: false }));
      }
    }
    this.#wakeAt(next);
  }
}
