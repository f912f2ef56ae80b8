import { type Address, isSynodError } from '@synod/protocol';
import type { Versions } from '@synod/statechart/internal/host';
import type { AnyStateMachine } from 'xstate';
import type { SystemInternals } from '../create-host.ts';
import type { ArrivedMessage } from '../mailbox.ts';
import { actorCrashedError } from '../system-errors.ts';
import type { ActorStep } from './actor-step.ts';
import { DrivenCell } from './driven-cell.ts';
import type { ActorJournal, JournalEntry, JournalFailure } from './journal.ts';

/** A cell that drives itself, and appends its steps to a journal. Only programs for 0.3.0 and 0.4.0 use it. */
export class JournaledCell extends DrivenCell {
  readonly #journal: ActorJournal;
  /** The failure of the step that is being undone. */
  #failure: JournalFailure | undefined;

  constructor(
    system: Pick<SystemInternals, 'host' | 'cells'>,
    at: Address,
    machine: AnyStateMachine,
    { journal, ...options }: Versions & { readonly input: unknown; readonly journal: ActorJournal },
  ) {
    super(system, at, machine, { ...options, driver: journal });
    this.#journal = journal;
  }

  /** Adds the actor to its system and starts it. Call `remove` if that fails. */
  add(isRestart = false): Promise<void> {
    this.register();
    const start = () =>
      new Promise<void>((resolve, reject) => {
        this.drive(this.takeFirst(isRestart ? undefined : { resolve, reject }));
        if (isRestart) resolve();
      });
    return Promise.resolve().then(start);
  }

  protected override fail(error: unknown, entry?: ArrivedMessage): void {
    if (!this.#failure) this.#journal.failed?.({ error, cause: undefined, receipt: undefined });
    super.fail(error, entry);
    if (this.isParked) this.#journal.parked(error);
    this.#journal.promisesChanged?.();
  }

  /** `previous` is the entry of the step whose effects make up this one. */
  protected override drive(step: ActorStep, previous?: JournalEntry): void {
    const entry = this.prepare(step, () => this.#journal.append(step));
    if (step.previous && !step.undone) this.finish(step.previous);
    if (entry && step.hasEffects) step.transaction.onKeep(() => entry.keep());
    else if (!step.isStart) entry?.keep();
    const written = step.undone ? previous?.undo() : entry?.written;
    const restart = step.failure && this.#undo(step, step.failure);
    const stored = () => {
      if (step.hasEffects) return this.drive(this.runEffects(step), entry);
      if (step.isStart) entry?.keep();
      this.finish(step);
    };
    this.writer.outbox.push(stored, written ?? Promise.resolve(), [], (error) => {
      step.receipt?.reject(isSynodError(error, 'SYSTEM_STOPPED') ? error : actorCrashedError(this.address, error));
      step.cause.spawn?.reject(error);
    });
    if (restart) this.drive(restart);
  }

  #undo(step: ActorStep, failure: JournalFailure): ActorStep | undefined {
    this.#failure = failure;
    if (!step.cause.spawn) this.#journal.failed?.(failure);
    const restart = this.undo(step);
    this.#failure = undefined;
    return restart;
  }
}
