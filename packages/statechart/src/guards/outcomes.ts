import type { TransitionRef } from '../chart/chart.ts';

// Interns guard outcomes and taken transitions, so that steps do not allocate them.

/** A transition that an actor took. These objects are interned. */
export interface TakenTransition {
  readonly actor: string;
  readonly transition: TransitionRef;
}

/** The outcome of a condition, or of the whole guard if `condition` is empty. These objects are interned. */
export interface ActorGuardOutcome {
  readonly actor: string;
  readonly transition: TransitionRef;
  readonly condition: string;
  readonly outcome: boolean;
}

/** Interns the two outcomes of a guard or condition, per actor. */
export class InternedOutcomes {
  readonly transition: TransitionRef;
  readonly condition: string;
  readonly #of = { true: new Map<string, ActorGuardOutcome>(), false: new Map<string, ActorGuardOutcome>() };

  constructor(transition: TransitionRef, condition: string) {
    this.transition = transition;
    this.condition = condition;
  }

  of(actor: string, outcome: boolean): ActorGuardOutcome {
    const known = outcome ? this.#of.true : this.#of.false;
    let interned = known.get(actor);
    if (!interned) {
      interned = { actor, transition: this.transition, condition: this.condition, outcome };
      known.set(actor, interned);
    }
    return interned;
  }
}

/** Interns a machine's taken transitions, per actor. */
export class InternedTransitions {
  readonly #refOf: (definition: object) => TransitionRef;
  readonly #of = new Map<string, WeakMap<object, TakenTransition>>();

  constructor(refOf: (definition: object) => TransitionRef) {
    this.#refOf = refOf;
  }

  of(actor: string, definition: object): TakenTransition {
    let known = this.#of.get(actor);
    if (!known) {
      known = new WeakMap();
      this.#of.set(actor, known);
    }
    let taken = known.get(definition);
    if (!taken) {
      taken = { actor, transition: this.#refOf(definition) };
      known.set(definition, taken);
    }
    return taken;
  }
}
