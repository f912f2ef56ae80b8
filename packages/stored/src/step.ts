import { isPromise, unlessThrown, withCaller } from '@synod/statechart/internal';
import {
  type EventOutcome,
  outcomeOfStep,
  rejectPromise,
  resolvePromise,
  type TreeActor,
} from '@synod/statechart/internal/host';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import { type ActionFailure, Draft } from './draft.ts';
import { busyError, failedKeyError, invalidError, notFoundError, refusedError, workFailedError } from './errors.ts';
import { withoutCredentials } from './log.ts';
import type { CallResult } from './promise-call.ts';
import type { Settings } from './settings.ts';
import type { StoredChange, StoredOutcome, StoredRow } from './types.ts';
import { newRun, type Run } from './work.ts';

// Computes the next step of a row, without any effect. The order is: the amendments, a kept result, the first
// timer that is due, and then the caller's task. Each step also claims the calls of the promises that are due.

/** A claim outlasts the call's time limit by this many milliseconds, in which its result can be stored. */
export const GRACE_MS = 1_000;

/** A promise fails after this many calls without a result, because it may be what ends their processes. */
const MAX_INTERRUPTIONS = 20;

const MAX_ERROR_LENGTH = 1_000;

interface EventTask {
  readonly kind: 'event';
  readonly event: EventObject;
  /** The ids of a child. */
  readonly path?: readonly string[];
  readonly by?: unknown;
  readonly key?: string | undefined;
  /** Of the event, if it has a key. */
  readonly fingerprint?: string | undefined;
  readonly condition?: ((snapshot: AnyMachineSnapshot) => unknown) | undefined;
}

export interface ResultTask {
  readonly kind: 'result';
  /** The run as its call has claimed it. */
  readonly run: Run;
  readonly result: CallResult;
  /** Set once the saves of the result have failed for good. The row then stores a failure. */
  readonly unsaved?: { readonly cause: unknown; readonly keepsOutput: boolean };
}

/** The work that a call asks of a row. */
export type Task =
  | { readonly kind: 'create'; readonly input: unknown }
  | EventTask
  | ResultTask
  | { readonly kind: 'retry'; readonly discardResults: boolean }
  | { readonly kind: 'wake' };

/** The failure of an action, which a further step stores. `key` is that of its call, and `code` that of its error. */
export interface Amendment extends ActionFailure {
  readonly key: string | undefined;
  readonly code: string;
}

export interface StepInput {
  readonly settings: Settings;
  readonly name: string;
  /** Undefined if there is no snapshot. */
  readonly row: StoredRow | undefined;
  readonly task: Task;
  readonly amendments: readonly Amendment[];
  readonly now: number;
  /** Each is false once the call has taken its share of steps. That work is then left to `wake`. */
  readonly claimsCalls: boolean;
  readonly firesTimers: boolean;
  /** Whether the save may still be rolled back after it has returned. */
  readonly isInTransaction: boolean;
  readonly writer: string;
}

export interface Step {
  readonly draft: Draft;
  /** Undefined if there is nothing to save. */
  readonly change: StoredChange | undefined;
  /** The mark that the row has once `change` is written. */
  readonly write: string | undefined;
  /** Set if its effects must wait for a commit. The row has this mark once that has happened. */
  readonly mark: string | undefined;
  /** False if the step has done work that goes before the task. */
  readonly isOfTask: boolean;
  /** The amendments that the step has dealt with. */
  readonly amendments?: readonly Amendment[];
  readonly isRepeat?: boolean;
  readonly outcome: StoredOutcome | undefined;
}

const NOT_TAKEN: EventOutcome = { taken: false, guards: [] };
const CONDITION_FAILED: EventOutcome = { taken: false, guards: ['(if)'] };

/** @throws SynodError `STORED_NOT_FOUND`, `STORED_BUSY`, `EVENT_REFUSED`, and as `Draft` and `Keys`. */
export function nextStep(input: StepInput): Step {
  const { name, row, task, now, firesTimers, amendments } = input;
  if (!row && task.kind !== 'create') throw notFoundError(name);
  const draft = open(input);
  if (amendments.length > 0) return { ...stepOfAmendments(input, draft), isOfTask: false, amendments };
  const kept = [...draft.work.runs.values()].find(({ result, error }) => result && !error);
  const isTimerDue = !!row && (draft.timers[0]?.dueAt ?? Infinity) <= now;
  if (!kept?.result && !isTimerDue) return stepOfTask(input, draft);
  if (!firesTimers) {
    if (task.kind === 'wake') return finish(input, draft);
    throw busyError(name, 'it has more overdue timers than one call fires; call wake, and try again');
  }
  const step = kept?.result ? stepOfResult(input, draft, kept.id, kept.result) : stepOfTimer(input, draft);
  return { ...step, isOfTask: false };
}

