import { address } from '@synod/protocol';
import { type ActorStep, type CellDriver, DrivenCell } from '@synod/runtime/internal/hosting';
import { type HostedTimer, mayKeepActor, type StepTransaction } from '@synod/statechart/internal/host';
import { entityActorName, idOfRow } from '../../values/ids.ts';
import type { OwnerContext, RowView } from '../context.ts';
import type { HeldTimers } from '../inbox/held-timers.ts';

/** The cell of an entity. Its steps never inherit the async context of a promise that sends it an event. */
export class EntityCell extends DrivenCell {
  readonly #context: OwnerContext;
  readonly #held: HeldTimers | undefined;
  #hasRunActions = false;

  constructor({ host, id }: RowView, input: unknown, driver: CellDriver, held: HeldTimers | undefined) {
    const { system, internals, name, machine, version, migrate } = host.context;
    const at = address(entityActorName(name, idOfRow(id)), system.node);
    super(internals, at, machine, { input, version, migrate, driver });
    this.#context = host.context;
    this.#held = held;
  }

  /** Whether an event is queued, or may still come from a child, or from code that has kept `self`. */
  get mayGetEvents(): boolean {
    const hasChildren = (this.live?.living.size ?? 0) > 1;
    return this.#hasRunActions || this.mailbox.length > 0 || hasChildren || mayKeepActor(this.#context.machine);
  }

  override runEffects(step: ActorStep): ActorStep {
    this.#hasRunActions ||= step.transaction.effects.some(({ kind }) => kind === 'action');
    return super.runEffects(step);
  }

  override dueTimers(isLate = false): Promise<void> | undefined {
    const due = super.dueTimers(isLate);
    return due && this.#held?.timers.size ? this.#held.released.then(() => this.dueTimers(true)) : due;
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
