import { isSynodError, SynodError } from '@synod/protocol';
import { canonical } from '@synod/protocol/internal/values';
import { describeError, pathTitle, titleOfError } from '@synod/statechart/internal';
import { MACHINE_ERRORS, NO_ERRORS, violationOfError } from '../properties/errors.ts';
import { explainProperty, type RunEnd } from '../properties/explain.ts';
import { evaluateProperty, MachinePropertyMonitor } from '../properties/monitor.ts';
import {
  isSameViolation,
  type MachineProperty,
  type MachineState,
  type MachineViolation,
  type PropertyExplanation,
} from '../properties/property.ts';
import type { RuleFields } from '../properties/rule-fields.ts';
import { MachineView } from '../properties/view.ts';
import { stimulusForProperties, toTestStep } from '../steps/step.ts';
import type { Payloads, SubjectState, SubjectStep, TestSubject } from '../steps/subject.ts';
import type { Stimulus, TestStep } from '../steps/test-case.ts';
import type { CoverageTracker } from '../targets/tracker.ts';
import { modelOf, toPureStepInput } from '../world/subject.ts';
import { isInTurn, type LazySubjectState } from '../world/world.ts';
import { isIgnored, stimulusChoices, unhandledEvents } from './choices.ts';
import { XStateShadowRun } from './shadow-run.ts';

/** A context whose serialised form has more characters than this is assumed to grow without bound. */
const MAX_CONTEXT = 200_000;

/** What all random runs of an exploration add to. */
export interface WalkRecord {
  readonly fields: RuleFields;
  readonly coverage: CoverageTracker;
  /** Why nondeterministic steps were skipped. */
  readonly skipped: Set<string>;
  /** Keys of the states whose round trip has been checked. */
  readonly restored: Set<string>;
  /** The timers that a restore would lose. */
  readonly lostTimers: Set<string>;
}

/** Settings shared by all random runs. */
export interface PropertyWalkOptions {
  readonly subject: TestSubject;
  readonly payloads: Payloads;
  readonly properties: readonly MachineProperty[];
  /** Whether an error that the machine throws counts as a violation. */
  readonly errors: boolean;
  /** Whether XState must reach the same states. */
  readonly real?: boolean;
  /** Whether each state must survive persistence. */
  readonly roundTrip?: boolean;
  /** Absent in a replay. */
  readonly record?: WalkRecord;
  /** The violation at which to stop. If omitted, the run continues after violations. */
  readonly about?: MachineViolation;
}

/** A run up to its violation. */
export interface ViolatingRun {
  readonly broken: MachineViolation;
  readonly input: unknown;
  readonly steps: readonly TestStep[];
}

/** One run of a machine, with properties checked after each step. */
export class PropertyWalk {
  readonly steps: TestStep[] = [];
  /** The violations so far, in order. */
  readonly broken: ViolatingRun[] = [];
  /** Keys of the visited states. */
  readonly keys = new Set<string>();
  /** How many stimuli the run has tried. */
  moves = 0;
  readonly #settings: PropertyWalkOptions;
  readonly #monitor: MachinePropertyMonitor;
  #input: unknown;
  #shadow: XStateShadowRun | undefined;
  #world: SubjectState | undefined;
  #end: RunEnd | undefined;
  #atMs = 0;

  constructor(settings: PropertyWalkOptions) {
    this.#settings = settings;
    this.#monitor = new MachinePropertyMonitor(settings.properties);
    if (settings.real || settings.roundTrip) this.#shadow = new XStateShadowRun(settings);
  }

  /** @throws SynodError if the machine throws when it starts. */
  start(input: unknown): void {
    const taken = this.#settings.subject.start(input);
    const { world } = taken;
    this.#input = input;
    this.#enter(taken);
    this.#end = { after: this.#state(world) };
    this.#judge(this.#end);
    this.#compareWithShadow((shadow) => shadow.start(input, world));
  }