function open({ settings, name, now, row, task }: StepInput): Draft {
  const input = task.kind === 'create' ? task.input : undefined;
  const draft = new Draft(settings, name, now, row ? { row } : { input });
  refusing(draft, row ? 'its restored state' : 'its input', () => draft.start());
  return draft;
}

function refusing<T>(draft: Draft, what: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    draft.close();
    throw refusedError(draft.name, what, error);
  }
}

/** Lets the promises that a failed action has kept from starting wait for `retry`. */
function stepOfAmendments(input: StepInput, draft: Draft): Step {
  const { keys, runs } = draft.work;
  for (const { key, code, error: cause, skipped, hasChangedMachine } of input.amendments) {
    // If only the failed actions were to have an effect, the app may repeat its call, as for an entity.
    if (key !== undefined && hasChangedMachine) keys.fail(key, code);
    else if (key !== undefined) keys.remove(key);
    for (const [actor, run] of runs)
      if (!run.result && skipped.some(({ id, calls }) => id === run.id && calls === run.calls))
        runs.set(actor, { ...run, error: noteFailure(draft, `An action before the promise "${actor.id}"`, cause) });
    draft.hasChanged ||= key !== undefined;
  }
  return finish(input, draft);
}

function stepOfTask(input: StepInput, draft: Draft): Step {
  const { row, task } = input;
  switch (task.kind) {
    case 'create':
      return { ...finish(input, draft, { taken: true, ...(row && { repeated: true }) }), isRepeat: !!row };
    case 'event': {
      const step = refusing(draft, `the event ${task.event.type}`, () => stepOfEvent(input, draft, task));
      const failure = step.isRepeat && draft.work.keys.failureOf(task.key as string);
      if (failure) throw failedKeyError(input.name, failure);
      return step;
    }
    case 'result':
      return stepOfCall(input, draft, task);
    case 'retry':
      clearFailures(draft, task.discardResults, input.now);
      return finish(input, draft);
    case 'wake':
      draft.hasChanged ||= draft.isOutdated;
      return finish(input, draft);
  }
}

function stepOfEvent(input: StepInput, draft: Draft, task: EventTask): Step {
  const { event, path, by, key, fingerprint, condition } = task;
  const { live, work, name } = draft;
  const first = key === undefined ? undefined : work.keys.outcomeOf(name, key, fingerprint);
  if (first) return { ...finish(input, draft, { ...first, repeated: true }), isRepeat: true };
  if (condition && !holds(condition, live.snapshot)) return finish(input, draft, CONDITION_FAILED);
  if (live.snapshot.status !== 'active') return finish(input, draft, NOT_TAKEN);
  const step = live.send(by === undefined ? event : withCaller(event, by), path);
  const outcome = outcomeOfStep(step) ?? NOT_TAKEN;
  draft.take(step);
  // An eventless transition may act on an event that no transition has taken.
  if (key !== undefined && (outcome.taken || step.hasChanged || step.effects.length + step.emitted.length > 0)) {
    work.keys.add(name, key, fingerprint, outcome);
    draft.hasChanged = true;
  }
  return finish(input, draft, outcome);
}

function holds(condition: NonNullable<EventTask['condition']>, snapshot: AnyMachineSnapshot): boolean {
  const result = condition(snapshot);
  if (!isPromise(result)) return !!result;
  result.catch(() => {});
  throw invalidError('option if', 'return a boolean, not a promise');
}

function stepOfTimer(input: StepInput, draft: Draft): Step {
  const first = ({ timers }: Draft) => timers[0] as Draft['timers'][number];
  const timer = first(draft);
  try {
    draft.take(draft.live.fire(timer, () => ({ ...timer.event })));
    return finish(input, draft);
  } catch (error) {
    const unchanged = open(input);
    unchanged.work.failTimer(first(unchanged), noteFailure(unchanged, `The timer "${timer.event.type}"`, error));
    return finish(input, unchanged);
  }
}

const actorOf = ({ work }: Draft, id: string): TreeActor | undefined =>
  [...work.runs].find(([, run]) => run.id === id)?.[0];

