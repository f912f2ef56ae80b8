import {
  type Address,
  type CheckConfiguration,
  isSynodError,
  type Member,
  type Message,
  nodeOf,
  type Protocol,
} from '@synod/protocol';
import {
  type ActorOutput,
  canonical,
  describeError,
  durableState,
  evaluateProperty,
  type GuardOutcomeListener,
  type HostStep,
  isSentBeforeDurable,
  refuseImpure,
  type StepProperty,
  Stepper,
  type TakenTransitions,
  toReceivedEvent,
  viewOf,
} from '@synod/protocol/internal';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import {
  type ActorEvent,
  type ActorState,
  type ModelTimer,
  outcomeOf,
  type PendingWrite,
  type StepOutcome,
} from './actor-state.ts';
import { ContextKeys } from './context-keys.ts';
import { Interner } from './interner.ts';
import { withModelHostValues } from './supplies.ts';

/** An actor's durable state and pending writes. */
type Disk = Pick<ActorState, 'durable' | 'unwritten'>;

/** The key under which `steps` caches a restart. */
const RESTART = -1;

const OPERATION_EVENTS: readonly string[] = ['operation.invoked', 'operation.returned', 'operation.failed'];

const NOTHING = { sends: [], broken: [], isIdle: false } as const;

/** One member of a model. Interns its states and events, and caches its steps. */
export class ModelActor {
  readonly address: Address;
  readonly node: string;
  readonly stable: boolean;
  readonly protocol: Protocol;
  readonly member: Member;
  readonly #stepper: Stepper;
  readonly #ignored: ReadonlySet<string>;
  readonly #keys: ContextKeys;
  readonly #stepProperties: readonly StepProperty[];
  readonly states = new Interner<ActorState>();
  readonly #events = new Interner<ActorEvent>();
  readonly #memoLimit: number;
  readonly #hasHistory: boolean;
  /** With slow disks: the event that completes a write. */
  readonly written: number | undefined;
  #remembered = 0;

  constructor(member: Member, stepper: Stepper, configuration: CheckConfiguration, memoLimit: number) {
    this.member = member;
    this.address = member.address;
    this.node = nodeOf(member.address);
    this.stable = member.stable ?? false;
    this.protocol = stepper.protocol;
    this.#stepper = stepper;
    this.#ignored = new Set(configuration.ignored);
    this.#keys = new ContextKeys(this.#ignored);
    this.#stepProperties = configuration.properties.filter((property) => property.kind === 'step');
    this.#memoLimit = memoLimit;
    this.#hasHistory = configuration.object !== undefined;
    if (configuration.faults?.slowDisks) this.written = this.local({ type: 'disk.written' });
  }

  state(id: number): ActorState {
    return this.states.at(id);
  }

  event(id: number): ActorEvent {
    return this.#events.at(id);
  }

  /** Returns the parts that identify a state, for comparison and renaming. */
  content(id: number): unknown {
    const { up, snapshot, timers, durable, unwritten } = this.state(id);
    if (!up || !snapshot) return ['down', durable];
    return [
      snapshot.value,
      this.#seen(snapshot.context),
      timers.map((timer) => [timer.id, this.event(timer.event).event]),
      ...(unwritten.length > 0 ? [durable, unwritten] : []),
    ];
  }

