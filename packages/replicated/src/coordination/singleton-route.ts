import { type Address, actorOf, address, type Message, nodeOf, SynodError, singletonAddress } from '@synod/protocol';
import type { Clock, System, Timer } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { RequestDelivery, type TrackedAskOptions } from '@synod/runtime/internal/wire';
import { BehaviorSubject } from 'rxjs';
import type { LeaseRecord } from './names.ts';
import { RETRY_MS } from './parts.ts';
import { copyMessage, FULL_MIB, type MessageCopy, SingletonQueue, type WaitingMessage } from './singleton-queue.ts';
import { interruptibleSleep } from './waiting.ts';

/** For how long messages wait while no instance runs. */
const MAX_WAIT_MS = 60_000;

/** How long the holder waits for the answers to `Stopping`. A shutdown leaves it two seconds in all. */
export const STOPPING_MS = 1_000;

/** For how long a coordination that closes waits until its messages have left. */
const DRAIN_MS = 2_000;

/** What a holder says about its instance. One that restarts after a failure keeps its address, but is sent nothing. */
export type InstanceState = 'Ready' | 'Restarting' | 'Absent';

export interface RouteDeps {
  readonly system: System;
  readonly clock: Clock;
  /** The actor name at which each node answers questions about its singletons. */
  readonly gate: string;
  /** The state of this node's instance under the lease with this token. */
  stateOf(name: string, token: number): InstanceState;
}

interface Holder extends Pick<LeaseRecord, 'node' | 'token'> {
  /** Aborted when the holder is no longer asked or believed. */
  readonly following: AbortController;
  /** Whether `#serve` runs for the holder. */
  isServed: boolean;
}

/** One node's way to a singleton: where it runs, and the messages that wait for it. See `singleton-routes.ts`. */
export class SingletonRoute {
  /** Null until the holder of the lease says that the actor runs, and again once the holder prepares to stop it. */
  readonly address$ = new BehaviorSubject<Address | null>(null);
  readonly #parts: RouteDeps;
  readonly #name: string;
  readonly #queue = new SingletonQueue();
  #holder: Holder | undefined;
  #expiry: Timer | undefined;
  #wake = () => {};
  /** Set once the route has closed, with the last address of the actor on another node. */
  #closed: { readonly last: Address | null } | undefined;

  constructor(parts: RouteDeps, name: string) {
    this.#parts = parts;
    this.#name = name;
  }

  get isUnused(): boolean {
    return !this.#holder && this.#queue.isEmpty && !this.address$.observed;
  }

