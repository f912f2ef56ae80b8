import { SynodError } from '@synod/statechart/internal';
import { fromPersistedSnapshot, type InternalActor, type PromiseStart } from '@synod/statechart/internal/host';
import type { EventObject } from 'xstate';
import { Conflicts } from './conflicts.ts';
import type { EffectListener } from './draft.ts';
import { busyError, invalidError, notCommittedError } from './errors.ts';
import { callPromise } from './promise-call.ts';
import type { AnyRows, Settings } from './settings.ts';
import { nextStep, type Step, type Task } from './step.ts';
import type { StoredResult, StoredRow } from './types.ts';
import type { Run, WorkRecord } from './work.ts';

/**
 * After this many stored steps, a call leaves the timers and promises that are due to `wake`. The timers that must go
 * before an event or a result have the same limit, but a count of their own.
 */
const MAX_STEPS = 100;

/** The most events of actions that a call takes without a break. More are a loop. */
const MAX_SENT_EVENTS = 1_000;

/** One call of the app to a row, with all steps that follow from it. */
export class Call implements EffectListener {
  /** The state after the call's latest step. */
  latest: Omit<StoredResult, 'isRepeat'> | undefined;
  readonly #settings: Settings;
  readonly #id: unknown;
  readonly #name: string;
  #steps = 0;
  /** The stored steps that went before a task. */
  #dueSteps = 0;
  #sentEvents = 0;
  /** The `wakeAt` of the latest step, if that was saved. */
  #wakeAt: number | null | undefined;
  /** The stored steps whose effects have not begun. */
  readonly #stored: Step[] = [];
  /** The saved steps whose effects wait for the commit of the app's transaction. */
  readonly #uncommitted: Step[] = [];
  /** The async actions, promises and further steps that have not ended. None of them rejects. */
  readonly #pending = new Set<Promise<unknown>>();
  /** The latest further step. Each waits for the one before, so that they keep their order and have no conflicts. */
  #queue: Promise<unknown> | undefined;

  constructor(settings: Settings, id: unknown) {
    this.#settings = settings;
    this.#id = id;
    this.#name = String(id);
  }

