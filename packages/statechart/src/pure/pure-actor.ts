// The actors of a `PureMachine` are shared by all of its states. A step loads them from its state, and whatever they
// ask of their system goes to the draft of the next one.

import type { AnyStateMachine, EventObject, Subscription } from 'xstate';
import { pathOf } from '../actors/stand-ins.ts';
import { SynodError } from '../base/errors.ts';
import { createActor, fromCallback } from '../base/xstate.ts';
import { FOLLOW_NEXT_TIMER } from '../time/deadline.ts';
import { type ComputedDeadline, isNamedIn, type WaitingDeadline, watchDeadline } from '../time/waiting-deadline.ts';
import { NOT_STARTED, RUNNING, STOPPED, TreeActor } from '../tree/actor.ts';
import { type ActorDelivery, type TreeDriver, type TreeScheduler, TreeSystem } from '../tree/system.ts';
import type { ActorTreeDraft } from './draft.ts';
import type { PureActorRef, PureActorState } from './open-world.ts';

export const refOf = (actor: TreeActor): PureActorRef => actor as unknown as PureActorRef;

export const actorOf = (ref: PureActorRef): TreeActor => ref as unknown as TreeActor;

export function loadActor({ ref, snapshot, started }: PureActorState): void {
  const actor = actorOf(ref);
  actor._snapshot = snapshot;
  actor.isOpen = started && snapshot.status === 'active';
  actor._processingStatus = actor.isOpen ? RUNNING : started ? STOPPED : NOT_STARTED;
  actor.queue = actor.deferred = undefined;
}

type Driver = TreeDriver & { readonly draft: ActorTreeDraft };

const NO_STEP = new Proxy({} as Driver, {
  get(_, field) {
    // Code that looks at any object, such as a printer, asks for symbols.
    if (typeof field === 'symbol') return undefined;
    throw new SynodError(
      'ACTOR_OUTSIDE_STEP',
      'An actor was used outside of a step of its machine; keep actors in the context, and use them only in actions and guards.',
    );
  },
});

const NO_SUBSCRIPTION: Subscription = { unsubscribe() {} };

class PureActor extends TreeActor {
  override getSnapshot(): unknown {
    return (this.system as PureSystem).driver.draft.snapshotOf(refOf(this));
  }

  /** A subscriber would hear of the steps of all branches of a search. */
  override subscribe(): Subscription {
    return NO_SUBSCRIPTION;
  }

  override on(): Subscription {
    return NO_SUBSCRIPTION;
  }

  /** An actor in an event may stand in for any child. */
  override stopChild(child: TreeActor): void {
    this.system.driver.onStop(child);
  }

  override toJSON(): object {
    return { actor: pathOf(refOf(this)) };
  }
}

interface PureTiming {
  readonly delayMs: number;
  readonly waiting?: WaitingDeadline | undefined;
}

class PureScheduler implements TreeScheduler<PureTiming> {
  driver = NO_STEP;
  /** The deadline that the latest delay has computed. */
  waiting: WaitingDeadline | undefined;

  timingOf({ implementations }: AnyStateMachine, delay: unknown, args: readonly unknown[]): PureTiming | undefined {
    const given: unknown = typeof delay === 'string' ? implementations.delays[delay] : delay;
    this.waiting = undefined;
    const delayMs: unknown = typeof given === 'function' ? given(...args) : given;
    return typeof delayMs === 'number' ? { delayMs, waiting: this.waiting } : undefined;
  }

  start({ source, target, event }: ActorDelivery, { delayMs, waiting }: PureTiming, id: string | undefined): void {
    this.driver.draft.arm(refOf(source as TreeActor), { target: refOf(target), event, delay: delayMs, id, waiting });
  }

  schedule(source: TreeActor, target: TreeActor, event: EventObject, delayMs: number, id?: string): void {
    this.start({ source, target, event }, { delayMs }, id);
  }

  cancel(source: TreeActor, id: string): void {
    this.driver.draft.cancel(refOf(source), id);
  }

  cancelAll(source: TreeActor): void {
    this.driver.draft.cancelAll(refOf(source));
  }

  getSnapshot(): object {
    return { _scheduledEvents: {} };
  }
}

let hasGetAll: boolean | undefined;

export class PureSystem extends TreeSystem {
  declare driver: Driver;
  declare readonly scheduler: PureScheduler;
  override readonly Actor = PureActor;
  override readonly _clock = { setTimeout: () => 0, clearTimeout() {} };

  /** `outerActor` answers `get` for an id that no running actor has. */
  constructor(outerActor?: (systemId: string) => object | undefined) {
    super(NO_STEP, new PureScheduler());
    const named = () => this.driver.draft.systemIds;
    Object.assign(this, {
      get: (systemId: string) => named().get(systemId) ?? outerActor?.(systemId),
      getAll: () => Object.fromEntries(named()),
    });
    // Early versions of XState 5 have no `getAll`, so code that calls it must fail here too.
    hasGetAll ??= 'getAll' in createActor(fromCallback(() => {})).system;
    if (!hasGetAll) Reflect.deleteProperty(this, 'getAll');
  }

  /** Begins a step, or ends it. Steps never overlap. */
  drive(driver: Driver = NO_STEP): void {
    this.driver = this.scheduler.driver = driver;
  }

  readonly [FOLLOW_NEXT_TIMER] = (started: ComputedDeadline, context: unknown): void => {
    if (this.driver !== NO_STEP && isNamedIn(Object(started.self).logic, started))
      this.scheduler.waiting = watchDeadline(started, context);
  };

  override inspect(): Subscription {
    return NO_SUBSCRIPTION;
  }

  override _bookId(): string {
    return `x:${this.driver.draft.count('')}`;
  }

  override _set(systemId: string, actor: TreeActor): void {
    this.driver.draft.register(systemId, refOf(actor));
  }

  override _unregister(actor: TreeActor): void {
    this.driver.draft.unregister(refOf(actor));
  }
}
