import type { Message } from '@synod/protocol';
import { ENTITY_OUTBOX } from '@synod/protocol/internal/define';
import type {
  ActorStep,
  CellDriver,
  CellHold,
  DrivenCell,
  DrivenPromise,
  MigrationsAt,
  RestoredPromises,
} from '@synod/runtime/internal/hosting';
import type { ActorRecord, DroppedFields } from '@synod/statechart/internal/host';
import type { HistoryEntry } from '../../history/format.ts';
import type { EntityOperation, NumberedRequest } from '../../requests/requests.ts';
import { droppedOf, withDropped } from '../../row/dropped.ts';
import type { EntityState } from '../../row/state.ts';
import { idOfRow } from '../../values/ids.ts';
import { createPatch } from '../../values/patch.ts';
import type { CachedRow } from '../commit/cached-row.ts';
import { outboxMessagesOf } from '../outputs/delivery.ts';
import { requestEntry } from '../step/entries.ts';
import { noteOfFailure } from '../step/failures.ts';
import { addsWork, changeStep, machineStep, RowStep, type StepCause, type StepUndo, undoStep } from '../step/step.ts';
import { checkCorrectionStep } from './correction-step.ts';
import { EntityCell } from './entity-cell.ts';
import type { MachineListener } from './listener.ts';
import { withoutSecrets } from './logged-error.ts';
import { parkingOf } from './parking.ts';
import { EntityPromises } from './promises.ts';
import { offerProgress } from './report.ts';
import { RunMemory } from './runs.ts';
import type { ArrivedResult } from './stored-results.ts';
import { Waiters } from './waiters.ts';
import { type CallWait, cancelledActors, isLeftToNextOwner } from './waits.ts';

/** Takes the steps of one entity, and carries them out once the driver has stored them. It never waits. */
export class EntityMachine implements CellDriver {
  readonly ownAddress = ENTITY_OUTBOX;
  /** The cause of the steps that are taken while the machine starts. */
  starting: StepCause | undefined;
  sqlCommit: Promise<unknown> | undefined;
  readonly #row: CachedRow;
  readonly #listener: MachineListener;
  #cell: EntityCell | undefined;
  /** The steps of the next commit, and of the current one. After a step with effects, the machine waits. */
  #ready: RowStep[] | undefined;
  #committing: RowStep[] | undefined;
  /** The restored record, until a step replaces it. It differs from that of the row after a migration. */
  #migrated: ActorRecord | undefined;
  #migratedPromises: ActorStep['promises'];
  /** The dropped fields after the migration of the running machine. They are stored with its first record. */
  #dropped: readonly DroppedFields[] | undefined;
  /** Created for the first promise. */
  #runner: EntityPromises | undefined;
  readonly #waiters = new Waiters();
  /** The event whose step is being undone. Its error may quote it. */
  #failedEvent: unknown;

  constructor(row: CachedRow, listener: MachineListener) {
    this.#row = row;
    this.#listener = listener;
  }

  get hasSteps(): boolean {
    return this.#ready !== undefined;
  }

  get isRunning(): boolean {
    return this.#cell?.hasEnded === false;
  }

  /** The cell of the running machine. */
  get cell(): Pick<EntityCell, 'isInUse' | 'mayHaveWork' | 'snapshotAt' | 'proceed'> | undefined {
    return this.isRunning ? this.#cell : undefined;
  }

  get isDown(): boolean {
    return this.isRunning && !this.#cell?.system;
  }

  /** The actors of its running promises. */
  get promises(): readonly object[] {
    return this.#cell?.promises.filter((actor) => !this.#runner?.waiting.has(actor)) ?? [];
  }

  /** The actors of its promises, callbacks and observables. */
  get effects(): readonly object[] {
    return this.#cell?.effects ?? [];
  }

