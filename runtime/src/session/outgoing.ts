import { type Envelope, isSynodError } from '@synod/protocol';
import type { ActorOutput } from '@synod/protocol/internal/host';
import {
  type Credits,
  type SenderContext,
  type SenderRequest,
  type SessionEnded,
  sender,
  type ToReceiver,
  type ToSender,
} from '@synod/protocol/internal/session';
import type { DropReason } from '@synod/protocol/internal/trace';
import { isAskAddress } from '../asks.ts';
import { decodeEnvelope, ENCODED, type EncodedEnvelope, encodeEnvelope } from '../transport/codec.ts';
import { DELIVERY, deliveryOf, type TrackedEnvelope, WITHDRAWN } from '../transport/delivery.ts';
import { ChartRunner } from './chart-runner.ts';
import { IN_TURN, isPublication, SKIP } from './envelopes.ts';
import { Flow, type Origin } from './flow.ts';
import { type Link, randomOrigin, type SenderFacts, WINDOW } from './link.ts';
import { BufferedMessage, SendBuffer } from './send-buffer.ts';

const MIB = 1024 * 1024;

/** A session ends when more bytes are unconfirmed whose senders do not wait. */
export const BUFFER_BYTES = 64 * MIB;

/** How many bytes may be on their way. The send queue of a transport holds more by default. */
const WINDOW_BYTES = 4 * MIB;

/** A session ends when its receiver has confirmed nothing for this long, unless it only lacks room. */
const TIMEOUT_MS = 60_000;

/** A shorter stall is not worth a step. */
const PATIENT_MS = 5_000;

const RESOLVED = Promise.resolve();

type Writable<T> = { -readonly [K in keyof T]: T[K] };

/** Says why a session has ended, as the detail of a `drop`. */
export const endedBecause = (why: string): string =>
  `SESSION_ENDED: ${why}, so its unconfirmed messages may not have arrived.`;

/** The messages from this node to another one: it keeps their contents, and runs the sender's chart. */
export class OutgoingSession {
  /** The process that has accepted the session. */
  receiver: SenderFacts | undefined;
  /** Called after each step of the chart. */
  readonly observers = new Set<() => void>();
  readonly flow: Flow;
  readonly #link: Link;
  readonly #chart: ChartRunner<SenderContext, ToSender | SenderRequest>;
  #buffer = new SendBuffer();
  #isDue = false;
  #isStopped = false;
  /** The time of the first message that the chart has not got yet. */
  #turnAt = 0;
  /** The detail for the end that this node has asked for. */
  #cause = '';
  /** The last message of the receiver. */
  #heard: (ToSender & SenderFacts) | undefined;
  /** The last loss, until the receiver has been told. */
  #loss: Pick<SenderFacts, 'loss' | 'lossFor'> | undefined;
  /** The number of a message that none outside the session may overtake, and those that wait for it. */
  #barrier: { number: number; readonly behind: Envelope[] } | undefined;
  /** The number of the last such message. Until it is confirmed, the transport must not let others overtake it. */
  #lastBarrier = 0;

  constructor(link: Link) {
    this.#link = link;
    this.flow = new Flow(this, link.isPage);
    const input = { peer: link.peer, timeoutMs: TIMEOUT_MS, window: WINDOW, origin: randomOrigin() };
    this.#chart = new ChartRunner(sender, input, link.clock, (outputs) => this.#conclude(outputs));
  }

  get isOpen(): boolean {
    return this.#chart.state === 'open';
  }

  /** Undefined if no actor has lagged, which saves each message a lookup. */
  get credits(): Credits | undefined {
    const { edition, credits } = this.#chart.context;
    return edition === 0 || this.#isStopped ? undefined : credits;
  }

  get unconfirmedBytes(): number {
    return this.#buffer.bytes;
  }

  get unconfirmed(): readonly BufferedMessage[] {
    return this.#buffer.messages;
  }

