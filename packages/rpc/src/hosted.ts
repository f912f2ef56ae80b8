import type { CallId } from '@synod/machines/internal/rpc';
import { type Address, nodeOf, type Protocol } from '@synod/protocol';
import { toReceivedEvent, toTimedEvent } from '@synod/protocol/internal/define';
import { eventRecord, spawnRecord, stepRecord, type TraceEvent } from '@synod/protocol/internal/trace';
import type { Clock, Tracer } from '@synod/runtime/internal/wire';
import { type Effect, type Engine, engineFor } from '@synod/statechart';
import type { TransitionRef } from '@synod/statechart/internal';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import { PEER_ADDRESS, type RpcLink } from './links/link.ts';
import type { Marshaller } from './marshaller.ts';
import { CoalescedTimers } from './timers.ts';
import type { TracedMessage, TraceStamp } from './wire.ts';

/** The resources shared by the machines of one client or server. */
export interface RpcHost {
  readonly clock: Clock;
  readonly tracer: Tracer;
  readonly marshaller: Marshaller;
}

type Timed = EventObject & { readonly at: number; readonly trace?: TraceStamp };

const idOf = ({ from, clock }: TraceStamp) => `${nodeOf(from)}:${clock[nodeOf(from)]}`;

/**
 * Runs the caller or callee machine of `machines/src/rpc`. Steps run synchronously, without the runtime's mailbox and
 * storage.
 */
export abstract class HostedRpcMachine<TContext, TEvent extends Timed, TEmitted> {
  /** The peer's address in the trace, once the peer has sent it. */
  protected peer = PEER_ADDRESS;
  readonly #host: RpcHost;
  readonly #address: Address;
  readonly #protocol: Protocol;
  readonly #engine: Engine;
  readonly #timers: CoalescedTimers;
  /** Events that the effects of the current step have caused. */
  readonly #waiting: Timed[] = [];
  #isStepping = false;
  #snapshot: AnyMachineSnapshot;

  constructor(host: RpcHost, protocol: Protocol, address: Address, own: object) {
    const input = { self: address, seed: 0, ...own };
    this.#host = host;
    this.#address = address;
    this.#protocol = protocol;
    this.#engine = engineFor(protocol.machine);
    this.#snapshot = this.#engine.initial(input).snapshot;
    this.#timers = new CoalescedTimers(host.clock, (id, event) => {
      host.tracer.record({ type: 'timer.fired', actor: address, id });
      this.take(toTimedEvent(event, host.clock.now()) as TEvent);
    });
    if (host.tracer.watched) host.tracer.record(this.present(input));
  }

  get context(): TContext {
    return this.#snapshot.context;
  }

  present(input?: Readonly<Record<string, unknown>>): TraceEvent {
    return spawnRecord(this.#address, this.#protocol, this.#snapshot, false, input);
  }

  receive(message: TracedMessage, link: RpcLink): void {
    const { tracer, clock } = this.#host;
    const { trace, type } = message;
    if (tracer.watched) {
      if (trace) {
        this.peer = trace.from;
        tracer.receive(trace.clock);
        tracer.record({ type: 'deliver', id: idOf(trace), from: trace.from, to: this.#address, message: type });
      }
      this.#marshalled(message, link);
    }
    this.take(toReceivedEvent(message, this.peer, clock.now()) as Timed as TEvent);
  }

  take(event: TEvent): void {
    if (this.#isStepping) return void this.#waiting.push(event);
    this.#isStepping = true;
    try {
      for (let next: Timed | undefined = event; next; next = this.#waiting.shift()) this.#step(next);
    } finally {
      this.#isStepping = false;
    }
    this.settled();
  }

  /**
   * Processes an event ahead of the queue, because it applies only to the current state:
   * a result must not wait behind the next call.
   */
  takeFirst(event: TEvent): void {
    if (this.#isStepping) this.#waiting.unshift(event);
    else this.take(event);
  }

  stop(): void {
    this.#timers.stop();
    this.#host.tracer.record({ type: 'stop', actor: this.#address });
  }

  /** Returns the link on which to send `message`, or undefined to drop it. `cause` is the event of the sending step. */
  protected abstract linkFor(message: TracedMessage, cause: EventObject): RpcLink | undefined;
  protected abstract emitted(event: TEmitted): void;
  /** Called when the event queue is empty. */
  protected settled(): void {}

  #step(event: Timed): void {
    const { tracer } = this.#host;
    const { watched } = tracer;
    const actor = this.#address;
    const { snapshot, effects } = watched ? this.#traced(event) : this.#engine.step(this.#snapshot, event);
    this.#snapshot = snapshot;
    for (const effect of effects as Effect[]) {
      if (effect.kind === 'send') this.#send(effect.message as TracedMessage, event);
      else if (effect.kind === 'emit') {
        if (watched) tracer.record({ type: 'emit', actor, event: effect.event });
        this.emitted(effect.event as TEmitted);
      } else if (effect.kind === 'setTimer') {
        this.#timers.set(effect.id, event.at + effect.delayMs, effect.event);
        if (watched) tracer.record({ type: 'timer.set', actor, id: effect.id, delayMs: effect.delayMs });
      } else if (this.#timers.cancel(effect.id) && watched)
        tracer.record({ type: 'timer.cancelled', actor, id: effect.id });
    }
  }

  #traced({ trace, ...event }: Timed) {
    const { tracer } = this.#host;
    const transitions: TransitionRef[] = [];
    tracer.tick();
    tracer.record(eventRecord(this.#address, event, trace && { id: idOf(trace), from: trace.from }));
    const step = this.#engine.step(this.#snapshot, event, (_, refs) => transitions.push(...refs));
    tracer.record(stepRecord(this.#address, event.type, this.#snapshot, step.snapshot, transitions));
    return step;
  }

  #send(message: TracedMessage, cause: EventObject): void {
    const { tracer } = this.#host;
    const link = this.linkFor(message, cause);
    if (!tracer.watched) return link?.send(message);
    const way = { id: tracer.idOf(tracer.tick()), from: this.#address, to: this.peer };
    tracer.record({ type: 'send', ...way, message });
    if (!link) return tracer.record({ type: 'drop', reason: 'unreachable', ...way, message: message.type });
    link.send(this.stamps() ? { ...message, trace: { from: way.from, clock: tracer.clock } } : message);
    this.#marshalled(message, link);
  }

  /** Whether the other side understands trace stamps. */
  protected stamps(): boolean {
    return true;
  }

  #marshalled({ activity, seq }: CallId, { via }: RpcLink): void {
    if (via === 'direct' || via === 'actors') return;
    const event = { type: 'rpc.marshalled', activity, seq, ms: this.#host.marshaller.lastMs };
    this.#host.tracer.record({ type: 'emit', actor: this.#address, event });
  }
}
