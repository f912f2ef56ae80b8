import { type Address, actorOf, address, type Message, nodeOf, SynodError } from '@synod/protocol';
import type { Clock, Timer } from './clock.ts';
import { RequestDelivery } from './transport/delivery.ts';

/** The options of `system.ask`. */
export interface AskOptions {
  /** Milliseconds until the request fails with `ASK_TIMEOUT`. `Infinity`: never. Default 5,000. */
  readonly timeoutMs?: number;
}

/** The options of `ask` for other packages of Synod, which may follow or withdraw the request. */
export interface TrackedAskOptions extends AskOptions {
  readonly delivery?: RequestDelivery | undefined;
  /** Ends the request, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** Set by a caller that repeats the request itself. It then bypasses the session. */
  readonly isLossy?: true;
}

/** The name prefix of the temporary actors that wait for a reply. Their names are reserved. */
const PREFIX = 'ask-';

export const isAskName = (actor: string): boolean => actor.startsWith(PREFIX) && /^ask-\d+\.[0-9a-z]+-\d+$/.test(actor);

/** Whether the sender of a message is an `ask`. */
export const isAskAddress = (from: Address): boolean => from.startsWith(PREFIX) && isAskName(actorOf(from));

interface Pending {
  readonly resolve: (message: Message) => void;
  readonly reject: (error: SynodError) => void;
  readonly to: Address;
  readonly delivery: RequestDelivery;
  readonly timeoutMs: number;
  /** The clock time at which the request times out. */
  readonly due: number;
}

/** The pending `ask` requests. Each has its own address, and the first message to that address is its reply. */
export class PendingAsks {
  readonly #clock: Clock;
  readonly #node: string;
  readonly #incarnationId: string;
  readonly #pending = new Map<Address, Pending>();
  #count = 0;
  /** One timer serves all requests. It is set for the earliest deadline. */
  #timer: Timer | undefined;
  #timerDue = Number.POSITIVE_INFINITY;

  /** `incarnationId` ensures that a reply to an earlier incarnation cannot match a new request. */
  constructor(node: string, clock: Clock, incarnationId: string) {
    this.#node = node;
    this.#incarnationId = incarnationId;
    this.#clock = clock;
  }

  /** Sends a request with `send`, and waits for the reply. A request that ends before it has left is withdrawn. */
  ask(to: Address, options: TrackedAskOptions, send: (from: Address) => void): Promise<Message> {
    const { timeoutMs = 5_000, delivery = new RequestDelivery(), signal } = options;
    delivery.isLossy = options.isLossy === true;
    const name = `${PREFIX}${this.#incarnationId}-${++this.#count}`;
    const from = address(name, this.#node);
    const abort = () => this.fail(from, signal?.reason);
    const reply = new Promise<Message>((resolve, reject) => {
      const due = this.#clock.now() + timeoutMs;
      this.#pending.set(from, { resolve, reject, to, delivery, timeoutMs, due });
      this.#wakeAt(due);
      signal?.addEventListener('abort', abort);
      send(from);
    });
    // A caller that asks again passes the same signal.
    return signal ? reply.finally(() => signal.removeEventListener('abort', abort)) : reply;
  }

  /** The delivery of the pending request at `from`. */
  deliveryAt(from: Address): RequestDelivery | undefined {
    return this.#pending.get(from)?.delivery;
  }

  /** Resolves the request at `to` with its reply. Returns false if it is no longer pending. */
  answer(to: Address, message: Message): boolean {
    return this.#settle(to, ({ resolve }) => resolve(message));
  }

  /** Whether `node` may reply to `to`: either it was asked, or the request has ended and the reply will be ignored. */
  mayAnswer(to: Address, node: string): boolean {
    const pending = this.#pending.get(to);
    return pending ? nodeOf(pending.to) === node : isAskName(actorOf(to));
  }

  /** Rejects the request at `from`. Returns false if it is not pending. */
  fail(from: Address, error: SynodError): boolean {
    return this.#settle(from, ({ reject }) => reject(error));
  }

  /** Rejects the request at `from`, if it was sent to `node`. */
  refuse(from: Address, node: string, error: SynodError): void {
    const pending = this.#pending.get(from);
    if (pending && nodeOf(pending.to) === node) this.fail(from, error);
  }

  /** Rejects all pending requests. */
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
    pending.delivery.withdraw();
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
    for (const [from, { to, delivery, timeoutMs, due }] of this.#pending) {
      if (due > now) next = Math.min(next, due);
      else {
        const definite = delivery.isUnsent;
        const outcome = definite ? 'could not be sent, and was withdrawn' : 'may still take effect';
        const text = `No reply from ${to} within ${Math.round(timeoutMs)} ms; the request ${outcome}.`;
        this.fail(from, new SynodError('ASK_TIMEOUT', text, { definite }));
      }
    }
    this.#wakeAt(next);
  }
}
