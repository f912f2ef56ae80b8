import { ENTITY_OUTBOX, SynodError } from '@synod/statechart/internal';
import {
  type ActorHost,
  checkShape,
  type DeferredEffect,
  type DroppedFields,
  describeStoredNaN,
  fromRow,
  HostedActor,
  type HostedTimer,
  hasEffects,
  idPathOf,
  inRealTime,
  isNewWarning,
  type PromiseStart,
  type RestoreResult,
  restoreActor,
  type StepTransaction,
  saveActorWithPaths,
  type TreeActor,
  toPersistedSnapshot,
  unexpired,
  warnOfAdditions,
  warnOfRestore,
} from '@synod/statechart/internal/host';
import type { AnyMachineSnapshot, EventObject, InspectionEvent } from 'xstate';
import { needsEntitiesError } from './errors.ts';
import type { Settings } from './settings.ts';
import type { StoredChange, StoredRow } from './types.ts';
import { type Run, Work, type WorkRecord } from './work.ts';

/** Gets what the code of a stored step does. */
export interface EffectListener {
  /** An event for the actor that has these ids from the root. */
  send(path: readonly string[], event: EventObject): void;
  /** Without `run`, the state of the promise has been left. */
  call(start: PromiseStart, run: Run | undefined): void;
  waitFor(action: Promise<unknown>): void;
  report(error: unknown): void;
}

/** An action has failed after the save. `skipped` has the runs of the promises that have therefore not been called. */
export interface ActionFailure {
  readonly error: unknown;
  readonly skipped: readonly Run[];
  /** Whether the step has changed an actor or a timer, or has emitted an event. */
  readonly hasChangedMachine: boolean;
}

type Origin = { readonly input: unknown } | { readonly row: StoredRow };

const NO_TIMER = { cancel() {} };

/**
 * A machine that is created or restored for one step. It has no effect until that step is stored, so a draft whose
 * save has a conflict is simply dropped.
 */
export class Draft implements ActorHost {
  readonly defersEffects = true;
  readonly restoresSilently = true;
  readonly holdsPromises = true;
  readonly isShortLived = true;
  readonly name: string;
  readonly live: HostedActor;
  readonly work: Work;
  /** The restored snapshot. Undefined for a new machine. */
  readonly before: AnyMachineSnapshot | undefined;
  /** Whether plain XState or an earlier version has stored the row. */
  readonly isOutdated: boolean = false;
  /** Whether the row must be saved. */
  hasChanged = false;
  /** The arguments of the promises that were called before this step. */
  readonly #restarts = new Map<TreeActor, PromiseStart>();
  readonly #claimed = new Set<TreeActor>();
  #isRestoring = false;
  #isClosed = false;
  #hasChangedMachine = false;
  readonly #settings: Settings;
  readonly #now: number;
  /** Dropped by `start`, because it holds the loaded row. */
  #restored: RestoreResult | undefined;
  readonly #dropped: readonly DroppedFields[] = [];
  readonly #emitted: EventObject[] = [];
  #event: EventObject | undefined;
  /** The actions, warnings and sent events, in their order, until `runEffects` is called. */
  readonly #effects: (DeferredEffect | ((listener: EffectListener) => void))[] = [];
  /** The promises whose first call has its place among the effects, and has not been reached. */
  readonly #uncalled = new Set<TreeActor>();
  /** Collects the events that the effects send while they run. */
  #sent: (() => void)[] | undefined;
  #listener: EffectListener | undefined;

