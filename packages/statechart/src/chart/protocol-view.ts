/**
 * Describes what a viewer shows beside a protocol's chart, such as a replicated log, a quorum's answers or a token's
 * holder. Fields and states are given by name, so viewers need no knowledge of the protocol.
 */
export interface ProtocolView<TField extends string = string, TContext = unknown> {
  readonly log?: LogView<TField>;
  readonly quorums?: readonly QuorumView<TField>[];
  readonly holds?: HoldsView;
  readonly ring?: RingView<TField>;
  /**
   * Up to four labelled values to show on a node's card. Each is a context field or a path such as `view.number`.
   *
   * - An address shows its node name, and a list its length.
   * - After a leading `*`, a list shows its items and a record its entries: `*queue`.
   * - After a leading `#`, a hexadecimal identifier of up to eight digits is shown in decimal.
   * - In a path, `$field` stands for that field's value, and `*` for each item: `*clocks.$self`, `*rows.*.value`.
   */
  readonly facts?: Readonly<Record<string, `${'' | '*' | '#'}${TField}${'' | `.${string}`}`>>;
  /** What the picture of a lesson writes on a message beside its type, as templates: `{ Broadcast: '{*clock}' }`. */
  readonly labels?: Readonly<Record<string, string>>;
  readonly call?: CallView;
  readonly request?: RequestView<TField>;
  /** The event that an actor emits when it records its state for a global snapshot. `field` holds the snapshot's id. */
  readonly cut?: { readonly event: string; readonly field: string };
  /** A template for a node's badge, with fields in braces: `term {currentTerm}`. Values are formatted as in `facts`. */
  readonly badge?: string;
  readonly health?: HealthView;
  readonly story?: StoryView;
  /**
   * The meaning of states, by their paths: `{ commit: 'good', abort: 'bad' }`. It selects their colours.
   * A state's children have its meaning, unless they have their own. The states of `health` are `good` by default.
   */
  readonly meanings?: Readonly<Record<string, StateMeaning>>;
  /**
   * The arrows of the textbook's figure, with their labels: `{ 'init > wait': 'votes yes' }`.
   * The chart of a cluster shows the others on request. An arrow joins top-level states, or those of one region of a
   * parallel machine: `member.free > member.locked`. `a > b > c` is one arrow that passes through a transient state.
   */
  readonly arrows?: Readonly<Record<string, string>>;
  readonly curve?: CurveView<TContext>;
}

/** `good` is green, `bad` red, `waiting` amber, `active` blue and `idle` grey. */
export type StateMeaning = 'good' | 'bad' | 'waiting' | 'active' | 'idle';

/**
 * A quantity that changes with time, such as a level of suspicion. `synod run --play` draws it on the node's card.
 * Traces do not contain it.
 */
export interface CurveView<TContext = unknown> {
  readonly label: string;
  /** The value at the time `nowMs` of the node's clock. Undefined while there is none. */
  value(context: TContext, nowMs: number): number | undefined;
  /** Levels to draw as lines, by their labels. */
  thresholds?(context: TContext): Readonly<Record<string, number>>;
}

/** A group of actors with the same name is healthy while one running actor is in one of `states`. */
export interface HealthView {
  /** The text to show while the group is unhealthy, such as `No leader`. */
  readonly missing: string;
  /** State paths, such as `leader` or `primary.serving`. */
  readonly states: readonly string[];
  /** The name for an actor in these states, such as `the leader`. */
  readonly title?: string;
  /** Whether the actor counts only while it can reach a majority of its group. Default false. */
  readonly majority?: boolean;
}

/**
 * Optional templates for narrating a run. By default, sentences use the chart's names and descriptions.
 * A template follows the actor's name: `asks for votes in term {currentTerm} (§5.2)`.
 *
 * - Braces hold a context field, `before.FIELD` (its value before the step), `event.FIELD`, `from` (the sender),
 *   `sent.FIELD` and `to` (in a model run, the step's first message and its receiver), `timer`, `timeout`, or the
 *   transition's `description`.
 * - `logEntry.FIELD` is the entry of `log` at the index in that field, or the last entry for the log's own field.
 * - A list shows its length, or its items with `*`: `{*votesGranted}`. `*` and `#` work as in `facts`.
 * - Text in square brackets is omitted if a value in it is missing. Of `[a|b]`, the first complete part is shown.
 *   With `?`, a missing value reads `nothing`: `{?event.value}`.
 * - A second sentence is shown as a detail.
 * - Section numbers in parentheses at the end become links.
 */
export interface StoryView {
  /** The URLs for section links, by prefix: `§`, `dissertation`. */
  readonly papers?: Readonly<Record<string, string>>;
  /**
   * Templates for steps; the first match is used. A key is a state change (`follower > candidate`, or `> leader` from
   * any state) or an action's name. An empty template marks the step as routine.
   */
  readonly steps?: Readonly<Record<string, string>>;
  /**
   * Like `steps`, for frequent steps. The story of a model run and the explanation of a violation tell them.
   * A lesson tells those that a message causes.
   */
  readonly routineSteps?: Readonly<Record<string, string>>;
  /**
   * Payload templates by event type, for steps without a template: `{ Accept: 'slot {slot}' }`.
   * Default: its first simple fields.
   */
  readonly payloads?: Readonly<Record<string, string>>;
  /**
   * For keys of `steps` and `routineSteps` whose action may do nothing:
   * the context field that a step must change for the template to apply.
   */
  readonly changes?: Readonly<Record<string, string>>;
  /** Templates for emitted events, by type. An empty template marks the event as routine. */
  readonly emits?: Readonly<Record<string, string>>;
  /** In a lesson, what follows if a message of this actor is lost, by type. Braces hold `from` and `to`. */
  readonly losses?: Readonly<Record<string, string>>;
  /** The verb for entering each state, used to explain counterexamples: `{ commit: 'committed' }`. */
  readonly outcomes?: Readonly<Record<string, string>>;
  /**
   * The idle message, such as a heartbeat: its type, its display name, the type of its reply,
   * and a list field that is empty when idle.
   */
  readonly routine?: {
    readonly message: string;
    readonly name: string;
    readonly answer?: string;
    readonly empty?: string;
  };
}