  /** Returns the event number of a message from this sender. */
  message(from: Address, message: Message): number {
    return this.#events.id(`m${from}${canonical(message)}`, (id) => ({
      id,
      event: withModelHostValues(toReceivedEvent(message, from, 0), this),
      from,
      message,
    }));
  }

  /** Returns the event number of a request or timer event. */
  local(event: EventObject, from?: Address): number {
    const full = withModelHostValues({ ...event, at: 0, ...(from && { from }) }, this);
    return this.#events.id(`e${canonical(full)}`, (id) => ({ id, event: full }));
  }

  /** Starts the machine, and returns its first state and messages. Throws if the start fails. */
  start(recovered?: Readonly<Record<string, unknown>>): StepOutcome {
    try {
      const first = this.#stepper.start(this.#input(recovered));
      return { ...outcomeOf(this.#up(first, []), this.#outputsOf(first), []), isIdle: false };
    } catch (error) {
      refuseImpure(this.protocol, error);
      throw error;
    }
  }

  /** Repeats a start to report its transitions. */
  restarted(recovered: Readonly<Record<string, unknown>> | undefined, taken: TakenTransitions): void {
    this.#stepper.start(this.#input(recovered), taken);
  }

  #input(recovered: Readonly<Record<string, unknown>> | undefined): Readonly<Record<string, unknown>> {
    const { input, inputOnNewDisk = input } = this.member;
    const hasNewDisk = this.protocol.durable.length > 0 && recovered && Object.keys(recovered).length === 0;
    // Use another seed, so that random values distinguish the new disk from the old one.
    if (hasNewDisk) return Stepper.input(this.address, 2, undefined, inputOnNewDisk);
    return Stepper.input(this.address, 1, recovered, input);
  }

  /** Restarts the machine from the durable fields of `state`. */
  restart(state: number): StepOutcome {
    const { durable, steps } = this.state(state);
    const known = steps.get(RESTART);
    if (known) return known;
    let outcome: StepOutcome;
    try {
      outcome = this.start(durable);
    } catch (error) {
      if (isSynodError(error, 'PROTOCOL_IMPURE')) throw error;
      outcome = { ...NOTHING, next: state, failure: describeError(error), error };
    }
    steps.set(RESTART, outcome);
    return outcome;
  }

  /** Returns the state after a crash, which keeps only the durable fields. */
  crashed(state: number): number {
    return this.down(this.state(state).durable);
  }

  down(durable: Readonly<Record<string, unknown>>): number {
    return this.states.id(`down${canonical(durable)}`, (id) => {
      const { snapshot } = this.#stepper.start(this.#input(durable));
      const view = viewOf(this.member, snapshot, false);
      return { id, up: false, timers: [], durable, unwritten: [], view, steps: new Map() };
    });
  }

  /** Returns the result of `event` in `state`. Steps are pure, so results are cached. */
  step(state: number, event: number): StepOutcome {
    const from = this.state(state);
    const known = from.steps.get(event);
    if (known) return known;
    const outcome = event === this.written ? this.#write(from) : this.#compute(from, event);
    if (this.#memoLimit === 0) return outcome;
    if (this.#remembered++ >= this.#memoLimit) {
      for (const each of this.states) each.steps.clear();
      this.#remembered = 0;
    }
    from.steps.set(event, outcome);
    return outcome;
  }

  /** Repeats a step to report its transitions and guard results. */
  retake(from: ActorState, event: number, taken: TakenTransitions, asked?: GuardOutcomeListener): AnyMachineSnapshot {
    return this.#stepper.take(from.snapshot as AnyMachineSnapshot, this.event(event).event, taken, asked).snapshot;
  }

  #compute(from: ActorState, event: number): StepOutcome {
    try {
      const step = this.#stepper.take(from.snapshot as AnyMachineSnapshot, this.event(event).event);
      // A timer that fired is inactive, unless the step sets it again.
      const timers = from.timers.filter((timer) => timer.event !== event);
      const { disk, outputs } = this.#save(from, step);
      const isUnchanged =
        step.snapshot === from.snapshot && step.timers.length === 0 && timers.length === from.timers.length;
      const next = isUnchanged && !disk ? from.id : this.#up(step, timers, disk);
      const view = this.state(next).view;
      const broken = this.#stepProperties.filter(
        (property) => !evaluateProperty(property.name, () => property.holds(from.view, view)),
      );
      return outcomeOf(next, outputs, broken);
    } catch (error) {
      if (isSynodError(error, 'PROPERTY_FAILED')) throw error;
      refuseImpure(this.protocol, error, from.snapshot);
      return { ...NOTHING, next: from.id, failure: describeError(error), error };
    }
  }

  /**
   * Returns a step's pending writes and the outputs that leave at once. A write is modelled as pending only if a
   * message overtakes it or an earlier write is pending. Other delays are unobservable.
   */
  #save({ durable, unwritten }: ActorState, step: HostStep): { disk?: Disk; outputs: readonly ActorOutput[] } {
    const outputs = this.#outputsOf(step);
    const last = unwritten.at(-1);
    if (this.written === undefined || !(last || (step.changes && outputs.some(isSentBeforeDurable))))
      return { outputs };
    const late = outputs.filter((output) => !isSentBeforeDurable(output));
    const early = outputs.filter(isSentBeforeDurable);
    if (step.changes) {
      const saved = durableState(this.protocol.durable, step.snapshot.context);
      return { disk: { durable, unwritten: [...unwritten, { durable: saved, outputs: late }] }, outputs: early };
    }
    const waiting = { ...(last as PendingWrite), outputs: [...(last as PendingWrite).outputs, ...late] };
    return { disk: { durable, unwritten: unwritten.with(-1, waiting) }, outputs: early };
  }

  /** The outputs of a step that the model observes. */
  #outputsOf({ outputs }: HostStep): readonly ActorOutput[] {
    return outputs.filter(
      (output) => output.kind === 'send' || (this.#hasHistory && OPERATION_EVENTS.includes(output.event.type)),
    );
  }

  /** Completes the oldest pending write. */
  #write({ snapshot, timers, unwritten }: ActorState): StepOutcome {
    const [first, ...rest] = unwritten as readonly [PendingWrite, ...PendingWrite[]];
    const disk = rest.length > 0 ? { durable: first.durable, unwritten: rest } : undefined;
    return { ...outcomeOf(this.up(snapshot as AnyMachineSnapshot, timers, disk), first.outputs, []), isIdle: false };
  }

  #up({ snapshot, timers: changed }: HostStep, before: readonly ModelTimer[], disk?: Disk): number {
    if (changed.length === 0) return this.up(snapshot, before, disk);
    const timers = new Map(before.map((timer) => [timer.id, timer]));
    for (const timer of changed) {
      if (timer.kind === 'cancelTimer') timers.delete(timer.id);
      else timers.set(timer.id, { id: timer.id, event: this.local(timer.event) });
    }
    const armed = [...timers.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
    return this.up(snapshot, armed, disk);
  }

  /** The number of the state with this snapshot and these timers; `disk` is absent if no write is pending. */
  up(snapshot: AnyMachineSnapshot, timers: readonly ModelTimer[], disk?: Disk): number {
    const { value, context } = snapshot;
    const keys = this.#keys;
    const isRecord = context?.constructor === Object;
    let key = `${keys.idOf(value)} ${keys.idOf(snapshot.historyValue)} ${isRecord ? keys.of(context) : `=${canonical(this.#seen(context))}`}`;
    for (const { id, event } of timers) key += ` ${keys.idOf(id)}=${event}`;
    if (disk) key += canonical(disk);
    return this.states.id(key, (id) => {
      const { durable, unwritten } = disk ?? { durable: durableState(this.protocol.durable, context), unwritten: [] };
      const view = viewOf(this.member, snapshot, true);
      return { id, up: true, snapshot, timers, durable, unwritten, view, steps: new Map() };
    });
  }

  #seen(context: object): object {
    if (this.#ignored.size === 0) return context;
    const seen: Record<string, unknown> = { ...context };
    for (const field of this.#ignored) seen[field] = undefined;
    return seen;
  }
}