  /** @throws SynodError `SNAPSHOT_MISMATCH`, `SNAPSHOT_INVALID`. */
  constructor(settings: Settings, name: string, now: number, origin: Origin) {
    this.#settings = settings;
    this.name = name;
    this.#now = now;
    const { machine, version, migrate, plainVersion } = settings;
    checkShape(machine, settings, true);
    if (!('row' in origin)) {
      this.live = new HostedActor(machine, name, origin, this);
      this.work = new Work(now);
      return;
    }
    const { row } = origin;
    const options = { machine, version, migrate, plainVersion, enteredAt: row.enteredAt };
    const { record, dropped = [], work } = fromRow<WorkRecord>(name, row.snapshot, options);
    const restored = restoreActor(name, machine, record, settings, this, dropped);
    this.#restored = restored;
    this.#dropped = restored.contexts?.kept ?? unexpired(dropped, now);
    this.live = restored.actor;
    this.work = new Work(now, work, restored);
    this.before = this.live.snapshot;
    this.isOutdated = !!record.plain || record.machineVersion !== version;
    // A restore that may have started, moved or ended a timer has changed `wakeAt`.
    const hasTimers = record.timers.length + restored.timers.length + restored.unstarted.length > 0;
    this.hasChanged = this.isOutdated ? hasTimers : restored.added.length > 0;
  }

  get wallClock(): (() => number) | undefined {
    return this.#settings.testClock;
  }

  get hasEffects(): boolean {
    return this.#effects.length > 0;
  }

  /** The timers that have not failed, the earliest first. Those that outlast their machine never fire. */
  get timers(): HostedTimer[] {
    if (this.live.snapshot.status !== 'active') return [];
    return this.work.withoutFailed(this.live.timers).sort((a, b) => a.dueAt - b.dueAt);
  }

  /** Starts the actors. It throws the machine's error. */
  start(): void {
    const restored = this.#restored;
    this.#restored = undefined;
    if (restored) this.#warnOf(restored);
    // XState would throw the stored error of a machine that has failed.
    if (this.before?.status === 'error') return;
    this.#isRestoring = !!restored;
    const step = restored?.start() ?? this.live.start();
    this.#isRestoring = false;
    this.#add(step);
    // A restore takes a step only for an eventless transition that the machine has gained.
    this.hasChanged ||= !restored || step.triggers.some(({ selected }) => selected) || step.deliveries > 0;
  }

