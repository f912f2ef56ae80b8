import { type Address, actorOf, type Message, type Protocol, SynodError } from '@synod/protocol';
import { type HostValueSource, toReceivedEvent, toTimedEvent, withHostValues } from '@synod/protocol/internal/define';
import {
  type DurableState,
  durableChanges,
  durableState,
  type HostStep,
  type MessageValidation,
  Stepper,
  type TimerEffect,
  validateMessage,
} from '@synod/protocol/internal/host';
import { eventRecord, spawnRecord, stepRecord, type TraceEvent } from '@synod/protocol/internal/trace';
import type { Engine } from '@synod/statechart';
import {
  type GuardOutcome,
  persistedSnapshotOf,
  restoredSnapshotOf,
  type StoredActor,
  type StoredTimer,
  type TransitionRef,
} from '@synod/statechart/internal';
import { type ActorRecord, outcomeOfRefs, StorageDecoder, StorageEncoder } from '@synod/statechart/internal/host';
import { Subject } from 'rxjs';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import { isAskAddress } from '../asks.ts';
import { Cell } from '../cell.ts';
import { wallTime } from '../clock.ts';
import type { CellHost } from '../host.ts';
import type { ArrivedMessage, MailboxEntry } from '../mailbox.ts';
import { randomKey } from '../random.ts';
import { whyNotStorable } from '../storage/storable.ts';
import { actorCrashedError } from '../system-errors.ts';
import { ActorTimers } from '../timers.ts';
import { richMessages } from '../transport/codec.ts';
import { INIT_EVENT, type InspectedStep } from './inspection.ts';
import { noteOutcome } from './outcomes.ts';
import { type RecordedActor, recordActor, toStoredActor } from './recorded-actor.ts';
import type { CellOptions } from './types.ts';

/** Runs a protocol, or any machine that needs no live actor, as a pure function. */
export class ProtocolCell extends Cell {
  protected readonly stepper: Stepper;
  protected readonly input: Readonly<Record<string, unknown>> | undefined;
  readonly #timers = new ActorTimers(this.host.clock);
  /** The active timers. Tracked only if the system takes snapshots. */
  readonly #armed: Map<string, StoredTimer> | undefined;
  readonly #supplier: HostValueSource = { entropy: randomKey, wall: () => wallTime(this.host.clock) };
  #steps$: Subject<InspectedStep> | undefined;

  constructor(host: CellHost, address: Address, protocol: Protocol, options: CellOptions, engine?: Engine) {
    super(host, address, protocol, protocol.durable.length > 0, options);
    this.stepper = new Stepper(protocol, engine);
    this.input = options.input;
    if (host.takesSnapshots) this.#armed = new Map();
  }

  /** The steps from now on, for XState's inspection. */
  get steps$(): Subject<InspectedStep> {
    this.#steps$ ??= new Subject();
    return this.#steps$;
  }

