import { type Effect, type Engine, engineFor } from '@synod/statechart';
import type { Address, GuardOutcomeListener, Message, TakenTransitions } from '@synod/statechart/internal';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import type { HostInput, Protocol } from '../define/protocol.ts';
import { redactError } from '../secrets/hide-secrets.ts';
import { type DurableChange, type DurableState, durableChanges } from './durable.ts';

/**
 * An output of an actor: a message to one receiver, or an event emitted to its embedder.
 * `early`: the message does not wait for the disk.
 */
export type ActorOutput =
  | { readonly kind: 'send'; readonly to: Address; readonly message: Message; readonly early?: true }
  | { readonly kind: 'emit'; readonly event: EventObject };

/** Whether an output leaves before its step is durable. */
export const isSentBeforeDurable = (output: ActorOutput): boolean => output.kind === 'send' && output.early === true;

export type TimerEffect = Extract<Effect, { readonly kind: 'setTimer' | 'cancelTimer' }>;

/**
 * The result of one event. A host sets the timers, releases the early outputs, makes `changes` durable, and only then
 * releases the other outputs.
 */
export interface HostStep {
  readonly snapshot: AnyMachineSnapshot;
  readonly timers: readonly TimerEffect[];
  /** The outputs in sending order, early ones first. */
  readonly outputs: readonly ActorOutput[];
  /** Changes to the protocol's durable fields, if any. */
  readonly changes: readonly DurableChange[] | undefined;
}

type Fields = Readonly<Record<string, unknown>>;

const NONE: readonly never[] = [];

/**
 * Executes the steps of a protocol's actors.
 * All hosts use it; each host supplies time, disk and network, real or simulated.
 */
export class Stepper {
  readonly protocol: Protocol;
  readonly #engine: Engine;

  constructor(protocol: Protocol, engine: Engine = engineFor(protocol.machine)) {
    this.protocol = protocol;
    this.#engine = engine;
  }

  /** Builds a machine's input: the host's fields, and the input from the embedder. */
  static input(self: Address, seed: number, recovered: DurableState | undefined, own: object | undefined): Fields {
    const host: HostInput = { self, seed, ...(recovered && { recovered }) };
    return { ...host, ...own };
  }

  /** Starts or restarts an actor. Rethrows errors of the machine. */
  start(input: Fields | undefined, taken?: TakenTransitions): HostStep {
    try {
      return this.#stepOf(this.#engine.initial(input, taken), (input?.recovered as Fields | undefined) ?? {});
    } catch (error) {
      throw this.#shown(error, input);
    }
  }

  /** Executes the step for an event. Rethrows errors of the machine. */
  take(
    before: AnyMachineSnapshot,
    event: EventObject,
    taken?: TakenTransitions,
    asked?: GuardOutcomeListener,
  ): HostStep {
    try {
      return this.#stepOf(this.#engine.step(before, event, taken, asked), before.context);
    } catch (error) {
      throw this.#shown(error, [before.context, event]);
    }
  }

  /** Removes secrets from an error, because hosts write errors to traces and logs. */
  #shown(error: unknown, given: unknown): unknown {
    const { secrets } = this.protocol;
    return secrets ? redactError(error, secrets, given) : error;
  }

  #stepOf({ snapshot, effects }: ReturnType<Engine['step']>, before: Fields): HostStep {
    let timers: TimerEffect[] | undefined;
    let early: ActorOutput[] | undefined;
    let outputs: ActorOutput[] | undefined;
    for (const effect of effects) {
      if (effect.kind === 'send' && effect.early) {
        early ??= [];
        for (const to of effect.to) early.push({ kind: 'send', to, message: effect.message, early: true });
      } else if (effect.kind === 'send') {
        outputs ??= [];
        for (const to of effect.to) outputs.push({ kind: 'send', to, message: effect.message });
      } else if (effect.kind === 'emit') {
        outputs ??= [];
        outputs.push(effect);
      } else {
        timers ??= [];
        timers.push(effect);
      }
    }
    const changes = durableChanges(this.protocol.durable, before, snapshot.context);
    if (early) outputs = outputs ? [...early, ...outputs] : early;
    return { snapshot, timers: timers ?? NONE, outputs: outputs ?? NONE, changes };
  }
}
