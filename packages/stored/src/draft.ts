import { ENTITY_OUTBOX } from '@synod/protocol/internal/define';
import { SynodError } from '@synod/statechart/internal';
import {
  type ActorHost,
  type DeferredEffect,
  type DroppedFields,
  fromRow,
  HostedActor,
  type HostedTimer,
  hasEffects,
  type InternalActor,
  idPathOf,
  isInterceptedBy,
  isNewWarning,
  type PromiseStart,
  type RestoreResult,
  restoreActor,
  type StepTransaction,
  saveActorWithPaths,
  toPersistedSnapshot,
  unexpired,
  warnOfAdditions,
  warnOfRestore,
} from '@synod/statechart/internal/host';
import type { AnyMachineSnapshot, EventObject, InspectionEvent } from 'xstate';
import { needsEntitiesError } from './errors.ts';
import type { Settings } from './settings.ts';
import type { StoredChange, StoredRow } from './types.ts';
import { Work, type WorkRecord } from './work.ts';

/** Gets what the code of a stored step does. */
export interface EffectListener {
  /** An event for the actor that has these ids from the root. */
  send(path: readonly string[], event: EventObject): void;
  waitFor(action: Promise<unknown>): void;
  report(error: unknown): void;
}

const NO_TIMER = { cancel() {} };

/**
 * A machine that is created or restored for one step. It has no effect until that step is stored, so a draft whose
 * save has a conflict is simply dropped.
 */
export class Draft implements ActorHost {
  readonly defersEffects = true;
  readonly restoresSilently = true;
  readonly holdsPromises = true;
  readonly name: string;
  readonly live: HostedActor;
  readonly work: Work;
  /** The restored snapshot. Undefined for a new machine. */
  readonly before: AnyMachineSnapshot | undefined;
  /** Whether plain XState or an earlier version has stored the row. */
  readonly isOutdated: boolean = false;
  /** Whether the row must be saved. */
  hasChanged = false;
  /** The arguments of each running promise. */
  readonly starts = new Map<InternalActor, PromiseStart>();
  readonly #settings: Settings;
  readonly #now: number;
  readonly #restored: RestoreResult | undefined;
  readonly #dropped: readonly DroppedFields[] = [];
  readonly #emitted: EventObject[] = [];
  #event: EventObject | undefined;
  /** The actions, warnings and sent events, in their order, until `runEffects` is called. */
  readonly #effects: ((listener: EffectListener) => void)[] = [];
  #listener: EffectListener | undefined;

  /** Without `row`, it creates the machine from `input`. @throws SynodError `SNAPSHOT_MISMATCH`, `SNAPSHOT_INVALID`. */
  constructor(settings: Settings, name: string, now: number, row: StoredRow | undefined, input?: unknown) {
    this.#settings = settings;
    this.name = name;
    this.#now = now;
    const { machine, version, migrate, plainVersion } = settings;
    if (!row) {
      this.live = new HostedActor(machine, name, { input }, this);
      this.work = new Work();
      return;
    }
    const origin = { machine, version, migrate, plainVersion, enteredAt: row.enteredAt };
    const { record, dropped = [], work } = fromRow<WorkRecord>(name, row.snapshot, origin);
    const restored = restoreActor(name, machine, record, settings, this, dropped);
    this.#restored = restored;
    this.#dropped = restored.contexts?.kept ?? unexpired(dropped, now);
    this.live = restored.actor;
    this.work = new Work(work, restored);
    this.before = this.live.snapshot;
    this.isOutdated = !!record.plain || record.machineVersion !== version;
    // A restore that may have started, moved or ended a timer has changed `wakeAt`.
    const hasTimers = record.timers.length + restored.timers.length + restored.unstarted.length > 0;
    this.hasChanged = this.isOutdated ? hasTimers : restored.added.length > 0;
    if (!this.isOutdated) warnOfAdditions(machine.id, restored, this);
    // A row is restored for each step, so a delayed event without a transition is reported only after a change.
    warnOfRestore(name, this.isOutdated ? restored : { ...restored, unhandled: [] }, this, settings);
  }

  get wallClock(): (() => number) | undefined {
    return this.#settings.testClock;
  }

  get hasEffects(): boolean {
    return this.#effects.length > 0;
  }

  /** The timers that have not failed, the earliest first. */
  get timers(): HostedTimer[] {
    return this.work.withoutFailed(this.live.timers).sort((a, b) => a.dueAt - b.dueAt);
  }

  /** Starts the actors. It throws the machine's error. */
  start(): void {
    // XState would throw the stored error of a machine that has failed.
    if (this.before?.status === 'error') return;
    const step = this.#restored?.start() ?? this.live.start();
    this.#add(step);
    // A restore takes a step only for an eventless transition that the machine has gained.
    this.hasChanged ||= !this.#restored || step.triggers.some(({ selected }) => selected) || step.deliveries > 0;
  }

  /** Adds the step of an event, a timer or a result. It throws the machine's error. */
  take(step: StepTransaction): void {
    this.#add(step);
    this.#event = step.triggers[0]?.event;
    this.hasChanged ||= step.hasChanged || step.effects.length + step.emitted.length > 0;
  }

  /** @throws SynodError `NOT_SERIALISABLE`. */
  toChange(): StoredChange {
    const { name, live, work } = this;
    const { record, pathOf } = saveActorWithPaths(name, live, this.#settings.version, { omitsTraits: true });
    const content = { record, dropped: this.#dropped, work: work.toRecord(name, pathOf) };
    const waiting = [...this.timers, ...[...work.runs.values()].filter(({ error }) => !error)];
    const dueAt = waiting.reduce((first, each) => Math.min(first, each.dueAt), Infinity);
    return {
      snapshot: toPersistedSnapshot(name, content),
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
    this.live.forwardTo((target, event) => this.afterSave((listener) => listener.send(idPathOf(target), event)));
    // An inspector would list the actors of each draft as running, and give the row a new name for each step.
    this.live.reportEnd();
  }

  /** Call it once the step is stored. */
  runEffects(listener: EffectListener): void {
    this.#listener = listener;
    for (const effect of this.#effects.splice(0)) effect(listener);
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

  /** Starting a promise's actor calls nothing. The call follows the save, if that has claimed it. */
  runPromise(start: PromiseStart): PromiseLike<unknown> {
    this.starts.set(start.actor, start);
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
    this.#settings.inspect(event);
  }

  #add(step: StepTransaction): void {
    const { live, name } = this;
    if (step.failure) this.#fail(step.failure.error);
    for (const { event, isRoot } of step.emitted) {
      if ('to' in event && event.to === ENTITY_OUTBOX) this.#fail(needsEntitiesError(name, 'calls sendToEntity'));
      if (isRoot) this.#emitted.push(event);
    }
    for (const effect of step.effects) {
      if (effect.kind === 'action' || !isInterceptedBy(effect.actor, live)) this.#defer(effect);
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

  #defer({ run }: DeferredEffect): void {
    this.afterSave((listener) => {
      const { failure } = this.live.transact(run);
      if (failure) listener.report(failure.error);
    });
  }
}
