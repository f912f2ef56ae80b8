import { type Address, actorOf, address, type Envelope, type Message, nodeOf, SynodError } from '@synod/protocol';
import { ENTITY_OUTBOX } from '@synod/protocol/internal/define';
import type { DropReason } from '@synod/protocol/internal/trace';
import { localPrototypeOf } from '@synod/statechart/internal';
import { isAskAddress, isAskName, type PendingAsks } from './asks.ts';
import type { Cell } from './cell.ts';
import { waitForMailbox } from './cells/pause.ts';
import type { Clock } from './clock.ts';
import type { Instruments, SpanOfStep } from './instruments.ts';
import type { Reporter } from './log.ts';
import type { ArrivedMessage, DurabilityWaiter } from './mailbox.ts';
import { refusalMessageFor } from './refusals.ts';
import { type PeerRules, readRules, refuseByRules, refuseRelayed } from './rules.ts';
import type { Backlogs } from './session/backlogs.ts';
import { isOfSession, isPublication, isSessionControl } from './session/envelopes.ts';
import { GapGuard } from './session/gap-guard.ts';
import { whyUnsendable } from './session/sendable.ts';
import { Sessions } from './session/sessions.ts';
import type { ResumedSnapshot } from './snapshot/resumed.ts';
import { actorParkedError, actorUnknownError, mailboxFullError, replyUnsentError } from './system-errors.ts';
import type { Tracer } from './tracer.ts';
import { DELIVERY, deliveryOf, messageDeliveries, type TrackedEnvelope, WITHDRAWN } from './transport/delivery.ts';
import { isRefusal, TOKEN_IN_USE_CODE, tokenInUseError } from './transport/endings.ts';
import type { Transport, TransportEvents } from './transport/transport.ts';
import { SYSTEM_ACTOR } from './watches.ts';

interface RouterParts {
  readonly node: string;
  readonly incarnationId: string;
  readonly clock: Clock;
  readonly tracer: Tracer;
  readonly instruments: Instruments;
  readonly transport: Transport | undefined;
  readonly cells: ReadonlyMap<string, Cell> & { readonly services: ReadonlySet<string> };
  readonly asks: PendingAsks;
  readonly reporter: Reporter;
  /** Handles a control message to this node's `system` address. Returns false for other messages. */
  readonly control: (envelope: Envelope) => boolean;
  /** The snapshot from which the node starts. */
  readonly resumed: ResumedSnapshot | undefined;
  readonly rules: PeerRules | undefined;
}

/** A message for an actor that is not in memory. `refuse` fails the request that waits for it, or logs its loss. */
export interface StrayMessage extends Pick<ArrivedMessage, 'from' | 'message'> {
  refuse(error: SynodError): void;
}

/** Takes a message for one of its actors that is not in memory. Returns false for any other actor. */
export type ActorLoader = (actor: string, stray: StrayMessage) => boolean;

const MAX_CACHED_NAMES = 4_096;

/** Routes all messages of a node: to local actors, to pending requests, or to the transport. */
export class MessageRouter {
  /** Called for each message from another node that has reached the mailbox of its actor. */
  arrived: ((envelope: Envelope) => void) | undefined;
  /** The actor whose messages mark a snapshot. No other message may overtake them. */
  recorder: string | undefined;
  /** Undefined without a transport. */
  readonly sessions: Sessions | undefined;
  readonly gaps = new GapGuard();
  /** The number of messages that the peer rules refused. */
  forbidden = 0;
  /** Whether a node has refused this one as a duplicate, and no connection has opened since. */
  isDuplicate = false;
  readonly loaders = new Set<ActorLoader>();
  readonly #parts: RouterParts;
  /** The actor names of recent local addresses, so that an address is not split and hashed for each message. */
  readonly #names = new Map<Address, string>();
  #lastRemote: Address | undefined;
  /** The backlogs of the session whose message is being delivered. A publication may enter several mailboxes. */
  #backlogs: Backlogs | undefined;
  readonly #allows: ReturnType<typeof readRules> | undefined;
  #isTaking = true;

