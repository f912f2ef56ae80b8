import type { AnyActorLogic, AnyActorRef, AnyMachineSnapshot, EventObject, Snapshot } from 'xstate';
import { parentOf } from '../actors/stand-ins.ts';
import type { LogicKind } from '../chart/logic.ts';
import type { DecisionCall } from '../guards/decisions.ts';
import type { ActorGuardOutcome, TakenTransition } from '../guards/outcomes.ts';
import type { WaitingDeadline } from '../time/waiting-deadline.ts';

/** A reference to the root machine or a descendant. Its state is in an `ActorTreeState`. */
export type PureActorRef = AnyActorRef & {
  readonly logic: AnyActorLogic;
  readonly _parent?: PureActorRef;
  readonly options: { readonly input?: unknown; readonly systemId?: string; readonly syncSnapshot?: boolean };
};

/** The immutable state of one actor. */
export interface PureActorState {
  readonly ref: PureActorRef;
  /** The actor's path, such as `pay/retry` for the child `retry` of the child `pay`. Empty for the root machine. */
  readonly path: string;
  readonly kind: LogicKind;
  readonly src: string;
  readonly input: unknown;
  /** An actor processes no events until it is started. */
  readonly started: boolean;
  readonly snapshot: Snapshot<unknown> & Partial<AnyMachineSnapshot>;
}

export interface PureTimer {
  readonly source: PureActorRef;
  readonly target: PureActorRef;
  /** The id from the chart, or one generated from the event's type. */
  readonly id: string;
  readonly isNamed: boolean;
  readonly event: EventObject;
  /** The time until the timer fires. */
  readonly dueMs: number;
  /** Whether the timer can still be cancelled. XState forgets a timer once another with its id is set or fires. */
  readonly current: boolean;
  /** Identifies the timer in later states. A deadline that moves gets a new token. */
  readonly token: object;
  /** Set for a `deadline` that follows the context. */
  readonly waiting?: WaitingDeadline | undefined;
}

/** The immutable state of a machine, its children and its timers. */
export interface ActorTreeState {
  /** The actors in creation order. */
  readonly actors: ReadonlyMap<PureActorRef, PureActorState>;
  /** The timers, sorted by due time and then by creation order. */
  readonly timers: readonly PureTimer[];
  readonly systemIds: ReadonlyMap<string, PureActorRef>;
  /** Counters for generated ids. They affect only names, so they are ignored when states are compared. */
  readonly unnamed: IdCounters;
  /** The time in milliseconds since the machine's start. */
  readonly now: number;
  /** How many steps drew random numbers so far. */
  readonly drawn: number;
  /** The last snapshots of removed actors, which a kept reference can still read. Recorded only with `keepsRemoved`. */
  readonly removed?: ReadonlyMap<PureActorRef, PureActorState['snapshot']> | undefined;
}

/** Counts the unnamed actors and timers of each kind. */
export type IdCounters = ReadonlyMap<string, number>;

/**
 * Whether a descendant actor is active and still listed by a running parent.
 * Of two children with the same id, a parent lists only the last.
 */
export function isRunning(actors: ActorTreeState['actors'], { ref, started, snapshot }: PureActorState): boolean {
  const above = parentOf(ref);
  if (!above || !started || snapshot.status !== 'active') return false;
  const parent = actors.get(above as PureActorRef);
  if (!parent || (parentOf(parent.ref) && !isRunning(actors, parent))) return false;
  const { children = {} } = parent.snapshot;
  // XState lists a child that was spawned without an id under the key "undefined".
  return children[ref.id] === ref || children.undefined === ref;
}

/** A custom action that was recorded instead of run. */
export interface RecordedCustomAction {
  readonly path: string;
  readonly type: string;
  readonly params: unknown;
  /** The context at the action's place among the assignments of its step. */
  readonly context: Readonly<Record<string, unknown>>;
  /** Set if `runsAction` let it run. */
  readonly hasRun?: true;
}

/** An event from one actor to another. */
export interface SentEvent {
  readonly path: string;
  readonly event: EventObject;
  readonly isStopped: boolean;
}

/** Settings for running a machine as in an app, instead of a unit test. Reducers (`fromTransition`) then run too. */
export interface WholeAppOptions {
  /** The id of the root actor. */
  readonly id: string;
  /** Whether a removed actor's reference keeps its last snapshot, as in XState. */
  readonly keepsRemoved: boolean;
  /**
   * Receives each evaluation of a decision.
   * It may run the decision's code again: events that are sent meanwhile are discarded.
   */
  onDecision?(call: DecisionCall): void;
  /**
   * Receives each event that a machine processes, at least once.
   * Undefined means that an error may have hidden a raised event.
   */
  onEvent?(ref: PureActorRef, event: EventObject | undefined): void;
  /** Returns what `system.get` gives for an id that no running actor has. */
  outerActor?(systemId: string): object | undefined;
  /** Whether to run the custom action with this implementation and these arguments. */
  runsAction(implementation: (...args: never[]) => unknown, args?: readonly unknown[]): boolean;
}

/** The result of one step. Each list is in chronological order. */
export interface PureStepResult {
  readonly world: ActorTreeState;
  readonly transitions: readonly TakenTransition[];
  readonly guards: readonly ActorGuardOutcome[];
  readonly actions: readonly RecordedCustomAction[];
  readonly emitted: readonly { readonly path: string; readonly event: EventObject }[];
  /** The events sent to actors that are not machines. */
  readonly told: readonly { readonly path: string; readonly event: EventObject }[];
  /** The events that actors sent to each other, except XState's own. Recorded only with `wholeApp`. */
  readonly sent: readonly SentEvent[];
  /** The actors that started. */
  readonly born: readonly PureActorRef[];
}

/**
 * The input of one step. Actors are identified by path.
 * `nth` selects among all active actors with that path, listed or not.
 * `fire` fires one timer without advancing time.
 */
export type PureStepInput = {
  readonly nth?: number;
} & (
  | { readonly kind: 'fire'; readonly index: number }
  | { readonly kind: 'send'; readonly event: EventObject; readonly path?: string }
  | { readonly kind: 'wait'; readonly ms: number; readonly lateMs?: number | undefined }
  | { readonly kind: 'done'; readonly path: string; readonly output: unknown }
  | { readonly kind: 'fail'; readonly path: string; readonly error: unknown }
  | { readonly kind: 'relay'; readonly path: string; readonly event: EventObject }
  | { readonly kind: 'next'; readonly path: string; readonly value: unknown }
);
