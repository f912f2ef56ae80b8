// XState works out anew for each event which states to exit and enter. That depends only on the active states and the
// chosen transitions, so a macrostep looks it up as a plan: a list of instructions, and the next active states.
//
// For `PAY` in `cart`, it evaluates the guards of that event's candidates, and runs the plan of the first one that
// passes. It then does the same for `always` transitions and raised events, until none is left.

import type { AnyActorScope, AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';
import type { Effect } from '../authoring/effects.ts';
import { assert } from '../base/assert.ts';
import type { TransitionRef } from '../chart/chart.ts';
import type { HistoryValue } from '../chart/history.ts';
import type { TransitionNode } from '../chart/nodes.ts';
import { runInstructions } from './actions.ts';
import type { StateConfiguration } from './configuration.ts';
import type { ConfigurationCache } from './configurations.ts';
import type { MergesContexts } from './contexts.ts';
import type { GuardTrace, MacrostepFrame, PendingStateEntry } from './frame.ts';
import type { MicrostepPlan } from './plan.ts';
import { MAX_HOSTED_STEPS, MAX_MICROSTEPS, type TakenTransitions } from './step.ts';

/** The actor, system and observer of a macrostep. */
export interface MacrostepOptions {
  readonly self: unknown;
  readonly system: unknown;
  readonly live?: AnyActorScope;
  readonly isApp?: boolean;
  readonly watch?: TakenTransitions | undefined;
}

type System = { _sendInspectionEvent(event: object): void };

const NONE: readonly TransitionRef[] = [];
const NO_TRANSITIONS: readonly TransitionNode[] = [];

/** One macrostep: the event's microstep, followed by those of `always` transitions and raised events. */
export class Macrostep implements MacrostepFrame {
  context: object;
  readonly contexts: MergesContexts;
  event: EventObject;
  status: AnyMachineSnapshot['status'];
  output: unknown;
  error: unknown;
  children: AnyMachineSnapshot['children'];
  historyValue: HistoryValue;
  entering: PendingStateEntry | undefined;
  readonly queue: EventObject[] = [];
  readonly effects: Effect[] = [];
  changes = 0;
  readonly self: unknown;
  readonly system: unknown;
  readonly live: AnyActorScope | undefined;
  readonly isApp: boolean;
  guardTrace: GuardTrace | undefined;
  readonly #watch: TakenTransitions | undefined;
  readonly #configurations: ConfigurationCache;
  #configuration: StateConfiguration;
  #snapshot: AnyMachineSnapshot;
  #microsteps = 0;
  /** The value of `changes` when the cached snapshot was built. */
  #seen = 0;

  constructor(
    configurations: ConfigurationCache,
    snapshot: AnyMachineSnapshot,
    configuration: StateConfiguration,
    event: EventObject,
    { self, system, live, watch, isApp = false }: MacrostepOptions,
  ) {
    this.isApp = isApp;
    this.#configurations = configurations;
    this.#configuration = configuration;
    this.#snapshot = snapshot;
    this.context = snapshot.context;
    this.contexts = configurations.contexts;
    this.event = event;
    this.status = snapshot.status;
    this.output = snapshot.output;
    this.error = snapshot.error;
    this.children = snapshot.children;
    this.historyValue = snapshot.historyValue as unknown as HistoryValue;
    this.self = self;
    this.system = system;
    this.live = live;
    this.#watch = watch;
  }

  get machine(): AnyStateMachine {
    return this.#configurations.chart.machine;
  }

  /** Returns the current snapshot, reusing the previous one if nothing changed. */
  snapshot(): AnyMachineSnapshot {
    if (this.#seen !== this.changes) {
      this.#snapshot = this.#configurations.snapshot(this.#configuration, this);
      this.#seen = this.changes;
    }
    return this.#snapshot;
  }

  /** Processes the event to completion. */
  run(): AnyMachineSnapshot {
    const { type } = this.event;
    if (type === 'xstate.stop') return this.#end('stopped', this.error);
    if (type !== 'xstate.init') {
      const plan = this.#select();
      if (!plan && type.startsWith('xstate.error.actor')) {
        return this.#end('error', (this.event as EventObject & { error?: unknown }).error);
      }
      if (plan) this.take(plan);
      this.#report(plan);
    }
    return this.settle();
  }

  /** Takes microsteps until the machine is stable. */
  settle(): AnyMachineSnapshot {
    const most = this.machine.options?.maxIterations ?? Number.POSITIVE_INFINITY;
    let iterations = 0;
    let asksEventless = true;
    while (this.status === 'active') {
      if (++iterations > most) throw endless(most);
      const eventless = asksEventless ? this.#configuration.eventless(this) : undefined;
      if (eventless) {
        const before = this.changes;
        this.take(eventless);
        // If nothing changed, the same `always` transition would repeat forever.
        asksEventless = this.changes !== before;
        this.#report(eventless);
        continue;
      }
      if (this.queue.length === 0) break;
      this.event = this.queue.shift() as EventObject;
      const plan = this.#select();
      if (plan) this.take(plan);
      this.#report(plan);
      asksEventless = true;
    }
    const last = this.snapshot();
    // As in XState, the final snapshot still lists the stopped children.
    if (this.status !== 'active') this.#configurations.chart.actors?.stopAllChildren(this);
    return last;
  }

  /** Executes one microstep. */
  take(plan: MicrostepPlan<StateConfiguration>): void {
    runInstructions(this, plan.instructions);
    let { next } = plan;
    if (this.status === 'done') {
      runInstructions(this, plan.whenDone.exits);
      next = plan.whenDone.next;
    }
    if (plan.recorded) this.historyValue = { ...this.historyValue, ...plan.recorded };
    else if (next === this.#configuration) return;
    this.#configuration = next;
    this.changes++;
  }

  #select(): MicrostepPlan<StateConfiguration> | undefined {
    if (!this.guardTrace) return this.#configuration.onEvent(this);
    let found: readonly TransitionNode[] | undefined;
    try {
      const plan = this.#configuration.onEvent(this);
      found = plan?.transitions ?? NO_TRANSITIONS;
      return plan;
    } finally {
      this.guardTrace.selected(found);
    }
  }

  #end(status: 'stopped' | 'error', error: unknown): AnyMachineSnapshot {
    const { dialect, actors } = this.#configurations.chart;
    if (status === 'stopped' || dialect.stopsChildrenOnError) actors?.stopAllChildren(this);
    this.status = status;
    this.error = error;
    this.changes++;
    this.#report(undefined);
    return this.snapshot();
  }

  #report(plan: MicrostepPlan<StateConfiguration> | undefined): void {
    if (this.live) {
      (this.system as System)._sendInspectionEvent({
        type: '@xstate.microstep',
        actorRef: this.self,
        event: this.event,
        snapshot: this.snapshot(),
        _transitions: plan?.transitions ?? NO_TRANSITIONS,
      });
      return;
    }
    const { id } = this.machine;
    const most = this.isApp ? MAX_HOSTED_STEPS : MAX_MICROSTEPS;
    if (++this.#microsteps > most)
      assert(false, `${id}: ${most} microsteps for one event; look for a loop of transitions`);
    this.#watch?.(this.event, plan?.refs ?? NONE);
  }
}

/** Uses the same message as XState. */
const endless = (most: number): Error =>
  new Error(
    `Infinite loop detected: the machine has processed more than ${most} microsteps without reaching a stable state. This usually happens when there's a cycle of transitions (e.g., eventless transitions or raised events causing state A -> B -> C -> A).`,
  );
