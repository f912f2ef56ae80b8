import { isSynodError } from '@synod/protocol';
import { EndlessDraws } from '@synod/statechart/internal';
import { possibleStimuli } from '../explore/stimuli.ts';
import { withoutType } from '../payloads/events.ts';
import type { GuardOutcome, SubjectState } from '../steps/subject.ts';
import type { Stimulus } from '../steps/test-case.ts';
import { splitInput, withGuards } from '../values/guarded-input.ts';
import { recordStubCalls } from '../values/returns.ts';
import { runOf, stepOrErrorCode } from '../world/try-step.ts';
import { ClockProbe } from './clock.ts';
import { classifyStateGrowth } from './growth.ts';
import { isNewStep, type SharedSearch } from './run.ts';

/** The total step budget for retrying near misses (see `NearMisses`), followed by the limits for varying one run. */
const MAX_STEPS = 60_000;
const MAX_VARIANTS = 300;
const MAX_TEXTS = 8;
const MAX_REPEATS = 1_000;
/** How many runs are retried for a guard that may depend on the time. */
const MAX_TIMED = 4;
/** The budget cost of a step that grows the state greatly or draws random numbers endlessly. */
const SLOW_STEP = 2_000;

/** The input and stimuli of a run. */
export interface StimulusScript {
  readonly input: unknown;
  readonly stimuli: readonly Stimulus[];
}

interface Miss extends StimulusScript {
  /** The guards that the last step evaluated; absent if it threw. */
  readonly guards?: readonly GuardOutcome[];
  /** The state in which the guards were evaluated. */
  readonly from?: SubjectState;
}

/**
 * Retries near misses: runs that end at an error, or at a guard with only one outcome so far. The deciding value
 * often arrived much earlier, so each run is repeated with one part of one value changed. Each run is also extended,
 * in case the guard needs more steps.
 */
export class NearMisses {
  readonly #search: SharedSearch;
  readonly #waiting: Miss[] = [];
  readonly #errors = new Set<string>();
  readonly #places = new Set<string>();
  readonly #clock: ClockProbe;
  /** How often each guard was evaluated in a step that read the clock. */
  readonly #timed = new Map<GuardOutcome, number>();
  #steps = 0;

  constructor(search: SharedSearch) {
    this.#search = search;
    this.#clock = new ClockProbe(search);
  }

  /**
   * Whether near misses remain to be retried within the budget. Always false for a protocol's machine, whose messages
   * are recorded from runs of the whole protocol.
   */
  get areLeft(): boolean {
    return this.#waiting.length > 0 && this.#steps < MAX_STEPS && !this.#search.subject.hosted;
  }

  asked(script: StimulusScript, guards: readonly GuardOutcome[], from: SubjectState): void {
    if (guards.length > 0) this.#waiting.push({ ...script, guards, from });
  }

