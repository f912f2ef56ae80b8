import { isSynodError } from '@synod/protocol';
import {
  type ActorPlace,
  ActorStandIn,
  actorLabel,
  callerOf,
  checkSupported,
  createPureMachine,
  isMachine,
  machineAndDescendants,
  type PureActorRef,
  type PureMachine,
  type PureStepInput,
  type PureStepResult,
  senderOf,
  unlessThrown,
  type WholeAppOptions,
  withCaller,
  withPlace,
  withSender,
} from '@synod/statechart/internal';
import type { AnyStateMachine, EventObject } from 'xstate';
import { codeOfLogic } from '../code/actor-code.ts';
import { type Callable, isCallable } from '../code/source.ts';
import { tryReadProperty } from '../code/term.ts';
import { changeListener, mutationsAsAssigns, skipListener } from '../in-place/as-assign.ts';
import type { GuardResults } from '../steps/test-case.ts';
import { actionTitle, changesIn, fieldsEscapingFrom, sendingOf } from '../summary/actions.ts';
import { withErrorClasses } from '../summary/error-classes.ts';
import { outerStateOf } from '../summary/outer-state.ts';
import { constantsComparedBy, mayRegister, membersUsedBy } from '../summary/used.ts';
import { deepCopy } from '../values/deep-copy.ts';
import { splitInput, withGuards } from '../values/guarded-input.ts';
import { entryOf } from '../values/memoize.ts';
import { internFunction } from '../values/refs.ts';
import { DeterminismCheck } from './determinism.ts';
import { canStillArrive, newDueEvents } from './first-events.ts';
import { guardResultsOf, withGuardResults, withGuardStubs } from './guard-stubs.ts';
import { type OpenState, StateKeys } from './key.ts';
import { eventsKeptBackBy, eventsReleasedBy, type OnlyAfter } from './only-after.ts';
import { OpaqueObjects } from './opaque-objects.ts';
import { TEST_PLACE } from './place.ts';
import { countChange, RepeatedQuestion, type SkippedChange, withCountedReads } from './skipped-code.ts';
import { addOverheadOfPayloads, addWork, addWorkOfStep, WORK } from './work.ts';
import { type LazySubjectState, LazySubjectStep } from './world.ts';

/** What happens to a machine in one step. */
export interface ModelInput {
  readonly action: PureStepInput | { readonly kind: 'start'; readonly input: unknown };
  /** The time of the step. Default: the time of the state before it. */
  readonly atMs?: number;
  readonly guards?: GuardResults | undefined;
  readonly draw?: number | undefined;
}

interface ModelOptions {
  readonly hosted?: boolean;
  /** For a changed copy of a machine: the original, whose source code names its constants and error classes. */
  readonly original?: AnyStateMachine;
  /** The root actor's id in an app. With it, reducers and the custom actions that only log, throw or send are run. */
  readonly appId?: string;
  /** The objects that properties compare by identity. */
  readonly constants?: readonly object[];
  /** As for `StateKeys`. */
  readonly reachesReplaced?: boolean;
  /** Whether instances may differ when a step is repeated. The caller must then judge `opaqueObjects`. */
  readonly allowsOpaque?: boolean;
  /** As in the cases. They do not apply to a starting point. `App` keeps its own list. */
  readonly firstEvents?: readonly string[] | undefined;
  /** As `firstEvents`. */
  readonly onlyAfter?: OnlyAfter | undefined;
  /** As in the cases. They apply only to an app. */
  readonly guards?: readonly string[] | undefined;
}

const NO_GUARDS: readonly string[] = [];

/** Returns the count that seeds a step's random numbers. The sequences of different `draw`s never overlap. */
export const drawnFor = (drawn: number, { draw = 0 }: ModelInput): number => drawn + draw * 1_000_003;

