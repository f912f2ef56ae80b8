import { type Address, actorOf, type Message, senderOf, withSender } from '@synod/protocol';
import { type DurableState, describeError, type MessageValidation } from '@synod/protocol/internal';
import {
  type ActorHost,
  type ActorRecord,
  HostedActor,
  type HostedTimer,
  restoreActor,
  type StepTransaction,
} from '@synod/statechart/internal/host';
import type { EventObject, InspectionEvent } from 'xstate';
import { type Timer, wallTime } from '../clock.ts';
import type { ArrivedMessage } from '../mailbox.ts';
import { ActorTrace, runLogAction } from './actor-trace.ts';
import { candidateInputs, validateEvent } from './host-fields.ts';
import { ACTOR_FIELD, HostingCell, type StepCause } from './hosting-cell.ts';
import { type RecordedActor, recordActor, toStoredActor } from './recorded-actor.ts';

/** Runs any machine as XState's own actor: starts or restores it, and feeds it messages, timers and the events of its effects. */
export class ActorCell extends HostingCell implements ActorHost {
  /** The number of events from effects that wait in the mailbox. Later ones must not overtake them. */
  #queued = 0;

  get defersEffects(): boolean {
    return this.isDurable;
  }

  /** XState's system of the machine, while it runs. */
  get system(): object | undefined {
    return this.live?.root.system;
  }

  get #hostFields(): boolean {
    return this.options.hostFields !== false;
  }

  validate(message: Message, from: Address): MessageValidation {
    return validateEvent(this.host, message, from, this.#hostFields);
  }

  wallTime(): number {
    return wallTime(this.host.clock);
  }

  setTimer(timer: HostedTimer, ms: number): Timer {
    return this.host.clock.setTimer(() => this.postTimer(timer), ms);
  }

  protected postTimer(timer: HostedTimer): void {
    this.post({ kind: 'task', run: () => this.#fire(timer) });
  }

  request(step: () => StepTransaction, { type }: EventObject): void {
    const { live } = this;
    const cause = { type: String(type).startsWith('xstate.') ? undefined : type };
    if (!this.isHeld && this.#queued === 0 && this.phase === 'running' && !this.hasExpired?.())
      return this.run(step, cause);
    this.#queued++;
    const run = () => {
      if (this.live !== live) return;
      this.#queued--;
      this.run(step, cause);
    };
    this.post({ kind: 'task', run });
  }

  log(values: readonly unknown[]): void {
    runLogAction(this.host.tracer, this.address, values);
  }

  inspect(event: InspectionEvent): void {
    this.trace?.inspect(event);
  }

  effectFailed(error: unknown): void {
    const text = `An async action, a cleanup or a listener of ${this.address} failed: ${describeError(error)}`;
    this.host.warn('EFFECT_FAILED', text, error);
  }

  protected begin(seed: number, state: DurableState | undefined): Promise<void> | undefined {
    const record = state?.[ACTOR_FIELD] as ActorRecord | undefined;
    return this.#start(record, () => (record ? this.#restore(record, false) : this.#create(seed)));
  }

  protected resume(_seed: number, recorded: RecordedActor): Promise<void> | undefined {
    return this.#start(undefined, () => this.#restore(toStoredActor(recorded, this.wallTime()), true));
  }

  protected copy(): RecordedActor {
    return recordActor(this.save(), this.wallTime());
  }

  protected eventOf({ message, from }: ArrivedMessage): Message {
    return withSender(message, from, this.host.clock.now(), this.#hostFields);
  }

  protected take(entry: ArrivedMessage): void {
    this.host.tracer.tick();
    const event = this.eventOf(entry);
    this.trace?.taking(event, entry);
    this.run(() => (this.live as HostedActor).send(event), { type: String(event.type), entry });
  }

  /**
   * `create` builds the actor and returns its first step. At the first start, the promise settles when that step is
   * stored.
   */
  #start(record: ActorRecord | undefined, create: () => () => StepTransaction): Promise<void> | undefined {
    const { tracer } = this.host;
    this.#queued = 0;
    this.trace = tracer.watched ? new ActorTrace(tracer, this.address, this.recovered) : undefined;
    const first = create();
    tracer.tick();
    const run = (spawn?: StepCause['spawn']) => void this.run(first, { start: { record }, spawn });
    return this.phase === 'starting' ? new Promise((resolve, reject) => run({ resolve, reject })) : run();
  }

  #create(seed: number): () => StepTransaction {
    const { machine } = this.protocol;
    for (const input of candidateInputs(
      machine,
      this.options.input,
      this.#hostFields && { self: this.address, seed },
    )) {
      this.live = new HostedActor(machine, actorOf(this.address), { input }, this);
      if (this.live.snapshot.status !== 'error') break;
    }
    return () => (this.live as HostedActor).start();
  }

  /** Restores the machine from a record. With `isNew`, the record is not in the storage yet. */
  #restore(record: ActorRecord, isNew: boolean): () => StepTransaction {
    const { machine } = this.protocol;
    const restored = restoreActor(actorOf(this.address), machine, record, this.options, this);
    this.live = restored.actor;
    if (restored.added.length > 0 && (record.machineVersion ?? 1) === (this.options.version ?? 1)) {
      const text = `A stored actor of the machine "${machine.id}" got what it lacked: ${restored.added.join(', ')}. If that is intended, raise its version.`;
      this.host.warn('MACHINE_CHANGED', text);
    }
    return () => {
      const step = restored.start();
      step.isDirty ||= isNew;
      this.trace?.observer.restored();
      return step;
    };
  }

  #fire(timer: HostedTimer): void {
    const { live, host } = this;
    if (!live) return;
    host.tracer.tick();
    const take = () => {
      this.trace?.observer.fired(timer.source as never, timer.event);
      return withSender(timer.event, senderOf(timer.event), host.clock.now(), this.#hostFields);
    };
    this.run(() => live.fire(timer, take), { isTimer: true });
  }
}
