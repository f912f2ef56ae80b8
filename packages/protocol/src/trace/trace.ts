import type { Address, Chart, Message, TransitionRef } from '@synod/statechart/internal';
import type { EventObject, StateValue } from 'xstate';
import type { VectorTimestamp } from '../define/envelope.ts';
import type {
  ActionParams,
  ActionPlace,
  ActionTarget,
  ActorIdentity,
  DelayedEvent,
  EnqueuedAction,
  IdleActionRecord,
  MachineExport,
  NamedAction,
  RecordedDraws,
  SourcePosition,
  TracedGuard,
} from './app.ts';
import type { FaultEvent } from './fault.ts';
import type { InDoubtReport } from './in-doubt.ts';
import type { TraceLimits } from './plain-json.ts';

/**
 * The version of the trace format that is written.
 * Version 1, which recorded faults as notes, can still be read (`faultsOfNotes`).
 */
export const TRACE_VERSION = 2;

/** The first line of a trace file or stream. */
export interface TraceHeader {
  readonly type: 'header';
  readonly format: 'synod-trace';
  readonly version: typeof TRACE_VERSION | 1;
  /** Descriptive metadata: seed, cluster, command. */
  readonly about: Readonly<Record<string, unknown>>;
  /** Only in recordings, from which a run can be validated: the limits that were applied to `changed` fields. */
  readonly recording?: { readonly changed: TraceLimits };
}

/** The fields of every record. */
export interface TraceBase {
  /** Increases with every record of a node; may start again when the node restarts. */
  readonly seq: number;
  /** The node's local monotonic clock, in milliseconds. */
  readonly at: number;
  readonly node: string;
  /** The node's vector clock after the event. */
  readonly clock: VectorTimestamp;
  /**
   * The names of the fields that this record replaces with `(secret)`. Absent if there are none.
   * An app's record lists only those whose value is not a text.
   */
  readonly hidden?: readonly string[];
}

