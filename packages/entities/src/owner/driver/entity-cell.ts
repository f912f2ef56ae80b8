import { address, type SynodError } from '@synod/protocol';
import { withoutAsyncContext } from '@synod/runtime/internal';
import { type ActorStep, type CellDriver, DrivenCell, type StrayMessage } from '@synod/runtime/internal/hosting';
import { type HostedTimer, hasEffects, type StepTransaction, type Successor } from '@synod/statechart/internal/host';
import type { Snapshot } from 'xstate';
import { entityActorName, idOfRow } from '../../values/ids.ts';
import type { OwnerContext, RowView } from '../context.ts';
import type { HeldTimers } from '../inbox/held-timers.ts';

type Posted = Parameters<DrivenCell['post']>[0];

/** The cell of an entity. Its steps never inherit the async context of a promise that sends it an event. */
export class EntityCell extends DrivenCell {
  protected override readonly dropsFinishedChildren: boolean;
  /** Why it ends, unless its entity lives on and all its steps are stored. */
  ending: 'interrupted' | 'deleted' | undefined;
  readonly #row: RowView;
  readonly #context: OwnerContext;
  readonly #held: HeldTimers | undefined;
  #hasRunActions = false;
  /** The restored work that waits for a correction: the starts of promises and callbacks, and the mailbox. */
  #postponed: { starts: StepTransaction['effects']; readonly entries: Posted[] } | undefined;

  constructor(row: RowView, input: unknown, driver: CellDriver, held: HeldTimers | undefined) {
    const { host, id } = row;
    const { system, internals, name, machine, version, migrate, shapes } = host.context;
    const at = address(entityActorName(name, idOfRow(id)), system.node);
    super(internals, at, machine, { input, version, migrate, shapes, driver });
    this.dropsFinishedChildren = host.context.finishedChildren === 'drop';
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

  /** Until `proceed`, the machine takes only dispatched events. Call it before the first step. */
  postponeWork(): void {
    this.#postponed = { starts: [], entries: [] };
  }

  /** Takes the starts of promises and callbacks out of a first step, if the work is postponed. */
  postponeStarts({ effects, stopped }: StepTransaction): void {
    if (!this.#postponed) return;
    const starts = effects.filter(
      ({ kind, actor }) => kind !== 'action' && hasEffects(actor) && !stopped.includes(actor),
    );
    for (const start of starts) effects.splice(effects.indexOf(start), 1);
    this.#postponed.starts = starts;
  }

  /** Continues the postponed work in its usual order. An actor that has been stopped meanwhile never starts. */
  proceed(): void {
    const { starts = [], entries = [] } = this.#postponed ?? {};
    this.#postponed = undefined;
    const run = () => {
      const { live } = this;
      const remaining = starts.filter(({ actor }) => live?.living.has(actor));
      if (live && remaining.length > 0) this.run(() => live.transact((step) => step.effects.push(...remaining)), {});
    };
    for (const entry of [{ kind: 'task', run } as const, ...entries]) this.post(entry);
  }

  override post(entry: Posted): ReturnType<DrivenCell['post']> {
    if (entry.kind === 'message' && !entry.receipt && this.#isHeldBack(entry)) return undefined;
    if (!this.#postponed || (entry.kind === 'message' && entry.receipt)) return super.post(entry);
    return void this.#postponed.entries.push(entry);
  }

  /** A message must not overtake an earlier one that has loaded the entity. */
  #isHeldBack({ from, message }: Pick<StrayMessage, 'from' | 'message'>): boolean {
    const refuse = (error: SynodError) => {
      if (!this.host.failRequest(from, error))
        this.#context.warn(
          'ENTITY_EVENT_LOST',
          `${error.message} ${message.type.slice(0, 100)} from ${from} was lost.`,
        );
    };
    return this.#row.host.lateEvents.holdsBack(this.#row.id, { from, message, refuse });
  }

  override runEffects(step: ActorStep): ActorStep {
    this.#hasRunActions ||= step.transaction.effects.some(({ kind }) => kind === 'action');
    return super.runEffects(step);
  }

  override actionPending(action: Promise<unknown>): void {
    this.#row.host.actions.add(action, this.#row.label);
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
    withoutAsyncContext(() => super.run(take, cause));
  }
}