  *present(): Iterable<TraceEvent> {
    if (this.phase === 'running')
      yield { ...this.#spawned(this.snapshots.latest as AnyMachineSnapshot), resumed: true };
  }

  validate(message: Message, _from: Address): MessageValidation {
    // A value that the storage refuses would stop the protocol, if it put the value into a durable field.
    const refusal = this.isDurable && richMessages.has(message) ? whyNotStorable(message, message.type) : undefined;
    return refusal ? { error: new SynodError('MESSAGE_INVALID', refusal) } : validateMessage(this.protocol, message);
  }

  protected begin(seed: number, stored: DurableState | undefined): void {
    const input = Stepper.input(this.address, seed, stored, this.input);
    const first = this.stepper.start(input);
    // The caller of `spawn` cannot subscribe yet.
    const mayEmit = this.mailbox.length > 0 || first.outputs.some(({ kind }) => kind === 'emit');
    if (mayEmit && !this.snapshots.latest) this.snapshots.holdEmitted(this.host.later);
    this.beginWith(input, first);
  }

  protected beginWith(input: CellOptions['input'], first: HostStep): void {
    const { tracer } = this.host;
    this.phase = 'running';
    tracer.tick();
    this.snapshots.next(first.snapshot);
    if (tracer.watched) tracer.record(this.#spawned(first.snapshot, input));
    this.#steps$?.next({ event: INIT_EVENT, snapshot: first.snapshot });
    this.#conclude(first);
  }

  protected resume(seed: number, recorded: RecordedActor): void {
    const { durable, machine } = this.protocol;
    if (durable.length > 0) {
      const changes = durableChanges(durable, {}, recorded.context) ?? [];
      this.writer.outbox.push(() => {}, this.host.storage.write(actorOf(this.address), changes));
      return this.begin(seed, recorded.context);
    }
    const { tracer } = this.host;
    const { snapshot, timers } = new StorageDecoder().value(
      toStoredActor(recorded, 0),
      [],
      recorded.traits,
    ) as StoredActor;
    const restored = restoredSnapshotOf(machine, snapshot);
    this.phase = 'running';
    tracer.tick();
    this.snapshots.next(restored);
    if (tracer.watched) tracer.record(this.#spawned(restored));
    for (const { id, event, dueAt } of timers) this.arm({ kind: 'setTimer', id, event, delayMs: dueAt });
  }

  protected copy(): RecordedActor {
    const { durable, machine } = this.protocol;
    const snapshot = this.snapshots.latest as AnyMachineSnapshot;
    if (durable.length > 0) {
      const { status, value } = snapshot;
      return { version: 1, status, value, context: durableState(durable, snapshot.context), timers: [], unnamed: 0 };
    }
    const encoder = new StorageEncoder(actorOf(this.address), () => undefined);
    const timers = encoder.value(Array.from(this.#armed?.values() ?? []), 'timers');
    const stored = {
      version: 1,
      unnamed: 0,
      snapshot: encoder.value(persistedSnapshotOf(machine, snapshot), ''),
      timers,
    };
    const traits = encoder.traitsOf(stored);
    return recordActor({ ...stored, ...(traits && { traits }) } as ActorRecord, this.host.clock.now());
  }

  protected release(): void {
    this.#timers.clear();
    this.#armed?.clear();
  }

  /** Builds the machine's event for a mailbox entry. */
  protected eventOf(entry: MailboxEntry, at: number): EventObject {
    const given =
      entry.kind === 'timer' ? toTimedEvent(entry.event, at) : toReceivedEvent(entry.message, entry.from, at);
    return withHostValues(given, this.protocol.needs, this.#supplier);
  }

  protected take(entry: MailboxEntry): void {
    const { tracer, clock } = this.host;
    tracer.tick();
    const event = this.eventOf(entry, clock.now());
    const message = entry.kind === 'message' ? entry : undefined;
    if (entry.kind === 'timer') {
      this.#timers.done(entry.id);
      this.#armed?.delete(entry.id);
      tracer.record({ type: 'timer.fired', actor: this.address, id: entry.id });
    }
    if (tracer.watched) {
      const source = entry.kind === 'message' ? { id: tracer.idOf(entry.id), from: entry.from } : undefined;
      tracer.record(eventRecord(this.address, event, source));
    }
    const before = this.snapshots.latest as AnyMachineSnapshot;
    // A protocol ignores messages by design, and its callers repeat them. So only a machine's outcome ends an `ask`.
    const awaited =
      message?.receipt || (message && !this.isProtocol && isAskAddress(message.from)) ? message : undefined;
    let next: HostStep;
    try {
      next = tracer.watched || awaited ? this.#observed(before, event, awaited) : this.stepper.take(before, event);
    } catch (error) {
      return message && this.containsFailures
        ? this.refuse(event.type, error, message, false)()
        : this.fail(error, message);
    }
    if (next.snapshot !== before) this.supervisor?.progressed();
    if (next.snapshot !== before || !this.isProtocol) this.snapshots.next(next.snapshot);
    this.#steps$?.next({ event, from: message?.from, snapshot: next.snapshot });
    this.#conclude(next, awaited);
  }

  /** Takes a step, and reports its transitions and guards to the trace, and its outcome to the caller of `awaited`. */
  #observed(before: AnyMachineSnapshot, event: EventObject, awaited: ArrivedMessage | undefined): HostStep {
    const { tracer } = this.host;
    const microsteps: (readonly TransitionRef[])[] = [];
    const guards: GuardOutcome[] = [];
    const asked = tracer.watched ? (outcome: GuardOutcome) => guards.push(outcome) : undefined;
    const next = this.stepper.take(before, event, (_, refs) => microsteps.push(refs), asked);
    if (asked) tracer.record(stepRecord(this.address, event.type, before, next.snapshot, microsteps.flat(), guards));
    if (!awaited) return next;
    const [selected = [], ...later] = microsteps;
    // After an event that is not taken, only an eventless transition can begin a further microstep. It may answer.
    noteOutcome(awaited, before, outcomeOfRefs(before, event, selected), !awaited.receipt && later.length === 0);
    return next;
  }

  #conclude({ snapshot, timers, outputs, changes }: HostStep, entry?: ArrivedMessage): void {
    for (const timer of timers) this.arm(timer);
    this.conclude({ outputs, changes, isActive: snapshot.status === 'active' });
    if (!entry) return;
    const lost = (error: unknown) => entry.receipt?.reject(actorCrashedError(this.address, error));
    this.writer.outbox.push(() => this.answer(entry, snapshot), undefined, [], lost);
  }

  protected arm(timer: TimerEffect): void {
    const { tracer } = this.host;
    const { id } = timer;
    if (timer.kind === 'cancelTimer') {
      this.#armed?.delete(id);
      if (this.#timers.cancel(id)) tracer.record({ type: 'timer.cancelled', actor: this.address, id });
      return;
    }
    const { delayMs, event } = timer;
    this.#armed?.set(id, { source: [], target: [], id, event, delayMs, dueAt: this.host.clock.now() + delayMs });
    tracer.record({ type: 'timer.set', actor: this.address, id, delayMs });
    this.#timers.set(id, delayMs, (isCurrent) => this.post({ kind: 'timer', id, event, isCurrent }));
  }

  #spawned(snapshot: AnyMachineSnapshot, input?: Readonly<Record<string, unknown>>) {
    return spawnRecord(this.address, this.protocol, snapshot, this.recovered, input);
  }
}
