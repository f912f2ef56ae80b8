import {
  type ActivationCommand,
  type ActivationEvent,
  activationMachine,
} from '@synod/machines/internal/entity-activation';
import { compile } from '@synod/statechart';
import type { SnapshotFrom } from 'xstate';
import type { EntityOperation } from '../../requests.ts';
import type { KeptAnswer } from '../../row/answers.ts';
import type { EntityRow } from '../../store.ts';
import type { CachedRow } from '../commit/cached-row.ts';
import { RowWriter, type WriteListener } from '../commit/row-writer.ts';
import { type StepUndo, undoStep } from '../step/step.ts';
import type { EntityMachine } from './machine.ts';

const engine = compile(activationMachine);
const CLOSED: SnapshotFrom<typeof activationMachine> = engine.initial(undefined).snapshot;

/** What an entity that has left memory passes on to its next activation. */
export interface Remains {
  readonly chart: typeof CLOSED;
  readonly undo: StepUndo | undefined;
  /** The store may have only the newest of them. */
  readonly answers: readonly KeptAnswer[];
}

/** The chart's commands that concern the queue of requests. */
export interface DriverListener {
  readonly firstOperation: EntityOperation | undefined;
  keepFirstRequest(): void;
  queueStop(): void;
  unload(failure: unknown): void;
}

/** Runs the chart of one activation, and performs its commands. Once the entity has left memory, its promises never settle. */
export class Driver implements WriteListener {
  readonly writer: RowWriter;
  isClosed = false;
  /** Whether the store has shown during this turn that the row is current. */
  isConfirmed = false;
  #chart = CLOSED;
  readonly #row: CachedRow;
  readonly #machine: EntityMachine;
  readonly #listener: DriverListener;
  #undo: StepUndo | undefined;
  /** Continues the turn once the chart takes steps again. */
  #resume: (() => void) | undefined;

  constructor(row: CachedRow, machine: EntityMachine, listener: DriverListener) {
    this.writer = new RowWriter(row.host, row.location, this);
    this.#row = row;
    this.#machine = machine;
    this.#listener = listener;
  }

  get takesWork(): boolean {
    return !this.isClosed && !this.#chart.tags.has('refusesWork');
  }

  get remains(): Remains {
    return { chart: this.#chart, undo: this.#undo, answers: this.#row.answers };
  }

  /** Loads the row, and stores the fence and the undo that an earlier activation owes. */
  activate(remains: Remains | undefined): Promise<void> {
    const { token } = this.#row.location;
    if (remains?.chart.context.token === token) this.#row.answers = remains.answers;
    this.#chart = remains?.chart ?? CLOSED;
    this.#undo = remains?.undo;
    return this.#until({ type: 'Activate', token });
  }

  /** Stores and carries out the steps so far, and those that their effects cause. */
  commit(): Promise<void> {
    return this.#until({ type: 'Stepped', hasWrites: this.#row.hasWrites });
  }

  /** Like `commit`, but also makes sure that no other owner has changed the row. */
  async confirm(): Promise<void> {
    await this.commit();
    if (!this.isConfirmed) await this.#until({ type: 'Unchanged' });
  }

  written(type: 'Committed' | 'Refused' | 'Unknown', error?: unknown): void {
    this.isConfirmed = true;
    this.send({ type }, error);
  }

  /** `detail` is the loaded row or the error that comes with the event. */
  send(event: ActivationEvent, detail?: unknown): void {
    try {
      for (let next: ActivationEvent | undefined = event; next && !this.isClosed; ) {
        const { snapshot, effects } = engine.step(this.#chart, next);
        this.#chart = snapshot;
        if (!snapshot.context.undo) this.#undo = undefined;
        next = undefined;
        for (const effect of effects)
          if (effect.kind === 'emit') next = this.#perform(effect.event.type as ActivationCommand, detail) ?? next;
      }
    } catch (error) {
      if (this.isClosed) throw error;
      this.send({ type: 'Close' }, error);
    }
  }

  #until(event: ActivationEvent): Promise<void> {
    return new Promise((resolve) => {
      this.#resume = resolve;
      this.send(event);
    });
  }

  /** Returns the command's outcome, if it has one at once. */
  #perform(command: ActivationCommand, detail: unknown): ActivationEvent | undefined {
    const row = this.#row;
    switch (command) {
      case 'commitSteps':
        return void this.writer.write(row.takeCommit());
      case 'carryOut':
        return this.#carryOut();
      case 'takeSteps':
        this.#resume = void this.#resume?.();
        return undefined;
      case 'loadRow':
        return void this.#load().catch((error: unknown) => this.send({ type: 'Refused' }, error));
      case 'compareRevision':
        return void this.writer.compare().then(
          () => this.send({ type: 'Confirmed' }),
          (error: unknown) => this.send({ type: 'Refused' }, error),
        );
      case 'rewriteRow':
        row.rewrite(detail as EntityRow | undefined);
        return void this.writer.write(row.takeCommit());
      case 'repeatUndo':
        return void row.apply(undoStep(row, this.#undo as StepUndo, row.now));
      case 'dropMachine':
        return void this.#machine.kill();
      case 'keepFirstRequest':
      case 'queueStop':
        return void this.#listener[command]();
      case 'unload':
        this.isClosed = true;
        this.#machine.kill();
        return void this.#listener.unload(detail);
    }
  }

  async #load(): Promise<void> {
    const row = this.#row;
    const stored = await this.writer.load();
    await row.adopt(stored);
    const space = row.host.spaceRulesOf(row.id);
    const revision = row.damage || !space.makesOptionalWrites ? null : row.state.revision;
    const isMislabelled = !!stored && stored.status !== row.status;
    const isDeletionOnFullDisk = space.replacesFence(this.#listener.firstOperation);
    this.isConfirmed = true;
    this.send({ type: 'Loaded', revision, isMislabelled, isDeletionOnFullDisk }, stored);
  }

  #carryOut(): ActivationEvent {
    const next = this.#machine.carryOut();
    if (!next) return { type: 'Acted', isParked: this.#row.state.error !== null };
    if (next.kind !== 'undo' || !next.undo) return { type: 'Stepped', hasWrites: this.#row.hasWrites };
    this.#undo = next.undo;
    return { type: 'ActionThrew', revision: next.undo.before.revision + 1 };
  }
}
