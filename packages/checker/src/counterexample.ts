import type { Envelope, TraceRecord } from '@synod/protocol';
import { durableChanges } from '@synod/protocol/internal/host';
import { durableRecord, faultBegins, faultEnds, type TraceFault } from '@synod/protocol/internal/trace';
import type { GuardOutcome, TransitionRef } from '@synod/statechart/internal';
import { Recorder } from '@synod/trace';
import type { ActorChange } from '@synod/trace/internal';
import type { AnyMachineSnapshot } from 'xstate';
import { describeAction, partitionSidesOf } from './describe.ts';
import type { ModelAction, ModelPath } from './search/path.ts';
import { ALL_MESSAGES } from './space/action.ts';
import type { ModelActor } from './space/actor.ts';
import type { ActorState, StepOutcome } from './space/actor-state.ts';
import type { StateSpace, StateVector } from './space/state-space.ts';
import { type PropertyTrack, propertyTracksOf } from './tracks.ts';

/** One step of a counterexample, as text. */
export interface CounterexampleStep {
  readonly action: string;
  readonly node: string;
  readonly text: string;
}

/** A run that demonstrates a verdict. */
export interface Counterexample {
  readonly steps: readonly CounterexampleStep[];
  /** The run as a trace, for diagrams and the inspector. Its milliseconds count steps. */
  readonly trace: readonly TraceRecord[];
  /** For an infinite run: the index of the first step of the part that repeats forever. */
  readonly cycleFrom?: number;
  /** The draw of random numbers and time in which the run was found. Absent for the first. */
  readonly draw?: number;
  /** The result of each property along the run. */
  readonly tracks: readonly PropertyTrack[];
}

/** Converts a path to a counterexample with a trace. */
export function counterexampleOf(space: StateSpace, path: ModelPath, cycleFrom: number | undefined): Counterexample {
  return new CounterexampleBuilder(space, path).build(cycleFrom);
}

/** The starts, steps and crashes of the actors along a path. */
export function actorChangesOf(space: StateSpace, path: ModelPath): readonly ActorChange[] {
  const builder = new CounterexampleBuilder(space, path);
  builder.build(undefined);
  return builder.changes;
}

class CounterexampleBuilder {
  readonly changes: ActorChange[] = [];
  readonly #space: StateSpace;
  readonly #path: ModelPath;
  readonly #records: TraceRecord[] = [];
  readonly #recorder = new Recorder(
    (record) => this.#records.push(record),
    (change) => this.changes.push({ ...change, timers: change.up ? this.#timers.map(({ id }) => id) : [] }),
  );
  /** Envelopes in flight, by receiver and event. */
  readonly #inFlight = new Map<string, Envelope[]>();
  #at = 0;
  /** The timers of the actor whose start or step is being recorded. */
  #timers: ActorState['timers'] = [];
  #partition: TraceFault = { kind: 'partition' };

  constructor(space: StateSpace, path: ModelPath) {
    this.#space = space;
    this.#path = path;
  }

  build(cycleFrom: number | undefined): Counterexample {
    for (const [index, actor] of this.#space.actors.entries()) {
      const state = actor.state(this.#path.rows[0]?.[index] as number);
      this.#timers = state.timers;
      this.#recorder.spawn(0, actor.address, actor.protocol, state.snapshot as AnyMachineSnapshot, false);
    }
    for (const [index, actor] of this.#space.actors.entries()) this.#send(index, actor.start(), ALL_MESSAGES);
    const steps = this.#path.actions.map((action, index) => {
      this.#at = index + 1;
      const before = this.#path.rows[index] as StateVector;
      const after = this.#path.rows[index + 1] as StateVector;
      this.#step(action, before, after);
      return describeAction(this.#space, action);
    });
    const tracks = propertyTracksOf(this.#space, this.#path);
    const { draw } = this.#space.configuration;
    return {
      steps,
      trace: this.#records,
      ...(cycleFrom !== undefined && { cycleFrom }),
      ...(draw && { draw }),
      tracks,
    };
  }

  #step(action: ModelAction, before: StateVector, after: StateVector): void {
    const { kind, actor: index, event: number } = action;
    const actor = this.#space.actors[index] as ModelActor;
    switch (kind) {
      case 'crash':
        return this.#crash(actor.node);
      case 'loseDisk':
        return this.#crash(actor.node, 'its disk is lost');
      case 'restart':
        return this.#restart(actor.node, before, after);
      case 'write':
        return this.#write(action, before);
      case 'heal':
        return this.#recorder.record(this.#at, this.#first, faultEnds(this.#partition, { by: 'model' }));
      case 'partition':
        this.#partition = { kind: 'partition', groups: partitionSidesOf(this.#space, number) };
        return this.#recorder.record(this.#at, this.#first, faultBegins(this.#partition, { by: 'model' }));
      case 'drop':
      case 'lose':
        return this.#lose(actor, number, kind === 'drop' ? 'fault' : 'unreachable');
      default:
        return this.#take(action, actor, before);
    }
  }

  /** Records that a slow disk has written its oldest pending step, and sends the messages that waited for it. */
  #write({ actor: index, outcome }: ModelAction, before: StateVector): void {
    const actor = this.#space.actors[index] as ModelActor;
    const { durable, unwritten } = actor.state(before[index] as number);
    const changes = durableChanges(actor.protocol.durable, durable, unwritten[0]?.durable ?? durable) ?? [];
    this.#recorder.record(this.#at, actor.node, durableRecord(actor.address, changes));
    this.#send(index, outcome as StepOutcome, ALL_MESSAGES);
  }

  /** The node whose trace records the partitions. */
  get #first(): string {
    return this.#space.nodes[0] as string;
  }

