import { assert, SynodError } from '@synod/protocol';
import { describeLogicAs } from '@synod/protocol/internal/observer';
import {
  type ActorPlace,
  ActorStandIn,
  type ActorStep,
  callerOf,
  checkOptions,
  checkSupported,
  isMachine,
  logicKindOf,
  markPunctual,
  nameUnnamed,
  PARENT,
  ParentStandIn,
  parentOf,
  pathOf,
  type StartingPoint,
  senderOf,
  setParentStandIn,
  standInLogic,
  takeActorStep,
  VirtualEnvironment,
  VirtualTimers,
  type WholeAppOptions,
  withPatchedGlobals,
  withPlace,
  withTimerTimestamp,
  withVirtualEnvironment,
} from '@synod/statechart/internal';
import {
  type AnyActor,
  type AnyActorLogic,
  type AnyActorRef,
  type AnyMachineSnapshot,
  type AnyStateMachine,
  createActor,
  type EventObject,
  type InspectionEvent,
  type Snapshot,
} from 'xstate';
import { mutationsAsAssigns } from '../in-place/as-assign.ts';
import type { Adapter, Implementation } from '../steps/implementation.ts';
import { type ActionCall, orderOf } from '../steps/order.ts';
import type { ActorPath, AnyEvent, Expectation, GuardResults } from '../steps/test-case.ts';
import { withErrorClasses } from '../summary/error-classes.ts';
import { withActorPaths } from '../values/refs.ts';
import { withGuardResults, withGuardStubs } from '../world/guard-stubs.ts';
import { TEST_PLACE } from '../world/place.ts';
import { ChildSteps } from './child-steps.ts';
import { startingAt, supplyOuterActors, withPlaceholderActors, withRecordedActions } from './stand-in.ts';

// Patch `node:crypto` before the test file imports its machine, because `uuid` captures its functions on load.
withPatchedGlobals(() => {});

/** The options of `machineAdapter`. */
export interface MachineAdapterOptions {
  /** Whether custom actions are executed as well as recorded. Default false, so that tests need no network or DOM. */
  readonly runActions?: boolean;
  /**
   * Set this for a protocol's machine, which expects a timestamp `at` on every event, including timer events.
   * Default false.
   */
  readonly hosted?: boolean;
  /** Receives XState's inspection events. */
  readonly inspect?: (event: InspectionEvent) => void;
}

interface MachineRunOptions extends MachineAdapterOptions {
  readonly wholeApp?: WholeAppOptions | undefined;
  /** As `open` of `withGuardStubs`. */
  readonly openGuards?: readonly string[] | undefined;
  readonly clock?: VirtualTimers;
}

/**
 * An adapter that runs a machine under XState in virtual time.
 * Child machines are real; all other actors are replaced by stand-ins.
 */
export const machineAdapter = (machine: AnyStateMachine, options: MachineAdapterOptions = {}): Adapter => {
  checkOptions('machineAdapter', options, 'hosted inspect runActions');
  checkSupported(machine);
  return () => new MachineRun(machine, undefined, options);
};

/** One run of a machine under XState, from its start or from a persisted snapshot. */
export class MachineRun implements Implementation {
  /** Steps are synchronous, so a second observation would be the same. */
  readonly deadlineMs = 0;
  /** What `addressOf` and `seedOf` read. */
  place: ActorPlace | undefined = TEST_PLACE;
  readonly #machine: AnyStateMachine;
  readonly #snapshot: unknown;
  readonly #options: MachineRunOptions;
  readonly #clock: VirtualTimers;
  #environment: VirtualEnvironment;
  readonly #keys = new Set<string>();
  /** Counts the actors without an id, by kind. */
  readonly #unnamed = new Map<string, number>();
  readonly #withClasses: <T>(value: T) => T;
  #guards: GuardResults | undefined;
  #lateMs = 0;
  /** Set only while the machine starts. */
  #from: StartingPoint | undefined;
  #root: AnyActorRef | undefined;
  /** Observations since the last call of `observe`. */
  #actions: NonNullable<Expectation['actions']>[number][] = [];
  #calls: ActionCall[] = [];
  /** The context at the last call of `observe`. */
  #observedContext: ActionCall['context'] | undefined;
  #emitted: AnyEvent[] = [];
  #told: { readonly to: ActorPath; readonly event: AnyEvent }[] = [];
  #born = new Set<AnyActorRef>();
  readonly #children = new ChildSteps();

