import { describeError, unlessThrown } from '@synod/statechart/internal';
import {
  type EventOutcome,
  type InternalActor,
  outcomeOfEvent,
  rejectPromise,
  resolvePromise,
} from '@synod/statechart/internal/host';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import { Draft } from './draft.ts';
import { busyError, notFoundError, refusedError, workFailedError } from './errors.ts';
import type { CallResult } from './promise-call.ts';
import type { Settings } from './settings.ts';
import type { StoredChange, StoredRow } from './types.ts';
import { newRun, type Run } from './work.ts';

// Computes the next step of a row, without any effect. The order is: a kept result, the first timer that is due, and
// then the caller's task. Each step also claims the calls of the promises that are due.

/** A claim outlasts the call's time limit by this many milliseconds, in which its result can be stored. */
const GRACE_MS = 1_000;

/** A promise fails after this many calls without a result, because it may be what ends their processes. */
const MAX_INTERRUPTIONS = 20;

const MAX_ERROR_LENGTH = 1_000;

/** The work that a call asks of a row. `path` names a child, and `run` is the run as its call has claimed it. */
export type Task =
  | { readonly kind: 'create'; readonly input: unknown }
  | {
      readonly kind: 'event';
      readonly event: EventObject;
      readonly key?: string | undefined;
      readonly path?: readonly string[];
    }
  | { readonly kind: 'result'; readonly run: Run; readonly result: CallResult }
  | { readonly kind: 'retry'; readonly discardResults: boolean }
  | { readonly kind: 'wake' };

export interface StepInput {
  readonly settings: Settings;
  readonly name: string;
  /** Undefined if there is no snapshot. */
  readonly row: StoredRow | undefined;
  readonly task: Task;
  readonly now: number;
  /** Each is false once the call has taken its share of steps. That work is then left to `wake`. */
  readonly claimsCalls: boolean;
  readonly firesTimers: boolean;
  /** Whether the save may still be rolled back after it has returned. */
  readonly isInTransaction: boolean;
}

export interface Step {
  readonly draft: Draft;
  /** Undefined if there is nothing to save. */
  readonly change: StoredChange | undefined;
  /** The promises to call after the save. */
  readonly claimed: readonly InternalActor[];
  /** Set if its effects must wait for a commit. The row has this mark once that has happened. */
  readonly mark: string | undefined;
  /** False if the step has done work that goes before the task. */
  readonly isOfTask: boolean;
  readonly isRepeat?: boolean;
  readonly outcome?: EventOutcome;
}

const NOT_TAKEN: EventOutcome = { taken: false, guards: [] };

/** @throws SynodError `STORED_NOT_FOUND`, `STORED_BUSY`, `EVENT_REFUSED`, and as `Draft`. */
export function nextStep(input: StepInput): Step {
  const { name, row, task, now, firesTimers } = input;
  if (!row && task.kind !== 'create') throw notFoundError(name);
  const draft = open(input);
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
  const draft = new Draft(settings, name, now, row, task.kind === 'create' ? task.input : undefined);
  refusing(name, row ? 'its restored state' : 'its input', () => draft.start());
  return draft;
}

function refusing<T>(name: string, what: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw refusedError(name, what, error);
  }
}