  /** Sends from an actor of this node, whose step must not fail. The actor pauses while the queue lacks room. */
  send(from: Address, message: Message): void {
    const { system, clock } = this.#parts;
    const { host, cells } = internalsOf(system);
    const direct = this.#direct();
    if (direct) return host.send(from, direct, message);
    if (this.#closed) return this.#lose(message, 'its coordination has closed');
    if (this.#queue.isFull) return this.#lose(message, `${FULL_MIB} MiB of others are waiting`);
    const copy = copyMessage(from, message);
    this.#add({ copy, since: clock.now(), isRequest: false, send: (to) => host.send(from, to, copy.read()) });
    if (this.#queue.hasRoom) return;
    cells.get(actorOf(from))?.waitFor({
      address: singletonAddress(this.#name),
      awaited: () => (this.address$.value ? [this.address$.value] : []),
      whenRoom: (callback) => void this.#queue.room().then(callback),
    });
  }

  /** Sends from the app. @throws SynodError as `System.send`. */
  submit(message: Message): void {
    const { system } = this.#parts;
    const direct = typeof message?.type === 'string' ? this.#direct() : this.#own;
    if (direct) return system.send(direct, message);
    if (this.#queue.isFull) throw this.#fullError();
    internalsOf(system).host.checkSend(singletonAddress(this.#name), message, undefined);
    this.send(address('system', system.node), message);
  }

  /** Sends a request behind the waiting messages, and waits for its reply. */
  ask(copy: MessageCopy, timeoutMs: number, signal: AbortSignal | undefined): Promise<Message> {
    const { system, clock } = this.#parts;
    const since = clock.now();
    const ask = (to: Address) => {
      const options: TrackedAskOptions = {
        timeoutMs: since + timeoutMs - clock.now(),
        delivery: new RequestDelivery(),
        signal,
      };
      return system.ask(to, copy.read(), options);
    };
    const direct = this.#direct() ?? (this.#closed && this.#own);
    if (direct) return ask(direct);
    if (this.#queue.isFull) return Promise.reject(this.#fullError());
    return new Promise((resolve, reject) => {
      const stopWaiting = () => {
        timer.cancel();
        signal?.removeEventListener('abort', withdraw);
      };
      const withdraw = () => {
        stopWaiting();
        this.#queue.remove([request]);
        reject(signal?.aborted ? signal.reason : this.#unsentError());
      };
      const send = (to: Address) => {
        stopWaiting();
        resolve(ask(to));
      };
      const request = { copy, since, isRequest: true, send };
      const timer = clock.setTimer(withdraw, Math.max(0, timeoutMs));
      signal?.addEventListener('abort', withdraw);
      this.#add(request);
    });
  }

  /** Resolves when the app can send without an error for lack of room. */
  async room(): Promise<void> {
    await this.#queue.room();
    const to = this.#direct() ?? this.address$.value;
    if (to) await this.#parts.system.room(to);
  }

  /** Must be called with the singleton's lease, whenever the lease table changes. */
  follow(lease: LeaseRecord | undefined): void {
    if (lease?.token === this.#holder?.token) return;
    this.#holder?.following.abort();
    this.#holder = lease && { node: lease.node, token: lease.token, following: new AbortController(), isServed: false };
    this.#announce(null);
    this.#startServing();
  }

  /** Must be called when this node's instance has started. */
  started(): void {
    const holder = this.#holder;
    if (holder?.node !== this.#parts.system.node || this.#parts.stateOf(this.#name, holder.token) === 'Absent') return;
    this.#wake();
    this.#announce(this.#own);
  }

  /** The holder of the lease with this token stops the actor. This node may know only an earlier lease of it. */
  stopping(node: string, token: number): void {
    if (this.#holder?.node !== node || this.#holder.token > token) return;
    this.#holder.following.abort();
    this.#announce(null);
  }

  /** Waits for a while until no message waits. */
  async drain(): Promise<void> {
    const queue = this.#queue;
    if (queue.isEmpty) return;
    const wake = (end: () => void) => {
      const check = () => queue.isEmpty && queue.observers.delete(check) && end();
      queue.observers.add(check);
    };
    await interruptibleSleep(this.#parts.clock, DRAIN_MS, { wake });
  }

  close(): void {
    const { system, gate } = this.#parts;
    const last = this.address$.value === this.#own ? null : this.address$.value;
    // Otherwise the holder would wait for this node's answer when it stops the actor.
    if (last) system.ask(address(gate, nodeOf(last)), { type: 'Unfollow', name: this.#name }).catch(() => {});
    this.#closed ??= { last };
    this.#holder?.following.abort();
    this.#holder = undefined;
    const { messages } = this.#queue;
    this.#queue.remove(messages);
    for (const { isRequest, copy, send } of messages)
      if (isRequest) send(this.#own);
      else this.#lose(copy.read(), 'its coordination has closed');
    this.#announce(null);
    this.address$.complete();
  }

  /** The address that the actor has on this node. */
  get #own(): Address {
    return address(this.#name, this.#parts.system.node);
  }

  /** Where a message can go without waiting. The last steps of a shutdown come after the route has closed. */
  #direct(): Address | null {
    const { system, stateOf } = this.#parts;
    if (this.#closed) return internalsOf(system).isStopping() ? this.#closed.last : null;
    const holder = this.#holder;
    const isReady = holder?.node === system.node && stateOf(this.#name, holder.token) === 'Ready';
    return isReady && this.#queue.isEmpty ? this.#own : null;
  }

  #add(message: WaitingMessage): void {
    this.#queue.add(message);
    this.#timeAbsence();
    this.#startServing();
  }

  #startServing(): void {
    if (this.#holder && !this.#holder.isServed) void this.#serve(this.#holder);
  }

  /** Asks the holder until the address is known and no message waits. */
  async #serve(holder: Holder): Promise<void> {
    const { system, clock, gate, stateOf } = this.#parts;
    const { node, token: lease } = holder;
    const { signal } = holder.following;
    const name = this.#name;
    const to = address(name, node);
    const follow = () => {
      const options: TrackedAskOptions = { delivery: new RequestDelivery(), signal };
      return system.ask(address(gate, node), { type: 'Follow', name, lease }, options).catch(() => {});
    };
    const wake = (end: () => void) => {
      this.#wake = end;
    };
    let wasLate = false;
    holder.isServed = true;
    while (!signal.aborted && (this.address$.value === null || !this.#queue.isEmpty)) {
      const askedAt = clock.now();
      const state = node === system.node ? stateOf(name, lease) : (await follow())?.type;
      if (signal.aborted) return;
      if (state === 'Ready') {
        // After a pause of this node, the actor may have stopped since. A second late answer means a slow link.
        wasLate = !wasLate && clock.now() - askedAt > STOPPING_MS / 2;
        if (wasLate) continue;
        for (const { send } of this.#queue.takeBatch()) send(to);
        this.#announce(to);
      } else {
        wasLate = false;
        if (state !== undefined) this.#announce(state === 'Restarting' ? to : null);
        if (!signal.aborted) await interruptibleSleep(clock, RETRY_MS, { signal, wake });
      }
    }
    holder.isServed = false;
  }

  #announce(to: Address | null): void {
    if (to !== this.address$.value) this.address$.next(to);
    this.#timeAbsence();
  }

  /** Runs a timer while messages wait and no instance is known. */
  #timeAbsence(delayMs = MAX_WAIT_MS): void {
    if (this.address$.value === null && !this.#queue.isEmpty)
      this.#expiry ??= this.#parts.clock.setTimer(() => this.#expire(), delayMs);
    else {
      this.#expiry?.cancel();
      this.#expiry = undefined;
    }
  }

  #expire(): void {
    const oldest = this.#parts.clock.now() - MAX_WAIT_MS;
    const sent = this.#queue.messages.filter(({ isRequest }) => !isRequest);
    const expired = sent.filter(({ since }) => since <= oldest);
    const next = sent[expired.length];
    this.#queue.remove(expired);
    this.#expiry = undefined;
    this.#timeAbsence(next && Math.max(RETRY_MS, next.since - oldest));
    for (const { copy } of expired) this.#lose(copy.read(), 'no node has run the actor for a minute');
  }

  #lose({ type }: Message, why: string): void {
    const text = `${String(type).slice(0, 100)} for the singleton ${this.#name} was lost, because ${why}.`;
    internalsOf(this.#parts.system).host.warn('MESSAGE_UNDELIVERED', text);
  }

  #fullError(): SynodError {
    const text = `${FULL_MIB} MiB of messages wait for the singleton ${this.#name}; await system.room(singletonAddress(name)) before each message of a burst.`;
    return new SynodError('MAILBOX_FULL', text);
  }

  #unsentError(): SynodError {
    const to = this.address$.value;
    if (!to) {
      const why = this.#holder
        ? `${this.#holder.node} still holds its lease, so it may be starting or moving; try again, or raise timeoutMs`
        : 'No node is known to hold its lease; check that one has called singleton, and that a majority is running';
      const text = `The singleton ${this.#name} was not ready within the request's time limit, so the request was not sent. ${why}.`;
      return new SynodError('ACTOR_UNKNOWN', text);
    }
    const text = `${to} was not ready in time; the request could not be sent, and was withdrawn.`;
    return new SynodError('ASK_TIMEOUT', text, { definite: true });
  }
}
