import type { StateValue } from 'xstate';
import type { ActorView } from '../steps/subject.ts';
import type { Stimulus } from '../steps/test-case.ts';

/** The machine snapshot that is passed to a property's predicates. */
export interface MachineState<TContext = unknown> {
  readonly value: StateValue;
  readonly context: TContext;
  readonly status: 'active' | 'done' | 'error';
  readonly output: unknown;
  /** The running actors, starting with the root machine. */
  readonly actors: readonly ActorView[];
  /** Virtual milliseconds since the start. */
  readonly atMs: number;
  /** As in XState, except that a state which the machine lacks is an error. */
  readonly matches: (state: StateValue) => boolean;
  readonly hasTag: (tag: string) => boolean;
}

/** The fields of every property. `TArgs` are the arguments of its `holds`. */
export interface NamedProperty<TArgs extends unknown[]> {
  /** Must be unique among the properties. */
  readonly name: string;
  /** A one-sentence description of the property. */
  readonly about?: string;
  /** One sentence with the values that violate the property. Commands default to the values that `holds` read. */
  evidence?(...args: TArgs): string | undefined;
}

/** A property that must hold in every state. */
export interface AlwaysProperty<TContext = unknown> extends NamedProperty<[state: MachineState<TContext>]> {
  readonly kind: 'always';
  holds(state: MachineState<TContext>): boolean;
}

/** A property that must hold for every step. */
export interface MachineStepProperty<TContext = unknown>
  extends NamedProperty<[before: MachineState<TContext>, after: MachineState<TContext>, stimulus: Stimulus]> {
  readonly kind: 'step';
  holds(before: MachineState<TContext>, after: MachineState<TContext>, stimulus: Stimulus): boolean;
}

/**
 * A property that should hold in some state of some run.
 * It is never violated; if no run satisfies it, it is reported as not seen.
 */
export interface SometimesProperty<TContext = unknown> extends NamedProperty<[state: MachineState<TContext>]> {
  readonly kind: 'sometimes';
  holds(state: MachineState<TContext>): boolean;
}

/**
 * A property that must hold at some time in every run. Only a finished run can violate it: the machine is done, or no
 * step is possible. A run that was cut off decides nothing.
 */
export interface EventuallyProperty<TContext = unknown> extends NamedProperty<[state: MachineState<TContext>]> {
  readonly kind: 'eventually';
  holds(state: MachineState<TContext>): boolean;
}

/**
 * Whenever `when` is true, `holds` must be true in that state or a later one, optionally within a number of steps or
 * virtual milliseconds. The property is violated if the bound passes or the run finishes first. A run that was cut off
 * earlier decides nothing.
 */
export interface LeadsToProperty<TContext = unknown> extends NamedProperty<[state: MachineState<TContext>]> {
  readonly kind: 'leadsTo';
  when(state: MachineState<TContext>): boolean;
  holds(state: MachineState<TContext>): boolean;
  readonly withinSteps?: number;
  readonly withinMs?: number;
}

/** A property to check on random runs of a machine. */
export type MachineProperty<TContext = unknown> =
  | AlwaysProperty<TContext>
  | MachineStepProperty<TContext>
  | SometimesProperty<TContext>
  | EventuallyProperty<TContext>
  | LeadsToProperty<TContext>;

/** A violation of a property. */
export interface MachineViolation {
  /** The name of the user's property or of a built-in one. */
  readonly property: string;
  readonly kind:
    | MachineProperty['kind']
    | 'error'
    | 'loop'
    | 'real'
    | 'roundTrip'
    | 'adapter'
    | 'deadlock'
    | 'stopped'
    | 'stuck';
  /** One sentence: what is wrong, and where. */
  readonly message: string;
  /** For an error, where the machine threw it. Errors from different places are reported separately. */
  readonly place?: string;
}

/** The description of a violated property, and the values that violate it. */
export interface PropertyExplanation {
  readonly about?: string;
  readonly evidence?: string;
}

/** Whether two violations concern the same property and place. Replay files of earlier releases have no place. */
export const isSameViolation = (a: MachineViolation, b: MachineViolation): boolean =>
  a.property === b.property && a.kind === b.kind && (a.place ?? b.place) === (b.place ?? a.place);