  /** Whether a guard with only one outcome so far is evaluated in a new state value, where it may be easier to flip. */
  isNewPlace(guards: readonly GuardOutcome[], { value }: SubjectState): boolean {
    const { size } = this.#places;
    for (const { actor, transition } of this.#search.notes.oneSided(guards))
      this.#places.add(JSON.stringify([actor, transition, value]));
    return this.#places.size > size;
  }

  /** Notes the guards of a step that read the clock. Returns whether the step is worth retrying after a wait. */
  noteTimed(guards: readonly GuardOutcome[]): boolean {
    const open = this.#search.notes.oneSided(guards);
    for (const guard of open) this.#timed.set(guard, (this.#timed.get(guard) ?? 0) + 1);
    return open.some((guard) => (this.#timed.get(guard) ?? 0) <= MAX_TIMED);
  }

  /** Whether a guard with only one outcome so far may have the other at a time that was not tried. */
  get dependsOnTime(): boolean {
    return this.#search.notes.oneSided(this.#timed.keys()).length > 0;
  }

  /**
   * Queues a run that threw.
   * Errors are deduplicated by place and the first words of the cause, since the rest may quote a value.
   */
  threw(script: StimulusScript, { message }: Error): void {
    const key = message.replace(/ threw .*?: (\S*( \S+){0,6}).*/s, ' $1');
    if (!this.#errors.has(key)) this.#waiting.push(script);
    this.#errors.add(key);
  }

  /**
   * Yields the variants of the next near miss that add coverage, and undefined for each other one.
   * The caller must explore each before requesting the next.
   */
  *next(): Generator<StimulusScript | undefined> {
    const miss = this.#waiting.shift();
    if (!miss || miss.guards?.every((guard) => this.#isSettled(guard))) return;
    for (const script of this.#othersOf(miss)) {
      if (this.#steps >= MAX_STEPS || miss.guards?.every((guard) => this.#isSettled(guard))) return;
      const length = this.#stepsToNew(script, miss.guards === undefined);
      yield length === undefined ? undefined : { ...script, stimuli: script.stimuli.slice(0, length) };
    }
  }

  /** Whether a guard has been both true and false, and all candidate transitions for its event were taken. */
  #isSettled(guard: GuardOutcome): boolean {
    const { coverage, notes } = this.#search;
    const own = coverage.indexOf(guard.actor)?.transitions.get(guard.transition);
    const candidates = own?.source.state.transitions.filter(({ event }) => event === own.transition.event) ?? [];
    return notes.has(guard, !guard.outcome) && candidates.every(({ ref }) => coverage.isTaken(guard.actor, ref));
  }

  *#othersOf(miss: Miss): Generator<StimulusScript> {
    yield* this.#variantsOf(miss);
    const { input, stimuli, from } = miss;
    if (!from) return;
    for (const later of this.#clock.withWaits(input, stimuli)) yield { input, stimuli: later };
    const { depth } = this.#search.bounds;
    const last = stimuli.slice(-1);
    // Try repeating the last step, which completes a countdown. Then try filling in all context fields, which
    // completes a form.
    const repeats = Array.from({ length: Math.min(depth, MAX_REPEATS) }, () => last).flat();
    yield { input, stimuli: [...stimuli, ...repeats].slice(0, depth) };
    const filling = formFillingSteps(this.#search, from);
    yield { input, stimuli: [...stimuli.slice(0, -1), ...filling, ...last].slice(0, depth) };
  }

  *#variantsOf({ input, stimuli }: StimulusScript): Generator<StimulusScript> {
    const calls = recordStubCalls(() => this.#stepsToNew({ input, stimuli }, false));
    const texts = [...new Set([input, ...stimuli.map(carriedBy)].flatMap((each) => textsIn(each)))].slice(-MAX_TEXTS);
    const variants = this.#search.payloads.variants?.(calls, texts);
    if (!variants) return;
    for (const [at, stimulus] of [...stimuli.entries()].reverse())
      for (const other of variants.ofStimulus(stimulus).slice(0, MAX_VARIANTS))
        yield { input, stimuli: stimuli.with(at, other) };
    const { guards, input: own, from } = splitInput(input);
    for (const other of from ? [] : variants.ofInput(own).slice(0, MAX_VARIANTS))
      yield { input: guards ? withGuards(guards, other) : other, stimuli };
  }

  /**
   * Returns the number of steps after which a run adds coverage.
   * A run that now throws a different error becomes a new near miss.
   */
  #stepsToNew(script: StimulusScript, hasThrown: boolean): number | undefined {
    let world: SubjectState | undefined;
    let at = 0;
    for (const taken of runOf(this.#search.subject, script.input, script.stimuli)) {
      this.#steps++;
      if (isSynodError(taken)) {
        if (taken.cause instanceof EndlessDraws) this.#steps += SLOW_STEP;
        // An in-place change of the context is detected only the first time, so it must be recorded here.
        if (taken.code === 'CONTEXT_MUTATED')
          this.#search.notes.threw(taken, script.input, script.stimuli.slice(0, at));
        if (hasThrown && at === script.stimuli.length) this.threw(script, taken);
        break;
      }
      if (isNewStep(this.#search, taken)) return at;
      const growth = classifyStateGrowth(world, taken.world, script.stimuli[at - 1]);
      if (growth !== 'little') this.#steps += SLOW_STEP;
      if (world && growth === 'flood') break;
      world = taken.world;
      if (world.status !== 'active') break;
      at++;
    }
    return undefined;
  }
}

function carriedBy(stimulus: Stimulus): unknown {
  if ('send' in stimulus) return withoutType(stimulus.send);
  if ('relay' in stimulus) return withoutType(stimulus.event);
  return 'done' in stimulus ? stimulus.output : 'next' in stimulus ? stimulus.value : undefined;
}

/** Collects the strings in a value. The depth is limited because cases may be cyclic. */
function textsIn(value: unknown, depth = 4): readonly string[] {
  if (typeof value === 'string') return [value];
  const parts = depth > 0 && typeof value === 'object' && value !== null ? Object.values(value) : [];
  return parts.flatMap((part) => textsIn(part, depth - 1));
}

/** Returns steps that each fill in more context fields, as in a form. Only the last step may change the state value. */
function formFillingSteps({ subject, payloads, bounds }: SharedSearch, from: SubjectState): readonly Stimulus[] {
  const steps: Stimulus[] = [];
  let leaving: readonly Stimulus[] = [];
  let world = from;
  for (const stimulus of possibleStimuli(subject, payloads, from, bounds.values)) {
    const taken = stepOrErrorCode(() => subject.step(world, stimulus));
    if (typeof taken === 'string' || taken.world.status !== 'active') continue;
    if (filled(taken.world.context) <= filled(world.context)) continue;
    if (JSON.stringify(taken.world.value) === JSON.stringify(from.value)) {
      steps.push(stimulus);
      world = taken.world;
      leaving = [];
    } else if (taken.guards.length > 0) leaving = [stimulus];
  }
  return [...steps, ...leaving];
}

/** Counts the truthy fields, including nested ones. */
const filled = (value: unknown, depth = 3): number =>
  typeof value === 'object' && value !== null && depth > 0
    ? Object.values(value).reduce<number>((sum, part) => sum + filled(part, depth - 1), 1)
    : Number(Boolean(value));
