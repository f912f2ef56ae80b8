import { type Address, actorOf, type Chart, isSynodError, nodeOf, type TraceRecord } from '@synod/protocol';
import { isAddress } from '@synod/protocol/internal/define';
import { describeError } from '@synod/statechart/internal';
import type { ReceiverEvent } from '@xstate/inspect';
import * as v from 'valibot';
import type { WebSocket } from 'ws';
import type { EventObject } from 'xstate';
import { tryParseJson } from '../../json.ts';
import type { TracedActor } from '../../model/system/state.ts';
import type { TraceHub } from '../hub.ts';
import type { DeliverEvent } from './deliver.ts';
import { fromV4Event, toV4Envelope, toV4Event, toV4Machine, toV4State } from './version4.ts';

interface Receiver {
  readonly socket: WebSocket;
  /** Whether the receiver has sent `xstate.inspecting`. */
  isWatching: boolean;
  /** Whether the receiver fell behind. It gets the current state once it has caught up. */
  isBehind: boolean;
}

const MAX_BACKLOG_BYTES = 4 * 1024 * 1024;
const CLOSE_INVALID = 4400;
const INIT: EventObject = { type: 'xstate.init' };

const command = v.looseObject({ type: v.string() });
const sent = v.object({ type: v.literal('xstate.event'), event: v.string(), service: v.optional(v.string()) });
const scxmlEvent = v.object({
  data: v.looseObject({ type: v.pipe(v.string(), v.minLength(1)) }),
  origin: v.optional(v.string()),
});

/**
 * Serves receivers of `@xstate/inspect` 0.8, the XState v4 inspector, whose own server cannot be loaded with XState v5.
 * Each actor appears as a service named by its address.
 */
export class ReceiverConnections {
  readonly #hub: TraceHub;
  readonly #deliver: DeliverEvent;
  readonly #receivers = new Set<Receiver>();
  #unsubscribe: (() => void) | undefined;
  /** A cache of charts converted to v4 machines. */
  readonly #machines = new WeakMap<Chart, string>();

  constructor(hub: TraceHub, deliver: DeliverEvent) {
    this.#hub = hub;
    this.#deliver = deliver;
  }

  accept(socket: WebSocket): void {
    const receiver: Receiver = { socket, isWatching: false, isBehind: false };
    this.#receivers.add(receiver);
    // Listen to the hub only while a receiver is connected, to avoid converting records needlessly.
    this.#unsubscribe ??= this.#hub.listen({
      record: (record) => this.#record(record),
      node: (node, up) => up || this.#gone(node),
    });
    socket.on('close', () => {
      this.#receivers.delete(receiver);
      if (this.#receivers.size > 0) return;
      this.#unsubscribe?.();
      this.#unsubscribe = undefined;
    });
    socket.on('message', (data) => {
      const read = v.safeParse(command, tryParseJson(data.toString()));
      if (!read.success) return socket.close(CLOSE_INVALID, 'FRAME_INVALID: a receiver must send objects with a type.');
      const { type } = read.output;
      if (type === 'xstate.event') void this.#sent(read.output);
      // Ignore the other commands, which are meant for the v4 inspector's popup window.
      if (type !== 'xstate.inspecting') return;
      receiver.isWatching = true;
      this.#present(receiver);
    });
  }

  /** Sends the current state to slow receivers that have caught up. */
  flush(): void {
    for (const receiver of this.#receivers) {
      if (!receiver.isBehind || receiver.socket.bufferedAmount > 0) continue;
      receiver.isBehind = false;
      this.#present(receiver);
    }
  }

  #present(receiver: Receiver): void {
    const running = Object.values(this.#hub.world)
      .filter(({ up }) => up)
      .flatMap(({ actors }) => Object.values(actors))
      .filter(({ phase }) => phase === 'running');
    for (const actor of running) this.#send(receiver, this.#registration(actor));
  }

  #record(record: TraceRecord): void {
    const event = this.#translated(record);
    if (event) this.#notify(event);
  }

  #translated(record: TraceRecord): ReceiverEvent | undefined {
    if (!('actor' in record) || record.actor === undefined) return undefined;
    const { actor: sessionId } = record;
    const view = this.#hub.world[record.node]?.actors[sessionId];
    if (record.type === 'stop' || record.type === 'crash') return { type: 'service.stop', sessionId };
    if (!view) return undefined;
    if (record.type === 'spawn') return this.#registration(view);
    if (record.type === 'receive')
      return {
        type: 'service.event',
        event: JSON.stringify(toV4Envelope(toV4Event(record.event), record.from)),
        sessionId,
      };
    if (record.type !== 'transition') return undefined;
    const event = toV4Event({ type: record.event });
    return { type: 'service.state', state: stateText(view, event, record.transitions.length > 0), sessionId };
  }

  #registration(actor: TracedActor): ReceiverEvent {
    const { chart, address, parent } = actor;
    let machine = this.#machines.get(chart);
    if (machine === undefined) {
      machine = JSON.stringify(toV4Machine(chart));
      this.#machines.set(chart, machine);
    }
    const id = actorOf(address as Address);
    const state = stateText(actor, INIT, true);
    return { type: 'service.register', machine, state, id, sessionId: address, ...(parent && { parent }) };
  }

  /** Reports all actors of a disconnected node as stopped. */
  #gone(node: string): void {
    for (const sessionId of Object.keys(this.#hub.world[node]?.actors ?? {}))
      this.#notify({ type: 'service.stop', sessionId });
  }

  #notify(event: ReceiverEvent): void {
    for (const receiver of this.#receivers) this.#send(receiver, event);
  }

  #send(receiver: Receiver, event: ReceiverEvent): void {
    if (!receiver.isWatching || receiver.isBehind) return;
    receiver.isBehind = receiver.socket.bufferedAmount > MAX_BACKLOG_BYTES;
    if (!receiver.isBehind) receiver.socket.send(JSON.stringify(event));
  }

  /** Delivers an event from a receiver, and notes it and any failure in the trace. */
  async #sent(frame: unknown): Promise<void> {
    const asked = readEvent(frame);
    if (!asked || !this.#hub.world[nodeOf(asked.to)]?.actors[asked.to]) return;
    const { to, event } = asked;
    const note = (code: string, text: string) =>
      this.#hub.note({ seq: 0, at: 0, node: nodeOf(to), clock: {}, type: 'note', actor: to, code, text });
    try {
      note('CONTROL', `${event.type} is sent to ${to} by a person at a receiver of @xstate/inspect`);
      await this.#deliver(to, event);
    } catch (error) {
      note(isSynodError(error) ? error.code : 'EVENT_NOT_DELIVERED', describeError(error));
    }
  }
}

/** Parses a receiver's event and its target actor; undefined if invalid. */
function readEvent(frame: unknown): { readonly to: Address; readonly event: EventObject } | undefined {
  const read = v.safeParse(sent, frame);
  if (!read.success) return undefined;
  const event = v.safeParse(scxmlEvent, tryParseJson(read.output.event));
  if (!event.success) return undefined;
  const to = event.output.origin ?? read.output.service;
  return isAddress(to) ? { to, event: fromV4Event(event.output.data) } : undefined;
}

const stateText = (
  { chart, state: value, context, address: sessionId }: TracedActor,
  event: EventObject,
  changed: boolean,
) => JSON.stringify(toV4State(chart, { value, context, event, changed, sessionId }));