/** An event of a trace, without the common fields of records. */
export type TraceEvent =
  /**
   * An actor started. `recovered`: with durable state from before a restart. `input`: the input of its machine; absent
   * when the actor started before the trace, which then shows its current state. `parent`: the actor that spawned it,
   * if known.
   */
  | {
      readonly type: 'spawn';
      readonly actor: Address;
      readonly protocol: string;
      readonly chart: Chart;
      readonly state: StateValue;
      readonly context: unknown;
      readonly recovered: boolean;
      readonly input?: Readonly<Record<string, unknown>>;
      readonly parent?: Address;
      readonly identity?: ActorIdentity;
      readonly exported?: MachineExport;
      /** The module whose top level created this root actor. `number` grows with each hot update of the module. */
      readonly load?: { readonly module: string; readonly number: number };
      readonly namedActions?: readonly NamedAction[];
      readonly places?: readonly ActionPlace[];
      /** The actions that an app's machine names but does not implement. */
      readonly missingActions?: readonly string[];
      /** The app's `serialize` option may have changed the recorded values. */
      readonly serialized?: true;
      /** An app's actor that did not start in its initial state, or an actor that started before the trace. */
      readonly resumed?: true;
      /** The ids of the states that each history state of a resumed actor remembers. */
      readonly history?: Readonly<Record<string, readonly string[]>>;
      /** The input of an app's actor, which may be any value. */
      readonly startedWith?: unknown;
      /** The draws of the start of an app's root actor. Absent if the app records none. */
      readonly draws?: RecordedDraws;
      /** The outer variables that the code of an app's machine names. */
      readonly outer?: readonly string[];
      /** The time zone of an app's root actor, such as `Europe/Berlin`. */
      readonly timeZone?: string;
      /** The app's `filter` option may have omitted records. */
      readonly filtered?: true;
      /** A tool runs the app's machine, and may skip its custom actions. */
      readonly simulated?: true;
    }
  /** An actor received an event: a message (with `id` and `from`), a timer, or a request from its embedder. */
  | {
      readonly type: 'receive';
      readonly actor: Address;
      readonly event: EventObject;
      readonly id?: string;
      readonly from?: Address;
      /**
       * The value of `receivedAt(event)`. Recorded separately for an app's machine, because the runtime adds no `at` to
       * its events.
       */
      readonly receivedAt?: number;
      readonly sentFrom?: SourcePosition;
      /** Says why an app's event cannot be rebuilt from `event`, where the encoding may not show it. */
      readonly inexact?: string;
      /** An app's machine sent the event to itself, at once or with a timer. */
      readonly fromSelf?: true;
      /** In an app, for an event without `from`: the `seq` of the first record of the step that sent it. */
      readonly sentDuring?: number;
      /** The draws of the step that an app's machine took for the event. */
      readonly draws?: RecordedDraws;
    }
  /**
   * The step that an event caused. `transitions` is empty when the chart ignored the event.
   * `changed` holds the changed context fields.
   * `guards`: the guards that were evaluated, if the host collects them; they are informational and not validated.
   * `actions`: names of the executed actions, if the host reports them. `inferred`: the host did not report the
   * transitions; they were derived from the states before and after. A host that reports microsteps writes one record
   * for each.
   */
  | {
      readonly type: 'transition';
      readonly actor: Address;
      readonly event: string;
      readonly state: StateValue;
      readonly transitions: readonly TransitionRef[];
      readonly changed: Readonly<Record<string, unknown>>;
      /**
       * In an app: the fields of `changed` that were mutated since the actor's previous step,
       * by this step or by other code.
       */
      readonly inPlace?: readonly string[];
      readonly guards?: readonly TracedGuard[];
      readonly actions?: readonly string[];
      /** In an app: the `actions` that XState skipped, because they have no implementation. */
      readonly missingActions?: readonly string[];
      readonly enqueued?: readonly EnqueuedAction[];
      readonly idleActions?: readonly IdleActionRecord[];
      readonly targets?: readonly ActionTarget[];
      readonly params?: readonly ActionParams[];
      readonly inferred?: true;
    }
  /** A message was sent. The changes on which it depends are durable. */
  | {
      readonly type: 'send';
      readonly id: string;
      readonly from: Address;
      readonly to: Address;
      readonly message: Message;
    }
  /** A message arrived in the mailbox of its receiver. */
  | {
      readonly type: 'deliver';
      readonly id: string;
      readonly from: Address;
      readonly to: Address;
      readonly message: string;
    }
  /** A message, a frame or a mailbox entry was lost, with the reason. `id` is absent when it could not be read. */
  | {
      readonly type: 'drop';
      readonly reason: DropReason;
      readonly id?: string;
      readonly from?: Address;
      readonly to?: Address;
      readonly message?: string;
      readonly detail?: string;
      /** The event that an app sent to a stopped actor. */
      readonly event?: EventObject;
      readonly sentFrom?: SourcePosition;
      /** Says why an app's event cannot be rebuilt from `event`, where the encoding may not show it. */
      readonly inexact?: string;
    }
  | {
      readonly type: 'timer.set';
      readonly actor: Address;
      readonly id: string;
      readonly delayMs: number;
      /** In an app, unless the timer belongs to `after`. */
      readonly delayed?: DelayedEvent;
    }
  | { readonly type: 'timer.fired'; readonly actor: Address; readonly id: string }
  | { readonly type: 'timer.cancelled'; readonly actor: Address; readonly id: string }
  /**
   * Durable fields were written to stable storage. `from` and `count`: the written suffix of a sequence.
   * `start`: it dropped the items before this index.
   */
  | {
      readonly type: 'durable';
      readonly actor: Address;
      readonly fields: readonly {
        readonly field: string;
        readonly from?: number;
        readonly count?: number;
        readonly start?: number;
      }[];
    }
  /** An actor emitted an event to its embedder. */
  | { readonly type: 'emit'; readonly actor: Address; readonly event: EventObject }
  /**
   * An actor crashed; without `actor`, the whole node. Only apps report `error`, `thrownAt` and the step's `guards`.
   */
  | {
      readonly type: 'crash';
      readonly actor?: Address;
      readonly reason: string;
      readonly error?: unknown;
      readonly thrownAt?: SourcePosition;
      readonly guards?: readonly TracedGuard[];
    }
  /** An actor restarts. `attempt` starts at 1. */
  | { readonly type: 'restart'; readonly actor: Address; readonly attempt: number }
  /** An actor stopped normally. */
  | {
      readonly type: 'stop';
      readonly actor: Address;
      /** The output of an app's machine that has finished. */
      readonly output?: unknown;
    }
  /** An injected fault begins or ends. Every affected node writes a record. */
  | FaultEvent
  /** Other information: connections, elections, a person's remark. `code` is as in `SynodError`. */
  | {
      readonly type: 'note';
      readonly text: string;
      readonly code?: string;
      readonly actor?: Address;
      readonly inDoubt?: InDoubtReport;
    };

/** The reason for a loss. */
export type DropReason =
  | 'dead-letter'
  /** An app's actor has not started. It receives the event if it starts later. */
  | 'not-started'
  | 'mailbox-full'
  | 'invalid-message'
  | 'invalid-frame'
  | 'forbidden'
  | 'unreachable'
  | 'queue-full'
  | 'too-large'
  | 'not-serialisable'
  | 'fault'
  | 'stopped';

/** One line of a trace. */
export type TraceRecord = TraceBase & TraceEvent;