  constructor(parts: RouterParts) {
    this.#parts = parts;
    this.#allows = parts.rules && readRules(parts.rules);
    const { transport, reporter } = parts;
    this.sessions =
      transport &&
      new Sessions({
        ...parts,
        transport,
        deliver: (envelope, backlogs, follows) => this.#receive(envelope, backlogs, follows),
        lose: (reason, envelope, detail) => this.#lost(reason, envelope, detail),
        warn: (code, text) => reporter.warn(code, text),
      });
  }

  /** The callbacks for the transport. */
  readonly events: TransportEvents = {
    receive: (envelope) =>
      void (this.#ignores(envelope) || this.sessions?.receive(envelope) || this.#receive(envelope)),
    drop: (reason, envelope, detail) => {
      if (!envelope || !isOfSession(envelope)) return this.#lost(reason, envelope, detail);
      const { tracer } = this.#parts;
      if (!this.sessions?.dropped(reason, envelope, detail) || !tracer.watched || isSessionControl(envelope)) return;
      const text = `${envelope.message.type} ${envelope.id} to ${envelope.to} will be sent again (${reason})`;
      tracer.record({ type: 'note', code: 'RESENT', text });
    },
    note: (text, code) => {
      this.#parts.tracer.record({ type: 'note', text, ...(code === undefined ? {} : { code }) });
      if (code === 'HANDSHAKE_DUPLICATE' || code === 'CONNECTION_OPEN') this.isDuplicate = code !== 'CONNECTION_OPEN';
      if (code !== undefined && isRefusal(code)) this.#parts.reporter.refused(code, text);
    },
  };

  /** Whether the rules of this node allow an envelope, or what a session sends about it. */
  readonly allows = (envelope: Envelope): boolean =>
    !this.#allows || isSessionControl(envelope) || !refuseByRules(this.#allows, this.#parts.asks, envelope);

  /**
   * Must be called before a shutdown stops the actors. Further messages of sessions to them stay unconfirmed, so their
   * senders report them.
   */
  stopTaking(): void {
    this.#isTaking = false;
  }

  #ignores(envelope: Envelope): boolean {
    if (this.#isTaking || !envelope.session) return false;
    const { to } = envelope;
    return isPublication(envelope) || (isLossLogged(to) && !this.#parts.cells.services.has(actorOf(to)));
  }

  /** Sends from an actor of this node. */
  send(
    from: Address,
    to: Address,
    message: Message,
    step?: SpanOfStep,
    receipt?: DurabilityWaiter,
    pacing: ArrivedMessage['pacing'] = 'waits',
  ): void {
    const { node, tracer, instruments, cells, asks } = this.#parts;
    const id = tracer.tick();
    if (tracer.watched) tracer.record({ type: 'send', id: tracer.idOf(id), from, to, message });
    const traceparent = instruments.spans?.sending(to, message, step);
    const actor = this.#localActor(to);
    if (actor !== undefined) {
      // A request is refused instead, because its caller is told.
      const paced = receipt || asks.deliveryAt(from) ? undefined : pacing;
      this.#deliver(actor, { kind: 'message', id, from, to, message, traceparent, receipt, pacing: paced });
    } else if (this.sessions) {
      const envelope = this.#envelopeOf(id, from, to, message, traceparent);
      const sender = this.#localActor(from) ?? '';
      const cell = cells.get(sender);
      const channels = cell?.protocol.channels;
      if (channels === 'lossy' || envelope[DELIVERY]?.isLossy)
        return this.sessions.bypass(envelope, !cells.services.has(sender));
      const isCounted = channels === 'reliable' && isLossLogged(to);
      this.sessions.send(
        isCounted ? { ...envelope, nth: this.gaps.next(sender, to) } : envelope,
        pacing === 'throws' ? 'app' : cell?.isProtocol === false ? cell : undefined,
        sender === this.recorder,
      );
    } else {
      const text = `${node} has no transport and cannot reach ${to}; pass a transport to createSystem.`;
      this.#refuse({ id, from, to, message }, 'unreachable', new SynodError('ACTOR_UNKNOWN', text));
    }
  }

  /** Sends a message that is repeated if it gets lost, or whose request is. It bypasses the session. */
  sendLossy(from: Address, to: Address, message: Message): void {
    const { tracer, instruments } = this.#parts;
    if (!this.sessions || this.#localActor(to) !== undefined) return this.send(from, to, message);
    const id = tracer.tick();
    if (tracer.watched) tracer.record({ type: 'send', id: tracer.idOf(id), from, to, message });
    this.sessions.bypass(this.#envelopeOf(id, from, to, message, instruments.spans?.sending(to, message, undefined)));
  }

  #envelopeOf(id: number, from: Address, to: Address, message: Message, traceparent?: string): TrackedEnvelope {
    const { tracer, asks } = this.#parts;
    const envelope: TrackedEnvelope = { id: tracer.idOf(id), from, to, message, clock: tracer.clock };
    const delivery = asks.deliveryAt(from) ?? messageDeliveries.get(message);
    if (delivery) envelope[DELIVERY] = delivery;
    return traceparent === undefined ? envelope : { ...envelope, traceparent };
  }

  /** Says why a message for another node, or for a singleton that may be on one, cannot be sent. */
  whyUnsendable(to: Address, message: Message): SynodError | undefined {
    if (!this.sessions || to === ENTITY_OUTBOX || this.#localActor(to) !== undefined) return undefined;
    return whyUnsendable(to, message, this.#parts.tracer, this.sessions.maxBytes);
  }

  /** @throws SynodError `NOT_SERIALISABLE`, `FRAME_TOO_LARGE`. */
  checkSend(to: Address, message: Message): void {
    const error = typeof message?.type === 'string' && this.whyUnsendable(to, message);
    if (error) throw error;
  }

  /** Sends from the app. @throws SynodError `MESSAGE_INVALID`; `MAILBOX_FULL`, unless a request reports it. */
  submit(from: Address, to: Address, message: Message, receipt?: DurabilityWaiter): void {
    if (typeof message?.type !== 'string')
      throw new SynodError(
        'MESSAGE_INVALID',
        `The event for ${to} has no type; send an object such as { type: 'PAY' }.`,
      );
    const { cells, asks } = this.#parts;
    const local = this.#localActor(to);
    const cell = cells.get(local ?? actorOf(to));
    if (local !== undefined && cell?.mailbox.refusesApp && !receipt && !asks.deliveryAt(from))
      throw mailboxFullError(to);
    // Copy the event, because the app may reuse it. Messages to protocols are not copied, because spans track them by
    // identity.
    const isCopied = cell?.isProtocol === false && localPrototypeOf(message) === Object.prototype;
    this.send(from, to, isCopied ? { ...message } : message, undefined, receipt, 'throws');
  }

  /** Resolves when the app can send to `to` without an error or a loss for lack of room. */
  async room(to: Address): Promise<void> {
    const actor = this.#localActor(to);
    await (actor === undefined ? this.sessions?.room(to) : this.#parts.cells.get(actor)?.mailbox.room());
  }

  /** Handles a message from another node. The transport has verified `from`, but the message is untrusted. */
  #receive(envelope: Envelope, backlogs?: Backlogs, follows = false): void {
    const { tracer, control, asks, reporter, cells, resumed } = this.#parts;
    const { id, from, to, message } = envelope;
    const refusal =
      (envelope.via !== undefined && refuseRelayed(this.#allows, asks, envelope)) ||
      (this.#allows && refuseByRules(this.#allows, asks, envelope));
    if (refusal) {
      this.forbidden++;
      reporter.refused(refusal.code, refusal.message);
      return this.#refuse(envelope, 'forbidden', refusal, refusal.message);
    }
    tracer.receive(envelope.clock, from, follows);
    this.#backlogs = backlogs;
    const actor = actorOf(to);
    if (actor === SYSTEM_ACTOR && actorOf(from) === SYSTEM_ACTOR) {
      // The node's services answer at once, and the trace must show the cause before its effects.
      tracer.record({ type: 'deliver', id, from, to, message: message.type });
      if (control(envelope)) return;
    }
    // A node that starts from a snapshot keeps the messages for actors that do not run yet.
    const gap = envelope.nth !== undefined && (cells.has(actor) || resumed) && this.gaps.check(actor, envelope);
    if (gap) return this.#refuse(envelope, 'invalid-message', gap, gap.message);
    this.deliver(envelope);
    this.arrived?.(envelope);
  }

  /** Delivers to a newly spawned actor the messages that were in flight to it in the snapshot. */
  resume(actor: string): void {
    const { resumed, tracer } = this.#parts;
    if (!resumed) return;
    for (const envelope of resumed.messagesFor(actor, () => tracer.idOf(tracer.tick()))) this.deliver(envelope, true);
  }

  /**
   * Validates a message from another node, and delivers it to a local actor. Only with `isKept` may it exceed the
   * mailbox's capacity.
   */
  deliver(envelope: Envelope, isKept = 'session' in envelope): void {
    const { id, from, to, message, traceparent } = envelope;
    const actor = actorOf(to);
    const cell = this.#parts.cells.get(actor);
    const valid = cell?.validate(message, from) ?? { message };
    if (!valid.message) return this.#refuse(envelope, 'invalid-message', valid.error, valid.error.message);
    const pacing = isKept ? 'waits' : undefined;
    const charge = cell && envelope.session && this.#backlogs?.chargeFor(cell, message);
    this.#deliver(actor, { kind: 'message', id, from, to, message: valid.message, traceparent, pacing, charge });
  }

  /** The name of the actor at an address of this node; undefined for another node. */
  #localActor(to: Address): string | undefined {
    if (to === this.#lastRemote) return undefined;
    const known = this.#names.get(to);
    if (known !== undefined) return known;
    if (nodeOf(to) !== this.#parts.node) {
      this.#lastRemote = to;
      return undefined;
    }
    const actor = actorOf(to);
    if (this.#names.size >= MAX_CACHED_NAMES) this.#names.clear();
    if (!isAskName(actor)) this.#names.set(to, actor);
    return actor;
  }

  #deliver(actor: string, entry: ArrivedMessage): void {
    const { tracer, cells, asks } = this.#parts;
    const { id, from, to, message } = entry;
    const cell = cells.get(actor);
    if (cell?.isParked) return this.#refuse(entry, 'stopped', actorParkedError(to, cell.failure?.error));
    if ((!cell || cell.hasEnded) && this.#passToLoader(actor, entry)) return;
    if (cell?.hasEnded && !cell.isProtocol) return this.#refuse(entry, 'stopped', actorUnknownError(to));
    if (cell || (isAskName(actor) && asks.answer(to, message))) {
      if (tracer.watched) tracer.record({ type: 'deliver', id: tracer.idOf(id), from, to, message: message.type });
      const refused = cell?.post(entry);
      if (refused) return this.#refuse(refused, 'mailbox-full', mailboxFullError(to));
      const sender = cell?.isFull && cells.get(this.#localActor(from) ?? '');
      if (sender) waitForMailbox(sender, cell);
    } else if (!this.#parts.resumed?.keep(entry)) this.#refuse(entry, 'dead-letter', actorUnknownError(to));
  }

  /** A loader dispatches its messages with a receipt, so those never return to it. */
  #passToLoader(actor: string, entry: ArrivedMessage): boolean {
    const { id, from, to, message, receipt } = entry;
    if (this.loaders.size === 0 || receipt || isAskName(actor)) return false;
    const refuse = (error: SynodError) => this.#refuse(entry, 'dead-letter', error);
    if (![...this.loaders].some((load) => load(actor, { from, message, refuse }))) return false;
    const { tracer } = this.#parts;
    if (tracer.watched) tracer.record({ type: 'deliver', id: tracer.idOf(id), from, to, message: message.type });
    return true;
  }

  /** Rejects the `ask` that has the address `from`, here or on another node. False if `from` is no such request. */
  failRequest(from: Address, error: SynodError): boolean {
    const { node, asks } = this.#parts;
    if (nodeOf(from) === node) return asks.fail(from, error);
    if (!isAskAddress(from)) return false;
    const refusal = refusalMessageFor(from, error);
    // Without a session, the request was one that its sender repeats.
    if (this.sessions?.hearsFrom(nodeOf(from))) this.send(address(SYSTEM_ACTOR, node), refusal.to, refusal.message);
    else this.sendLossy(address(SYSTEM_ACTOR, node), refusal.to, refusal.message);
    return true;
  }

  /**
   * Records an undeliverable message in the trace. Fails the local or remote request that waits for it, or else logs
   * it.
   */
  #refuse(
    { id, from, to, message, receipt, pacing, session }: Omit<ArrivedMessage, 'kind'> & Pick<Envelope, 'session'>,
    reason: DropReason,
    error: SynodError,
    detail?: string,
  ): void {
    const { tracer, reporter } = this.#parts;
    const why = detail === undefined ? {} : { detail };
    tracer.record({ type: 'drop', reason, id: tracer.idOf(id), from, to, message: message.type, ...why });
    if (receipt) return receipt.reject(error);
    if (!this.failRequest(from, error) && isLossLogged(to) && reason !== 'forbidden')
      reporter.lost(
        error.code,
        `${error.message} ${message.type.slice(0, 100)} from ${from} to ${to} was lost.`,
        pacing || session ? undefined : { from, to },
      );
  }

  /** Handles an unreadable frame, or a message that the transport gave up on and that may still have arrived. */
  #lost(reason: DropReason, envelope: Envelope | undefined, detail: string): void {
    const { node, tracer, asks, reporter } = this.#parts;
    if (!envelope) {
      reporter.lostOnTheWay(reason, undefined, detail);
      return tracer.record({ type: 'drop', reason, detail });
    }
    const { id, from, to, message } = envelope;
    tracer.record({ type: 'drop', reason, detail, id, from, to, message: message.type });
    const text = `The request to ${to} was lost (${reason}); check whether it took effect before you try again.`;
    const delivery = asks.deliveryAt(from) ?? deliveryOf(envelope);
    delivery?.lost();
    // A fault may have duplicated the request, so another copy may have left.
    const definite =
      detail === WITHDRAWN ? delivery?.isUnsent === true : reason !== 'unreachable' && !delivery?.hasLeft;
    const isSecondTab = detail.startsWith(TOKEN_IN_USE_CODE) && !delivery?.hasLeft;
    // An error's stack is slow to capture, and no request waits for most messages.
    if (asks.deliveryAt(from)) {
      const error = isSecondTab ? tokenInUseError(node) : new SynodError('MESSAGE_UNDELIVERED', text, { definite });
      if (asks.fail(from, error)) return;
    }
    if (reason === 'too-large' || reason === 'not-serialisable') this.failRequest(to, replyUnsentError(detail));
    if ((isLossLogged(to) || isPublication(envelope)) && detail !== WITHDRAWN)
      reporter.lostOnTheWay(reason, envelope, detail);
  }
}

/**
 * Whether to log a lost message to this address. Late replies, and replies to the embedder's `send`, are not logged.
 */
const isLossLogged = (to: Address): boolean => !isAskAddress(to) && actorOf(to) !== SYSTEM_ACTOR;
