import { address } from '@synod/protocol';
import { type ActorStep, type CellDriver, DrivenCell } from '@synod/runtime/internal/hosting';
import type { FinishedChildrenPolicy, HostedTimer, StepTransaction, Successor } from '@synod/statechart/internal/host';
import type { Snapshot } from 'xstate';
import { entityActorName, idOfRow } from '../../values/ids.ts';
import type { OwnerContext, RowView } from '../context.ts';
import type { HeldTimers } from '../inbox/held-timers.ts';

/** The cell of an entity. Its steps never inherit the async context of a promise that sends it an event. */
export class EntityCell extends DrivenCell {
  protected override readonly finishedChildren: FinishedChildrenPolicy;
  /** Why it ends, unless its entity lives on and all its steps are stored. */
  ending: 'interrupted' | 'deleted' | undefined;
  readonly #row: RowView;
  readonly #context: OwnerContext;
  readonly #held: HeldTimers | undefined;
  #hasRunActions = false;

  constructor(row: RowView, input: unknown, driver: CellDriver, held: HeldTimers | undefined) {
    const { host, id } = row;
    const { system, internals, name, machine, version, migrate } = host.context;
    const at = address(entityActorName(name, idOfRow(id)), system.node);
    super(internals, at, machine, { input, version, migrate, driver });
    this.finishedChildren = host.context.finishedChildren;
    this.#row = row;
    this.#context = host.context;
    this.#held = held;
  }

  /** Whether an event is queued, or an action may still be running. */
  get mayHaveWork(): boolean {
    return this.#hasRunActions || this.mailbox.length > 0;
  }

  /** Whether it may have work, or the machine has children or a subscriber. */
  get isInUse(): boolean {
    if (this.mayHaveWork) return true;
    return !!this.live && (this.live.living.size > 1 || this.live.isObserved);
  }

  /** The snapshot of the living actor that has these ids from the root. */
  snapshotAt(path: readonly string[]): Snapshot<unknown> | undefined {
    return this.live?.actorAt(path)?.getSnapshot();
  }

  override runEffects(step: ActorStep): ActorStep {
    this.#hasRunActions ||= step.transaction.effects.some(({ kind }) => kind === 'action');
    return super.runEffects(step);
  }

  override dueTimers(isLate = false): Promise<void> | undefined {
    const due = super.dueTimers(isLate);
    return due && this.#held?.timers.size ? this.#held.released.then(() => this.dueTimers(true)) : due;
  }

  /** A machine that has failed has none: its restart repeats the failed step, and with it that step's events. */
  protected override successor(): Successor | undefined {
    if (!this.hasEnded || this.ending === 'deleted') return undefined;
    return this.#row.host.successorOf(this.#row, this.ending === 'interrupted' || this.effects.length > 0);
  }

  protected override postTimer(timer: HostedTimer): void {
    if (this.#held) this.#held.add(timer.dueAt, () => super.postTimer(timer));
    else super.postTimer(timer);
  }

  protected override fired({ dueAt }: HostedTimer): void {
    this.#context.onTimer?.(Math.max(0, this.wallTime() - dueAt));
  }

  protected override run(take: () => StepTransaction, cause: ActorStep['cause']): void {
    this.#context.asyncContext.run(() => super.run(take, cause));
  }
}