  /** Takes a whole run, up to the first stimulus that is not possible. */
  replay(input: unknown, stimuli: readonly Stimulus[]): void {
    this.start(input);
    for (const stimulus of stimuli) {
      if (!this.#canTake(stimulus)) break;
      this.take(stimulus);
    }
    this.end();
  }

  /** The violation that matches the option `about`, once it has occurred. */
  get found(): ViolatingRun | undefined {
    const { about } = this.#settings;
    return about && this.broken.find(({ broken }) => isSameViolation(broken, about));
  }

  /** Explains the violation `found`, at which the run has stopped. */
  explain(): PropertyExplanation {
    const found = this.found;
    const end = this.#end;
    return found && end ? explainProperty(this.#settings.properties, found.broken, () => end) : {};
  }

  /** Whether the run can continue. */
  get isOpen(): boolean {
    return this.#world?.status === 'active' && this.found === undefined;
  }

  get decided(): ReadonlySet<string> {
    return this.#monitor.decided;
  }

  get undecided(): readonly string[] {
    return this.#monitor.undecided;
  }

  /** Selects a stimulus by two random numbers. Returns undefined if none is available. */
  pick(which: number, value: number): Stimulus | undefined {
    const { subject, payloads } = this.#settings;
    const choices = this.#world ? [...stimulusChoices(subject, payloads, this.#world)] : [];
    // Without a timer, no other choice lets a deadline pass.
    const wait = Math.floor(this.#monitor.deadlineMs - this.#atMs) + 1;
    if (wait < Infinity && choices.length > 0 && this.#world?.timers.length === 0) choices.push(() => [{ wait }]);
    const stimuli = choices.length > 0 ? (choices[which % choices.length]?.() ?? []) : [];
    return stimuli.length > 0 ? stimuli[value % stimuli.length] : undefined;
  }

  /** Whether the run is open, and the addressed actor is running. */
  #canTake(stimulus: Stimulus): boolean {
    const step = toPureStepInput(stimulus);
    return this.isOpen && (!('path' in step) || this.#world?.actors.some(({ path }) => path === step.path) === true);
  }

  /** Whether a random run could take such a step. It sends no unhandled event, and does not set a reducer's state. */
  isOffered(stimulus: Stimulus): boolean {
    const { subject } = this.#settings;
    const world = this.#world;
    if (!world || !this.#canTake(stimulus)) return false;
    if ('next' in stimulus)
      return world.actors.some(({ path, kind }) => path === stimulus.next && kind !== 'transition');
    return (
      !('send' in stimulus) || subject.accepts(world).some((type) => type === stimulus.send.type || type.endsWith('*'))
    );
  }

  /**
   * Takes a step.
   * A wait beyond a deadline pauses at each timer before it, since that timer may satisfy the property in time.
   */
  take(stimulus: Stimulus): void {
    this.moves++;
    let rest = stimulus;
    while ('wait' in rest && this.#atMs + rest.wait > this.#monitor.deadlineMs) {
      const atMs = this.#atMs;
      const wait = this.#world?.timers[0]?.dueMs;
      if (wait === undefined || atMs + wait > this.#monitor.deadlineMs) break;
      this.#takeWhole({ ...rest, wait });
      if (this.#atMs === atMs) break;
      rest = { ...rest, wait: rest.wait - wait };
    }
    this.#takeWhole(rest);
  }

  #takeWhole(stimulus: Stimulus): void {
    const before = this.#world;
    if (!before || !this.isOpen || !isInTurn(before, stimulus)) return;
    const taken = this.#stepped(before, stimulus);
    if (!taken) return;
    if (taken.world.status === 'error' && this.#settings.errors)
      return this.#fail(unhandled(taken.world, stimulus, before), toTestStep(stimulus, taken.seen));
    const was = this.#state(before);
    if ('wait' in stimulus) this.#atMs += stimulus.wait;
    this.steps.push(toTestStep(stimulus, taken.seen));
    this.#enter(taken, stimulus);
    this.#end = { after: this.#state(taken.world), step: { before: was, stimulus: stimulusForProperties(stimulus) } };
    this.#judge(this.#end);
    this.#compareWithShadow((shadow) => shadow.step(stimulus, before, taken.world));
  }

  #judge(end: RunEnd): void {
    this.#settings.record?.fields.see(this.#settings.properties, end.after);
    this.#note(this.#monitor.judge(end, this.#atMs));
  }

  /** Lets the `step` properties judge each event that the state ignores. The run goes on without these events. */
  tryIgnoredEvents(): void {
    const { subject, payloads, properties } = this.#settings;
    const world = this.#world;
    const state = this.#end?.after;
    if (!world || !state || !this.isOpen) return;
    for (const property of properties) {
      const { name, kind } = property;
      if (kind !== 'step' || this.broken.some(({ broken }) => broken.property === name)) continue;
      const stimulus = unhandledEvents(subject, payloads, world).find(
        (each) =>
          !evaluateProperty(name, () => property.holds(state, state, stimulusForProperties(each))) &&
          isIgnored(subject, world, each),
      );
      if (!stimulus) continue;
      this.#monitor.decided.add(name);
      this.#fail({ property: name, kind, message: 'The last step violates it.' }, stimulus);
    }
  }

  /** Ends the run. If no step is possible, pending properties are violated. */
  end(): void {
    const { subject, payloads } = this.#settings;
    const isOver = this.#world !== undefined && stimulusChoices(subject, payloads, this.#world).length === 0;
    if (isOver) this.#note(this.#monitor.end());
    this.#shadow?.stop();
  }

  #stepped(world: SubjectState, stimulus: Stimulus): SubjectStep | undefined {
    try {
      const { subject, properties, record } = this.#settings;
      const skipped = modelOf(subject)?.skippedEffects;
      const taken = subject.step(world, stimulus);
      // Without the effect of a skipped action, a random run could violate a property that the real app keeps.
      return record && properties.length > 0 && modelOf(subject)?.skippedEffects !== skipped ? undefined : taken;
    } catch (error) {
      const code = isSynodError(error) ? error.code : '';
      if (code === 'NOT_DETERMINISTIC') {
        this.#settings.record?.skipped.add(titleOfError(error as SynodError));
        return undefined;
      }
      const loop = code === 'MACHINE_LOOPS';
      // Other errors mean that the machine cannot be explored at all.
      if (!MACHINE_ERRORS.test(code)) throw error;
      const isReported = loop || this.#settings.errors;
      if (isReported) this.#fail(violationOfError(error as SynodError), stimulus);
      // An unreported error ends the run, as it would stop a real actor.
      // A loop ends it too, because detecting it again is slow.
      if (loop || !isReported) this.#world = undefined;
      return undefined;
    }
  }

  /** Records a failing step. The run then continues without that step, to find other violations. */
  #fail(broken: MachineViolation, step: TestStep): void {
    this.steps.push(step);
    this.#note([broken]);
    if (!this.found) this.steps.pop();
  }

  #note(broken: readonly MachineViolation[]): void {
    for (const each of broken) this.broken.push({ broken: each, input: this.#input, steps: [...this.steps] });
  }

  /** Compares with the XState run, and stops that run at the first difference, since later steps would differ too. */
  #compareWithShadow(ask: (shadow: XStateShadowRun) => MachineViolation | undefined): void {
    const broken = this.#shadow && ask(this.#shadow);
    if (!broken) return;
    this.#note([broken]);
    this.#shadow?.stop();
    this.#shadow = undefined;
  }

  #enter(taken: SubjectStep, stimulus?: Stimulus): void {
    const { world } = taken;
    const coverage = this.#settings.record?.coverage;
    coverage?.cover(coverage.take(undefined, stimulus, taken).covers);
    this.#world = world;
    if (this.keys.has(world.key)) return;
    this.keys.add(world.key);
    refuseGrowth(world.context);
  }

  /** A property may copy a state, so all its data are own fields. */
  #state = (world: SubjectState): MachineState =>
    Object.defineProperties(new MachineView(world as LazySubjectState, this.#atMs, [this.#settings.subject.machine]), {
      actors: { value: world.actors, enumerable: true },
      atMs: { value: this.#atMs, enumerable: true },
    });
}

/** Describes an unhandled error as a violation. */
function unhandled({ error }: SubjectState, stimulus: Stimulus, before: SubjectState): MachineViolation {
  const what = `The machine stops with the unhandled error "${describeError(error)}"`;
  if (!('fail' in stimulus))
    return { property: NO_ERRORS, kind: 'error', message: `${what} in ${JSON.stringify(before.value)}.` };
  const message = `${what} of ${pathTitle(stimulus.fail)}; handle it with onError.`;
  return { property: NO_ERRORS, kind: 'error', message, place: stimulus.fail };
}

/** @throws SynodError `CONTEXT_GROWS`. */
function refuseGrowth(context: unknown): void {
  if (canonical(context).length <= MAX_CONTEXT) return;
  const sizes = Object.entries(context as object).map(([field, value]) => [field, canonical(value).length] as const);
  const [field] = sizes.sort((a, b) => b[1] - a[1])[0] ?? ['context', 0];
  throw new SynodError(
    'CONTEXT_GROWS',
    `The context field "${field}" keeps growing; limit it in the machine, use shorter runs (length), or give smaller cases.`,
  );
}