  /** Loads, computes and saves, until the task's own step is stored or has nothing to store. */
  async commit(task: Task, transaction?: AnyRows): Promise<Step> {
    const settings = this.#settings;
    const rows = transaction ?? settings.rows;
    const isInTransaction = transaction !== undefined;
    const name = this.#name;
    let conflicts: Conflicts | undefined;
    for (;;) {
      const loaded = checkLoaded(name, await rows.load(this.#id));
      const row = loaded?.snapshot === undefined || loaded.snapshot === null ? undefined : loaded;
      const claimsCalls = this.#steps < MAX_STEPS;
      const firesTimers = task.kind === 'wake' ? claimsCalls : this.#dueSteps < MAX_STEPS;
      const step = nextStep({
        settings,
        name,
        row,
        task,
        now: settings.now(),
        claimsCalls,
        firesTimers,
        isInTransaction,
      });
      if (step.change && !checkSaved(await rows.save(this.#id, step.change, loaded?.revision))) {
        conflicts ??= new Conflicts(name);
        await conflicts.pause(loaded?.revision);
        continue;
      }
      if (step.change) this.#steps++;
      this.#wakeAt = step.change?.wakeAt;
      this.latest = { snapshot: step.draft.live.snapshot, error: step.draft.work.error };
      (step.mark ? this.#uncommitted : this.#stored).push(step);
      if (step.isOfTask) return step;
      this.#dueSteps++;
    }
  }

  /** Runs the effects of the stored steps, and waits for all that follows from them. It never rejects. */
  async runEffects(): Promise<void> {
    this.#beginEffects();
    while (this.#pending.size > 0) await Promise.all(this.#pending);
  }

  /**
   * As `runEffects`, for steps that were saved in a transaction. The app cannot always tell which of them have
   * committed: PostgreSQL accepts a COMMIT after a failed statement, and rolls back. So the row decides.
   */
  async runCommittedEffects(): Promise<void> {
    let work: WorkRecord | undefined;
    try {
      if (this.#uncommitted.length > 0) work = await this.#loadWork();
    } catch (error) {
      return this.report(notCommittedError(this.#name, error));
    }
    for (const step of this.#uncommitted.splice(0)) {
      if (!work?.marks?.includes(step.mark as string)) {
        this.#uncommitted.push(step);
        continue;
      }
      // A later step of the transaction may have left the state of a promise.
      const isRunning = (actor: InternalActor) =>
        work?.runs?.some(({ id }) => id === step.draft.work.runs.get(actor)?.id);
      this.#stored.push({ ...step, claimed: step.claimed.filter(isRunning) });
    }
    if (this.#uncommitted.length > 0) this.report(notCommittedError(this.#name));
    return this.runEffects();
  }

  send(path: readonly string[], event: EventObject): void {
    // A timer of the app may send for as long as it likes.
    if (this.#pending.size === 0) this.#sentEvents = this.#steps = this.#dueSteps = 0;
    if (++this.#sentEvents <= MAX_SENT_EVENTS) this.#follow({ kind: 'event', event, path });
    else this.report(busyError(this.#name, `its actions have sent over ${MAX_SENT_EVENTS} events; look for a loop`));
  }

  waitFor(work: Promise<unknown>): void {
    const forget = () => this.#pending.delete(ended);
    const ended: Promise<unknown> = work.then(forget, forget);
    this.#pending.add(ended);
  }

  report(error: unknown): void {
    this.#settings.report(error, this.#id);
  }

  async #loadWork(): Promise<WorkRecord | undefined> {
    const { rows, machine } = this.#settings;
    const snapshot = checkLoaded(this.#name, await rows.load(this.#id))?.snapshot;
    return snapshot ? fromPersistedSnapshot<WorkRecord>(this.#name, snapshot, { machine }).work : undefined;
  }

  #beginEffects(): void {
    const steps = this.#stored.splice(0);
    for (const { draft, claimed } of steps) {
      draft.runEffects(this);
      for (const actor of claimed)
        this.#call(draft.starts.get(actor) as PromiseStart, draft.work.runs.get(actor) as Run);
    }
    const isDue = (this.#wakeAt ?? Infinity) <= this.#settings.now();
    if (isDue && steps.length > 0 && this.#steps < MAX_STEPS) this.#follow({ kind: 'wake' });
  }

  #call(start: PromiseStart, run: Run): void {
    // After a slow save or a late `defer`, the claim may have ended, and another process may be making the call.
    if (run.dueAt <= this.#settings.now()) return;
    const called = callPromise(this.#settings, start, run, (error) => this.report(error));
    this.waitFor(called.then((result) => this.#follow({ kind: 'result', run, result })));
  }

  /** Takes a step that follows from an effect. Its error does not reach the caller, whose own step is stored. */
  #follow(task: Task): void {
    const commit = () =>
      this.commit(task)
        .catch((error: unknown) => this.report(error))
        .then(() => this.#beginEffects());
    // The first one waits too, so that all actions of a step have run before their events are taken.
    this.#queue = Promise.resolve(this.#queue).then(commit);
    this.waitFor(this.#queue);
  }
}

function checkLoaded(name: string, loaded: StoredRow | null | undefined): StoredRow | undefined {
  if (loaded === undefined || loaded === null) return undefined;
  // Taking a misshapen row for an empty one would let `create` overwrite it.
  const lacking = !('snapshot' in Object(loaded)) ? 'snapshot' : loaded.revision === undefined && 'revision';
  if (!lacking) return loaded;
  const what = `result of load for "${name}": it has no field "${lacking}"`;
  throw invalidError(what, 'return { snapshot, revision }, or undefined if there is no row');
}

function checkSaved(isSaved: unknown): boolean {
  if (typeof isSaved === 'boolean') return isSaved;
  const text = 'Invalid result of save; return true if it has written the row, and false if the revision has changed.';
  throw new SynodError('STORED_INVALID', text, { definite: false });
}
