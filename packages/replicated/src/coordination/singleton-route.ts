import { type Address, address, type Message, nodeOf, SynodError } from '@synod/protocol';
import type { Clock, System, Timer } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { RequestDelivery, type TrackedAskOptions } from '@synod/runtime/internal/wire';
import { isPlainObject } from '@synod/statechart/internal';
import { BehaviorSubject } from 'rxjs';
import type { LeaseRecord } from './names.ts';
import { RETRY_MS } from './parts.ts';
import { interruptibleSleep, onAbort } from './waiting.ts';

/** How many messages may wait for a singleton on one node, and for how long. */
const MAX_WAITING = 10_000;
const MAX_WAIT_MS = 60_000;

export interface RouteDeps {
  readonly system: System;
  readonly clock: Clock;
  /** The actor name at which each node answers questions about its singletons. */
  readonly gate: string;
}

/** One node's way to a singleton: where it runs, and the messages that wait until it does. */
export class SingletonRoute {
  /** Null until the holder of the lease says that the actor runs, and again once the holder prepares to stop it. */
  readonly address$ = new BehaviorSubject<Address | null>(null);
  readonly #parts: RouteDeps;
  readonly #name: string;
  #holder: Pick<LeaseRecord, 'node' | 'token'> | undefined;
  /** Aborted when the present holder is no longer asked or believed. */
  #following = new AbortController();
  #waiting: { readonly from: Address; readonly message: Message; readonly due: number }[] = [];
  /** How many of the first waiting messages were handed back. */
  #handedBack = 0;
  #expiry: Timer | undefined;
  #isClosed = false;

  constructor(parts: RouteDeps, name: string) {
    this.#parts = parts;
    this.#name = name;
  }

  get isUnused(): boolean {
    return !this.#holder && this.#waiting.length === 0 && !this.address$.observed;
  }

  /** Whether `send` would drop a message. */
  get isFull(): boolean {
    return this.#waiting.length >= MAX_WAITING;
  }

  /** Sends a message from an address of this node. It waits while the actor does not run. */
  send(from: Address, message: Message): void {
    const { system, clock } = this.#parts;
    const to = this.address$.value;
    if (to) return internalsOf(system).host.send(from, to, message);
    if (this.#isClosed) return this.#lose(message, 'its coordination has closed');
    if (this.isFull) return this.#lose(message, `${MAX_WAITING} others are waiting`);
    // The sender may reuse the object.
    const copy = isPlainObject(message) ? { ...message } : message;
    this.#waiting.push({ from, message: copy, due: clock.now() + MAX_WAIT_MS });
    this.#expiry ??= clock.setTimer(() => this.#expire(), MAX_WAIT_MS);
  }

  /** Sends a message again that an instance has not taken. It goes before the waiting ones, which are newer. */
  resend(from: Address, message: Message): void {
    const [first] = this.#waiting;
    if (first) this.#waiting.splice(this.#handedBack++, 0, { from, message, due: first.due });
    else {
      this.send(from, message);
      this.#handedBack = this.#waiting.length;
    }
  }

  /** Must be called with the singleton's lease, whenever the lease table changes. */
  follow(holder: LeaseRecord | undefined): void {
    if (holder?.token === this.#holder?.token) return;
    this.#following.abort();
    this.#following = new AbortController();
    this.#holder = holder && { node: holder.node, token: holder.token };
    this.#announce(null);
    if (holder) void this.#awaitStart(holder, this.#following.signal);
  }

  /** The actor runs under the lease with this token. */
  started(token: number): void {
    if (this.#holder?.token !== token || this.#following.signal.aborted) return;
    const to = address(this.#name, this.#holder.node);
    const { host } = internalsOf(this.#parts.system);
    for (const { from, message } of this.#takeWaiting()) host.send(from, to, message);
    this.#announce(to);
  }

  /** The holder of the lease with this token stops the actor. This node may know only an earlier lease of it. */
  stopping(node: string, token: number): void {
    if (this.#holder?.node !== node || this.#holder.token > token) return;
    this.#following.abort();
    this.#announce(null);
  }

  close(): void {
    const { system, gate } = this.#parts;
    const to = this.address$.value;
    // Otherwise the holder would wait for this node's answer when it stops the actor.
    if (to) system.ask(address(gate, nodeOf(to)), { type: 'Unfollow', name: this.#name }).catch(() => {});
    this.#isClosed = true;
    this.#following.abort();
    for (const { message } of this.#takeWaiting()) this.#lose(message, 'its coordination has closed');
    this.#announce(null);
    this.address$.complete();
  }

  async #awaitStart({ node, token }: LeaseRecord, signal: AbortSignal): Promise<void> {
    const { system, clock, gate } = this.#parts;
    while (!signal.aborted && this.address$.value === null) {
      const delivery = new RequestDelivery();
      const done = onAbort(signal, () => delivery.withdraw());
      const question = { type: 'Follow', name: this.#name, lease: token };
      const options: TrackedAskOptions = { delivery };
      const answer = await system.ask(address(gate, node), question, options).catch(() => undefined);
      done();
      if (answer?.type === 'Running') this.started(token);
      else if (!signal.aborted) await interruptibleSleep(clock, RETRY_MS, { signal });
    }
  }

  #announce(to: Address | null): void {
    if (to !== this.address$.value) this.address$.next(to);
  }

  #takeWaiting() {
    this.#expiry?.cancel();
    this.#expiry = undefined;
    this.#handedBack = 0;
    return this.#waiting.splice(0);
  }

  #expire(): void {
    const { clock } = this.#parts;
    const now = clock.now();
    const all = this.#takeWaiting();
    this.#waiting = all.filter(({ due }) => due > now);
    const [next] = this.#waiting;
    if (next) this.#expiry = clock.setTimer(() => this.#expire(), Math.max(RETRY_MS, next.due - now));
    for (const { message, due } of all) if (due <= now) this.#lose(message, 'no node has run the actor for a minute');
  }

  #lose({ type }: Message, why: string): void {
    const text = `${String(type).slice(0, 100)} for the singleton ${this.#name} was lost, because ${why}.`;
    internalsOf(this.#parts.system).host.warn('MESSAGE_UNDELIVERED', text);
  }
}

export const routeFullError = (name: string): SynodError =>
  new SynodError(
    'MAILBOX_FULL',
    `${MAX_WAITING} messages wait for the singleton ${name}; wait until its address$ emits an address.`,
  );
