import type { Address, CheckConfiguration, Member, Message, Protocol } from '@synod/protocol';
import { isSynodError, nodeOf } from '@synod/protocol';
import { type StepProperty, toReceivedEvent, viewOf } from '@synod/protocol/internal/define';
import { type ActorOutput, durableState, type HostStep, refuseImpure, Stepper } from '@synod/protocol/internal/host';
import { redactValue } from '@synod/protocol/internal/secrets';
import { canonical } from '@synod/protocol/internal/values';
import { evaluateProperty } from '@synod/protocol/internal/verify';
import type { Engine } from '@synod/statechart';
import { describeError, type GuardOutcomeListener, type TakenTransitions } from '@synod/statechart/internal';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import {
  type ActorEvent,
  type ActorState,
  type ModelTimer,
  outcomeOf,
  type PendingWrite,
  type StepOutcome,
} from './actor-state.ts';
import { type ExactKeys, fieldsOf } from './exact-keys.ts';
import { type Disk, saveSlowly } from './slow-disk.ts';
import { ActorStateKeys } from './state-keys.ts';
import type { StepAudit } from './step-audit.ts';
import { modelInput, seedOfDraw, withModelHostValues } from './supplies.ts';
import { VariantInterner, type VariantScope } from './variants.ts';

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
  readonly draw: number;
  readonly #seed: number;
  readonly #audit: StepAudit | undefined;
  readonly #stepper: Stepper;
  /** Takes the steps of probes. They belong to no run, so the caller's engine must not see them. */
  readonly #prober: Stepper;
  readonly #keys: ActorStateKeys;
  readonly #exact: ExactKeys;
  readonly #stepProperties: readonly StepProperty[];
  readonly states: VariantInterner<ActorState>;
  readonly events: VariantInterner<ActorEvent>;
  /** The first step, by the recovered fields. */
  readonly #starts = new Map<object | undefined, HostStep>();
  /** By type: the number of a timer event without a payload. */
  readonly #bareEvents = new Map<string, number>();
  /** By state: the state after a crash. */
  readonly #crashed = new Map<number, number>();
  readonly #crash = ({ durable }: ActorState) => this.down(durable);
  readonly #memoLimit: number;
  readonly #hasHistory: boolean;
  /** With slow disks: the event that completes a write. */
  readonly written: number | undefined;
  #remembered = 0;

  constructor(
    member: Member,
    { protocol, engine }: { protocol: Protocol; engine: Engine | undefined },
    configuration: CheckConfiguration,
    memoLimit: number,
    scope: VariantScope,
    auditOf?: (actor: ModelActor) => StepAudit,
  ) {
    this.member = member;
    this.address = member.address;
    this.node = nodeOf(member.address);
    this.stable = member.stable ?? false;
    this.protocol = protocol;
    this.draw = configuration.draw ?? 0;
    this.#seed = seedOfDraw(this.draw, configuration.members.indexOf(member));
    this.#audit = auditOf?.(this);
    // Only a slow disk needs the durable changes of each step.
    this.#stepper = new Stepper(configuration.faults?.slowDisks ? protocol : { ...protocol, durable: [] }, engine);
    this.#prober = engine ? new Stepper(this.#stepper.protocol) : this.#stepper;
    this.#exact = scope.keys;
    this.#keys = new ActorStateKeys(configuration.ignored, scope.keys);
    this.states = new VariantInterner(scope);
    this.events = new VariantInterner(scope);
    this.#stepProperties = configuration.properties.filter((property) => property.kind === 'step');
    this.#memoLimit = memoLimit;
    this.#hasHistory = configuration.object !== undefined;
    if (configuration.faults?.slowDisks) this.written = this.local({ type: 'disk.written' });
  }

  state(id: number): ActorState {
    return this.states.at(id);
  }

  event(id: number): ActorEvent {
    return this.events.at(id);
  }

  /** Returns the parts that identify a state, for comparison and renaming. */
  content(id: number): unknown {
    const { up, snapshot, timers, durable, unwritten } = this.state(id);
    if (!up || !snapshot) return ['down', durable];
    return [
      snapshot.value,
      this.#keys.seen(snapshot.context),
      timers.map((timer) => [timer.id, this.event(timer.event).event]),
      ...(unwritten.length > 0 ? [durable, unwritten] : []),
    ];
  }

  /** Returns the event number of a message from this sender. */
  message(from: Address, message: Message): number {
    const key = () => `m${from}${canonical(message)}`;
    return this.events.id(fieldsOf(message, from), key, (id) => {
      return { id, event: withModelHostValues(toReceivedEvent(message, from, 0), this), from, message };
    });
  }

  /** Returns the event number of a request or timer event. */
  local(event: EventObject, from?: Address): number {
    const full = withModelHostValues({ ...event, at: 0, ...(from && { from }) }, this);
    const key = () => `e${canonical(full)}`;
    return this.events.id(fieldsOf(full), key, (id) => ({ id, event: full }));
  }

  timer(id: string, event: EventObject): ModelTimer {
    if (Object.keys(event).length > 1)
      return { id, event: this.local(event), fired: withModelHostValues({ ...event, at: 0 }, this) };
    const number = this.#bareEvents.get(event.type) ?? this.local(event);
    this.#bareEvents.set(event.type, number);
    return { id, event: number, fired: undefined };
  }

  /** Starts the machine, and returns its first state and messages. Throws if the start fails. */
  start(recovered?: Readonly<Record<string, unknown>>): StepOutcome {
    try {
      const first = this.#firstStep(recovered);
      return {
        ...outcomeOf(this.#up(first, []), this.outputsOf(first), this.#audit?.judge(first) ?? []),
        isIdle: false,
      };
    } catch (error) {
      refuseImpure(this.protocol, error);
      throw error;
    }
  }

  #firstStep(recovered?: Readonly<Record<string, unknown>>): HostStep {
    const known = this.#starts.get(recovered);
    if (known) return known;
    const start = () => this.#stepper.start(modelInput(this, recovered, this.#seed));
    const step = this.#audit?.execute(undefined, start) ?? start();
    this.#keys.findConstants(step, start);
    this.#starts.set(recovered, step);
    this.#audit?.probeStart(step, this.#seed, (seed) => this.#prober.start(modelInput(this, recovered, seed)));
    return step;
  }

  /** Repeats a start to report its transitions. */
  restarted(recovered: Readonly<Record<string, unknown>> | undefined, taken: TakenTransitions): void {
    this.#stepper.start(modelInput(this, recovered, this.#seed), taken);
  }

  /** Restarts the machine from the durable fields of `state`. */
  restart(state: number): StepOutcome {
    const from = this.state(state);
    if (!from.steps.has(RESTART)) {
      this.states.use(state, RESTART);
      from.steps.set(RESTART, this.compute(from));
    }
    return from.steps.get(RESTART) as StepOutcome;
  }

  /** Returns the state after a crash, which keeps only the durable fields. */
  crashed(state: number): number {
    if (!this.#crashed.has(state)) {
      this.states.use(state, this.#crash);
      this.#crashed.set(state, this.#crash(this.state(state)));
    }
    return this.#crashed.get(state) as number;
  }

  down(durable: Readonly<Record<string, unknown>>): number {
    const key = () => `down${canonical(durable)}`;
    return this.states.id(fieldsOf(durable, 'down'), key, (id) => {
      const { snapshot } = this.#firstStep(durable);
      const view = viewOf(this.member, snapshot, false);
      return { id, up: false, timers: [], durable, unwritten: [], view, steps: new Map() };
    });
  }

  /** Returns the result of `event` in `state`. Steps are pure, so results are cached. */
  step(state: number, event: number): StepOutcome {
    return this.state(state).steps.get(event) ?? this.#remember(this.state(state), event);
  }

  #remember(from: ActorState, event: number): StepOutcome {
    const outcome = this.compute(from, this.event(event), this.states.use(from.id, event));
    const limit = this.#exact.hasUnreadable ? Number.POSITIVE_INFINITY : this.#memoLimit;
    if (limit === 0) return outcome;
    if (this.#remembered++ >= limit) {
      for (const each of this.states) each.steps.clear();
      this.#remembered = 0;
    }
    from.steps.set(event, outcome);
    return outcome;
  }

  /** Repeats a step to report its transitions and guard results. */
  retake(from: ActorState, event: number, taken: TakenTransitions, asked?: GuardOutcomeListener): AnyMachineSnapshot {
    const received = this.#received(from, this.event(event));
    return this.#stepper.take(from.snapshot as AnyMachineSnapshot, received, taken, asked).snapshot;
  }

  /** Executes a step with any variants of a state and an event. Without an event, restarts the machine. */
  compute(from: ActorState, event?: ActorEvent, isNew = true): StepOutcome {
    try {
      if (!event) return this.start(from.durable);
      return event.id === this.written ? this.#write(from) : this.#take(from, event, isNew);
    } catch (error) {
      if (isSynodError(error, 'PROPERTY_FAILED') || (!event && isSynodError(error, 'PROTOCOL_IMPURE'))) throw error;
      refuseImpure(this.protocol, error, from.snapshot);
      return { ...NOTHING, next: from.id, failure: redactValue(describeError(error)), error };
    }
  }

  #take(from: ActorState, event: ActorEvent, isNew: boolean): StepOutcome {
    const received = this.#received(from, event);
    const before = from.snapshot as AnyMachineSnapshot;
    const execute = () => this.#stepper.take(before, received);
    const step = this.#audit?.execute(received.type, execute) ?? execute();
    if (isNew) this.#keys.findConstants(step, execute, before);
    // A timer that fired is inactive, unless the step sets it again.
    const timers = from.timers.length === 0 ? from.timers : from.timers.filter((timer) => timer.event !== event.id);
    const outputs = this.outputsOf(step);
    const saved =
      this.written === undefined ? undefined : saveSlowly(from, { ...step, outputs }, this.protocol.durable);
    const isUnchanged = step.snapshot === before && step.timers.length === 0 && timers.length === from.timers.length;
    const next = isUnchanged && !saved?.disk ? from.id : this.#up(step, timers, saved?.disk);
    const broken = this.#stepProperties.filter(
      (property) =>
        !evaluateProperty(property.name, () => property.holds(from.view, viewOf(this.member, step.snapshot, true))),
    );
    if (this.#audit) broken.push(...this.#audit.judge(step));
    if (isNew) this.#audit?.probeStep(step, before, received, this.#prober);
    return outcomeOf(next, saved?.outputs ?? outputs, broken);
  }

  /** Returns the object that the machine gets. As on a real network, a message shares no objects with its receiver. */
  #received({ snapshot, timers }: ActorState, { id, event, message }: ActorEvent): EventObject {
    const fired = message ? undefined : timers.find((timer) => timer.event === id)?.fired;
    if (fired || !this.#exact.mayBeHeld(event)) return fired ?? event;
    const held = [...Object.values(snapshot?.context ?? {}), ...timers.map((timer) => timer.fired)];
    return this.#exact.detached(event, held);
  }

  /** The outputs of a step that the model observes. */
  outputsOf({ outputs }: HostStep): readonly ActorOutput[] {
    if (outputs.length === 0) return outputs;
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
    let timers = [...before];
    for (const timer of changed) {
      timers = timers.filter(({ id }) => id !== timer.id);
      if (timer.kind === 'setTimer') timers.push(this.timer(timer.id, timer.event));
    }
    const armed = timers.sort((a, b) => (a.id < b.id ? -1 : 1));
    return this.up(snapshot, armed, disk);
  }

  /** The number of the state with this snapshot and these timers; `disk` is absent if no write is pending. */
  up(given: AnyMachineSnapshot, timers: readonly ModelTimer[], disk?: Disk): number {
    const key = () => this.#keys.byValue(given, timers, disk);
    return this.states.id(this.#keys.parts(given, timers, disk), key, (id, first) => {
      const snapshot = this.#keys.withIgnoredOf(first?.snapshot, given);
      const { context } = snapshot;
      const { durable, unwritten } = disk ?? { durable: durableState(this.protocol.durable, context), unwritten: [] };
      const view = viewOf(this.member, snapshot, true);
      return { id, up: true, snapshot, timers, durable, unwritten, view, steps: new Map() };
    });
  }
}
