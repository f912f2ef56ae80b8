import { type Address, assert, type Member, nodeOf, type Protocol } from '@synod/protocol';
import { type HostValueSource, seededEntropy, toTimedEvent, withHostValues } from '@synod/protocol/internal/define';
import {
  type ActorOutput,
  type DurableChange,
  type DurableState,
  type HostStep,
  isSentBeforeDurable,
  refuseImpure,
  Stepper,
  type TimerEffect,
} from '@synod/protocol/internal/host';
import { durableRecord, type TraceEvent } from '@synod/protocol/internal/trace';
import { auditStep, type ProtocolWarning } from '@synod/protocol/internal/verify';
import { type GuardOutcome, type GuardOutcomeListener, seedFrom, type TransitionRef } from '@synod/statechart/internal';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import type { CoverageCallback, NodeResources, SimHost, UnsentMessage } from './host.ts';
import type { ScheduledEvent } from './queue.ts';
import { millis } from './time.ts';
import { SimTimers } from './timers.ts';

/** A step's outputs, and the number of the disk record that must be durable before they are sent. */
interface Waiting {
  readonly record: number;
  readonly outputs: readonly ActorOutput[];
}

type Snapshot = AnyMachineSnapshot;

/** A simulated actor: its machine's snapshot, its timers, and the outputs that wait for the disk. */
export class SimActor {
  readonly index: number;
  readonly address: Address;
  readonly role: string;
  readonly protocol: Protocol;
  readonly node: NodeResources;
  /** Whether the machine has reached a final state. */
  ended = false;
  #snapshot: Snapshot | undefined;
  readonly #host: SimHost;
  readonly #stepper: Stepper;
  readonly #member: Member;
  readonly #timers: SimTimers;
  readonly #taken: CoverageCallback;
  #transitions: TransitionRef[] = [];
  readonly #asked: GuardOutcomeListener | undefined;
  #guards: GuardOutcome[] = [];
  readonly #warn = (warning: ProtocolWarning) => this.#host.warned(this.index, warning);
  #outbox: Waiting[] = [];
  /** The number of the actor's last disk record. */
  #written = 0;
  #incarnations = 0;
  #draws = 0;
  readonly #supplier: HostValueSource = {
    entropy: () => seededEntropy(`${this.#host.seed}/entropy/${this.address}/${this.#draws++}`),
    wall: () => this.node.clock.read(this.#host.now),
  };

  constructor(index: number, member: Member, stepper: Stepper, environment: ActorEnvironment) {
    this.index = index;
    this.address = member.address;
    this.role = member.role;
    this.protocol = stepper.protocol;
    this.node = environment.node;
    this.#host = environment.host;
    this.#stepper = stepper;
    this.#member = member;
    this.#timers = new SimTimers(index, environment.host, this.node.clock);
    const { covered } = environment;
    this.#taken = environment.host.recorder
      ? (event, refs) => {
          covered?.(event, refs);
          this.#transitions.push(...refs);
        }
      : covered;
    if (environment.host.recorder && environment.host.guards) this.#asked = (outcome) => this.#guards.push(outcome);
  }