  /** Buffers a message. The chart gets all messages of a turn in one step. */
  send(envelope: Writable<EncodedEnvelope>, origin: Origin, isBarrier: boolean): void {
    const link = this.#link;
    const isExcused = this.flow.excuses(origin, envelope.to);
    if (!isExcused && this.#buffer.countedBytes >= BUFFER_BYTES)
      this.end(endedBecause(`The buffer for ${link.node} was full (await system.room to send more slowly)`));
    // The stamp is a guess, which saves the transport a second encoding if it is right.
    const { ticket, round } = this.#chart.context;
    envelope.session = [ticket, round, this.#buffer.last + 1];
    try {
      envelope[ENCODED] = encodeEnvelope(envelope, link.maxBytes());
    } catch (error) {
      if (!isSynodError(error)) throw error;
      const reason = error.code === 'FRAME_TOO_LARGE' ? 'too-large' : 'not-serialisable';
      return this.#refuse(reason, envelope, `${error.code}: ${error.message}`);
    }
    // A transport of the app may read the message, and the app may have reused it by then.
    envelope.message = { ...envelope.message };
    if (!this.#isDue) this.#turnAt = link.clock.now();
    const message = new BufferedMessage(envelope, envelope[ENCODED], this.#turnAt, isExcused);
    this.#buffer.push(message);
    deliveryOf(envelope)?.held({ withdrawn: () => this.#giveUp(message, 'unreachable', WITHDRAWN) });
    if (isBarrier) {
      this.#lastBarrier = this.#buffer.last;
      this.#barrier = { number: this.#lastBarrier, behind: this.#barrier?.behind ?? [] };
    }
    if (typeof origin === 'object') this.flow.pace(origin, envelope.to);
    if (this.#isDue) return;
    this.#isDue = true;
    void RESOLVED.then(() => this.flush());
  }

  /**
   * Sends a message outside the session. It stays behind the session's messages, unless these have to wait.
   * With `isRecorded`, it stays behind a barrier in any case.
   */
  bypass(envelope: Envelope, isRecorded: boolean): void {
    if (this.#isDue) this.flush();
    if (!isRecorded || !this.#buffer.at(this.#lastBarrier)) return this.#link.transmit(envelope);
    Object.assign(envelope, { [IN_TURN]: true });
    if (this.#barrier) this.#barrier.behind.push(envelope);
    else this.#link.transmit(envelope);
  }

  /** Hands the new messages to the chart. */
  flush(): void {
    if (this.#chart.isBusy) return void RESOLVED.then(() => this.flush());
    this.#isDue = false;
    const count = this.#buffer.offer(WINDOW_BYTES);
    if (count === 0) return;
    this.#chart.take({ type: 'session.send', count });
    if (this.#buffer.hasBacklog) this.probe();
  }

  probe(): void {
    this.#chart.take({ type: 'session.probe' });
  }

  /** Must be called when a message of the receiver is delivered. The Acks of 0.9 wait behind such messages. */
  extend(): void {
    if (this.#chart.context.stalledMs > PATIENT_MS) this.#chart.take({ type: 'session.extend' });
  }

  receive(message: ToSender & SenderFacts): void {
    // A transport of the app may deliver while it sends.
    if (this.#chart.isBusy) return void RESOLVED.then(() => this.receive(message));
    this.#heard = message;
    this.#chart.take(message);
    this.flush();
  }

  /** Whether an envelope that this node has sent belongs to the present session, and not to one that has ended. */
  isCurrent({ session, message }: Envelope): boolean {
    const { ticket, attempt } = this.#chart.context;
    const control = message as ToReceiver;
    if (!session && control.type === 'session.Open')
      return this.#chart.state === 'opening' && control.attempt === attempt;
    return this.isOpen && (session ? session[0] : 'ticket' in control && control.ticket) === ticket;
  }

  /** Handles the transport's report that it cannot send a message of the session. */
  refused(reason: DropReason, { id, session }: Envelope, detail: string): void {
    const message = session && this.#buffer.at(session[2]);
    if (message?.envelope.id !== id) return;
    if (!message.isGivenUp) this.#refuse(reason, message.envelope, detail);
    message.isGivenUp = true;
    // The Probe reveals the gap. It is late, because the transport may be reporting from within its queue.
    void RESOLVED.then(() => this.probe());
  }

  /** Ends the session, and reports its unconfirmed messages with `detail`. */
  end(detail: string): void {
    this.#cause = detail;
    if (this.#chart.state !== 'closed') return this.#chart.take({ type: 'session.end' });
    this.#ended('host');
    this.#notify();
  }

  /** Stops at once, as a crash does. */
  stop(): void {
    this.#chart.stop();
    this.#isStopped = true;
    this.#buffer = new SendBuffer();
    this.#notify();
  }

  #conclude(outputs: readonly ActorOutput[]): void {
    const { acked, stalledMs } = this.#chart.context;
    if (!this.receiver && this.isOpen) {
      this.receiver = this.#heard;
      this.#loss = undefined;
    }
    if (this.receiver) this.#buffer.confirm(acked);
    // The end comes first, because the Close tells the receiver of its loss.
    for (const output of outputs) if (output.kind === 'emit') this.#ended((output.event as SessionEnded).by);
    for (const output of outputs) if (output.kind === 'send') this.#transmit(output.message as ToReceiver);
    // The heartbeats of recorded protocols wait behind the barrier, so it falls if the session makes no progress.
    if (this.#barrier && (stalledMs > 0 || (this.isOpen && this.#chart.context.sent >= this.#barrier.number)))
      this.#liftBarrier();
    this.#notify();
  }

  #transmit(message: ToReceiver): void {
    const link = this.#link;
    if (message.type !== 'session.Data') return link.transmit(link.wrap(message, this.#loss));
    const { ticket, round, first, last } = message;
    const buffer = this.#buffer;
    for (let number = first; number <= last; number++) {
      const buffered = buffer.at(number);
      if (buffered) link.transmit(this.#stamped(buffered, ticket, round, number));
    }
  }

  #stamped({ envelope, bytes, isGivenUp }: BufferedMessage, ticket: number, round: number, number: number): Envelope {
    const delivery = deliveryOf(envelope);
    if (isGivenUp || delivery?.isWithdrawn)
      return { ...this.#link.wrap({ type: SKIP }), session: [ticket, round, number] };
    delivery?.passed();
    const { session } = envelope;
    if (session?.[0] === ticket && session[1] === round && session[2] === number) return envelope;
    const copy: TrackedEnvelope = { ...decodeEnvelope(bytes), session: [ticket, round, number] };
    if (delivery) copy[DELIVERY] = delivery;
    return copy;
  }

  #ended(by: SessionEnded['by']): void {
    const { node, clock } = this.#link;
    const { messages, last } = this.#buffer;
    const { receiver } = this;
    const reset = by === 'receiver' && this.#heard?.type === 'session.Reset' ? this.#heard : undefined;
    const hasRestarted = reset !== undefined && reset.run !== receiver?.run;
    // A message that was sent after the receiver had lost the session belongs to the next one. A successor must also
    // have refused it, or one before it, because its predecessor may have been running at the same time.
    const lostAt = reset ? clock.now() - (reset.ageMs ?? 0) : Number.POSITIVE_INFINITY;
    const firstRefused = hasRestarted ? (reset.refused ?? Number.POSITIVE_INFINITY) : 0;
    const why = reset
      ? hasRestarted
        ? 'has restarted'
        : 'has ended the session'
      : `has not answered for ${TIMEOUT_MS / 1_000} s`;
    const detail = by === 'host' ? this.#cause : endedBecause(`${node} ${why}`);
    this.receiver = undefined;
    this.#lastBarrier = 0;
    this.#buffer = new SendBuffer();
    const lost: BufferedMessage[] = [];
    for (const [index, message] of messages.entries()) {
      const isForNext = message.sentAt >= lostAt && last - messages.length + index + 1 >= firstRefused;
      if (isForNext) this.#buffer.push(message);
      else if (isAwaited(message)) lost.push(message);
    }
    if (lost.some(isForActor)) this.#noteLoss(receiver?.run ?? this.#link.lastRun(), by);
    // A node that is silent cannot tell of its own losses.
    else if (receiver && by === 'timeout') this.#link.interrupted('node-unreachable');
    for (const message of lost) this.#giveUp(message, 'unreachable', detail);
    this.#liftBarrier();
  }

  #noteLoss(lossFor: number | undefined, by: SessionEnded['by']): void {
    this.#link.interrupted('session-ended');
    if (lossFor !== undefined) this.#loss = { loss: randomOrigin(), lossFor };
    // Otherwise there was no such node, and one that starts later has missed nothing.
    else if (by === 'timeout') this.#loss = { loss: randomOrigin() };
  }

  /** Reports a message that cannot be sent. The session goes on, so only a request or a watch can tell of the gap. */
  #refuse(reason: DropReason, envelope: Envelope, detail: string): void {
    this.#link.lose(reason, envelope, detail);
    if (!deliveryOf(envelope) && !isAskAddress(envelope.to)) this.#link.interrupted('session-ended');
  }

  #giveUp(message: BufferedMessage, reason: DropReason, detail: string): void {
    if (message.isGivenUp) return;
    message.isGivenUp = true;
    this.#link.lose(reason, message.envelope, detail);
  }

  #liftBarrier(): void {
    const behind = this.#barrier?.behind ?? [];
    this.#barrier = undefined;
    for (const envelope of behind) this.#link.transmit(envelope);
  }

  #notify(): void {
    for (const observer of this.observers) observer();
  }
}

/** Whether the loss of a message would be news. A request that has ended has told its caller. */
export const isAwaited = ({ envelope, isGivenUp }: BufferedMessage): boolean =>
  !isGivenUp && !deliveryOf(envelope)?.isWithdrawn;

/** Whether a message is for an actor, and not for the node itself. */
export const isForActor = ({ envelope }: BufferedMessage): boolean =>
  !envelope.to.startsWith('system@') || isPublication(envelope);
