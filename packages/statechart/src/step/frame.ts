import type { AnyActorScope, AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';
import type { Effect } from '../authoring/effects.ts';
import type { TransitionRef } from '../chart/chart.ts';
import type { HistoryValue } from '../chart/history.ts';
import type { TransitionNode } from '../chart/nodes.ts';
import type { MergesContexts } from './contexts.ts';

/**
 * An entry action may send to an actor that its state has not invoked yet. Such targets are resolved again after entry.
 */
export interface PendingStateEntry {
  readonly ids: readonly string[];
  readonly retries: (() => void)[];
}

/** XState's `spawn` function. */
export type SpawnFunction = (src: unknown, options?: unknown) => unknown;

/** Evaluates the guards of a macrostep in place of the compiled ones, and reports them. */
export interface GuardTrace {
  evaluate(
    candidate: { readonly transition: TransitionNode; readonly ref: TransitionRef },
    args: GuardArgs,
    isEventless: boolean,
  ): boolean;
  /** Ends the search for an event's transitions. `found` is undefined if a guard has thrown. */
  selected(found: readonly TransitionNode[] | undefined): void;
}

/** The mutable state of a running macrostep, as guards and actions see it. */
export interface MacrostepFrame {
  readonly machine: AnyStateMachine;
  context: object;
  readonly contexts: MergesContexts;
  /** The event of the microstep. */
  readonly event: EventObject;
  status: AnyMachineSnapshot['status'];
  output: unknown;
  /** The children by id. Always empty in a pure step. */
  children: AnyMachineSnapshot['children'];
  /** The history before the current microstep. */
  readonly historyValue: HistoryValue;
  /** Set while a state with invoked actors is being entered. */
  entering: PendingStateEntry | undefined;
  /** Raised events that have not been processed yet. */
  readonly queue: EventObject[];
  /** The effects that a pure step returns to its host. */
  readonly effects: Effect[];
  /** Counts changes that require a new snapshot. Every `assign()` counts. */
  changes: number;
  readonly self: unknown;
  readonly system: unknown;
  /** The scope of the live actor, if any. It executes actions instead of collecting effects. */
  readonly live: AnyActorScope | undefined;
  readonly isApp: boolean;
  readonly guardTrace: GuardTrace | undefined;
  /** Builds the current snapshot, for the few guards and actions that need one. */
  snapshot(): AnyMachineSnapshot;
}

/** Returns the arguments that XState passes to an action. */
export const actionArgsOf = ({ context, event, self, system }: MacrostepFrame) => ({ context, event, self, system });

/** Returns the arguments that XState passes to a guard or a `params` function. */
export const guardArgsOf = ({ context, event }: MacrostepFrame): GuardArgs => ({ context, event });

export interface GuardArgs {
  readonly context: object;
  readonly event: EventObject;
}

/** The implementation of an action, called with its resolved params. */
export type CompiledAction = (frame: MacrostepFrame, params: unknown) => void;

/** A compiled action with its params. */
export interface ActionInstruction {
  readonly action: CompiledAction;
  readonly params: unknown;
  /** Computes the params, if they are dynamic. */
  readonly computeParams?: (args: object) => unknown;
}