  /** Adds the step of an event, a timer or a result. It throws the machine's error. */
  take(step: StepTransaction): void {
    this.#add(step);
    if (step.addedNaN !== undefined) {
      const text = describeStoredNaN(this.#settings.machine.id, `context.${step.addedNaN}`);
      this.warn('VALUE_NOT_A_NUMBER', text, { once: true });
    }
    this.#event = step.triggers[0]?.event;
    this.#hasChangedMachine = step.hasChanged || step.emitted.length > 0;
    this.hasChanged ||= this.#hasChangedMachine || step.effects.length > 0;
  }

  /** Whether a promise waits for its first call. */
  isUncalled(actor: TreeActor): boolean {
    return !this.#restarts.has(actor);
  }

  /** Calls the promise after the save. */
  claim(actor: TreeActor): void {
    this.#claimed.add(actor);
    const start = this.#restarts.get(actor);
    if (start) this.afterSave((listener) => inRealTime(() => listener.call(start, this.work.runs.get(actor))));
  }

  /** @throws SynodError `NOT_SERIALISABLE`. */
  toChange(): StoredChange {
    const { name, live, work } = this;
    const { record, pathOf } = saveActorWithPaths(name, live, this.#settings);
    const snapshot = toPersistedSnapshot(name, { record, dropped: this.#dropped, work: work.toRecord(name, pathOf) });
    const waiting = [...this.timers, ...[...work.runs.values()].filter(({ error }) => !error)];
    const dueAt = waiting.reduce((first, each) => Math.min(first, each.dueAt), Infinity);
    return {
      snapshot,
      wakeAt: live.snapshot.status === 'active' && dueAt < Infinity ? Math.ceil(dueAt) : null,
      state: live.snapshot,
      before: this.before,
      event: this.#event,
      emitted: this.#emitted,
      error: work.error,
    };
  }

  /** Ends the steps. Its actors are outdated after the save, so the events for them become steps of the row. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.live.forwardTo((target, event) => {
      const send = () => this.afterSave((listener) => listener.send(idPathOf(target), event));
      if (this.#sent) this.#sent.push(send);
      else send();
    });
    // An inspector would list the actors of each draft as running, and give the row a new name for each step.
    if (this.#settings.inspect) this.live.reportEnd();
  }

  /** Call it once the step is stored. After an action that fails, the app's other effects do not run. */
  runEffects(listener: EffectListener): ActionFailure | undefined {
    this.#listener = listener;
    if (!this.hasEffects) return undefined;
    const sent: (() => void)[] = [];
    this.#sent = sent;
    const { failure } = this.live.transact((step) => {
      for (const effect of this.#effects.splice(0))
        if (typeof effect === 'function') effect(listener);
        else step.runEffect(effect, true);
      step.checkActions();
    });
    this.#sent = undefined;
    const skipped = [...this.#uncalled].flatMap((actor) => this.work.runs.get(actor) ?? []);
    if (failure) return { ...failure, skipped, hasChangedMachine: this.#hasChangedMachine };
    for (const send of sent) send();
    return undefined;
  }

  afterSave(effect: (listener: EffectListener) => void): void {
    if (this.#listener) effect(this.#listener);
    else this.#effects.push(effect);
  }

  wallTime(): number {
    return this.#now;
  }

  setTimer(): { cancel(): void } {
    return NO_TIMER;
  }

  /** Only a promise that emits or stops itself gets here, and nothing listens to it. */
  request(): void {}

  /**
   * Starting a promise's actor calls nothing. Its first call follows the save, in its place among the actions: if the
   * step has claimed it, or has already left its state.
   */
  runPromise(start: PromiseStart): PromiseLike<unknown> {
    const { actor } = start;
    const { calls, result } = this.work.runs.get(actor) ?? {};
    if (this.#isRestoring && (calls !== 0 || result)) this.#restarts.set(actor, start);
    else this.#deferFirstCall(start);
    return new Promise(() => {});
  }

  actionPending(action: Promise<unknown>): void {
    this.#listener?.waitFor(action);
  }

  effectFailed(error: unknown): void {
    this.afterSave((listener) => listener.report(error));
  }

  warn(code: string, text: string, { once = false } = {}): void {
    const settings = this.#settings;
    this.afterSave((listener) => {
      if (!once || isNewWarning(settings, settings.machine, text)) listener.report(new SynodError(code, text));
    });
  }

  log(values: readonly unknown[]): void {
    // biome-ignore lint/suspicious/noConsole: this is XState's action `log`
    this.afterSave(() => console.log(...values));
  }

  inspect(event: InspectionEvent): void {
    this.#settings.inspect?.(event);
  }

  #warnOf(restored: RestoreResult): void {
    const { isOutdated } = this;
    if (!isOutdated && !this.#settings.shapes) warnOfAdditions(this.#settings.machine.id, restored, this);
    // A row is restored for each step, so a delayed event without a transition is reported only after a change.
    const isKnown = !isOutdated && restored.unhandled.length > 0;
    warnOfRestore(this.name, isKnown ? { ...restored, unhandled: [] } : restored, this, this.#settings);
  }

  #add(step: StepTransaction): void {
    const { live, name } = this;
    if (step.failure) this.#fail(step.failure.error);
    for (const { event, isRoot } of step.emitted) {
      if ('to' in event && event.to === ENTITY_OUTBOX) this.#fail(needsEntitiesError(name, 'calls sendToEntity'));
      if (isRoot) this.#emitted.push(event);
    }
    for (const effect of step.effects) {
      const isOfRow = effect.kind === 'action' || this.#uncalled.has(effect.actor);
      if (isOfRow || !live.has(effect.actor)) this.#effects.push(effect);
      else this.#fail(needsEntitiesError(name, `keeps the actor "${effect.actor.id}" running`));
    }
    // A restore also lists the promises that have finished, if their state is still active.
    const promises = [...live.living].filter((actor) => hasEffects(actor) && actor.getSnapshot().status === 'active');
    this.work.follow(live.timers, promises, this.#now);
  }

  #fail(error: unknown): never {
    this.close();
    throw error;
  }

  #deferFirstCall(start: PromiseStart): void {
    const { actor } = start;
    this.#uncalled.add(actor);
    this.live.deferCall(actor, () => {
      const run = this.work.runs.get(actor);
      this.#uncalled.delete(actor);
      if (!run || this.#claimed.has(actor)) this.#listener?.call(start, run);
    });
  }
}
