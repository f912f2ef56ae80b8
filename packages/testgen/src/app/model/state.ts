import type { PureActorRef, PureActorState, PureStepResult } from '@synod/statechart/internal';
import type { EventObject } from 'xstate';
import type { RunNode } from '../../explore/search.ts';
import type { AwaitedProperties } from '../../properties/monitor.ts';
import type { MachineViolation } from '../../properties/property.ts';
import type { AppStep } from '../../steps/app-step.ts';
import type { DueEvent } from '../../world/first-events.ts';
import type { LazySubjectState } from '../../world/world.ts';
import type { AppMember, MemberInput } from './member.ts';
import type { PromiseFake } from './options.ts';
import type { StepTiming, TimeZone } from './zone.ts';

export type FakeOutcome = { readonly output: unknown } | { readonly error: unknown };

/** A started promise that has a fake. */
export interface FakeCall {
  readonly member: AppMember;
  readonly path: string;
  readonly input: unknown;
  readonly fake: PromiseFake;
  /** Whether the actor is one of `fromSql`, which takes effect only together with its result. */
  readonly isSql: boolean;
  /** The event types of `onlyAfter` that can come once the fake has run. */
  readonly releases: readonly string[];
  /** Undefined once the actor has stopped, crashed or rejected. */
  readonly ref: PureActorRef | undefined;
  /** Set once the fake has run. */
  readonly outcome?: FakeOutcome;
}

/** Whether a call can take effect in a step of its own. */
export const awaitsEffect = ({ outcome, isSql }: FakeCall): boolean => !outcome && !isSql;

/** An event type that a running callback has sent, and that decides what it can send next. */
interface CallbackSend {
  readonly member: AppMember;
  readonly ref: PureActorRef;
  readonly type: string;
}

export interface MessageInFlight {
  readonly from: AppMember;
  readonly to: AppMember;
  readonly event: EventObject;
  /** Set if the message creates a missing entity. */
  readonly create?: { readonly input: unknown };
  /** Whether the receiving entity may ignore it. */
  readonly isOptional?: true;
  /** Whether its sender or receiver has crashed, so that losing it does not count as a drop. */
  readonly isAtRisk?: boolean;
}

/** The immutable state of an app and its surroundings. */
export interface AppState {
  /** The input of the first machine. */
  readonly input: unknown;
  /** The steps that have led here. They are no part of the state's key. */
  readonly run: RunNode<AppStep>;
  /** The first events of the cases that the run has yet to take. No other step is possible until then. */
  readonly due: readonly (DueEvent & { readonly member: AppMember })[];
  /** The events of `onlyAfter` whose calls have begun, each with its machine, sorted. */
  readonly released: readonly string[];
  readonly worlds: ReadonlyMap<AppMember, LazySubjectState>;
  readonly calls: readonly FakeCall[];
  readonly sends: readonly CallbackSend[];
  readonly messages: readonly MessageInFlight[];
  readonly shared: unknown;
  /** The nodes that have crashed and not started again, sorted. */
  readonly down: readonly string[];
  /** The tokens of the stored timers that ended while their node was down, in the order in which they will fire. */
  readonly expired: readonly object[];
  readonly zone: TimeZone;
  readonly awaited: AwaitedProperties;
  /** How many timers, pauses and steps with random numbers the run has had. They are not part of the key. */
  readonly past: { readonly timers: number; readonly pauses: number; readonly draws: number };
  /** How many more events and faults the run may have. */
  readonly left: { readonly events: number; readonly crashes: number; readonly drops: number };
}

/** What one machine did in a step. A step that threw has no `world`. */
export interface MemberStep {
  readonly member: AppMember;
  readonly input: MemberInput;
  readonly world?: LazySubjectState;
  readonly result?: PureStepResult;
  readonly skipped?: AppMember['skippedCalls'];
  readonly failure?: MachineViolation | undefined;
  /** Whether the failure is an actor's rejection without `onError`. */
  readonly isUnhandled?: boolean;
  /** The error that the model has thrown. Its message has the ids of the chart. */
  readonly error?: Error;
  /** The error of the machine's own code. */
  readonly thrown?: unknown;
}

/** A step that was taken, or the start. */
export interface AppTransition {
  readonly step: AppStep | undefined;
  readonly timing: StepTiming;
  readonly state: AppState;
  readonly members: readonly MemberStep[];
  readonly violations: readonly MachineViolation[];
  /** Whether an error has ended the run. */
  readonly isFatal: boolean;
}

/** Returns the tokens of a machine's timers that ended while its node was down. */
export const expiredTimersOf = ({ expired, worlds }: AppState, member: AppMember): readonly object[] =>
  expired.filter((token) => worlds.get(member)?.open.timers.some((timer) => timer.token === token));

export const actorsIn = ({ worlds }: AppState): readonly PureActorState[] =>
  [...worlds.values()].flatMap(({ open }) => [...open.actors.values()]);