  constructor(machine: AnyStateMachine, snapshot?: unknown, options: MachineRunOptions = {}) {
    this.#clock = options.clock ?? new VirtualTimers();
    this.#environment = new VirtualEnvironment(this.#clock, 0);
    this.#machine = withPlaceholderActors(
      options.hosted
        ? machine
        : withGuardStubs(mutationsAsAssigns(machine, !!options.wholeApp, options.runActions), options.openGuards),
    );
    this.#withClasses = (value) => withErrorClasses(machine, value);
    this.#snapshot = snapshot;
    this.#options = options;
  }

  setGuards(results: GuardResults): void {
    this.#guards = results;
  }

  start(input: unknown, from?: StartingPoint): void {
    this.#from = this.#withClasses(from);
    this.step(() => this.#start(this.#withClasses(input)));
    this.#from = undefined;
  }

  #start(input: unknown): void {
    const root = createActor(this.#machine, {
      // Use the same id as the search. XState's default depends on a global counter.
      id: this.#options.wholeApp?.id ?? this.#machine.id,
      input,
      ...(this.#snapshot !== undefined && { snapshot: this.#snapshot as Snapshot<unknown> }),
      clock: this.#clock as unknown as NonNullable<Parameters<typeof createActor>[1]>['clock'] & object,
      logger: () => {},
      // XState reports every new actor before it first calls the actor's logic.
      inspect: (inspection) => {
        if (inspection.type === '@xstate.actor') this.#replace(inspection.actorRef as AnyActor);
        this.#options.inspect?.(inspection);
        this.#children.inspect(inspection);
        const target: unknown = inspection.actorRef;
        if (inspection.type === '@xstate.event' && target instanceof ActorStandIn)
          this.#tell(target.id, inspection.event);
      },
    });
    this.#root = root;
    root.on('*', (event: EventObject) => void this.#emitted.push(event));
    // Without an error listener, XState would rethrow the machine's error as uncaught.
    root.subscribe({ error: () => {} });
    root.start();
  }

  send(event: EventObject): void {
    // XState ignores events in a final state, but warns about each.
    if (this.#running.getSnapshot().status !== 'done')
      this.#take({ send: event, by: callerOf(event), sender: senderOf(event) });
  }

  wait(ms: number): void {
    this.waitLate(ms, 0);
  }

  waitLate(ms: number, lateMs: number): void {
    this.#lateMs = lateMs;
    this.#clock.suspend(lateMs);
    this.step(() => this.#clock.advance(ms));
  }

  readonly sendTo = (to: ActorPath, send: EventObject): void =>
    this.#take({ send, to, by: callerOf(send), sender: senderOf(send) });
  readonly done = (done: ActorPath, output: unknown): void => this.#take({ done, output });
  readonly fail = (fail: ActorPath, error: unknown): void => this.#take({ fail, error });
  readonly relay = (relay: ActorPath, event: EventObject): void => this.#take({ relay, event });
  readonly next = (next: ActorPath, value: unknown): void => this.#take({ next, value });

  #take(step: ActorStep): void {
    const fields = Object.entries(step).map(([key, value]) => [key, this.#withClasses(value)]);
    this.step(() =>
      takeActorStep(Object.fromEntries(fields), (path) => (path ? this.#actor(path) : this.#running), this.#clock.now),
    );
  }

  observe(expected?: Expectation): Expectation {
    const { value, status, output, context, tags } = this.#running.getSnapshot() as AnyMachineSnapshot;
    // A field that the machine has lost altogether must be reported too.
    for (const key of Object.keys(expected?.context ?? {})) this.#keys.add(key);
    const observed: Expectation = {
      ...(value !== undefined && { state: value }),
      ...(expected?.tags && { tags: [...(tags ?? [])].sort() }),
      status: status === 'stopped' ? 'done' : status,
      output,
      ...(context !== undefined && { context: this.#contextOf(context) }),
      actions: this.#actions,
      ...(expected?.order && { order: orderOf(this.#observedContext, this.#calls, context) }),
      emitted: this.#emitted,
      told: this.#told,
      actors: this.#actors().map(({ path, ref }) => ({
        path,
        ...(this.#born.has(ref) && ref.options.input !== undefined && { input: withActorPaths(ref.options.input) }),
      })),
      ...(expected?.children && { children: this.#children.report() }),
    };
    this.#children.clear();
    this.#actions = [];
    this.#calls = [];
    this.#observedContext = context;
    this.#emitted = [];
    this.#told = [];
    this.#born = new Set();
    return observed;
  }

  persist(): unknown {
    return this.#running.getPersistedSnapshot();
  }

  setEnvironment(now: number, drawn: number): void {
    this.#clock.now = now;
    this.#environment = new VirtualEnvironment(this.#clock, drawn);
  }

  /** Takes over the time, the random state and the actor numbering from the run whose snapshot this one restores. */
  continue(other: MachineRun): void {
    this.setEnvironment(other.#clock.now, other.drawn);
    for (const [kind, count] of other.#unnamed) this.#unnamed.set(kind, count);
  }

  get drawn(): number {
    return this.#environment.drawn;
  }

  stop(): void {
    // XState refuses to stop an actor that has a parent.
    if (this.#root) setParentStandIn(this.#root as AnyActor, undefined);
    this.step(() => this.#root?.stop());
  }

  /** Runs `work` with the same time and random numbers as in the search that generated the test. */
  step(work: () => void): void {
    this.#environment = new VirtualEnvironment(this.#clock, this.#environment.drawn);
    withPlace(this.place, () => withVirtualEnvironment(this.#environment, () => withGuardResults(this.#guards, work)));
  }

  get #running(): AnyActorRef {
    assert(this.#root, 'the test starts the machine first');
    return this.#root;
  }

  #replace(actor: AnyActor): void {
    this.#born.add(actor);
    // Assign the same ids as the generated test uses.
    nameUnnamed(actor, (kind) => this.#count(kind));
    const isChild = parentOf(actor) !== undefined;
    if (!isChild) setParentStandIn(actor, new ParentStandIn((event) => this.#tell(PARENT, event)));
    if (!isChild) supplyOuterActors(actor, this.#options.wholeApp);
    const logic: AnyActorLogic | undefined = actor.logic;
    assert(logic, 'an actor has logic');
    this.#children.adopt(actor);
    const { wholeApp, runActions = false, openGuards } = this.#options;
    if (wholeApp && logicKindOf(logic) === 'transition') return;
    const prepared =
      isChild && isMachine(logic)
        ? withPlaceholderActors(withGuardStubs(mutationsAsAssigns(logic, !!wholeApp, runActions), openGuards))
        : logic;
    actor.logic = isMachine(prepared)
      ? withRecordedActions(startingAt(this.#from, prepared), {
          runs: wholeApp?.runsAction ?? (() => runActions),
          isSilent: wholeApp !== undefined,
          prepare: (event) => {
            if (this.#options.hosted) return withTimerTimestamp(event, this.#lateMs);
            return event.type.startsWith('xstate.after.') ? markPunctual(event) : event;
          },
          action: (type, params, context) => {
            if (!isChild) this.#calls.push({ name: type, context });
            if (isChild) this.#children.add(actor, 'actions', params === undefined ? type : { type, params });
            else this.#actions.push(params === undefined ? type : { type, params: withActorPaths(params) });
          },
        })
      : standInLogic(logic, (event) => this.#tell(pathOf(actor), event));
    if (this.#options.inspect) describeLogicAs(actor.logic, prepared);
  }

  #tell(to: ActorPath, event: EventObject): void {
    this.#told.push({ to, event: withActorPaths(event) as EventObject });
  }

  #count(kind: string): number {
    const count = (this.#unnamed.get(kind) ?? 0) + 1;
    this.#unnamed.set(kind, count);
    return count;
  }

  /** Reports removed context fields as undefined. */
  #contextOf(context: Readonly<Record<string, unknown>>): Record<string, unknown> {
    for (const key of Object.keys(context)) this.#keys.add(key);
    return Object.fromEntries([...this.#keys].map((key) => [key, withActorPaths(context[key])]));
  }

  #actors(): { readonly path: ActorPath; readonly ref: AnyActor }[] {
    const below = (parent: AnyActorRef): AnyActor[] => {
      const { children = {} } = parent.getSnapshot() as { readonly children?: Record<string, AnyActor | undefined> };
      return Object.values(children).flatMap((ref) =>
        ref?.getSnapshot().status === 'active' ? [ref, ...below(ref)] : [],
      );
    };
    const found = below(this.#running).map((ref) => ({ path: pathOf(ref), ref }));
    return found.sort((a, b) => (a.path < b.path ? -1 : 1));
  }

  #actor(path: ActorPath): AnyActorRef {
    const actor = this.#actors().find((each) => each.path === path);
    if (actor) return actor.ref;
    const running = this.#actors().map((each) => each.path);
    throw new SynodError(
      'ACTOR_NOT_RUNNING',
      `${this.#machine.id} has no running actor "${path}"; ${running.length === 0 ? 'none is running' : `running: ${running.join(', ')}`}. If the machine was changed on purpose, generate the tests again.`,
    );
  }
}
