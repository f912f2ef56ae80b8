import { checkSupported, fitsDescriptor, machineAndDescendants } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { hiddenPartsOf } from '../../code/captured.ts';
import type { SourceLine } from '../../load/chart-source.ts';
import { predicatesOf } from '../../payloads/callers/analyse.ts';
import { createCheckPayloads } from '../../payloads/create.ts';
import { validateProperties } from '../../properties/monitor.ts';
import type { AppStep } from '../../steps/app-step.ts';
import { constantsComparedIn } from '../../summary/used.ts';
import { ValueInterner } from '../../values/interner.ts';
import { memoizeWeak } from '../../values/memoize.ts';
import { ValueKeys } from '../../values/value-keys.ts';
import { keyOfDueEvents } from '../../world/first-events.ts';
import { eventDescriptorsOf } from '../../world/unhandled.ts';
import type { Budget } from '../../world/work.ts';
import { type AssumedPlace, Assumptions } from './assumptions.ts';
import { AppCoverage } from './coverage.ts';
import { budgetOf, isInStages, maxItemsOf } from './limits.ts';
import { AppMember, indexOfActor } from './member.ts';
import { missingKeyOf } from './missing-reads.ts';
import {
  type AppOptions,
  type AppProperty,
  appOptionsError,
  type DeployedMachine,
  validateAppOptions,
} from './options.ts';
import { OutsideEvents } from './outside.ts';
import { Relevance } from './relevance.ts';
import { SearchTime } from './search-time.ts';
import type { AppState, AppTransition } from './state.ts';

/** How the creator of an app follows or changes its searches. */
export interface AppHooks {
  /** Is told of each state that the search expands. */
  visited?: { add(state: AppState, stepsTo: () => readonly AppStep[]): void; clear(): void };
  /** Is told of each start and each step. */
  onStep?(before: AppState, taken: AppTransition): void;
  /** Replaces the steps that the search takes for one actor or timer. */
  restrict?(state: AppState, steps: readonly AppStep[]): readonly AppStep[];
  /** Gives the search more steps than those that it has listed. */
  extend?(state: AppState, listed: readonly AppStep[]): readonly AppStep[];
}