  #take(
    { kind, actor: index, event: number, sent, outcome }: ModelAction,
    actor: ModelActor,
    before: StateVector,
  ): void {
    const { event, message } = actor.event(number);
    const state = actor.state(before[index] as number);
    const envelope = message ? this.#arrives(actor, number, kind !== 'duplicate') : undefined;
    if (!message && state.timers.some((timer) => timer.event === number))
      this.#recorder.record(this.#at, actor.node, { type: 'timer.fired', actor: actor.address, id: event.type });
    if (!outcome) return;
    this.#timers = actor.state(outcome.next).timers;
    if (outcome.failure !== undefined) {
      this.#recorder.record(this.#at, actor.node, { type: 'receive', actor: actor.address, event });
      this.#recorder.record(this.#at, actor.node, { type: 'crash', actor: actor.address, reason: outcome.failure });
      this.#recorder.threw(actor.address, state.view, event);
      return;
    }
    this.#transition(actor, state, number, outcome, envelope);
    this.#send(index, outcome, kind === 'cutShort' ? sent : ALL_MESSAGES);
    if (kind === 'cutShort') this.#crash(actor.node);
  }

  #transition(
    actor: ModelActor,
    state: ActorState,
    event: number,
    outcome: StepOutcome,
    envelope: Envelope | undefined,
  ): void {
    const transitions: TransitionRef[] = [];
    const guards: GuardOutcome[] = [];
    const after = actor.retake(
      state,
      event,
      (_, refs) => transitions.push(...refs),
      (outcome) => guards.push(outcome),
    );
    const before = state.snapshot as AnyMachineSnapshot;
    const taken = { event: actor.event(event).event, ...(envelope && { envelope }) };
    const seen = actor.state(outcome.next).snapshot ?? after;
    this.#recorder.step(this.#at, actor.address, taken, before, seen, transitions, guards);
  }

  #send(index: number, outcome: StepOutcome, which: number): void {
    const actor = this.#space.actors[index] as ModelActor;
    for (const event of outcome.operations ?? [])
      this.#recorder.record(this.#at, actor.node, { type: 'emit', actor: actor.address, event });
    let count = 0;
    for (const { to, message } of outcome.sends) {
      const receiver = this.#space.index(to);
      if (receiver !== undefined && ((which >> count++) & 1) === 0) continue;
      const envelope = this.#recorder.send(this.#at, actor.address, to, message);
      if (receiver === undefined) continue;
      const event = (this.#space.actors[receiver] as ModelActor).message(actor.address, message);
      const key = `${receiver}:${event}`;
      this.#inFlight.set(key, [...(this.#inFlight.get(key) ?? []), envelope]);
    }
  }

  #arrives(actor: ModelActor, event: number, taken: boolean): Envelope | undefined {
    const envelope = this.#nextEnvelope(
      actor,
      event,
      taken && this.#space.configuration.network?.order !== 'duplicating',
    );
    if (envelope) this.#recorder.deliver(this.#at, envelope);
    return envelope;
  }

  #nextEnvelope(actor: ModelActor, event: number, taken: boolean): Envelope | undefined {
    const key = `${this.#space.index(actor.address)}:${event}`;
    const [first, ...rest] = this.#inFlight.get(key) ?? [];
    if (taken) this.#inFlight.set(key, rest);
    return first;
  }

  #lose(actor: ModelActor, event: number, reason: 'fault' | 'unreachable'): void {
    const envelope = this.#nextEnvelope(actor, event, true);
    if (envelope) this.#recorder.drop(this.#at, envelope, reason);
  }

  #crash(node: string, reason = 'fault'): void {
    this.#recorder.record(this.#at, node, { type: 'crash', reason });
    for (const view of this.#space.views(this.#path.rows[this.#at] as StateVector))
      if (view.node === node) this.#recorder.crashed(view.actor, view);
  }

  #restart(node: string, before: StateVector, after: StateVector): void {
    for (const [index, actor] of this.#space.actors.entries()) {
      if (actor.node !== node) continue;
      const state = actor.state(after[index] as number);
      this.#recorder.record(this.#at, node, { type: 'restart', actor: actor.address, attempt: 1 });
      const recovered = Object.keys(actor.state(before[index] as number).durable).length > 0;
      this.#timers = state.timers;
      if (state.snapshot) this.#recorder.spawn(this.#at, actor.address, actor.protocol, state.snapshot, recovered);
      this.#send(index, actor.start(state.durable), ALL_MESSAGES);
    }
  }
}
