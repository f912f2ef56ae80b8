import type { ActorOutput } from '@synod/protocol/internal/host';
import { logicKindOf } from '@synod/statechart/internal';
import { type ActorRecord, type HostedActor, hasEffects, type StepTransaction } from '@synod/statechart/internal/host';
import type { AnyActorLogic } from 'xstate';
import type { SpanOfStep } from '../instruments.ts';
import type { DurabilityWaiter } from '../mailbox.ts';
import { causesOf, type JournalCause, type JournalFailure, type JournalStep } from './journal.ts';
import { outputsOf } from './step-outputs.ts';
import type { StepCause } from './types.ts';

export const isPromise = ({ logic }: { readonly logic: AnyActorLogic }): boolean => logicKindOf(logic) === 'promise';

/** One step of a `DrivenCell`, with the effects and outputs that wait until it is stored. */
export class ActorStep implements JournalStep {
  readonly transaction: StepTransaction;
  readonly cause: StepCause;
  /** The stored step whose effects make up this one. */
  readonly previous: ActorStep | undefined;
  readonly causes: readonly JournalCause[];
  readonly outputs: readonly ActorOutput[];
  readonly receipt: DurabilityWaiter | undefined;
  readonly hasChanged: boolean;
  /** These five are set by `DrivenCell.prepare`. */
  record!: ActorRecord;
  isBusy = false;
  promises: readonly HostedActor['root'][] | undefined;
  isWritten = false;
  isLast = false;
  span: SpanOfStep | undefined;
  /** Answers the caller. It is called when the step, or the undo of a failed one, is stored. */
  answer: (() => void) | undefined;

  constructor(transaction: StepTransaction, cause: StepCause, previous?: ActorStep) {
    this.transaction = transaction;
    this.cause = cause;
    this.previous = previous;
    this.receipt = cause.entry?.receipt;
    this.hasChanged = transaction.hasChanged;
    this.outputs = outputsOf(transaction);
    const origin = previous ? undefined : this.receipt ? 'dispatched' : cause.isTimer ? 'timer' : undefined;
    this.causes = this.isStart ? [] : causesOf(transaction, origin);
  }

  get isStart(): boolean {
    return !!this.cause.start && !this.previous;
  }

  get isRestore(): boolean {
    const { deliveries, emitted } = this.transaction;
    return this.isStart && !!this.cause.start?.record && deliveries === 0 && emitted.length === 0;
  }

  /** A request or a message is recorded even if the machine has not changed. */
  get mustBeSaved(): boolean {
    return this.hasChanged || (!!this.receipt && !this.previous) || this.transaction.emitted.length > 0;
  }

  get hasEffects(): boolean {
    return this.transaction.effects.length > 0 && !this.transaction.failure;
  }

  /** Whether only transitions on wildcards have taken its event. */
  get isTakenByWildcard(): boolean {
    return this.transaction.triggers[0]?.selected?.every(({ eventType }) => eventType.endsWith('*')) ?? false;
  }

  /** Whether it sends to another actor, or starts or stops one. */
  get reachesOthers(): boolean {
    const { deliveries, effects } = this.transaction;
    return deliveries > 1 || [...effects, ...this.outputs].some(({ kind }) => kind !== 'action' && kind !== 'emit');
  }

  get failure(): JournalFailure | undefined {
    const { failure } = this.transaction;
    return failure && { ...failure, cause: this.causes.at(-1) ?? this.previous?.causes[0], receipt: this.receipt };
  }

  /**
   * The stored step that this step's failure takes back. A step stays once one of its promises has started, because
   * that may have had external effects, such as a payment. The first step of a restart stays too.
   */
  get undone(): ActorStep | undefined {
    const { failure, hasStarted } = this.transaction;
    return failure && !hasStarted && (!this.cause.start || this.cause.spawn) ? this.previous : undefined;
  }

  /** Removes the starts of its promises from its effects, and returns them, unless another actor could stop them. */
  withdrawPromises(living: HostedActor['living']): StepTransaction['effects'] | undefined {
    const { effects, stopped } = this.transaction;
    const running = [...living].filter((actor) => hasEffects(actor) && !stopped.includes(actor));
    const starts = effects.filter(({ kind, actor }) => kind === 'start' && isPromise(actor) && running.includes(actor));
    if (starts.length < running.length) return undefined;
    for (const start of starts) effects.splice(effects.indexOf(start), 1);
    return starts;
  }
}