/** A resource that actors hold in turn, such as a token. */
export interface HoldsView {
  /** A one-word name for the resource. */
  readonly name: string;
  /** The paths of the states in which an actor holds the resource: `critical`, `process.critical`. */
  readonly states: readonly string[];
  /** The type of the message that transfers the resource, if any. */
  readonly message?: string;
}

/** Actors on a ring of hexadecimal identifiers. */
export interface RingView<TField extends string = string> {
  /** The field with the actor's own `{ id }`. */
  readonly self: TField;
  /** The field with the number of bits of an identifier. */
  readonly bits: TField;
  /** The field with the next actors, clockwise: a list of `{ address }`. */
  readonly successors: TField;
  /** The field with the finger table, also a list of `{ address }`. */
  readonly fingers?: TField;
  /**
   * The field with the keys that the actor stores: a list of `{ key, id }`. A key belongs to the next actor clockwise.
   * The viewer marks those that changed their owner when an actor last entered or left the ring.
   */
  readonly keys?: TField;
  /** The top-level state in which the actor is part of the ring. */
  readonly state: string;
  /**
   * The emitted events that end a lookup. They have the `key`, its `id`, and addresses: the hops as `path`,
   * the `silent` ones, and the `owner` if it was found. With `keys`, `item.value` is what the owner stores.
   */
  readonly answers?: readonly string[];
}

/** A log on whose items replicas must agree. */
export interface LogView<TField extends string = string> {
  readonly field: TField;
  /** The index of the first item. Default 1, as in the papers. */
  readonly first?: number;
  /** The field of an item that determines its colour, such as its term or ballot. */
  readonly group?: string;
  /** A template with the fields of an item, for what it holds: `[{command}|{kind}]`. */
  readonly value?: string;
  /** The field of an item on which replicas must agree. Default: the whole item. */
  readonly agreed?: string;
  /** Context fields with indices into the log, such as the commit index. */
  readonly marks?: readonly TField[];
}

/** The answers of a quorum so far. */
export interface QuorumView<TField extends string = string> {
  /** A one-word name for the answers, such as `votes`. */
  readonly name: string;
  /**
   * The field with the answers: a list of addresses, a record of such lists,
   * or a record of each address's acknowledged log index.
   */
  readonly field: TField;
  /** The field with the addresses of the members that are asked. */
  readonly members: TField;
  /** Whether the actor itself is an extra member. With log indices, it counts as having answered. Default false. */
  readonly withSelf?: boolean;
  /** The required number of answers. Default `majority`. */
  readonly needs?: 'majority' | 'all';
  /** The top-level state in which the quorum is shown. Default: all states. */
  readonly state?: string;
}

/** Describes remote calls. The caller's protocol declares the view, but either side may emit the events. */
export interface CallView {
  /** The fields whose values are the same in all messages and events of one call. */
  readonly id: readonly string[];
  /**
   * The event that starts a call. `name` and `timeoutMs` are the event fields that hold the call's name and timeout.
   */
  readonly begins: { readonly event: string; readonly name: string; readonly timeoutMs?: string };
  /** The last event of a call that succeeds. */
  readonly returns: string;
  /** The last event of a failed call. `reason` is the event field that holds the cause. */
  readonly fails?: { readonly event: string; readonly reason: string };
  /** The type of the message that carries the request. Each one after the first is a retry. */
  readonly request: string;
  /** The events that mark the start and end of the callee's work. */
  readonly procedure?: { readonly begins: string; readonly ends: readonly string[] };
  /** The event emitted after marshalling or unmarshalling. `ms` is the event field that holds the duration. */
  readonly marshalled?: { readonly event: string; readonly ms: string };
}

/** Describes how client commands pass through the replicated `log`. Actors with the same name form a group. */
export interface RequestView<TField extends string = string> {
  /** Maps each message type that carries commands to the field that holds the command or list of commands. */
  readonly commands: Readonly<Record<string, string>>;
  /** The types of the reply messages. */
  readonly answers: readonly string[];
  /**
   * `client` and `number` are the fields that identify a command in messages and log entries.
   * Replies also have `number`. In a batch, it is the first command's number.
   */
  readonly client: string;
  readonly number: string;
  /** The reply's status field, and its value on success. */
  readonly status: { readonly field: string; readonly ok: string };
  /** The context field with the highest index that is committed. */
  readonly committed: TField;
  /** The event that reports applied commands. It has `entries`, each with `index`, `entry` and `response`. */
  readonly applied: string;
  /**
   * For requests of several commands: the id field in commands and responses,
   * and the response field that lists the steps taken.
   */
  readonly transaction?: { readonly id: string; readonly steps: string };
}
