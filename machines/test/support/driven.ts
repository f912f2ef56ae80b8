import type { Address, Message } from '@synod/protocol';
import { toReceivedEvent, toTimedEvent } from '@synod/protocol/internal/define';
import { createEngine, type Effect, type Engine, step } from '@synod/statechart';
import type { AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';

/** The types of one protocol's machine. */
export interface DrivenTypes {
  readonly snapshot: Pick<AnyMachineSnapshot, 'value' | 'context'>;
  readonly incoming: Message;
  readonly outgoing: Message;
  readonly emitted: unknown;
  readonly timer: string;
}

/** The result of one step. */
export interface DrivenStep<T extends DrivenTypes = DrivenTypes> {
  /** The snapshot before the step, and the event; absent for the start of a machine. */
  readonly stepped?: { readonly snapshot: T['snapshot']; readonly event: EventObject };
  readonly before: T['snapshot']['context'];
  readonly after: T['snapshot']['context'];
  readonly value: unknown;
  readonly effects: readonly Effect[];
  /** The sent messages, with one entry per receiver. */
  readonly sends: readonly { readonly to: Address; readonly message: T['outgoing'] }[];
  readonly emits: readonly T['emitted'][];
  /** The timer effects in order, such as `cancel electionTimeout` or `set heartbeatInterval`. */
  readonly timers: readonly string[];
}

const engines = new Map<AnyStateMachine, Engine>();

export function engineOf(machine: AnyStateMachine): Engine {
  const engine = engines.get(machine) ?? createEngine(machine);
  engines.set(machine, engine);
  return engine;
}

/** The name of the delay for a timer of `after`; the id for any other timer. */
const timerName = (id: string): string => id.split('.')[2] ?? id;

/** One machine, driven by step() alone: the test delivers its messages and fires its timers. */
export class DrivenMachine<T extends DrivenTypes = DrivenTypes> {
  readonly self: Address;
  snapshot: T['snapshot'];
  /** The time that its events carry. */
  now = 0;
  readonly started: DrivenStep<T>;
  readonly #engine: Engine;
  readonly #timers = new Map<string, { readonly delayMs: number; readonly event: EventObject }>();

  constructor(engine: Engine, input: { readonly self: Address }) {
    this.self = input.self;
    this.#engine = engine;
    const first = engine.initial(input);
    this.snapshot = first.snapshot;
    this.started = this.#outcome(this.context, first.effects);
  }

  get context(): T['snapshot']['context'] {
    return this.snapshot.context;
  }

  /** The delays of the timers that run, by name. */
  get timers(): Readonly<Partial<Record<T['timer'], number>>> {
    return Object.fromEntries([...this.#timers].map(([id, { delayMs }]) => [timerName(id), delayMs])) as never;
  }

  deliver(from: Address, message: T['incoming']): DrivenStep<T> {
    return this.tell(toReceivedEvent(message, from, this.now));
  }

  /** Fires the only running timer of that name. A delay's name may be followed by its state's id: `interval.chord`. */
  fire(name: T['timer']): DrivenStep<T> {
    const found = [...this.#timers].filter(([id]) => id === name || id.startsWith(`xstate.after.${name}.`));
    const [timer] = found;
    if (!timer || found.length > 1) throw new Error(`${this.self} has ${found.length} timers ${name} running`);
    this.#timers.delete(timer[0]);
    return this.tell(toTimedEvent(timer[1].event, this.now));
  }

  /** Steps the machine with an unmodified event, such as an app request. */
  tell(event: EventObject): DrivenStep<T> {
    const stepped = { snapshot: this.snapshot, event };
    const { snapshot, effects } = step(this.#engine, this.snapshot as AnyMachineSnapshot, event);
    this.snapshot = snapshot;
    return { ...this.#outcome(stepped.snapshot.context, effects), stepped };
  }

  #outcome(before: T['snapshot']['context'], effects: readonly Effect[]): DrivenStep<T> {
    const sends: DrivenStep<T>['sends'][number][] = [];
    const emits: T['emitted'][] = [];
    const timers: string[] = [];
    for (const effect of effects) {
      if (effect.kind === 'send') sends.push(...effect.to.map((to) => ({ to, message: effect.message })));
      else if (effect.kind === 'emit') emits.push(effect.event);
      else if (effect.kind === 'setTimer') {
        this.#timers.set(effect.id, effect);
        timers.push(`set ${timerName(effect.id)}`);
      } else {
        this.#timers.delete(effect.id);
        timers.push(`cancel ${timerName(effect.id)}`);
      }
    }
    return { before, after: this.context, value: this.snapshot.value, effects, sends, emits, timers };
  }
}

type Sends<M> = { readonly sends: readonly { readonly message: M }[] };

/** The messages of one type that a step sent. */
export const sent = <M extends Message, K extends M['type']>({ sends }: Sends<M>, type: K): Extract<M, { type: K }>[] =>
  sends.map(({ message }) => message).filter((message): message is Extract<M, { type: K }> => message.type === type);

/** The only message that a step sent, which must be of `type`. */
export function only<M extends Message, K extends M['type']>(outcome: Sends<M>, type: K): Extract<M, { type: K }> {
  const [message] = sent(outcome, type);
  if (message && outcome.sends.length === 1) return message;
  throw new Error(
    `expected one ${type}, got ${outcome.sends.map((each) => each.message.type).join(', ') || 'nothing'}`,
  );
}