/** A machine with its children as a pure function. Every command takes its steps through this class. */
export class MachineModel<TInput extends ModelInput = ModelInput> {
  readonly machine: AnyStateMachine;
  readonly options: ModelOptions;
  readonly hosted: boolean;
  readonly wholeApp: WholeAppOptions | undefined;
  /** As `open` of `withGuardStubs`. */
  readonly openGuards: readonly string[] | undefined;
  hasGuardStubs: boolean;
  /** Whether a context field of a machine can influence a verdict. */
  decides: (machine: AnyStateMachine, field: string, key?: string) => boolean = () => true;
  /** Receives the guards and `enqueueActions` calls of an app's steps. */
  onDecision: WholeAppOptions['onDecision'];
  /** Receives the events that the machines of an app process. `sample` is the original of an untouched copy. */
  onEvent: ((ref: PureActorRef, event: EventObject | undefined, sample?: object) => void) | undefined;
  /** What `addressOf` and `seedOf` read. An entity has none. */
  place: ActorPlace | undefined = TEST_PLACE;
  /** The event of the current step, until a machine gets it. */
  #sent: { readonly copy: object; readonly sample: object } | undefined;
  /** The stand-ins that `system.get` has returned, by system id. Undefined if nothing else can be in the system. */
  outerActors: Map<string, ActorStandIn> | undefined = new Map();
  /** The custom actions that have run. */
  readonly actionsRun = new Set<Callable>();
  /** The custom actions that were not run, one for each source text. */
  readonly actionsSkipped = new Map<Callable, Callable>();
  /** The calls of them in the latest step. */
  skippedCalls: (readonly [action: Callable, args: readonly unknown[]])[] = [];
  /** The custom actions that seemed to change only the context, but have a receiver with methods of its own. */
  readonly assignmentsSkipped = new Set<Callable>();
  /** The fields that actions have changed in place, by the texts that say so. */
  readonly changesInPlace = new Map<string, string>();
  readonly #onChange = (field: string, text: string) => void this.changesInPlace.set(text, field);
  readonly #onSkip = (action: Callable, args: readonly unknown[]) => {
    this.assignmentsSkipped.add(action);
    this.wholeApp?.runsAction(action, args);
  };
  #skippedSends = 0;
  readonly #escapeQuestion = new RepeatedQuestion();
  readonly #escapes: SkippedChange[] = [];
  readonly skippedChanges: SkippedChange[] = [];
  readonly #skippedSenders = new Map<string, Callable>();
  readonly opaqueObjects: OpaqueObjects | undefined;
  readonly #pure: PureMachine;
  readonly #keys: StateKeys;
  readonly #repeats: DeterminismCheck;

  constructor(machine: AnyStateMachine, options: ModelOptions) {
    const { hosted = false, original = machine, appId, reachesReplaced = false } = options;
    checkSupported(machine);
    this.machine = machine;
    this.options = options;
    this.hosted = hosted;
    this.wholeApp = appId === undefined ? undefined : this.#appOptions(appId);
    this.openGuards = appId === undefined ? undefined : (options.guards ?? NO_GUARDS);
    const hasStubs = (each: AnyStateMachine) => withGuardStubs(each, this.openGuards) !== each;
    this.hasGuardStubs = !hosted && machineAndDescendants(machine).some(hasStubs);
    const prepare = (each: AnyStateMachine) => {
      this.hasGuardStubs ||= hasStubs(each);
      return withGuardStubs(mutationsAsAssigns(each, appId !== undefined), this.openGuards);
    };
    this.#pure = createPureMachine(
      machine,
      hosted ? { hosted } : { prepare, ...(this.wholeApp && { wholeApp: this.wholeApp }) },
    );
    // A protocol's rules are pure and compare by value. Interpreting them would take seconds.
    const constants = [...(hosted ? [] : constantsComparedBy(original)), ...(options.constants ?? [])];
    this.#keys = new StateKeys({ constants, reachesReplaced });
    this.opaqueObjects = options.allowsOpaque ? new OpaqueObjects(this.#keys.values) : undefined;
    this.#repeats = new DeterminismCheck(machine, this.#keys, hosted, this.opaqueObjects);
  }

  /** Whether two runs of a step have given different values, apart from opaque objects. */
  get hasVaryingValues(): boolean {
    return this.#repeats.hasVaryingValues;
  }

  /** Takes a step that has two results with the first. A person can play such a machine, but no verdict is possible. */
  allowNondeterminism(): void {
    this.#repeats.isLenient = true;
  }

  #appOptions(id: string): WholeAppOptions {
    return {
      id,
      keepsRemoved: membersUsedBy(this.machine).has('getSnapshot'),
      onDecision: (call) => this.onDecision?.(call),
      onEvent: (ref, event) => {
        const sent = this.#sent;
        this.#sent = undefined;
        this.onEvent?.(ref, event, sent?.copy === event ? sent?.sample : undefined);
      },
      outerActor: (systemId) =>
        this.outerActors && typeof systemId === 'string' && !mayRegister(this.machine, systemId)
          ? entryOf(this.outerActors, systemId, () => new ActorStandIn(systemId))
          : undefined,
      runsAction: (action, args = []) => {
        const sending = sendingOf(action, args, this.machine);
        if (sending === 'sends') this.#skippedSends++;
        if (sending === 'sends' || sending === 'passes') this.#skippedSenders.set(actionTitle(action.name), action);
        if (sending === 'runs') this.actionsRun.add(internFunction(action));
        else this.#noteAction(action, args);
        return sending === 'runs';
      },
    };
  }

  #noteAction(action: Callable, args: readonly unknown[]): void {
    this.actionsSkipped.set(internFunction(action), action);
    this.skippedCalls.push([action, args]);
    const [context, self] = ['context', 'self'].map((key) => tryReadProperty(args[0], key));
    this.#noteSkipped(`action "${actionTitle(action.name)}"`, action, args, tryReadProperty(self, 'logic'), context);
  }

  /** Records what new promises, callbacks and observables would change through their input. */
  #noteActors({ born, world }: PureStepResult): void {
    for (const { logic, options, id } of born) {
      const code = codeOfLogic(logic);
      if (!isCallable(code)) continue;
      for (const { ref, snapshot } of world.actors.values())
        this.#noteSkipped(
          actorLabel(id).replace(/^the /, ''),
          code,
          [{ input: options.input }],
          ref.logic,
          snapshot.context,
        );
    }
  }

  #noteSkipped(name: string, code: Callable, args: readonly unknown[], machine: unknown, context: unknown): void {
    // A run under XState has a wrapped machine, and only repeats the model's steps.
    if (!isMachine(machine)) return;
    // Most machines only pass a signal on.
    const countsAbort = ['aborted', 'throwIfAborted'].some((member) => membersUsedBy(this.machine).has(member));
    for (const change of changesIn(context, code, args, countsAbort))
      countChange(this.skippedChanges, { machine, name, code, ...change });
    const escaping = this.#escapeQuestion.about(code, () => fieldsEscapingFrom(context, code, args));
    for (const field of escaping ?? []) countChange(this.#escapes, { machine, name, code, field });
  }

  get #decidingChanges(): readonly SkippedChange[] {
    return this.skippedChanges.filter(({ machine, field, key }) => this.decides(machine, field, key));
  }

  /** The deciding fields that skipped code would pass to unfollowed code, or change within a live object. */
  get decidingEscapes(): readonly SkippedChange[] {
    const live = this.skippedChanges.filter(({ isLive }) => isLive);
    return [...this.#escapes, ...live].filter(({ machine, field, key }) => this.decides(machine, field, key));
  }

  /** How often code was not run that sends to an actor, or changes a field that decides. */
  get skippedEffects(): number {
    return this.#decidingChanges.reduce((sum, { count }) => sum + count, this.#skippedSends);
  }

  /** Describes where the steps so far may differ from those of the real app. */
  get gaps(): readonly string[] {
    return this.namedGaps.map(({ text }) => text);
  }

  /** The same gaps, with their names for `assume`, and the skipped code. */
  get namedGaps(): readonly { readonly name: string; readonly text: string; readonly code?: Callable }[] {
    const senders = [...this.#skippedSenders].map(([name, code]) => ({
      name: `action:${name}`,
      code,
      text: `The action "${name}" can send to an actor, but was not run because it may have other effects; send with sendTo, and pass only data to other functions.`,
    }));
    const ofData = this.#decidingChanges.filter(({ isLive }) => !isLive);
    const changes = ofData.map(({ name, field, code }) => ({
      name: `change:context.${field}`,
      code,
      text: `The ${name} changes "context.${field}", but was not run because it may have other effects; make the change with assign.`,
    }));
    const variables = outerStateOf(this.options.original ?? this.machine).map((name) => ({
      name: `variable:${name}`,
      text: `The machine reads and changes "${name}", which is outside its context; keep it in the context.`,
    }));
    const classes = [...this.#repeats.privateFields.changed].map((name) => ({
      name: `class:${name}`,
      text: `A step changes the private fields of an instance of ${name}; assign a new instance instead.`,
    }));
    return [...senders, ...changes, ...variables, ...classes];
  }

  /** @throws SynodError as `TestSubject.step`. */
  take(before: LazySubjectState | undefined, input: TInput): LazySubjectStep {
    const stepFrom = (from = before) =>
      new LazySubjectStep(
        withCountedReads(() => this.#compute(from, input)),
        from,
        this.#keys,
      );
    return withGuardResults(input.guards, () => {
      // The key must precede a step that may mutate a context. A check has computed its own keys by now.
      if (!this.wholeApp) void before?.key;
      before?.record();
      const taken = stepFrom(before);
      this.#repeats.check(taken, before, () => stepFrom(before?.twin));
      return taken;
    });
  }

  /** Returns the possible results of the guards that the app provides later. */
  guardResults(before: LazySubjectState | undefined, input: TInput): readonly (GuardResults | undefined)[] {
    return before && !this.hasGuardStubs ? [undefined] : guardResultsOf(() => this.#compute(before, input));
  }

  /** Repeats an input for each possible result of those guards at the start. */
  inputVariants(input: unknown, atMs?: number): readonly unknown[] {
    const results = this.guardResults(undefined, { action: { kind: 'start', input }, atMs } as TInput);
    return results.map((guards) => (guards ? withGuards(guards, input) : input));
  }

  /** Whether a step draws random numbers. A step that throws may have drawn some. */
  draws(before: LazySubjectState, input: TInput): boolean {
    const taken = unlessThrown(() => withGuardResults(input.guards, () => this.#compute(before, input)));
    return !taken || taken.world.drawn > before.open.drawn;
  }

  /** Copies an action for the machine. Protocols need no copy, because they never mutate messages. */
  prepare({ action, atMs }: TInput, nowMs = atMs): ModelInput['action'] {
    if (this.hosted) return action;
    addOverheadOfPayloads(Object.values(action));
    const copy = withErrorClasses(this.options.original ?? this.machine, deepCopy(action));
    if ('event' in copy && 'event' in action && copy.event !== action.event)
      this.#sent = { copy: copy.event, sample: action.event };
    if (action.kind !== 'send' || copy.kind !== 'send') return copy;
    const by = callerOf(action.event);
    const sender = senderOf(action.event);
    const event = sender ? withSender(copy.event, sender, nowMs) : copy.event;
    return { ...copy, event: by === undefined ? event : withCaller(event, deepCopy(by)) };
  }

  #compute(before: LazySubjectState | undefined, input: TInput): PureStepResult {
    this.skippedCalls = [];
    try {
      const run = () => changeListener.during(this.#onChange, () => this.#run(before, input));
      const result = withPlace(this.place, () => skipListener.during(this.#onSkip, run));
      if (this.wholeApp) this.#noteActors(result);
      addWorkOfStep(before?.open, result);
      return result;
    } catch (error) {
      addWork(isSynodError(error, 'MACHINE_LOOPS') ? WORK.loop : WORK.error);
      throw error;
    }
  }

  #run(before: LazySubjectState | undefined, input: TInput): PureStepResult {
    const action = this.prepare(input, input.atMs ?? before?.open.now);
    const now = input.atMs;
    if (action.kind === 'start') {
      const start = splitInput(action.input);
      const result = this.#pure.start(start.input, now, start.from);
      return start.from ? result : this.#withKeptBack(undefined, this.#withDue(undefined, result));
    }
    const { open } = before as LazySubjectState;
    // With the same object, a step that changes nothing returns the same state, whose keys are known.
    const isSame = now === undefined || (now === open.now && !input.draw && !this.#repeats.hasTwins);
    const result = this.#pure.step(isSame ? open : { ...open, now, drawn: drawnFor(open.drawn, input) }, action);
    return this.#withKeptBack(open, this.#withDue(open, result));
  }

  #withKeptBack(before: OpenState | undefined, result: PureStepResult): PureStepResult {
    const { onlyAfter } = this.options;
    const types = before ? before.keptBack : eventsKeptBackBy(onlyAfter);
    if (!types?.length || result.world === before) return result;
    const released = result.born.flatMap((ref) => eventsReleasedBy(ref, onlyAfter));
    const world: OpenState = { ...result.world, keptBack: types.filter((type) => !released.includes(type)) };
    return { ...result, world };
  }

  #withDue(before: OpenState | undefined, result: PureStepResult): PureStepResult {
    const { world } = result;
    const all = [...(before?.due?.slice(1) ?? []), ...newDueEvents(this.options.firstEvents, before, world)];
    if (all.length === 0 && !before?.due?.length) return result;
    return { ...result, world: { ...world, due: all.filter((each) => canStillArrive(each, world)) } as OpenState };
  }
}
