import type { AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';
import { guardName, type TransitionRef, transitionRefs } from '../chart/chart.ts';
import { guardOperatorOf } from '../chart/operator-of.ts';
import type { Decision, DecisionCall } from './decisions.ts';
import { MissingImplementation } from './missing.ts';
import { InternedOutcomes } from './outcomes.ts';

/** Receives the outcome of each guard and of each condition in a composed guard. */
export interface GuardListener {
  asked(outcomes: InternedOutcomes, outcome: boolean): void;
  /** Receives a condition's error before XState wraps it, starting with the innermost condition. */
  threw(transition: TransitionRef, condition: string, error: unknown): void;
  /** Receives each call of a user's function, before it is made. It may return a function to call instead. */
  calling?(call: GuardCall): Condition | undefined;
  /** Receives each evaluation of a whole guard. */
  decided?(call: DecisionCall): void;
}

/** A call of the function that implements a guard or one of its conditions. */
export interface GuardCall {
  readonly condition: Condition;
  readonly args: Arguments;
  readonly params: unknown;
}

/** Examines a call before it is made. */
export type GuardExplainer = (call: GuardCall) => {
  /** The function to call instead of the guard. */
  readonly substitute?: () => boolean;
  /** Adds details to the call's outcome. The outcome of a call that threw is false. */
  explain(outcome: GuardOutcome, threw: boolean): GuardOutcome;
};

interface Arguments {
  readonly context: unknown;
  readonly event: EventObject;
}

type Condition = (args: Arguments, params: unknown) => boolean;
type BuiltIn = Condition & {
  readonly guards?: readonly unknown[];
  check(snapshot: AnyMachineSnapshot, args: Arguments, guard: BuiltIn): boolean;
};

/** Evaluates a guard or one of its conditions. */
type Evaluate = (snapshot: AnyMachineSnapshot, args: Arguments) => boolean;

interface Definition {
  guard?: unknown;
}

interface Node {
  readonly states: Readonly<Record<string, Node>>;
  readonly transitions: ReadonlyMap<string, readonly Definition[]>;
  readonly always?: readonly Definition[];
}

/** A transition's original guard, and the wrapper that reports its outcome. */
interface WrappedGuard {
  readonly definition: Definition;
  readonly transition: TransitionRef;
  readonly own: unknown;
  readonly wrapper: unknown;
}

function wrapGuards(machine: AnyStateMachine, listener: GuardListener): WrappedGuard[] {
  const refOf = transitionRefs(machine);
  const all: WrappedGuard[] = [];
  const visit = (node: Node): void => {
    for (const definition of [...[...node.transitions.values()].flat(), ...(node.always ?? [])]) {
      const { guard: own } = definition;
      if (own === undefined || own === null) continue;
      const transition = refOf(definition);
      all.push({
        definition,
        transition,
        own,
        wrapper: recorded({ machine, place: transition, guard: own }, listener),
      });
    }
    for (const child of Object.values(node.states)) visit(child);
  };
  visit(machine.root as unknown as Node);
  return all;
}

/** Makes a machine report the outcomes of its guards. It modifies the machine, so pass a copy. */
export function recordGuards(copy: AnyStateMachine, listener: GuardListener): void {
  for (const { definition, wrapper } of wrapGuards(copy, listener)) definition.guard = wrapper;
}

/** The result of evaluating a guard, or one condition of a composed guard. */
export interface GuardOutcome {
  readonly transition: TransitionRef;
  /** The name of the guard or condition. Conditions are reported before their guard. */
  readonly condition: string;
  readonly outcome: boolean;
}

/** Receives guard outcomes in evaluation order. */
export type GuardOutcomeListener = (outcome: GuardOutcome) => void;

/** Maximum outcomes reported per step. Further ones are dropped. */
export const MAX_OUTCOMES = 200;

/**
 * Wraps a machine's guards for the duration of one step.
 * An instrumented copy would not work, because snapshots are tied to their machine.
 */
export class GuardTap {
  readonly #guards: readonly WrappedGuard[];
  #asked: GuardOutcomeListener = () => {};
  #explain: GuardExplainer | undefined;
  #call: ReturnType<GuardExplainer> | undefined;
  #left = 0;

  constructor(machine: AnyStateMachine) {
    const wholes = new Map<TransitionRef, string>();
    const report = (transition: TransitionRef, condition: string, outcome: boolean, threw: boolean): void => {
      const call = this.#call;
      this.#call = undefined;
      if (this.#left-- <= 0) return;
      const result = { transition, condition: condition || (wholes.get(transition) ?? ''), outcome };
      if (call) this.#asked(call.explain(result, threw));
      else if (!threw) this.#asked(result);
    };
    this.#guards = wrapGuards(machine, {
      asked: ({ transition, condition }, outcome) => report(transition, condition, outcome, false),
      threw: (transition, condition) => report(transition, condition, false, true),
      calling: (call) => {
        this.#call = this.#explain?.(call);
        return this.#call?.substitute;
      },
    });
    for (const { transition, own } of this.#guards) wholes.set(transition, guardName(own));
  }

  /** Runs `step` and reports each guard outcome to `asked`. */
  during<T>(asked: GuardOutcomeListener, step: () => T, explain?: GuardExplainer): T {
    this.#explain = explain;
    this.#asked = asked;
    this.#left = MAX_OUTCOMES;
    for (const { definition, wrapper } of this.#guards) definition.guard = wrapper;
    try {
      return step();
    } finally {
      for (const { definition, own } of this.#guards) definition.guard = own;
    }
  }
}

/** Wraps a guard in the form of a built-in one, because only those receive the snapshot that `stateIn` needs. */
function recorded(decision: Decision, listener: GuardListener): BuiltIn {
  const { guard, place: transition } = decision;
  const outcomes = new InternedOutcomes(transition, '');
  let evaluate: Evaluate | undefined;
  let implementations: unknown;
  const built = (() => false) as unknown as { check: BuiltIn['check'] };
  built.check = (snapshot, args) => {
    try {
      // `@xstate/react` replaces a running machine's implementations at each render.
      if (implementations !== snapshot.machine.implementations) evaluate = undefined;
      implementations = snapshot.machine.implementations;
      evaluate ??= new ConditionCompiler(snapshot.machine, transition, listener).of(guard, undefined, '', '');
      const outcome = Boolean(evaluate(snapshot, args));
      listener.asked(outcomes, outcome);
      listener.decided?.({ decision, args, snapshot, outcome });
      return outcome;
    } catch (error) {
      listener.threw(transition, nameOf(guard), error);
      throw error;
    }
  };
  return built as BuiltIn;
}

const nameOf = (guard: unknown): string =>
  typeof guard === 'string' ? guard : ((guard as { type?: string }).type ?? (guard as { name?: string }).name) || '';

/** Compiles a guard so that its conditions are evaluated and reported individually, in XState's order. */
class ConditionCompiler {
  readonly #machine: AnyStateMachine;
  readonly #transition: TransitionRef;
  readonly #listener: GuardListener;

  constructor(machine: AnyStateMachine, transition: TransitionRef, listener: GuardListener) {
    this.#machine = machine;
    this.#transition = transition;
    this.#listener = listener;
  }

  /** `params` comes from the guard's `{ type, params }` reference. */
  of(guard: unknown, params: unknown, place: string, name: string): Evaluate {
    if (typeof guard !== 'function') {
      const own = nameOf(guard);
      const implementation: unknown = this.#machine.implementations.guards[own];
      if (implementation === undefined || implementation === null)
        return () => {
          throw new MissingImplementation('guard', own);
        };
      const given = typeof guard === 'object' && guard !== null ? (guard as { params?: unknown }).params : undefined;
      return this.of(implementation, given, place, name || own);
    }
    const { check, guards } = guard as BuiltIn;
    if (typeof check !== 'function') return this.#condition(guard as Condition, params, place, name || guard.name);
    if (!guards)
      return this.#reported((snapshot, args) => check(snapshot, args, guard as BuiltIn), place, name || guard.name);
    const parts = guards.map((part, at) => this.of(part, undefined, place === '' ? `${at}` : `${place}.${at}`, ''));
    switch (guardOperatorOf(guard)) {
      case 'not':
        return (snapshot, args) => !parts[0]?.(snapshot, args);
      case 'or':
        return (snapshot, args) => parts.some((part) => part(snapshot, args));
      default:
        return (snapshot, args) => parts.every((part) => part(snapshot, args));
    }
  }

  #condition(condition: Condition, params: unknown, place: string, name: string): Evaluate {
    const evaluate: Evaluate = (_, args) => {
      const given = typeof params === 'function' ? params(args) : params;
      const called = this.#listener.calling?.({ condition, args, params: given }) ?? condition;
      try {
        return called(args, given);
      } catch (error) {
        this.#listener.threw(this.#transition, name || place, error);
        throw error;
      }
    };
    return this.#reported(evaluate, place, name);
  }

  /** Reports a condition of a composed guard by name or position. A simple guard is only reported as a whole. */
  #reported(evaluate: Evaluate, place: string, name: string): Evaluate {
    if (place === '') return evaluate;
    const outcomes = new InternedOutcomes(this.#transition, name || place);
    return (snapshot, args) => {
      const outcome = evaluate(snapshot, args);
      this.#listener.asked(outcomes, Boolean(outcome));
      return outcome;
    };
  }
}
