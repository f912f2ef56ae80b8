import type { AnyActorLogic, AnyActorScope, AnyStateMachine, EventObject, Snapshot } from 'xstate';
import { transitionRefs } from '../chart.ts';
import { FOLLOW_NEXT_TIMER } from '../deadline.ts';
import { SynodError } from '../errors.ts';
import { takenTransitionsOf } from '../inspection.ts';
import { checkSupported } from '../supported.ts';
import type { ComputedDeadline } from '../waiting-deadline.ts';
import { createActor } from '../xstate.ts';
import { type DecisionCall, reportEnqueueCalls } from './decisions.ts';
import type { ThrownGuardError } from './failures.ts';
import { recordGuards } from './guards.ts';
import type { InstrumentedMachine, MachineCompiler, PrepareMachine } from './instrumented.ts';
import { forbidMissingDelays, supplyActors } from './missing.ts';
import type { PureActorRef, WholeAppOptions } from './open-world.ts';
import { InternedTransitions } from './outcomes.ts';
import { type ChartLocation, trackChartLocations } from './places.ts';
import type { StepExecution } from './run.ts';
import type { SharedStepState } from './shared-state.ts';

const NOTHING: Snapshot<unknown> = { status: 'active', output: undefined, error: undefined };

/** Placeholder logic for actors without an implementation. */
const PLACEHOLDER_LOGIC = {
  getInitialSnapshot: () => NOTHING,
  transition: (snapshot: unknown) => snapshot,
  getPersistedSnapshot: (snapshot: unknown) => snapshot,
} as unknown as AnyActorLogic;

let realSystem: object | undefined;

/** Early versions of XState 5 have no `system.getAll`, so code that calls it must fail here too. */
function hasGetAll(): boolean {
  realSystem ??= createActor(PLACEHOLDER_LOGIC).system;
  return 'getAll' in realSystem;
}

/** State shared by the actors of one `PureMachine`. Steps never overlap, so there is at most one current step. */
export class PureActorSystem implements SharedStepState<StepExecution> {
  readonly wholeApp: WholeAppOptions | undefined;
  readonly hosted: boolean;
  run: StepExecution | undefined;
  guard: ThrownGuardError | undefined;
  place: ChartLocation | undefined;
  isMuted = false;
  #tracksLocations = false;
  readonly #machines = new Map<AnyStateMachine, InstrumentedMachine>();
  readonly #scopes = new WeakMap<PureActorRef, AnyActorScope>();

  readonly #compile: MachineCompiler;
  readonly #prepare: PrepareMachine;

  constructor(hosted: boolean, compile: MachineCompiler, prepare: PrepareMachine, wholeApp?: WholeAppOptions) {
    this.wholeApp = wholeApp;
    this.hosted = hosted;
    this.#compile = compile;
    this.#prepare = prepare;
  }

  get current(): StepExecution {
    if (this.run) return this.run;
    throw new SynodError(
      'ACTOR_OUTSIDE_STEP',
      'An actor was used outside of a step of its machine; keep actors in the context, and use them only in actions and guards.',
    );
  }

  /** A replacement for XState's actor system (5.33). */
  readonly system = {
    _snapshot: { _scheduledEvents: {} },
    _logger: () => {},
    _clock: { setTimeout: () => 0, clearTimeout: () => {} },
    _bookId: () => `x:${this.current.draft.count('')}`,
    _register: () => '',
    _unregister: (ref: PureActorRef) => this.current.draft.unregister(ref),
    _set: (id: string, ref: PureActorRef) => this.current.draft.register(id, ref),
    get: (id: string) => this.current.draft.systemIds.get(id) ?? this.wholeApp?.outerActor?.(id),
    ...(hasGetAll() && { getAll: () => Object.fromEntries(this.current.draft.systemIds) }),
    inspect: () => ({ unsubscribe: () => {} }),
    getSnapshot: () => ({ _scheduledEvents: {} }),
    start: () => {},
    [FOLLOW_NEXT_TIMER]: (started: ComputedDeadline, context: unknown) => this.run?.followNextTimer(started, context),
    _relay: (_: PureActorRef, target: PureActorRef, event: EventObject) => this.current.relay(target, event),
    _sendInspectionEvent: (inspection: Inspection) => {
      if (inspection.type === '@xstate.actor') {
        checkSupported(inspection.actorRef.logic, 'The logic of a child');
        this.current.adopt(inspection.actorRef);
      } else if (inspection.type === '@xstate.microstep') {
        this.wholeApp?.onEvent?.(inspection.actorRef, inspection.event);
        this.current.microstep(inspection.actorRef, takenTransitionsOf(inspection));
      }
    },
  };

  /** Enables tracking of error locations. Returns false if it was already enabled. */
  trackLocations(): boolean {
    if (this.#tracksLocations) return false;
    this.#tracksLocations = true;
    for (const [machine, { machine: copy, internedTransitions }] of this.#machines) {
      this.#track(copy);
      this.#machines.set(machine, { machine: copy, internedTransitions, logic: this.#compile(copy) });
    }
    return true;
  }

  /** Returns a cached copy of a machine that records guard outcomes and reports missing implementations. */
  instrumented(machine: AnyStateMachine): InstrumentedMachine {
    const known = this.#machines.get(machine);
    if (known) return known;
    const copy = this.#prepare(machine).provide({});
    const decided = this.wholeApp?.onDecision && ((call: DecisionCall) => this.#report(call));
    if (decided) reportEnqueueCalls(copy, decided);
    recordGuards(copy, {
      ...(decided && { decided }),
      asked: (outcomes, outcome) => this.current.asked(outcomes, outcome),
      threw: (transition, condition, error) => {
        this.guard ??= { transition, condition, error };
      },
    });
    forbidMissingDelays(copy);
    supplyActors(copy, PLACEHOLDER_LOGIC);
    if (this.#tracksLocations) this.#track(copy);
    const made = {
      machine: copy,
      internedTransitions: new InternedTransitions(transitionRefs(copy)),
      logic: this.#compile(copy),
    };
    this.#machines.set(machine, made);
    return made;
  }

  #report(call: DecisionCall): void {
    if (this.isMuted) return;
    this.isMuted = true;
    try {
      this.wholeApp?.onDecision?.(call);
    } finally {
      this.isMuted = false;
    }
  }

  #track(copy: AnyStateMachine): void {
    trackChartLocations(copy, (place) => {
      this.place = place;
    });
  }

  scopeOf(ref: PureActorRef): AnyActorScope {
    const known = this.#scopes.get(ref);
    if (known) return known;
    const scope = {
      self: ref,
      id: ref.id,
      sessionId: ref.sessionId,
      logger: () => {},
      system: this.system,
      defer: (task: () => void) => this.current.defer(ref, task),
      emit: (event: EventObject) => this.current.emit(ref, event),
      stopChild: (child: PureActorRef) => this.current.stop(child),
      actionExecutor: (action: { readonly type: string; readonly params: unknown }) => this.current.act(ref, action),
    } as unknown as AnyActorScope;
    this.#scopes.set(ref, scope);
    return scope;
  }
}

type Inspection =
  | { readonly type: '@xstate.actor'; readonly actorRef: PureActorRef }
  | { readonly type: '@xstate.microstep'; readonly actorRef: PureActorRef; readonly event: EventObject }
  | { readonly type: '@xstate.event' | '@xstate.action' | '@xstate.snapshot' };