  /** The current state or, while the actor is down, the state in which it would restart. */
  get snapshot(): Snapshot {
    assert(this.#snapshot, `${this.address} has not started`);
    return this.#snapshot;
  }

  /** The messages that wait for the disk. */
  get unsent(): readonly UnsentMessage[] {
    return this.#outbox
      .flatMap(({ outputs }) => outputs)
      .flatMap((output) =>
        output.kind === 'send' && !isSentBeforeDurable(output) ? { ...output, sender: this.index } : [],
      );
  }

  /** Starts a new incarnation from the durable state on disk. */
  start(): void {
    const recovered = this.node.disk.recover(this.index);
    const seed = seedFrom(`${this.#host.seed}/machine/${this.address}/${this.#incarnations}`);
    // The record of the last step holds the previous list.
    this.#transitions = [];
    const first = this.#initial(seed, recovered, this.#taken);
    if (!first) return;
    this.#snapshot = first.snapshot;
    this.ended = false;
    this.#host.recorder?.spawn(
      millis(this.#host.now),
      this.address,
      this.protocol,
      first.snapshot,
      recovered !== undefined,
      this.#input(seed, recovered),
    );
    this.#incarnations++;
    this.#host.changed(this.index, undefined);
    this.#host.observe?.(this.index, first, recovered ? { recovered } : {});
    this.#applyEffects(first);
  }

  /** Copies the state of the same actor in another simulated cluster. */
  copyFrom(other: SimActor): void {
    this.#snapshot = other.#snapshot;
    this.ended = other.ended;
    this.#outbox = [...other.#outbox];
    this.#written = other.#written;
    this.#incarnations = other.#incarnations;
    this.#timers.copyFrom(other.#timers);
  }

  /** Crashes the actor. Only its durable state survives. */
  crash(): void {
    this.#timers.clear();
    this.#outbox = [];
    const rest = this.#initial(0, this.node.disk.recover(this.index));
    if (rest) this.#snapshot = rest.snapshot;
    this.#host.recorder?.crashed(this.address, this.snapshot);
    this.#host.changed(this.index, undefined);
  }

  /** Handles a message, a timer event or a request. */
  take(given: EventObject, delivery?: ScheduledEvent): void {
    if (this.ended) return;
    const event = withHostValues(given, this.protocol.needs, this.#supplier);
    const before = this.snapshot;
    const host = this.#host;
    let next: HostStep;
    this.#transitions = [];
    this.#guards = [];
    try {
      next = auditStep(this, event.type, () => this.#stepper.take(before, event, this.#taken, this.#asked), this.#warn);
    } catch (error) {
      refuseImpure(this.protocol, error, before);
      host.failed(this.index, error);
      return host.recorder?.threw(this.address, before, event);
    }
    if (host.recorder) {
      const taken = delivery?.envelope ? { event, envelope: delivery.envelope } : { event };
      const transitions = this.#transitions;
      const guards = this.#guards;
      host.recorder.step(millis(host.now), this.address, taken, before, next.snapshot, transitions, guards);
    }
    if (next.snapshot !== before) {
      this.#snapshot = next.snapshot;
      host.changed(this.index, before);
    }
    host.observe?.(this.index, next, { before, event, ...(delivery && { sentAfter: delivery.sentAfter }) });
    this.#applyEffects(next);
  }

  /** Fires a timer, unless it was cancelled or set again while the node was paused. */
  fire(scheduled: ScheduledEvent): void {
    const timer = this.#timers.expire(scheduled);
    if (!timer) return;
    if (this.#host.recorder) this.#record({ type: 'timer.fired', actor: this.address, id: timer.id });
    this.take(toTimedEvent(timer.event, this.node.clock.read(this.#host.now)));
  }

  /** Whether the machine handles `storage.full`. If so, it is assumed to make only small writes, which still fit. */
  get handlesFullDisk(): boolean {
    return this.protocol.machine.events.includes('storage.full');
  }

  /** Reschedules the timers after a change of the node's clock. */
  adjustTimers(): void {
    this.#timers.reschedule();
  }

  /** Sends the outputs whose writes have become durable. */
  release(): void {
    const { synced } = this.node.disk;
    let count = 0;
    for (const { record, outputs } of this.#outbox) {
      if (record > synced) break;
      count++;
      this.#outputDeferred(outputs);
    }
    if (count > 0) this.#outbox.splice(0, count);
  }

  /** Records in the trace that these changes are durable. */
  traceDurable(changes: readonly DurableChange[]): void {
    this.#record(durableRecord(this.address, changes));
  }

  #record(event: TraceEvent): void {
    this.#host.recorder?.record(millis(this.#host.now), nodeOf(this.address), event);
  }

  #input(seed: number, recovered: DurableState | undefined): Readonly<Record<string, unknown>> {
    const { input, inputOnNewDisk = input, changesOnRestart = [] } = this.#member;
    const own = this.node.disk.isReplacement ? inputOnNewDisk : input;
    const changes =
      this.#incarnations > 0 ? changesOnRestart[(this.#incarnations - 1) % changesOnRestart.length] : undefined;
    return Stepper.input(this.address, seed, recovered, changes ? { ...own, ...changes } : own);
  }

  #initial(seed: number, recovered: DurableState | undefined, taken?: CoverageCallback): HostStep | undefined {
    try {
      return auditStep(this, undefined, () => this.#stepper.start(this.#input(seed, recovered), taken), this.#warn);
    } catch (error) {
      refuseImpure(this.protocol, error);
      this.#host.failed(this.index, error);
      return undefined;
    }
  }

  /**
   * Applies a step's effects: sets timers, sends early messages, writes changes, and sends the rest once they are
   * durable.
   */
  #applyEffects({ snapshot, timers, outputs, changes }: HostStep): void {
    for (const timer of timers) this.#arm(timer);
    for (const output of outputs) if (isSentBeforeDurable(output)) this.#output(output);
    if (changes) {
      const written = this.node.write(this.index, changes);
      if (written === 0) return;
      this.#written = written;
    }
    if (outputs.length > 0) {
      if (this.#written <= this.node.disk.synced) this.#outputDeferred(outputs);
      else this.#outbox.push({ record: this.#written, outputs });
    }
    if (snapshot.status !== 'active') this.#end();
  }

  #end(): void {
    this.ended = true;
    this.#timers.clear();
  }

  #outputDeferred(outputs: readonly ActorOutput[]): void {
    for (const output of outputs) if (!isSentBeforeDurable(output)) this.#output(output);
  }

  #output(output: ActorOutput): void {
    if (output.kind === 'send') return this.#host.send(this.index, output.to, output.message);
    if (this.#host.recorder) this.#record({ type: 'emit', actor: this.address, event: output.event });
    this.#host.emitted(this.index, output.event);
  }

  #arm(timer: TimerEffect): void {
    const { id } = timer;
    const actor = this.address;
    if (timer.kind === 'cancelTimer') {
      if (this.#timers.cancel(id) && this.#host.recorder) this.#record({ type: 'timer.cancelled', actor, id });
      return;
    }
    const { delayMs, event } = timer;
    this.#timers.set(id, delayMs, event);
    if (this.#host.recorder) this.#record({ type: 'timer.set', actor, id, delayMs });
  }
}

interface ActorEnvironment {
  readonly host: SimHost;
  readonly node: NodeResources;
  readonly covered: CoverageCallback;
}