/** The success of any call counts, but only the latest call may fail: a later one could still succeed. */
function stepOfCall(input: StepInput, draft: Draft, { run: claim, result, unsaved }: ResultTask): Step {
  const actor = actorOf(draft, claim.id);
  const run = actor && draft.work.runs.get(actor);
  const isFailure = 'error' in result || !!unsaved;
  if (!actor || !run || run.result || (isFailure && run.calls !== claim.calls)) return finish(input, draft);
  if (unsaved) {
    draft.close();
    return failedRun(input, run.id, unsaved.cause, result, unsaved.keepsOutput);
  }
  if ('output' in result || result.pauseMs === undefined) return stepOfResult(input, draft, run.id, result);
  draft.work.runs.set(actor, { ...run, failures: run.failures + 1, dueAt: input.now + result.pauseMs });
  draft.hasChanged = true;
  return finish(input, draft);
}

function stepOfResult(input: StepInput, draft: Draft, id: string, result: CallResult): Step {
  const actor = actorOf(draft, id) as TreeActor;
  const settle = () => ('output' in result ? resolvePromise(actor, result.output) : rejectPromise(actor, result.error));
  try {
    draft.take(draft.live.transact(settle));
    return finish(input, draft);
  } catch (error) {
    return failedRun(input, id, error, result);
  }
}

/** Keeps the output if that can be stored, so that `retry` does not call the promise again. */
function failedRun(input: StepInput, id: string, cause: unknown, result: CallResult, keepsOutput = true): Step {
  const stepWith = (kept: Run['result'], remark: string) => {
    const draft = open(input);
    const actor = actorOf(draft, id) as TreeActor;
    const error = noteFailure(draft, `The promise "${actor.id}"${remark}`, cause);
    draft.work.runs.set(actor, { ...(draft.work.runs.get(actor) as Run), error, result: kept });
    return finish(input, draft);
  };
  if (!('output' in result)) return stepWith(undefined, '');
  const keeping = keepsOutput ? unlessThrown(() => stepWith(result, '')) : undefined;
  return keeping ?? stepWith(undefined, ', whose result cannot be stored, so that retry calls it again,');
}

/** Returns the text to store, in a form that each database takes. */
function noteFailure(draft: Draft, subject: string, cause: unknown): string {
  const text = `${subject} has failed: ${withoutCredentials(cause).text}`;
  const failure = text.slice(0, MAX_ERROR_LENGTH).toWellFormed().replaceAll('\0', '');
  draft.effectFailed(workFailedError(draft.name, failure, cause));
  draft.hasChanged = true;
  return failure;
}

function clearFailures(draft: Draft, discardResults: boolean, now: number): void {
  const { work } = draft;
  if (work.keys.clearFailures() || work.error !== null) draft.hasChanged = true;
  work.failedTimers = [];
  for (const [actor, { error, result }] of work.runs)
    if (error) work.runs.set(actor, { ...newRun(now), result: discardResults ? undefined : result });
}

function finish(input: StepInput, draft: Draft, outcome?: StoredOutcome): Step {
  if (input.claimsCalls) claimCalls(input, draft);
  draft.close();
  if (!draft.hasChanged)
    return { draft, change: undefined, write: undefined, mark: undefined, isOfTask: true, outcome };
  const mustWait = input.isInTransaction && (draft.hasEffects || !!input.settings.onCommit);
  const mark = mustWait ? draft.work.addMark() : undefined;
  const write = draft.work.addWrite(input.writer);
  return { draft, change: draft.toChange(), write, mark, isOfTask: true, outcome };
}

/** The save stores the claims. Only one of several saves of a revision succeeds, so only one process makes a call. */
function claimCalls({ settings, now }: StepInput, draft: Draft): void {
  const { runs } = draft.work;
  if (runs.size === 0) return;
  // An overdue timer may leave the state of a promise, which must then not be called again.
  const isTimerOverdue = draft.timers.some(({ dueAt, delayMs }) => delayMs > 0 && dueAt <= now);
  for (const [actor, run] of runs) {
    if (run.error || run.result || run.dueAt > now || (isTimerOverdue && !draft.isUncalled(actor))) continue;
    draft.hasChanged = true;
    if (run.calls - run.failures >= MAX_INTERRUPTIONS) {
      const cause = new Error(`${MAX_INTERRUPTIONS} calls have ended without a stored result`);
      runs.set(actor, { ...run, error: noteFailure(draft, `The promise "${actor.id}"`, cause) });
      continue;
    }
    runs.set(actor, { ...run, calls: run.calls + 1, dueAt: now + settings.policyOf(actor).timeoutMs + GRACE_MS });
    draft.claim(actor);
  }
}
