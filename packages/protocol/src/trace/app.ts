import type { GuardOutcome } from '@synod/statechart/internal';
import type { EventObject } from 'xstate';

// The details that only the trace of a plain XState app has.

/** A position in an app's source. Lines and columns start at 1. */
export interface SourcePosition {
  /** An absolute path, or the script's URL if no source map was available. */
  readonly file: string;
  readonly line: number;
  readonly column: number;
  /** The name of the enclosing function. */
  readonly name?: string;
}

/** How XState knows an actor. */
export interface ActorIdentity {
  readonly id: string;
  /** The actor's name in the trace, without the number that makes it unique. */
  readonly name: string;
  /** The name of its logic in the parent's machine. */
  readonly src?: string;
  readonly systemId?: string;
}

/** The module that exports a machine. */
export interface MachineExport {
  /** An absolute path. */
  readonly file: string;
  /** The name of the export, or `default`. Absent if the module does not export the machine. */
  readonly name?: string;
  /**
   * The implementations that affect the state and that the app replaced with `machine.provide`,
   * such as `guards.canPay`.
   */
  readonly provided?: readonly string[];
  /** The app's files that drew a random value or read the clock while they loaded, before the machine was created. */
  readonly drawingFiles?: readonly string[];
}

/** A value that a guard read. The path starts with `context`, `event` or `params`. */
export interface GuardRead {
  readonly path: readonly string[];
  readonly value: unknown;
}

/** A guard's result. A guard made with `and`, `or` or `not` has these details on its conditions. */
export interface TracedGuard extends GuardOutcome {
  /** The values in the order of reading. With `&&` and `||`, the last one decided the result. */
  readonly reads?: readonly GuardRead[];
  /** The function's text. */
  readonly code?: string;
  readonly definedAt?: SourcePosition;
  readonly threw?: true;
}

/** An action that a machine implements under a name. The inspector's server replaces `code` with `definedAt`. */
export interface NamedAction {
  readonly name: string;
  /** The text with which its definition begins. */
  readonly code?: string;
  readonly definedAt?: SourcePosition;
}

/** An actor within a record. `text` is its id, and `name` is its address without the node, if it is recorded. */
export type ActorReference = { readonly $: 'actor'; readonly text: string; readonly name?: string };

/** A `stopChild` that stopped nobody, or a `cancel` without a timer. With a filter, it has only `action`. */
export interface IdleActionRecord {
  readonly action: 'stopChild' | 'cancel';
  /** The id or the reference that the action got. */
  readonly given?: unknown;
  /** The children that were running at a `stopChild`. */
  readonly running?: unknown;
}

/** The actor that a `sendTo`, `spawnChild` or `stopChild` action concerned. `name` is as in `ActorIdentity`. */
export interface ActionTarget {
  readonly action: string;
  readonly name: string;
  readonly actor?: ActorReference;
  /** The event of a `sendTo`. */
  readonly event?: EventObject;
}

/** The `params` of a custom action. The value is absent if the app has a filter. */
export interface ActionParams {
  readonly action: string;
  readonly params?: unknown;
}

/** The event and target of a delayed `raise` or `sendTo`. A `raise` has no `to`. With a filter, `event` is absent. */
export interface DelayedEvent {
  readonly to?: string;
  readonly actor?: ActorReference;
  readonly event?: EventObject;
}

/** The random draws and clock readings of a machine's code, each kind in the order of the calls. */
export interface Draws {
  /** The results of `Math.random`. */
  readonly random?: readonly number[];
  /** The results of `crypto.randomUUID`. */
  readonly uuid?: readonly string[];
  /** The bytes of each call of `crypto.getRandomValues`. */
  readonly bytes?: readonly (readonly number[])[];
  /** For each sort whose comparator drew, the earlier index of each item of the result. */
  readonly order?: readonly (readonly number[])[];
  /** The results of `Date.now`. */
  readonly now?: readonly number[];
  /** The different times that `new Date()` gave. */
  readonly date?: readonly number[];
  readonly performanceNow?: readonly number[];
}

export interface RecordedDraws extends Draws {
  /** Why some are missing: `hidden`, `size`, `date` or `start`. */
  readonly omitted?: string;
}

/** The source position of a part of an app's logic. */
export interface ActionPlace {
  /** A transition's reference, `STATE#entry`, `STATE#exit`, or the empty text for the actor's start. */
  readonly owner: string;
  /** The name of a built-in action, or `action`, `transition`, `invoke`, `output`, `context` or `logic`. */
  readonly kind: string;
  /** The field of the context that this part sets, if its code names one. */
  readonly field?: string;
  /** The name by which an action was enqueued. Its `owner` is the empty text. */
  readonly name?: string;
  readonly position: SourcePosition;
}

/** An action that an `enqueueActions` enqueued. Only a named action has positions. */
export interface EnqueuedAction {
  readonly name: string;
  readonly definedAt?: SourcePosition;
  readonly places?: readonly ActionPlace[];
}