  get waits(): CallWait[] {
    const actors = [...(this.#cell?.promises ?? []), ...(this.#cell?.unstarted ?? []).map(({ actor }) => actor)];
    return actors.flatMap((actor) => this.#runner?.waiting.get(actor) ?? []);
  }

  get isLeaving(): boolean {
    return isLeftToNextOwner(this.#row);
  }

  get isNew(): boolean {
    return this.#imported !== undefined;
  }

  /** The snapshot from which the machine starts, until its first step replaces it. */
  get #imported(): StepCause['imported'] {
    return this.#row.state.actor ? undefined : this.starting?.imported;
  }

  get #isStored(): boolean {
    return [this.#ready, this.#committing].every((steps) => !steps || steps.every(RowStep.isNote));
  }

  get #promises(): EntityPromises {
    this.#runner ??= new EntityPromises({ row: this.#row, machine: this, writes: this.#listener });
    return this.#runner;
  }

  /** Aborts the calls of an earlier activation whose promises the loaded row no longer has. */
  loaded(): void {
    if (RunMemory.hasRunsOf(this.#row)) this.#promises.follow(this.#row.state);
  }

  restored(promises: RestoredPromises, dropped: readonly DroppedFields[] | undefined, migrations: MigrationsAt): void {
    this.#dropped = dropped ?? this.#imported?.dropped;
    if (this.#row.state.runs || this.#runner) this.#promises.restored(promises, migrations);
  }

  runPromise(start: DrivenPromise, dueTimers: DrivenCell['dueTimers'], isRestored: boolean): Promise<unknown> {
    offerProgress(this.#row, start);
    return this.#promises.run(start, dueTimers, isRestored);
  }

  read(): ActorRecord | undefined {
    return this.#row.state.actor ?? this.#imported?.record;
  }

  readDropped(): readonly DroppedFields[] | undefined {
    return this.#imported?.dropped ?? droppedOf(this.#row.state);
  }

  matches({ snapshot }: ActorRecord): boolean {
    return !createPatch((this.#migrated ?? this.read())?.snapshot, snapshot, true);
  }

  /** Resolves when no promise that passes `test` runs any more. */
  settled(test: (promise: object) => boolean): Promise<void> {
    return new Promise((resolve) => this.#waiters.add(() => !this.promises.some(test), resolve));
  }

  whenStored(callback: () => void): void {
    this.#waiters.add(() => this.#isStored, callback);
  }

  /**
   * Creates or restores the machine.
   * If work in progress fails again, the machine restarts, and `cause` is not rejected.
   * The machine of a parked entity starts only for a correction, and its other work waits for `cell.proceed`.
   */
  start(input: unknown, cause: StepCause & { resolve(): void }): void {
    const { state } = this.#row;
    this.kill();
    this.starting = cause;
    this.#cell = new EntityCell(this.#row, input, this, this.#listener.heldTimers);
    if (state.error !== null) this.#cell.postponeWork();
    this.#cell.register();
    const isRestart = state.actor && state.isBusy;
    this.take(this.#cell.takeFirst(isRestart ? undefined : cause));
    if (isRestart) cause.resolve();
  }

  dispatch(event: Message, cause: StepCause, isAlone: boolean): void {
    this.#cell?.dispatch(event, cause, isAlone);
  }

  hold(): CellHold {
    return (this.#cell as DrivenCell).hold();
  }

  /** Returns undefined if it has never started. */
  stop(): Promise<void> | undefined {
    return this.#cell?.stop();
  }

  /** Adds a transition of the machine to the next commit. `previous` is the stored step whose effects caused it. */
  take(effects: ActorStep | undefined, previous?: RowStep): void {
    const cell = this.#cell;
    if (!cell || !effects) return;
    const wasStored = effects.isStart && !!this.read();
    if (effects.isStart && this.#row.state.actor) this.#runner?.results.started(effects.transaction);
    if (effects.isStart) cell.postponeStarts(effects.transaction);
    const step = cell.prepare(effects, () => this.#stageTransition(effects));
    if (wasStored && effects.promises?.length) this.#promises.noteRestored(effects.promises);
    if (step && cell.unstarted) for (const { actor } of cell.unstarted) this.#promises.held(actor);
    if (step && effects.receipt) for (const actor of effects.transaction.stopped) cancelledActors.add(actor);
    if (previous && !effects.undone) this.#finish(previous);
    if (step) return;
    if (effects.failure) return this.#fail(cell, effects, previous);
    if (effects.isRestore && effects.promises?.length) this.#promises.noteNewRuns(effects.promises);
    if (this.#ready || this.#committing || effects.hasEffects) this.#stage(new RowStep(this.#row, effects));
    else cell.finish(effects);
  }

  change(change: Partial<EntityState>, entry: HistoryEntry | undefined, request?: NumberedRequest): void {
    this.#stage(changeStep(this.#row, change, this.#row.now, entry, request));
  }

  /** Stores the result of a restore, if no step has done so. */
  storeRestored(operation?: EntityOperation): void {
    const dropped = withDropped(this.#row.state, this.#dropped);
    // A migration may have changed the paths of the promises.
    const runs = this.#migratedPromises?.length ? { runs: this.#promises.recordsOf(this.#migratedPromises) } : {};
    if (this.#migrated)
      this.change({ actor: this.#migrated, ...dropped, ...runs }, requestEntry('migrated', operation));
    this.#migrated = undefined;
  }

  loggedError(error: unknown): unknown {
    return withoutSecrets(error, this.#row, this.#failedEvent);
  }

  park(cause: unknown, errors?: readonly ArrivedResult[]): void {
    this.#runner?.keepResults(true, errors);
    const change = parkingOf(this.#row, cause, this.loggedError(cause));
    this.change(change, { kind: 'parked', error: change.error, cause: change.errorCause });
  }

  kill(ending: EntityCell['ending'] = this.#isStored ? undefined : 'interrupted'): void {
    if (this.#cell) this.#cell.ending = ending;
    this.#cell?.remove();
    this.#migrated = this.#dropped = undefined;
    this.#waiters.check();
  }

  unload(): void {
    this.kill();
    this.#runner?.memory.unload();
  }

  seal(): void {
    this.#committing = this.#ready;
    this.#ready = undefined;
  }

  /** Runs the effects of the stored steps, and finishes them. Returns the undo that it has added if an action threw. */
  carryOut(): StepUndo | undefined {
    const stored = this.#committing;
    this.#committing = undefined;
    for (let step = stored?.shift(); step; step = stored?.shift()) {
      if (step.effects?.hasEffects) this.take(this.#cell?.runEffects(step.effects), step);
      else this.#finish(step);
    }
    this.#waiters.check();
    return this.#ready?.find(({ kind }) => kind === 'undo')?.undo;
  }

  #stageTransition(effects: ActorStep): RowStep | undefined {
    const row = this.#row;
    if (effects.isRestore && !this.isNew && !addsWork(row.state, effects)) {
      // A migration alone is not stored, so that a rollback stays possible.
      this.#migrated = effects.record;
      this.#migratedPromises = effects.promises;
      return undefined;
    }
    const runs = effects.promises?.length ? this.#promises.recordsOf(effects.promises) : undefined;
    const cause: StepCause | undefined = effects.receipt ?? this.starting;
    if (cause?.isCorrection && !cause.state) checkCorrectionStep(row.state, effects, runs);
    const outcome = effects.causes[0]?.outcome;
    if (cause && !cause.state) cause.outcome = outcome && (outcome.taken || outcome.guards);
    const messages = effects.outputs.length ? outboxMessagesOf(effects.outputs, row.host, row.state.revision + 1) : [];
    const { startUp } = row.host.context;
    const { kinds: former = 0 } = row.state;
    const kinds = startUp.awaits(former) ? former : startUp.size;
    const calls = row.isRecording && row.state.runs ? this.#promises.endedCalls(effects, runs) : undefined;
    const step = machineStep(
      row,
      { effects, cause, messages, runs, calls, kinds, migrated: this.#migrated, dropped: this.#dropped },
      row.now,
    );
    this.#stage(step);
    if (cause) cause.state = step.state;
    this.#migrated = undefined;
    return step;
  }

  #stage(step: RowStep): void {
    this.#row.apply(step);
    if (this.#ready) this.#ready.push(step);
    else this.#ready = [step];
    this.#listener.flush();
  }

  #fail(cell: DrivenCell, effects: ActorStep, previous: RowStep | undefined): void {
    const row = this.#row;
    const errors = this.#runner?.errorsOf(effects);
    const undo = effects.undone && previous?.undo;
    if (undo) {
      this.#stage(undoStep(row, { ...undo, error: effects.failure?.error }, row.now));
      this.#migrated = undo.migrated;
    }
    if (!undo && effects.cause.spawn && effects.transaction.isCutShort)
      this.starting?.onActionFailed?.(effects.failure?.error);
    this.#failedEvent = effects.failure?.cause?.event;
    const restart = cell.undo(effects);
    const request = (effects.receipt as StepCause | undefined)?.request;
    const note = !cell.hasEnded && effects.failure && noteOfFailure(row, effects.failure, request, row.now);
    if (note) row.note(note.change, undo ? undefined : note.reason);
    // The process may end before the restarts do.
    if (this.isDown && !cell.isParked) this.#runner?.keepResults(false);
    // Only an undo delays the refusal.
    this.#stage(new RowStep(row, undo ? effects : undefined));
    if (!undo) cell.finish(effects);
    if (cell.isParked) this.park(cell.failure?.error, errors);
    this.#failedEvent = undefined;
    this.take(restart);
  }

  #finish(step: RowStep): void {
    const { kind, effects } = step;
    const { host, id } = this.#row;
    if (effects) this.#cell?.finish(effects);
    if (kind === 'note') return;
    this.#runner?.follow(step.state);
    this.#listener.publish(step);
    for (const output of effects?.outputs ?? [])
      if (output.kind === 'emit') host.context.emit(idOfRow(id), output.event);
  }
}
