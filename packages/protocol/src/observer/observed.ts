import {
  type Address,
  type Chart,
  chartOf,
  type GuardRecorder,
  isMachine,
  logicKindOf,
  type TransitionRef,
  transitionRefs,
} from '@synod/statechart/internal';
import type { AnyActorLogic, AnyStateMachine, EventObject } from 'xstate';
import type { ActionTarget, SourcePosition } from '../trace/app.ts';
import { chartSources } from '../trace/chart-sources.ts';
import type { TraceEvent } from '../trace/trace.ts';
import type { ActorLike, SnapshotLike } from './inspection.ts';
import { asName, isGeneratedId } from './names.ts';
import { statusChart } from './status-chart.ts';

/** An event that was sent to an actor and not yet handled. */
export interface PendingEvent {
  readonly event: EventObject;
  /** The message id, if another actor sent the event. */
  readonly id?: string;
  readonly from?: Address;
  readonly sentFrom?: SourcePosition;
  readonly fromSelf?: true;
}

/** A description of an actor's logic, for traces. */
export interface LogicDescription {
  readonly protocol: string;
  readonly chart: Chart;
  /** Undefined if the logic is not a machine. */
  readonly refs?: (definition: object) => TransitionRef;
  readonly machine?: AnyStateMachine;
}

/** The observer's state for one actor. */
export interface ObservedActor {
  readonly actor: ActorLike;
  readonly address: Address;
  readonly logic: LogicDescription;
  readonly parent: Address | undefined;
  /** The last snapshot that was recorded. */
  recorded: SnapshotLike;
  /** The snapshot at the end of the last step that was seen. */
  settled?: SnapshotLike;
  /** True from the `xstate.init` event until the snapshot that follows it. */
  isStarting: boolean;
  hasEnded: boolean;
  readonly waiting: PendingEvent[];
  readonly guards: GuardRecorder;
  /** Whether the event of the current step is already recorded. `actions` and `effects` hold the rest of that step. */
  isStepping: boolean;
  /** The event of the latest step. */
  event?: EventObject;
  actions: {
    readonly action: string;
    readonly target: ActionTarget | undefined;
    readonly isMissing: boolean;
    readonly params: unknown;
  }[];
  effects: TraceEvent[];
  /** The event that each active timer will send, by timer id. */
  readonly timers: Map<string, EventObject>;
}

const known = new WeakMap<object, LogicDescription>();

/** Describes an actor's logic. The result is cached per logic. */
export function describeLogic({ logic }: ActorLike): LogicDescription {
  const key = logic as object;
  const found = known.get(key);
  if (found) return found;
  const made = describe(logic as AnyActorLogic);
  known.set(key, made);
  return made;
}

/** Makes traces show a wrapper with the chart of the logic that it wraps. */
export function describeLogicAs(wrapper: AnyActorLogic, logic: AnyActorLogic): void {
  known.set(wrapper, describeLogic({ logic } as ActorLike));
}

function describe(logic: AnyActorLogic): LogicDescription {
  if (isMachine(logic)) {
    const chart = chartOf(logic);
    chartSources().set(chart, { machine: logic });
    return { protocol: logic.id, chart, refs: transitionRefs(logic), machine: logic };
  }
  const kind = logicKindOf(logic);
  const protocol = kind === 'other' ? 'actor' : kind;
  return { protocol, chart: statusChart(protocol) };
}

/** Returns the preferred name of an actor: its explicit id, or else the name of its logic. */
export function preferredActorName({ id, sessionId, systemId, options, src, logic }: ActorLike): string {
  // Early versions of XState 5 have the system id only in the options.
  const registered = systemId ?? options?.systemId;
  if (registered) return registered;
  if (!isGeneratedId(id, sessionId)) return id;
  if (typeof src === 'string' && !src.startsWith('xstate.')) return src;
  const { protocol } = describeLogic({ logic } as ActorLike);
  return asName(protocol === '(machine)' ? 'machine' : protocol);
}

/** Tracks a timer, and returns its `timer.set` record. The id defaults to the event's type. */
export function trackTimer(
  { address, timers }: ObservedActor,
  event: EventObject,
  delayMs: number,
  id = event.type,
): TraceEvent & { type: 'timer.set' } {
  timers.set(id, event);
  return { type: 'timer.set', actor: address, id, delayMs };
}

/** Returns the state to record: a machine's state value, or the status of any other actor. */
export const recordedStateOf = ({ logic }: ObservedActor, { value, status }: SnapshotLike) =>
  (logic.refs ? value : status) as string;

/** Returns the context to record. For an actor that is not a machine, it includes input, output and error. */
export function recordedContextOf(
  { refs }: LogicDescription,
  { context, input, output, error }: SnapshotLike,
): unknown {
  if (refs) return context;
  const fields = { input, output, error, ...(context !== undefined && { context }) };
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}

/** Returns the actor that a `sendTo`, `spawnChild` or `stopChild` concerns, or its id until XState has resolved it. */
export const actionTargetOf = (type: string, params: unknown) =>
  type === 'xstate.stopChild' ? params : (Object(params).to ?? Object(params).actorRef);

/** Returns the name of the actor that a built-in action sends to, starts or stops. */
export function actionTargetName(type: string, params: unknown): string | undefined {
  if (!/^xstate\.(sendTo|spawnChild|stopChild)$/.test(type)) return undefined;
  const target = actionTargetOf(type, params);
  return typeof target === 'string' ? target : target?.logic && preferredActorName(target);
}
