import {
  ActorObserver,
  ActorStore,
  type Address,
  actorOf,
  type DurableState,
  emitted,
  inspected,
  isObject,
  LiveActor,
  type Message,
  nodeOf,
  type Output,
  plainJson,
  received,
  Stepper,
  type TraceEvent,
  type Validated,
} from '@synod/protocol';
import type { AnyActorRef, AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';
import { Cell, type CellOptions } from '../cell.ts';
import { wallTime } from '../clock.ts';
import type { Host } from '../host.ts';
import type { Letter } from '../mailbox.ts';
import { bare, validateEvent } from './machine-cell.ts';
import { type RecordedActor, recordActor, storedFrom } from './recorded-actor.ts';
import { fromStorable, mismatch, toStorable } from './storable-snapshot.ts';

/** The durable field that holds an actor, if it persists. */
const FIELD = 'actor';

/** The event of a timer in the mailbox. XState knows what it stands for. */
const TIMER: EventObject = { type: 'timer' };

/** What the trace keeps of a value that a machine logs. */
const SAID = { depth: 5, items: 20, characters: 1_000, values: 200 };

/** Runs any machine as XState's own actor, with the actors that it invokes and spawns. */
export class ActorCell extends Cell {
  protected override readonly isProtocol = false;
  readonly #machine: AnyStateMachine;
  readonly #options: CellOptions;
  readonly #alarms = new Map<string, () => void>();
  #count = 0;
  #live: LiveActor | undefined;
  #store: ActorStore | undefined;
  #observer: ActorObserver | undefined;
  /** The last message from outside, and where it came from. */
  #origin: { readonly event: EventObject; readonly id: string; readonly from: Address } | undefined;
  /** What the present step has sent and emitted so far. */
  #outputs: Output[] = [];

  constructor(host: Host, address: Address, machine: AnyStateMachine, options: CellOptions) {
    super(host, address, bare(machine), options.persist === true, options);
    this.#machine = machine;
    this.#options = options;
  }

  present(): Iterable<TraceEvent> {
    return this.phase === 'running' && this.#observer ? this.#observer.present() : [];
  }

  validate(message: Message): Validated {
    return validateEvent(message);
  }

  protected begin(seed: number, state: DurableState | undefined): void {
    const name = actorOf(this.address);
    const stored = state && fromStorable(name, state[FIELD]);
    this.#outputs = [];
    const observer = this.#observe(name);
    this.#observer = observer;
    const live = new LiveActor(this.#machine, name, stored ?? { input: this.#input(seed) }, {
      clock: this.#clock(),
      next: (snapshot) => this.#next(snapshot),
      emitted: (event, actor) => this.#emitted(event, actor),
      settled: () => this.#settled(),
      log: (...said) => this.#log(said),
      inspect: (event) => observer.next(inspected(event)),
    });
    this.#live = live;
    this.#store = new ActorStore(live.actor, () => wallTime(this.host.clock));
    if (stored) {
      const { status, error } = live.actor.getSnapshot();
      if (status === 'error') throw mismatch(name, error instanceof Error ? error.message : String(error), error);
      const [missing] = this.#store.missing(stored);
      if (missing !== undefined) throw mismatch(name, `it has no logic for its actor "${missing}"`);
    }
    this.host.tracer.tick();
    live.start(() => {
      if (!stored) return;
      this.#store?.restore(stored);
      observer.restored();
    });
    this.#conclude();
  }

  protected resume(seed: number, recorded: RecordedActor): void {
    this.begin(seed, { [FIELD]: storedFrom(recorded, wallTime(this.host.clock)) });
  }

  protected copy(): RecordedActor {
    const stored = (this.#store as ActorStore).save((this.#live as LiveActor).unnamed);
    return recordActor(actorOf(this.address), stored, wallTime(this.host.clock));
  }

  protected take(letter: Letter): void {
    const { tracer, clock } = this.host;
    tracer.tick();
    if (letter.kind === 'message') {
      const event = received(letter.message, letter.from, clock.now());
      this.#origin = { event, id: tracer.idOf(letter.id), from: letter.from };
      return this.#live?.actor.send(event);
    }
    this.timers.done(letter.id);
    const alarm = this.#alarms.get(letter.id);
    this.#alarms.delete(letter.id);
    alarm?.();
  }

  protected override release(): void {
    this.#live?.end();
    this.#live = undefined;
    this.#alarms.clear();
  }

  /** Tells the trace what the machine and the actors below it do. */
  #observe(name: string): ActorObserver {
    const { tracer } = this.host;
    return new ActorObserver(nodeOf(this.address), {
      get watched() {
        return tracer.watched;
      },
      record: (event) => tracer.record(event),
      messageId: () => tracer.idOf(tracer.tick()),
      system: {
        name,
        recovered: this.recovered,
        originOf: (event) => (event === this.#origin?.event ? this.#origin : undefined),
      },
    });
  }

  /** The host's fields are added to an object, as for every machine. Any other input is the author's own. */
  #input(seed: number): unknown {
    const input: unknown = this.#options.input;
    // An object without a prototype is usually a dictionary, in which the host's fields would count as entries.
    const isLiteral = isObject(input) && Object.getPrototypeOf(input) === Object.prototype;
    if (input !== undefined && !isLiteral) return input;
    return Stepper.input(this.address, seed, undefined, input);
  }

  /** XState's timers run out into the mailbox, and so take turns with messages. */
  #clock() {
    return {
      setTimeout: (alarm: () => void, ms: number): string => {
        const id = String(++this.#count);
        this.#alarms.set(id, alarm);
        const delayMs = Number.isNaN(ms) ? 0 : ms;
        this.timers.set(id, delayMs, (isCurrent) => this.post({ kind: 'timer', id, event: TIMER, isCurrent }));
        return id;
      },
      clearTimeout: (id: string): void => {
        this.timers.cancel(id);
        this.#alarms.delete(id);
      },
    };
  }

  #next(snapshot: AnyMachineSnapshot): void {
    if (this.phase !== 'ended' && snapshot !== this.snapshots.latest) this.snapshots.next(snapshot);
  }

  /** Messages leave from every actor of the machine. Other events are told by the machine itself alone, as in XState. */
  #emitted(event: EventObject, actor: AnyActorRef): void {
    const effect = emitted(event);
    if (effect.kind === 'emit') {
      if (actor === this.#live?.actor) this.#outputs.push(effect);
    } else if (effect.kind === 'send') {
      const { message, early } = effect;
      for (const to of effect.to) this.#outputs.push({ kind: 'send', to, message, ...(early && { early }) });
    }
  }

  /** XState's `log` writes to the console. The trace keeps it, too. */
  #log(said: readonly unknown[]): void {
    // biome-ignore lint/suspicious/noConsole: this is what the machine's author asks for
    console.log(...said);
    const text = said
      .map((item) => (typeof item === 'string' ? item : JSON.stringify(plainJson(item, SAID))))
      .join(' ');
    this.host.tracer.record({ type: 'note', actor: this.address, text });
  }

  #settled(): void {
    if (this.phase !== 'running') return;
    try {
      this.#conclude();
    } catch (error) {
      this.fail(error);
    }
  }

  /** Stores what has changed in a step, and lets its messages out. Throws what the machine threw, or why it cannot be stored. */
  #conclude(): void {
    const live = this.#live as LiveActor;
    const { status, error } = live.actor.getSnapshot();
    if (status === 'error') throw error;
    const outputs = this.#outputs;
    this.#outputs = [];
    const name = actorOf(this.address);
    const isChanged = live.takeChange();
    const hasChanged = isChanged && this.#options.persist;
    if (isChanged && this.host.takesSnapshots) this.#store?.noteTimers();
    const value = hasChanged && toStorable(name, (this.#store as ActorStore).save(live.unnamed));
    this.phase = 'running';
    this.conclude({
      outputs,
      changes: hasChanged ? [{ field: FIELD, kind: 'value', value }] : undefined,
      isActive: status === 'active',
    });
  }
}
