import type { Address, Envelope } from '@synod/protocol';
import type { ActorOutput } from '@synod/protocol/internal/host';
import {
  type ReceiverContext,
  type ReceiverRequest,
  receiver,
  type SessionDelivery,
  type ToReceiver,
} from '@synod/protocol/internal/session';
import { Backlogs } from './backlogs.ts';
import { ChartRunner } from './chart-runner.ts';
import { SKIP } from './envelopes.ts';
import { type Link, randomOrigin, type SenderFacts, WINDOW } from './link.ts';

/**
 * Delivers a message of a session, and charges it to `backlogs` for each mailbox that it enters. `follows`: it is not
 * the first of its run.
 */
export type Deliver = (envelope: Envelope, backlogs: Backlogs, follows: boolean) => void;

type Stamp = NonNullable<Envelope['session']>;

const RESOLVED = Promise.resolve();

/** The messages from another node to this one: it runs the receiver's chart, and delivers what the chart accepts. */
export class IncomingSession {
  /** The process that has last asked for a session. */
  sender: SenderFacts | undefined;
  readonly #link: Link;
  readonly #deliver: Deliver;
  readonly #chart: ChartRunner<ReceiverContext, (ToReceiver & { from: Address }) | ReceiverRequest>;
  /** Messages with consecutive numbers, which the chart gets as one `Data`. */
  #run: Envelope[] = [];
  /** The run for which the chart is taking a step. */
  #taken: Envelope[] = [];
  // A mailbox reports while it hands out a message, and no step of the session may run then.
  readonly #backlogs = new Backlogs(() => void RESOLVED.then(() => this.#stateCredits()));
  /** When this node has last lost a session with the other one, at the latest. */
  #since: number;
  #isSilent = false;

  constructor(link: Link, deliver: Deliver, since: number) {
    this.#link = link;
    this.#deliver = deliver;
    this.#since = since;
    const input = { peer: link.peer, window: WINDOW, origin: randomOrigin() };
    this.#chart = new ChartRunner(receiver, input, link.clock, (outputs) => this.#conclude(outputs));
  }

  get isOpen(): boolean {
    return this.#chart.state === 'open';
  }

  /** Takes a message that has a stamp. */
  arrive(envelope: Envelope, stamp: Stamp): void {
    const previous = this.#run.at(-1)?.session;
    if (!previous) void RESOLVED.then(() => this.flush());
    else if (previous[0] !== stamp[0] || previous[1] !== stamp[1] || previous[2] + 1 !== stamp[2]) {
      this.flush();
      // The session repeats a message that cannot be taken now.
      if (this.#run.length > 0) return;
    }
    this.#run.push(envelope);
  }

  /** Hands the messages that have arrived to the chart. */
  flush(): void {
    const run = this.#run;
    if (!run[0]?.session) return;
    // A transport of the app may deliver while it sends an Ack.
    if (this.#chart.isBusy) return void RESOLVED.then(() => this.flush());
    const [ticket, round, first] = run[0].session;
    this.#run = [];
    this.#taken = run;
    this.#chart.take({
      type: 'session.Data',
      from: this.#link.peer,
      ticket,
      round,
      first,
      last: first + run.length - 1,
    });
    this.#taken = [];
  }

  receive(message: ToReceiver & SenderFacts): void {
    if (message.type === 'session.Open') this.sender = message;
    if (message.type === 'session.Probe' && this.#backlogs.isAnyLagging) this.#stateCredits();
    this.#chart.take({ ...message, from: this.#link.peer });
  }

  /**
   * A sender that counts as dead is told only when it sends again. A Reset that had waited for it would misstate its
   * age, so the sender would give up the messages that it has sent since.
   */
  end({ isSenderDead = false } = {}): void {
    this.flush();
    this.#since = this.#link.clock.now();
    this.#isSilent = isSenderDead;
    this.#chart.take({ type: 'session.end' });
    this.#isSilent = false;
  }

  /** Stops at once, as a crash does. */
  stop(): void {
    this.#chart.stop();
  }

  #conclude(outputs: readonly ActorOutput[]): void {
    const link = this.#link;
    // The messages come first, so that no Ack confirms one that has not been delivered.
    for (const output of outputs) if (output.kind === 'emit') this.#deliverAll(output.event as SessionDelivery);
    if (this.#isSilent) return;
    for (const output of outputs)
      if (output.kind === 'send') link.transmit(link.wrap(output.message, { ageMs: link.clock.now() - this.#since }));
  }

  #deliverAll({ first, last }: SessionDelivery): void {
    const run = this.#taken;
    const offset = run[0]?.session?.[2] ?? 0;
    for (let number = first; number <= last; number++) {
      const envelope = run[number - offset] as Envelope;
      if (envelope.message.type !== SKIP) this.#deliver(envelope, this.#backlogs, number > first);
    }
    this.#stateCredits();
  }

  /** A sender that ignores its credit is stopped, with the messages for all other actors. */
  #stateCredits(): void {
    const { isOverdrawn, isAnyLagging } = this.#backlogs;
    const { isFull } = this.#chart.context;
    if (isOverdrawn && !isFull) this.#chart.take({ type: 'session.pause' });
    const credits = isAnyLagging ? this.#backlogs.credits(this.#link.isPage()) : {};
    this.#chart.take({ type: 'session.credit', credits });
    if (isFull && !isOverdrawn) this.#chart.take({ type: 'session.resume' });
  }
}
