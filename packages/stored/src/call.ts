import type { SynodError } from '@synod/statechart/internal';
import { fromPersistedSnapshot, type PromiseStart } from '@synod/statechart/internal/host';
import type { AnyStateMachine, EventObject } from 'xstate';
import { Conflicts } from './conflicts.ts';
import type { ActionFailure, Draft, EffectListener } from './draft.ts';
import { actionFailedError, busyError, falseAfterWriteError, isLasting, notCommittedError } from './errors.ts';
import { keyOf, nameOf, randomId } from './ids.ts';
import { Pauses } from './pauses.ts';
import type { Process } from './process.ts';
import { callPromise, callWithoutResult } from './promise-call.ts';
import { storeResult } from './result-saves.ts';
import { type AnyRows, checkLoaded, checkSaved, withSnapshot } from './rows.ts';
import type { Settings } from './settings.ts';
import { type Amendment, nextStep, type Step, type Task } from './step.ts';
import type { EndOfTurn } from './turns.ts';
import type { StoredCallOptions, StoredResult, StoredRow } from './types.ts';
import type { Run, WorkRecord } from './work.ts';

// Three limits end the loops of a machine. `#steps` counts all saves of a call, and leaves further work to `wake`.
// `#dueSteps` counts only the timers that must go before an event or a result, which cannot be left to `wake`.
// `#sentEvents` counts the events that actions send.

const MAX_STEPS = 100;
const MAX_SENT_EVENTS = 1_000;

/** How long the save of amendments is repeated, in milliseconds. That is less than a turn may last. */
const MAX_AMENDING_MS = 8_000;

export type CallOptions = StoredCallOptions<AnyStateMachine, unknown, unknown>;

/** What the calls of one `storedMachine` share. */
export interface Shared {
  readonly settings: Settings;
  readonly process: Process;
  readonly chart: string;
}

/** One call of the app to a row, with all steps that follow from it. */
export class Call implements EffectListener {
  readonly #process: Process;
  readonly #chart: string;
  readonly #settings: Settings;
  readonly #id: unknown;
  readonly #name: string;
  /** The draft of the call's latest step. */
  #latest: Draft | undefined;
  /** The caller's task, and its step once that is stored. */
  #task: Task | undefined;
  #ownStep: Step | undefined;
  /** The error of an action of that step, until the caller has got it. */
  #failure: SynodError | undefined;
  #isDeferred = false;
  #steps = 0;
  #dueSteps = 0;
  #sentEvents = 0;
  /** The `wakeAt` of the latest step, if that was saved. */
  #wakeAt: number | null | undefined;
  /** The stored steps whose effects have not begun. */
  readonly #stored: Step[] = [];
  /** The saved steps whose effects wait for the commit of the app's transaction. */
  readonly #uncommitted: Step[] = [];
  /** The steps whose save has thrown or returned false. The next load shows whether they were written all the same. */
  #unconfirmed: { readonly step: Step; readonly task: Task; hasThrown: boolean }[] = [];
  /** The amendments that are not stored yet, and the pauses after their failed saves. */
  #amendments: Amendment[] = [];
  #pauses: Pauses | undefined;
  /** The async actions, promises and further steps that have not ended. None of them rejects. */
  readonly #pending = new Set<Promise<unknown>>();
  /** While the call has tasks: its turn at the row, and the end of its last task. */
  #queue: { readonly turn: EndOfTurn | Promise<EndOfTurn>; last: Promise<unknown> } | undefined;

  constructor({ settings, process, chart }: Shared, id: unknown) {
    this.#process = process;
    this.#chart = chart;
    this.#settings = settings;
    this.#id = id;
    this.#name = nameOf(id);
  }