function stepOfTask(input: StepInput, draft: Draft): Step {
  const { name, row, task } = input;
  switch (task.kind) {
    case 'create':
      return { ...finish(input, draft), isRepeat: !!row };
    case 'event':
      return refusing(name, `the event ${task.event.type}`, () => stepOfEvent(input, draft, task));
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

function stepOfEvent(input: StepInput, draft: Draft, { event, key, path }: Task & { kind: 'event' }): Step {
  const { live, work } = draft;
  if (key !== undefined && work.keys.includes(key))
    return { ...finish(input, draft), isRepeat: true, outcome: { taken: true } };
  if (live.snapshot.status !== 'active') return { ...finish(input, draft), outcome: NOT_TAKEN };
  const step = live.send(event, path);
  draft.take(step);
  const [trigger] = step.triggers;
  const before = trigger?.before as AnyMachineSnapshot;
  const outcome = trigger?.selected ? outcomeOfEvent(before, event, trigger.selected) : NOT_TAKEN;
  // An eventless transition may act on an event that no transition has taken.
  if (key !== undefined && (outcome.taken || step.hasChanged)) {
    work.addKey(key);
    draft.hasChanged = true;
  }
  return { ...finish(input, draft), outcome };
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

const actorOf = ({ work }: Draft, id: string): InternalActor | undefined =>
  [...work.runs].find(([, run]) => run.id === id)?.[0];

/** The success of any call counts, but only the latest call may fail: a later one could still succeed. */
function stepOfCall(input: StepInput, draft: Draft, { run: claim, result }: Task & { kind: 'result' }): Step {
  const actor = actorOf(draft, claim.id);
  const run = actor && draft.work.runs.get(actor);
  if (!actor || !run || run.result || ('error' in result && run.calls !== claim.calls)) return finish(input, draft);
  if ('output' in result || result.pauseMs === undefined) return stepOfResult(input, draft, run.id, result);
  draft.work.runs.set(actor, { ...run, failures: run.failures + 1, dueAt: input.now + result.pauseMs });
  draft.hasChanged = true;
  return finish(input, draft);
}

function stepOfResult(input: StepInput, draft: Draft, id: string, result: CallResult): Step {
  const actor = actorOf(draft, id) as InternalActor;
  const settle = () => ('output' in result ? resolvePromise(actor, result.output) : rejectPromise(actor, result.error));
  try {
    draft.take(draft.live.transact(settle));
    return finish(input, draft);
  } catch (error) {
    // The output is kept, so that `retry` does not call the promise again. That fails if it cannot be stored.
    const keeping = 'output' in result ? unlessThrown(() => failedRun(input, id, error, result)) : undefined;
    return keeping ?? failedRun(input, id, error, 'output' in result ? 'unstorable' : undefined);
  }
}

function failedRun(input: StepInput, id: string, cause: unknown, kept?: Run['result'] | 'unstorable'): Step {
  const draft = open(input);
  const actor = actorOf(draft, id) as InternalActor;
  const remark = kept === 'unstorable' ? ', whose result cannot be stored, so that retry calls it again,' : '';
  const error = noteFailure(draft, `The promise "${actor.id}"${remark}`, cause);
  const result = kept === 'unstorable' ? undefined : kept;
  draft.work.runs.set(actor, { ...(draft.work.runs.get(actor) as Run), error, result });
  return finish(input, draft);
}

/** Returns the text to store, in a form that each database takes. */
function noteFailure(draft: Draft, subject: string, cause: unknown): string {
  const text = `${subject} has failed: ${describeError(cause)}`;
  const failure = text.slice(0, MAX_ERROR_LENGTH).toWellFormed().replaceAll('\0', '');
  draft.effectFailed(workFailedError(draft.name, failure, cause));
  draft.hasChanged = true;
  return failure;
}

function clearFailures(draft: Draft, discardResults: boolean, now: number): void {
  const { work } = draft;
  draft.hasChanged ||= work.error !== null;
  work.failedTimers = [];
  for (const [actor, { error, result }] of work.runs)
    if (error) work.runs.set(actor, { ...newRun(now), result: discardResults ? undefined : result });
}

function finish(input: StepInput, draft: Draft): Step {
  const claimed = input.claimsCalls ? claimCalls(input, draft) : [];
  draft.close();
  const mustWait = input.isInTransaction && draft.hasChanged && (draft.hasEffects || claimed.length > 0);
  const mark = mustWait ? draft.work.addMark() : undefined;
  return { draft, change: draft.hasChanged ? draft.toChange() : undefined, claimed, mark, isOfTask: true };
}

/** The save stores the claims. Only one of several saves of a revision succeeds, so only one process makes a call. */
function claimCalls({ settings, now }: StepInput, draft: Draft): InternalActor[] {
  const { runs } = draft.work;
  const claimed: InternalActor[] = [];
  // An overdue timer may leave the state of a promise, which must then not start.
  if (runs.size === 0 || draft.timers.some(({ dueAt, delayMs }) => delayMs > 0 && dueAt <= now)) return claimed;
  for (const [actor, run] of runs) {
    if (run.error || run.result || run.dueAt > now) continue;
    draft.hasChanged = true;
    if (run.calls - run.failures >= MAX_INTERRUPTIONS) {
      const cause = new Error(`${MAX_INTERRUPTIONS} calls have ended without a stored result`);
      runs.set(actor, { ...run, error: noteFailure(draft, `The promise "${actor.id}"`, cause) });
      continue;
    }
    runs.set(actor, { ...run, calls: run.calls + 1, dueAt: now + settings.policyOf(actor).timeoutMs + GRACE_MS });
    claimed.push(actor);
  }
  return claimed;
}