/** The machines and settings of a check, and what its steps have revealed about them. */
export class App {
  readonly machine: AnyStateMachine;
  readonly options: AppOptions;
  readonly properties: readonly AppProperty[];
  readonly members = new Map<string, AppMember>();
  /** The machines that run from the start, with their possible inputs. */
  readonly inputs = new Map<AppMember, readonly unknown[]>();
  /** The checked machine, or those of `deploy`. */
  readonly roots: readonly AnyStateMachine[];
  readonly hooks: AppHooks;
  readonly time: SearchTime;
  readonly maxValues: number;
  readonly main: AppMember;
  readonly limits: AppState['left'];
  readonly relevance: Relevance;
  /** The gaps that concern only one property, by its name. */
  readonly undecided = new Map<string, string>();
  /** The names of the gaps that the cases can accept, by their texts. */
  readonly gapNames = new Map<string, string>();
  /** Where the gaps and the findings without a run are, by their names. */
  readonly findingPlaces = new Map<string, AssumedPlace | SourceLine | { machine: AnyStateMachine; ref: string }>();
  /** The actors whose events are assumed, by the keys of `senders.ts`. With any, the verdict cannot be `holds`. */
  readonly senders = new Set<string>();
  readonly assumptions = new Assumptions();
  #budget: Budget;
  /** Where the steps leave their coverage and their gaps. */
  #record = { coverage: new AppCoverage(), gaps: new Set<string>(), isOffRecord: false };
  #isStale = false;
  #hasImpossibleRuns = false;
  readonly #cutOffs = new Set<string>();
  readonly #descriptors: readonly string[];
  readonly #values = new ValueInterner();
  readonly #keys = new ValueKeys(this.#values, [], hiddenPartsOf);
  /** The latest key. A step computes that of a waiting state, and then the search needs it too. */
  #last: { readonly state: AppState; readonly by: Relevance['keyOf']; readonly key: string } | undefined;
  readonly #outsideOf = memoizeWeak(
    (root: AnyStateMachine) =>
      new OutsideEvents(root, this.roots.toSpliced(this.roots.indexOf(root), 1), this.options.outside),
  );

  /** @throws SynodError `CHECK_OPTIONS`, `PROPERTY_INVALID`, or an error of `createPayloads`. */
  constructor(machine: AnyStateMachine, options: AppOptions, hooks: AppHooks = {}, budget?: Budget) {
    checkSupported(machine);
    validateAppOptions(options);
    const { deploy, maxEvents = Infinity, crashes = deploy ? 1 : 0, drops = deploy ? 1 : 0 } = options;
    this.machine = machine;
    this.options = options;
    this.properties = validateProperties(options.properties ?? []);
    this.hooks = hooks;
    this.#budget = budget ?? budgetOf(options);
    this.time = new SearchTime(options.waits);
    this.maxValues = options.maxValues ?? 3;
    this.limits = { events: maxEvents, crashes, drops };
    this.roots = deploy?.map((place) => place.machine ?? machine) ?? [machine];
    const places = deploy?.filter((place) => !('entity' in place) || place.id !== undefined) ?? [undefined];
    const limitsAnalysis = isInStages(options) || this.budget.countsOverhead;
    this.relevance = new Relevance(places[0]?.machine ?? machine, this.roots, options, limitsAnalysis);
    for (const place of places) {
      const member = this.#add(place);
      const inputs = member.payloads.inputs.flatMap((input) => member.inputVariants(input, 0));
      if (inputs.length > 1 && this.inputs.size > 0)
        this.assumptions.add('values', `${member.name} starts with one inferred input.`);
      this.inputs.set(member, inputs);
    }
    this.main = [...this.inputs.keys()][0] as AppMember;
    this.#descriptors = this.roots.flatMap(machineAndDescendants).flatMap(eventDescriptorsOf);
    const unknown = options.outside?.find((type) => !this.handles(type));
    if (unknown !== undefined)
      throw appOptionsError(`"outside" lists the event "${unknown}", which no machine handles`);
  }

  get budget(): Budget {
    return this.#budget;
  }

  get coverage(): AppCoverage {
    return this.#record.coverage;
  }

  get gaps(): Set<string> {
    return this.#record.gaps;
  }

  /** True within `offRecord`, which discards gaps. */
  get isOffRecord(): boolean {
    return this.#record.isOffRecord;
  }

  /** Whether the search must start again, because the keys, the values or the outside events have changed. */
  get isStale(): boolean {
    return this.#isStale;
  }

  /** Whether the app has sent an event that was already sent from outside. No run so far counts then. */
  get hasImpossibleRuns(): boolean {
    return this.#hasImpossibleRuns;
  }

  markStale(): void {
    this.#isStale = true;
  }

  /** Lets the searches go on with the runs so far. Returns whether the app was stale. */
  refresh(): boolean {
    const wasStale = this.#isStale;
    this.#isStale = false;
    return wasStale;
  }

  /** Charges the work to another budget, until the returned function is called. */
  useBudget(budget: Budget): () => void {
    const outer = this.#budget;
    this.#budget = budget;
    return () => {
      this.#budget = outer;
    };
  }

  /** The machines of the app and their children, each once. The checked machine is first. */
  get machines(): readonly AnyStateMachine[] {
    const all = [...this.members.values()].flatMap(({ machine }) => machineAndDescendants(machine));
    return all.filter((each, at) => all.findIndex(({ config }) => config === each.config) === at);
  }

  /** The roots, and the machines that a step has spawned although no `actors` lists them. */
  get rootsAndSpawned(): readonly AnyStateMachine[] {
    return [...this.roots, ...this.coverage.unlistedIn(this.roots).machines];
  }

  handles(type: string): boolean {
    return this.#descriptors.some((each) => fitsDescriptor(type, each));
  }

  /** Returns an entity, whether or not it exists in a run. Undefined if its kind is not deployed. */
  entity(entity: string, id: string): AppMember | undefined {
    const kind = this.options.deploy?.find((each) => 'entity' in each && each.entity === entity);
    return this.members.get(`${entity}/${id}`) ?? (kind && this.#add({ ...kind, entity, id }));
  }

  /** Records an event that the app has sent, because source code does not show computed types. */
  noteSent(to: AppMember, type: string, path: string): void {
    if (!to.outside.markInternal(type, path)) return;
    this.#isStale = this.#hasImpossibleRuns = true;
  }

  /**
   * Decides again which parts of the contexts the keys leave out.
   * If that changes, returns true, and all earlier keys are invalid.
   */
  updateKeys(): boolean {
    const hasChanged = this.relevance.update();
    this.#isStale ||= hasChanged;
    return hasChanged;
  }

  /** Adds a gap that the cases can accept. Its name must not change with the lines or the size of the machine. */
  addNamedGap(name: string, gap: string): void {
    this.gaps.add(gap);
    this.gapNames.set(gap, name);
  }

  /** The names in one list of all the cases. */
  namesIn(list: 'assume' | 'accept'): readonly string[] {
    const all = [this.options, ...(this.options.deploy ?? [])];
    return [...new Set(all.flatMap(({ cases }) => cases?.[list] ?? []))];
  }

  /** Whether the cases accept the gap with this name. */
  assumes(name: string | undefined): boolean {
    return [...this.namesIn('assume'), ...this.namesIn('accept')].some((each) => each === name);
  }

  /** Whether the cases accept the finding with this name. `assume` takes missing names and guesses too. */
  accepts(name: string): boolean {
    return /^(missing|guess):/.test(name) ? this.assumes(name) : this.namesIn('accept').includes(name);
  }

  /** Whether the search has a gap that the cases do not accept. */
  get hasOpenGaps(): boolean {
    return [...this.gaps].some((gap) => !this.assumes(this.gapNames.get(gap)));
  }

  /** Adds a gap that only comes from the size of the search. */
  addCutOff(gap: string): void {
    this.gaps.add(gap);
    this.#cutOffs.add(gap);
  }

  /** Removes those gaps, for a verdict that does not need a complete search. Returns whether there were any. */
  dropCutOffs(): boolean {
    return [...this.#cutOffs].filter((gap) => this.gaps.delete(gap)).length > 0;
  }

  /** Discards the results of runs that had an impossible outside event. */
  forgetRuns(): void {
    this.#isStale = this.#hasImpossibleRuns = false;
    this.#record.coverage = new AppCoverage();
    this.undecided.clear();
    this.gaps.clear();
    this.hooks.visited?.clear();
  }

  /** Takes steps that lie beyond the bounds, and so stay out of the report. Their coverage goes to `own`. */
  offRecord<T>(takeSteps: () => T, own = new AppCoverage()): T {
    const record = this.#record;
    this.#record = { coverage: own, gaps: new Set(), isOffRecord: true };
    try {
      return takeSteps();
    } finally {
      this.#record = record;
    }
  }

  keyOf(state: AppState): string {
    const by = this.relevance.keyOf;
    if (this.#last?.state !== state || this.#last.by !== by) this.#last = { state, by, key: this.#newKeyOf(state) };
    return this.#last.key;
  }

  /** Each optional part begins with a mark of its own. A small app has none, and so a short key. */
  #newKeyOf(state: AppState): string {
    const { input, due, released, worlds, calls, sends, messages, shared, zone, awaited, left, down, expired } = state;
    const id = (value: unknown) => this.#keys.of(value) + this.#keys.referencesIn([value]);
    let key = zone.key + this.#keys.of(left);
    for (const [{ name }, world] of worlds) {
      key += `|w${name}:${this.#values.ofText(this.relevance.keyOf(world))}:`;
      for (const { ref, snapshot } of world.open.actors.values()) key += missingKeyOf(ref.logic, snapshot);
    }
    if (shared !== undefined) key += `|h${id(shared)}`;
    if (this.options.deploy) {
      const tokens = [...worlds.values()].flatMap(({ open }) => open.timers.map(({ token }) => token));
      key += `|i${id(input)}|${id(down)}|${expired.map((token) => tokens.indexOf(token))}`;
    }
    if (due.length > 0) key += `|d${keyOfDueEvents(due)}`;
    if (released.length > 0) key += `|r${released}`;
    if (this.options.waits?.length) key += `|t${zone.nowMs}`;
    for (const [{ name }, steps] of awaited) key += `|p${id(name)},${steps}`;
    for (const { from, to, event, create, isOptional, isAtRisk } of messages)
      key += `|m${[from.name, to.name, event, create, isOptional, isAtRisk].map(id)}`;
    if (sends.length + calls.length === 0) return key;
    const sendKeys = sends.map(
      ({ member, ref, type }) => `s${[member.name, indexOfActor(worlds.get(member), ref), type].map(id)}`,
    );
    const callKeys = calls.map(
      ({ member, path, input, ref, outcome, releases }) =>
        `c${[member.name, path, input, indexOfActor(worlds.get(member), ref), outcome && Object.entries(outcome), ...releases].map(id)}`,
    );
    return [key, ...sendKeys.sort(), ...callKeys.sort()].join('|');
  }

  #add(place: DeployedMachine | undefined): AppMember {
    const machine = place?.machine ?? this.machine;
    const cases = {
      ...(this.options.cases?.callers && { callers: this.options.cases.callers }),
      ...(machine === this.machine && this.options.cases),
      ...place?.cases,
      ...(place && 'input' in place && { inputs: [place.input] }),
    };
    const member = new AppMember(
      machine,
      createCheckPayloads(machine, { seed: 1, ...cases }, !this.options.seeds, this.properties, (path, size) => {
        if (size < maxItemsOf(this.options)) return true;
        this.assumptions.add(
          'bounds',
          `No new ids after ${maxItemsOf(this.options)} items in`,
          ['context', ...path].join('.'),
        );
        return false;
      }),
      this.#outsideOf(machine),
      place,
      constantsComparedIn(predicatesOf(this.properties)),
    );
    member.onDecision = (call) => this.coverage.addDecision(call);
    member.decides = (owner, field, key) => this.relevance.decides(owner, field, key);
    member.onEvent = (ref, event, sample) => this.relevance.noteEvent(ref, event, sample);
    this.members.set(member.name, member);
    return member;
  }
}