  /** Takes the caller's step, and runs or defers its effects. */
  async perform(task: Task, { rows, defer }: CallOptions): Promise<StoredResult> {
    this.#task = task;
    this.#isDeferred = !!defer;
    let step: Step;
    try {
      step = await (defer ? this.#commitAndDefer(task, rows, defer) : this.#enqueue(() => this.#take(task)));
    } catch (error) {
      // The steps of overdue timers stay stored if the task fails, so their effects must end in either case.
      if (!defer) await this.#runEffects();
      throw error;
    }
    if (!defer && this.#pending.size > 0) await this.#runEffects();
    if (!defer && this.#failure) throw this.#failure;
    const { isRepeat = false, outcome } = step;
    const { live, work } = this.#latest as Draft;
    live.keeper?.release();
    return { snapshot: live.snapshot, error: work.error, isRepeat, ...(outcome && { outcome }) };
  }

  send(path: readonly string[], event: EventObject): void {
    // A timer of the app may send for as long as it likes.
    if (this.#pending.size === 0) this.#sentEvents = this.#steps = this.#dueSteps = 0;
    if (++this.#sentEvents <= MAX_SENT_EVENTS) this.#follow({ kind: 'event', event, path });
    else this.report(busyError(this.#name, `its actions have sent over ${MAX_SENT_EVENTS} events; look for a loop`));
  }

  call(start: PromiseStart, run: Run | undefined): void {
    const settings = this.#settings;
    const report = (error: unknown) => this.report(error);
    if (!run) return this.#track(callWithoutResult(settings, start));
    // After a slow save or a late `defer`, the claim may have ended, and another process may be making the call.
    if (run.dueAt <= settings.now()) return;
    const called = callPromise(settings, start, run, report);
    const store = (task: Task) => this.#enqueue(() => this.#take(task));
    this.#track(called.then((result) => storeResult(settings, { kind: 'result', run, result }, store, report)));
  }

  waitFor(action: Promise<unknown>): void {
    this.#track(action);
  }

  report(error: unknown): void {
    this.#settings.report(error, this.#id);
  }

  /**
   * Runs `work` after the call's earlier tasks, so that they keep their order. The call keeps its turn until it has no
   * task left, so no other call of this process comes between an action and the step of its event.
   */
  #enqueue<T>(work: () => Promise<T>): Promise<T> {
    const turn = this.#queue?.turn ?? this.#process.turns.take(`${this.#chart} ${keyOf(this.#id)}`);
    const done = (this.#queue?.last ?? Promise.resolve(turn)).then(work);
    const leave = () => {
      if (this.#queue?.last !== last) return;
      this.#queue = undefined;
      if (typeof turn === 'function') turn();
      else void turn.then((end) => end());
    };
    const last: Promise<unknown> = done.then(leave, leave);
    this.#queue = { turn, last };
    return done;
  }

  /** Takes a step that follows from an effect. Its error does not reach the caller, whose own step is stored. */
  #follow(task: Task): void {
    this.#track(this.#enqueue(() => this.#take(task)).catch((error: unknown) => this.report(error)));
  }

  /** Tells the caller or `onError`, and has the failure stored if it concerns a key or a promise. */
  #fail(step: Step, failure: ActionFailure): void {
    const error = actionFailedError(this.#name, failure.error);
    const isOwn = step === this.#ownStep;
    const key = isOwn && !step.isRepeat && this.#task?.kind === 'event' ? this.#task.key : undefined;
    if (isOwn) this.#failure = error;
    // An app need not wait for deferred effects, which end only with their promises.
    if (!isOwn || this.#isDeferred) this.report(error);
    if (key === undefined && failure.skipped.length === 0) return;
    if (this.#amendments.push({ ...failure, key, code: error.code }) === 1) this.#follow({ kind: 'wake' });
  }

  #track(work: Promise<unknown>): void {
    const forget = () => this.#pending.delete(ended);
    const ended: Promise<unknown> = work.then(forget, forget);
    this.#pending.add(ended);
  }

  #commitAndDefer(task: Task, rows: AnyRows | undefined, defer: NonNullable<CallOptions['defer']>): Promise<Step> {
    const effects = () => {
      const ended = (rows ? this.#runCommittedEffects() : this.#runEffects()).then(() => {
        const failure = this.#failure;
        this.#failure = undefined;
        if (failure) throw failure;
      });
      // `onError` has got the failure, so the rejection counts as handled.
      ended.catch(() => {});
      return ended;
    };
    const commit = () => this.#commit(task, rows ?? undefined).finally(() => void defer(effects));
    // A transaction may hold the row's lock, for which the call that has the turn waits.
    return rows ? commit() : this.#enqueue(commit);
  }

  /** As `#commit`, and begins the effects of each step as soon as it is stored. */
  async #take(task: Task): Promise<Step> {
    try {
      return await this.#commit(task, undefined, true);
    } finally {
      this.#wakeIfDue();
    }
  }

  /** Loads, computes and saves, until the task's own step is stored or has nothing to store. */
  async #commit(task: Task, transaction?: AnyRows, beginsEffects = false): Promise<Step> {
    const rows = transaction ?? this.#settings.rows;
    let conflicts: Conflicts | undefined;
    for (;;) {
      const isAmending = this.#amendments.length > 0;
      try {
        const loaded = checkLoaded(this.#name, await rows.load(this.#id));
        const written = this.#writtenIn(loaded, task);
        const step = written ?? this.#nextStep(task, withSnapshot(loaded), !!transaction);
        if (!written && step.change && !(await this.#save(rows, step, task, loaded?.revision))) {
          conflicts ??= new Conflicts(this.#name);
          await conflicts.pause(loaded?.revision);
        } else {
          this.#accept(step, task);
          if (beginsEffects) this.#beginEffects();
          if (step.isOfTask) return step;
        }
      } catch (error) {
        if (!isAmending || !(await this.#amendsAgain(error))) throw error;
      }
    }
  }

  /** Pauses after amendments have failed to be stored. Returns false if it gives them up. */
  async #amendsAgain(error: unknown): Promise<boolean> {
    this.#pauses ??= new Pauses(MAX_AMENDING_MS);
    if (!isLasting(error) && (await this.#pauses.next())) return true;
    this.#amendments = [];
    return false;
  }

  #nextStep(task: Task, row: StoredRow | undefined, isInTransaction: boolean): Step {
    const settings = this.#settings;
    this.#process.writer ??= randomId();
    const claimsCalls = this.#steps < MAX_STEPS;
    return nextStep({
      settings,
      name: this.#name,
      row,
      task,
      amendments: [...this.#amendments],
      now: settings.now(),
      claimsCalls,
      firesTimers: task.kind === 'wake' ? claimsCalls : this.#dueSteps < MAX_STEPS,
      isInTransaction,
      // A writer's mark replaces its last one, so a writer must make one save of a row at a time.
      writer: isInTransaction ? randomId() : this.#process.writer,
    });
  }

  async #save(rows: AnyRows, step: Step, task: Task, revision: unknown): Promise<boolean> {
    const change = step.change as NonNullable<Step['change']>;
    try {
      if (checkSaved(await rows.save(this.#id, change, revision))) return true;
      this.#unconfirmed.push({ step, task, hasThrown: false });
      return false;
    } catch (error) {
      // The next write must leave this one's mark in the row.
      this.#process.writer = undefined;
      this.#unconfirmed.push({ step, task, hasThrown: true });
      throw error;
    }
  }

  /** An unconfirmed step that the row has. A save that has thrown may still write, so its step stays on the list. */
  #writtenIn(loaded: StoredRow | undefined, current: Task): Step | undefined {
    if (this.#unconfirmed.length === 0) return undefined;
    const writes = this.#workIn(loaded)?.writes ?? [];
    const own = this.#unconfirmed.find(({ step }) => writes.includes(step.write as string));
    this.#unconfirmed = this.#unconfirmed.filter((each) => each !== own && each.hasThrown);
    if (own && !own.hasThrown) this.report(falseAfterWriteError(this.#name));
    return own && { ...own.step, isOfTask: own.step.isOfTask && own.task === current };
  }

  #workIn(loaded: StoredRow | undefined): WorkRecord | undefined {
    const snapshot = withSnapshot(loaded)?.snapshot;
    const { machine } = this.#settings;
    return snapshot ? fromPersistedSnapshot<WorkRecord>(this.#name, snapshot, { machine }).work : undefined;
  }

  #accept(step: Step, task: Task): void {
    const { change, draft, isOfTask, mark, amendments } = step;
    if (change) this.#steps++;
    if (amendments) {
      this.#amendments = this.#amendments.filter((each) => !amendments.includes(each));
      this.#pauses = undefined;
    } else if (!isOfTask) this.#dueSteps++;
    if (isOfTask && task === this.#task) this.#ownStep = step;
    this.#wakeAt = change?.wakeAt;
    this.#latest = draft;
    (mark ? this.#uncommitted : this.#stored).push(step);
  }

  /** Runs the effects of the stored steps, and waits for all that follows from them. It never rejects. */
  async #runEffects(): Promise<void> {
    if (this.#stored.length > 0) {
      this.#beginEffects();
      this.#wakeIfDue();
    }
    while (this.#pending.size > 0) await Promise.all(this.#pending);
  }

  /**
   * As `#runEffects`, for steps that were saved in a transaction. The app cannot always tell which of them have
   * committed: PostgreSQL accepts a COMMIT after a failed statement, and rolls back. So the row decides.
   */
  async #runCommittedEffects(): Promise<void> {
    let work: WorkRecord | undefined;
    try {
      if (this.#uncommitted.length > 0)
        work = this.#workIn(checkLoaded(this.#name, await this.#settings.rows.load(this.#id)));
    } catch (error) {
      return this.report(notCommittedError(this.#name, error));
    }
    for (const step of this.#uncommitted.splice(0))
      (work?.marks?.includes(step.mark as string) ? this.#stored : this.#uncommitted).push(step);
    if (this.#uncommitted.length > 0) this.report(notCommittedError(this.#name));
    return this.#runEffects();
  }

  #beginEffects(): void {
    const { onCommit } = this.#settings;
    for (const step of this.#stored.splice(0)) {
      const { draft, change } = step;
      if (change && onCommit)
        this.#track((async () => onCommit(this.#id, change))().catch((error) => this.report(error)));
      const failure = draft.runEffects(this);
      if (failure) this.#fail(step, failure);
    }
  }

  #wakeIfDue(): void {
    const isDue = (this.#wakeAt ?? Infinity) <= this.#settings.now();
    this.#wakeAt = undefined;
    if (isDue && this.#steps < MAX_STEPS) this.#follow({ kind: 'wake' });
  }
}
