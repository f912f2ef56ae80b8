import type { TimerStep } from '@synod/statechart/internal';
import * as v from 'valibot';
import type { ActorPath, AnyEvent, GuardResults, Stimulus } from './test-case.ts';

/** One step of an app's run. Local actors handle all events that it causes before the next step. */
export type AppStep = (
  | Stimulus
  | TimerStep
  /** The fake of a promise runs. `abandoned` means that its actor has stopped, crashed or rejected. */
  | { readonly effect: ActorPath; readonly input?: unknown; readonly abandoned?: true }
  | { readonly deliver: AnyEvent; readonly from: string }
  | { readonly lose: AnyEvent; readonly from: string }
  /** A node, or the owner of an entity, crashes. */
  | { readonly crash: string }
  | { readonly restart: string }
  /** The `withinMs` of this property has passed. */
  | { readonly overdue: string }
) & {
  /** The deployed machine that takes the step. */
  readonly on?: string;
  /** Selects among actors, timers or messages with the same name, oldest first. Default: 0. */
  readonly nth?: number;
  readonly guards?: GuardResults;
  /** Selects the sequence of the step's random numbers. Default: 0. */
  readonly draw?: number;
  /** The time of the step. Default: any possible time. */
  readonly atMs?: number;
  /** For a saved result, the step that started its promise, from 1. A replay gives it to no later call. */
  readonly startedBy?: number;
};

const text = v.string();
const event = v.looseObject({ type: text });
const amount = v.pipe(v.number(), v.minValue(0));
const common = {
  on: v.optional(text),
  nth: v.optional(amount),
  draw: v.optional(amount),
  atMs: v.optional(amount),
  startedBy: v.optional(amount),
};

export const APP_STEP_SCHEMA = v.union(
  [
    ...['done', 'fail', 'next', 'fire', 'effect', 'crash', 'restart', 'overdue'].map((key) => ({ [key]: text })),
    { send: event },
    { wait: amount },
    { relay: text, event },
    { deliver: event, from: text },
    { lose: event, from: text },
  ].map((fields) => v.looseObject({ ...common, ...fields } as v.ObjectEntries)),
  'expected a step of a run',
);

/**
 * The cause of a step: a user, a callback or observable, a fault, an abandoned call, or the app's own timers,
 * promises and messages.
 */
export type StepCause = 'outside' | 'source' | 'fault' | 'abandoned' | 'app';

export function causeOf(step: AppStep): StepCause {
  if ('send' in step) return 'outside';
  if ('relay' in step || 'next' in step || 'wait' in step) return 'source';
  if ('abandoned' in step) return 'abandoned';
  return 'crash' in step || 'lose' in step ? 'fault' : 'app';
}

export const withoutTime = ({ atMs: _, ...step }: AppStep): AppStep => step;

/** Whether a step counts towards `maxEvents`. */
export const isEventStep = (step: AppStep): boolean => causeOf(step) === 'outside' || causeOf(step) === 'source';
