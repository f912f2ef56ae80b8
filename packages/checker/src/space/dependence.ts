import type { HostStep, Stepper } from '@synod/protocol/internal/host';
import { BY_VALUE, firstDifference } from '@synod/protocol/internal/values';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import type { ModelActor } from './actor.ts';
import { entropyOfDraw, seedOfDraw, timeOfDraw } from './supplies.ts';

/** The number of other draws for the first step with an event type in a state. Later ones get the two extreme draws. */
const DRAWS = 64;

/** A value that the search has fixed, and the first step whose outcome depends on it. */
export interface FixedValue {
  /** `random`: `input.seed` or `event.entropy`. `time`: `event.at` or `event.wall`. */
  readonly value: 'random' | 'time';
  readonly actor: string;
  /** The type of the step's event. Absent for the actor's start. */
  readonly event?: string;
}

type Fields = Record<string, unknown>;

/** Finds out whether an actor depends on random numbers or the time, by repeating its steps with other draws. */
export class DependenceProbe {
  readonly #actor: ModelActor;
  readonly #fixed: FixedValue[];
  /** The fields of the context that are not compared: those that the model ignores, and those that hold the seed. */
  readonly #masked: Set<string>;
  /** By draw: the values of the masked fields that depend on the seed, after the first start. */
  readonly #seeded: Fields[] = [];
  readonly #tried = new Set<string>();

  /** Adds what it finds to `fixed`, which all actors share. */
  constructor(actor: ModelActor, ignored: readonly string[] | undefined, fixed: FixedValue[]) {
    this.#actor = actor;
    this.#masked = new Set(ignored);
    this.#fixed = fixed;
  }

  /** `step` is the result of `start(seed)`. */
  ofStart(step: HostStep, seed: number, start: (seed: number) => HostStep): void {
    const isFirst = this.#tried.size === 0;
    const { context } = step.snapshot;
    for (let draw = 1, last = this.#drawsFor('start'); draw <= last && !this.#has('random'); draw++) {
      const other = seedOfDraw(draw, 0);
      const again = () => {
        const result = start(other);
        for (const [field, value] of isFirst ? Object.entries(result.snapshot.context) : []) {
          if (context[field] === seed && value === other) this.#masked.add(field);
          if (this.#masked.has(field) && firstDifference(context[field], value, BY_VALUE))
            this.#seeded[draw] = { ...this.#seeded[draw], [field]: value };
        }
        return result;
      };
      if (this.#differs(step, again) && !this.#differs(step, () => start(seed))) this.#add('random');
    }
  }

  /** `step` is the result of `stepper.take(before, event)`. */
  ofStep(step: HostStep, before: AnyMachineSnapshot, event: EventObject, stepper: Stepper): void {
    const { needs = [] } = this.#actor.protocol;
    const hasRandom = !this.#has('random') && (this.#seeded.length > 0 || needs.includes('entropy'));
    if (!hasRandom && this.#has('time')) return;
    const differs = (random: number, time: number) =>
      this.#differs(step, () => {
        const seeded = this.#seeded[random];
        const other: Fields & EventObject = { ...event };
        if (time > 0) other.at = timeOfDraw(time);
        if (time > 0 && needs.includes('wall')) other.wall = other.at;
        if (random > 0 && needs.includes('entropy')) other.entropy = entropyOfDraw(random, `${other.entropy}`);
        return stepper.take(seeded ? { ...before, context: { ...before.context, ...seeded } } : before, other);
      });
    const last = this.#drawsFor(`${event.type} ${JSON.stringify(before.value)}`);
    for (let draw = 1; draw <= (hasRandom || last === DRAWS ? last : 1); draw++) {
      const random = hasRandom ? draw : 0;
      const time = this.#has('time') ? 0 : draw;
      if (!differs(random, time)) continue;
      // A step that differs from its plain repetition shows nothing about the draw.
      if (differs(0, 0)) return;
      const byRandom = differs(random, 0);
      const byTime = differs(0, time);
      if (byRandom || !byTime) this.#add('random', event.type);
      if (byTime || !byRandom) this.#add('time', event.type);
      return this.ofStep(step, before, event, stepper);
    }
  }

  #drawsFor(kind: string): number {
    return this.#tried.size < this.#tried.add(kind).size ? DRAWS : 2;
  }

  #has(value: FixedValue['value']): boolean {
    return this.#fixed.some((each) => each.value === value);
  }

  #add(value: FixedValue['value'], event?: string): void {
    if (!this.#has(value)) this.#fixed.push({ value, actor: this.#actor.address, ...(event && { event }) });
  }

  #differs(step: HostStep, again: () => HostStep): boolean {
    try {
      const other = again();
      const a = step.snapshot.context;
      const b = other.snapshot.context;
      if (a !== b)
        for (const field in b)
          if (a[field] !== b[field] && !this.#masked.has(field) && firstDifference(a[field], b[field], BY_VALUE))
            return true;
      return firstDifference(this.#effectsOf(step), this.#effectsOf(other), BY_VALUE) !== undefined;
    } catch {
      return true;
    }
  }

  /** The state, timers and outputs of a step. Delays and `at` are left out, because a search ignores them. */
  #effectsOf(step: HostStep): readonly unknown[] {
    return [
      step.snapshot.value,
      step.timers.map((timer) => (timer.kind === 'setTimer' ? [timer.id, { ...timer.event, at: 0 }] : timer.id)),
      this.#actor.outputsOf(step).map((each) => (each.kind === 'send' ? [each.to, { ...each.message, at: 0 }] : each)),
    ];
  }
}
