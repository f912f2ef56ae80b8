import { type Decision, VirtualEnvironment } from '@synod/statechart/internal';
import type { App } from '../app/model/app.ts';
import type { AppState, AppTransition } from '../app/model/state.ts';
import { goalsOf } from '../app/search/goals.ts';
import { hasOutgrown } from '../app/search/growth.ts';
import { lookaheadOf } from '../app/search/lookahead.ts';
import { type Suspect, tryAppStep, violatingIgnoredEvents, violationKey } from '../app/search/search.ts';
import { appChoices } from '../app/steps/choices.ts';
import { startsOf } from '../app/steps/transition.ts';
import { BucketQueue } from '../explore/frontier.ts';
import { type RunNode, stepsTo } from '../explore/search.ts';
import type { AppStep } from '../steps/app-step.ts';
import { entryOf } from '../values/memoize.ts';
import { addPauses, decidingPauses, needsDraws, needsPauses } from './ambient.ts';
import { FormSearch } from './form-search.ts';
import { LARGE, Novelty } from './novelty.ts';
import { isOffered, kindOf, positionOf } from './position.ts';
import { FIRED_TIMERS, PAUSES, type Quantities, type Quantity, type Sizes } from './quantities.ts';

/** The kinds of work, most urgent first. */
const ORDER = { chart: 0, value: 1, cycle: 2, pair: 3, goal: 4 } as const;
/** The limits on a cycle: its steps, its repeats, the values that they add, their work, and that of all cycles. */
const CYCLES = { steps: 12, repeats: 1_100, values: 10_000, work: 10_000, allWork: 40_000 };
/** The number of different cycles that are tried for one quantity. */
const CYCLES_PER_QUANTITY = 12;
/** The sequences of random numbers to try in a new step that draws. */
const DRAWS = 100;
/** The limits on filling forms: the runs for one guard, their last steps, and the work of all searches that fail. */
const FORMS = { runs: 3, steps: 12, lostWork: 15_000 };
const SAMPLES = { first: 8, inTurn: 4 };

export interface Visit extends RunNode<AppStep> {
  readonly state: AppState;
}

/**
 * Searches only on from the states that show something new, and so reaches the far parts of a chart.
 * It takes all steps from such a state: each event arrives, each promise fails, and each timer fires first.
 * It also repeats the cycles that raise a counter, until the counter passes the numbers that it is compared with.
 */
export class ChartSearch {
  /** The states that were expanded. */
  readonly visits = new Set<Visit>();
  /** The number of different results that the conditions of guards have had. */
  conditions = 0;
  readonly #app: App;
  readonly #starts: () => readonly AppTransition[];
  readonly #suspects: Map<string, Suspect>;
  readonly #quantities: Quantities;
  readonly #novelty: Novelty;
  readonly #queue = new BucketQueue<{ readonly order: number; run(): void }>();
  /** The states that were the first to show a part of the chart. */
  readonly #landmarks = new Set<Visit>();
  readonly #largest = new Map<Quantity, number>();
  readonly #unfinished = new Set<Quantity>();
  readonly #slots = new Map<string, { readonly visits: number; readonly size: number }>();
  readonly #cycles = new Map<Quantity, readonly string[]>();
  /** The new steps that read the clock or draw, until it is known that this decides something. */
  readonly #unprobed: Record<'clock' | 'random', (readonly [Visit, AppStep])[]> = { clock: [], random: [] };
  #decide: ReturnType<typeof lookaheadOf>;
  #cycleWork = 0;
  /** For each guard, the positions along each run that is to be filled. */
  readonly #forms = new Map<Decision, Set<string>>();
  #lostFormWork = 0;

  constructor(app: App, quantities: Quantities, suspects: Map<string, Suspect>, starts = () => startsOf(app)) {
    this.#app = app;
    this.#starts = starts;
    this.#suspects = suspects;
    this.#quantities = quantities;
    this.#novelty = new Novelty(quantities);
    this.#decide = lookaheadOf(app, suspects);
    this.revisit();
  }

  /** The largest size of each quantity that a cycle has raised without an end, or until its work ran out. */
  get grown(): Sizes {
    return new Map(
      [...this.#largest].filter(([each]) => this.#quantities.endless.has(each) || this.#unfinished.has(each)),
    );
  }

  /** The largest size of each quantity. */
  get largest(): Sizes {
    return this.#largest;
  }

  /** Does the next piece of work, unless it is less urgent than `least`. Returns whether there was one. */
  advance(least: keyof typeof ORDER): boolean {
    if (this.#probe()) return true;
    if ((this.#queue.first?.order ?? Infinity) > ORDER[least]) return false;
    this.#queue.pop()?.run();
    return true;
  }

  /** Expands the landmarks again, because the app has new values, pauses or keys. */
  revisit(): void {
    this.#decide = lookaheadOf(this.#app, this.#suspects);
    for (const visit of this.#landmarks) this.#plan('value', () => this.#expand(visit));
    for (const start of this.#starts()) this.add(start, undefined);
  }

  #plan(kind: keyof typeof ORDER, run: () => void): void {
    this.#queue.push(ORDER[kind], { order: ORDER[kind], run });
  }

  #expand(visit: Visit): void {
    const app = this.#app;
    const { state } = visit;
    const conditions = this.conditions;
    if (!this.visits.has(visit) && !app.isOffRecord) app.hooks.visited?.add(state, () => stepsTo(visit));
    this.visits.add(visit);
    const next = this.#stepsIn(state).flatMap((step) => this.#take(visit, step) ?? []);
    // A guard has got one condition further here. The next condition may need one more step, as in a form.
    if (this.conditions > conditions) {
      this.#landmarks.add(visit);
      for (const each of new Map(next.map((one) => [app.keyOf(one.state), one])).values())
        if (positionOf(each.state) === positionOf(state)) this.#planVisit('value', each);
    }
    for (const taken of violatingIgnoredEvents(app, state)) this.add(taken, visit);
    for (const goal of goalsOf(app, state))
      this.#plan(this.#landmarks.has(visit) ? 'pair' : 'goal', () => this.#decide(state, goal, () => stepsTo(visit)));
    this.#planCycles(visit);
  }

  /**
   * A large type has hundreds of samples. Each is tried once in a position.
   * Later visits get the first ones, which give the guards their results, and a few others in turn.
   */
  #stepsIn(state: AppState): readonly AppStep[] {
    const bySlot = new Map<string, AppStep[]>();
    for (const [name, steps] of appChoices(this.#app, state))
      for (const step of steps) entryOf(bySlot, `${positionOf(state)} ${name} ${kindOf(step)}`, () => []).push(step);
    return [...bySlot].flatMap(([slot, steps]) => {
      const { visits, size } = this.#slots.get(slot) ?? { visits: 0, size: 0 };
      this.#slots.set(slot, { visits: visits + 1, size: Math.max(size, steps.length) });
      const turns = Math.ceil((steps.length - SAMPLES.first) / SAMPLES.inTurn);
      return steps.filter((_, at) => at < SAMPLES.first || at >= size || at % turns === visits % turns);
    });
  }

  #planVisit(kind: keyof typeof ORDER, visit: Visit): void {
    this.#plan(kind, () => this.visits.has(visit) || this.#expand(visit));
  }

  #take(from: Visit, step: AppStep): Visit | undefined {
    const { coverage } = this.#app;
    const { clockReads } = VirtualEnvironment;
    const conditions = this.conditions;
    coverage.onCondition = ({ condition, outcome, fields }, { decision }) => {
      if (fields.length > 0) this.#planForm(from, step, decision);
      if (this.#novelty.seeCondition(condition.text, decision.place, outcome)) this.conditions++;
    };
    const { taken } = tryAppStep(this.#app, from.state, step);
    coverage.onCondition = undefined;
    const visit = taken && this.add(taken, from);
    if (!visit || !(this.#landmarks.has(visit) || this.conditions > conditions)) return visit;
    if (VirtualEnvironment.clockReads > clockReads) this.#unprobed.clock.push([from, step]);
    if (visit.state.past.draws > from.state.past.draws && !step.draw) this.#unprobed.random.push([from, step]);
    return visit;
  }

  /** Searches on from a step if it shows something new. The step may come from another search. */
  add(taken: AppTransition, parent: Visit | undefined): Visit | undefined {
    const { state, step, violations, isFatal } = taken;
    const visit: Visit = { parent, step, state };
    for (const violation of violations)
      if (!this.#suspects.has(violationKey(violation)))
        this.#suspects.set(violationKey(violation), { violation, input: state.input, steps: stepsTo(visit) });
    if (isFatal) return undefined;
    const kind = this.#novelty.of(taken) ?? (parent?.state.due.length ? 'value' : undefined);
    if (kind === 'chart') this.#landmarks.add(visit);
    if (kind) this.#planVisit(kind, visit);
    return visit;
  }

  /** Returns the outcome that a guard has never had. */
  #missingOutcomeOf(decision: Decision): boolean | undefined {
    const outcomes = this.#app.coverage.decisions.get(decision)?.outcomes;
    return outcomes?.size === 1 ? outcomes.has(false) : undefined;
  }

  #planForm(from: Visit, last: AppStep, decision: Decision): void {
    if (!this.#landmarks.has(from) || this.#missingOutcomeOf(decision) === undefined) return;
    const steps = [last];
    const positions = new Set([positionOf(from.state)]);
    let start = from;
    while (start.parent && start.step && steps.length < FORMS.steps) {
      steps.unshift(start.step);
      start = start.parent;
      positions.add(positionOf(start.state));
    }
    const planned = entryOf(this.#forms, decision, () => new Set<string>());
    if (planned.size < FORMS.runs && planned.size < planned.add([...positions].join()).size)
      this.#plan('value', () => this.#fillForm(start, steps, decision));
  }

  #fillForm(start: Visit, steps: readonly AppStep[], decision: Decision): void {
    const { budget } = this.#app;
    const begun = budget.spent;
    const wanted = this.#missingOutcomeOf(decision);
    if (wanted === undefined || this.#lostFormWork >= FORMS.lostWork) return;
    const filled = new FormSearch(this.#app, decision, wanted).run(start.state, steps);
    if (!filled) this.#lostFormWork += budget.spent - begun;
    let visit: Visit | undefined = start;
    for (const step of filled ?? []) visit &&= this.#take(visit, step);
  }

  /** Takes one step again at other times, or with other random numbers. Returns false if none needs that. */
  #probe(): boolean {
    const app = this.#app;
    const timed = needsPauses(app) && this.#unprobed.clock.shift();
    if (timed) {
      const [from, step] = timed;
      const pauses = from.step && 'wait' in from.step ? [] : app.offRecord(() => decidingPauses(app, from.state, step));
      addPauses(app, pauses);
      for (const paused of pauses.flatMap((wait) => this.#take(from, { wait }) ?? [])) {
        // The step may be one that a cooldown allows again and again.
        const visit = this.#take(paused, step);
        if (visit) this.#planVisit('value', visit);
      }
    }
    const drawn = needsDraws(app) && this.#unprobed.random.shift();
    for (let draw = 1; drawn && draw < DRAWS; draw++) this.#take(drawn[0], { ...drawn[1], draw });
    return Boolean(timed || drawn);
  }

  /** Looks for the last earlier state with the same position, and for the quantities that have grown since. */
  #planCycles(visit: Visit): void {
    const sizes = this.#measure(visit);
    const steps: AppStep[] = [];
    let start = visit;
    do {
      if (!start.step || !start.parent || steps.unshift(start.step) > CYCLES.steps) return;
      start = start.parent;
    } while (positionOf(start.state) !== positionOf(visit.state) || (start.step && 'wait' in start.step));
    const name = `${positionOf(visit.state)} ${steps.map(kindOf)}`;
    for (const [quantity, before] of this.#quantities.sizesOf(start.state)) {
      const tried = this.#cycles.get(quantity) ?? [];
      const hasGrown = quantity !== PAUSES && (sizes.get(quantity) ?? before) > before;
      if (!hasGrown || tried.includes(name) || tried.length >= CYCLES_PER_QUANTITY) continue;
      this.#cycles.set(quantity, [...tried, name]);
      this.#plan('cycle', () => this.#repeat(visit, steps, quantity));
    }
  }

  #repeat(from: Visit, steps: readonly AppStep[], quantity: Quantity): void {
    const { budget } = this.#app;
    const begun = budget.spent;
    const { clockReads } = VirtualEnvironment;
    const end = begun + Math.min(CYCLES.work, CYCLES.allWork - this.#cycleWork);
    let visit: Visit | undefined = from;
    let size = -Infinity;
    const adding = this.#lastAddition(from, quantity);
    for (let count = 0; visit && count < CYCLES.repeats && budget.spent < end; count++) {
      const grown = this.#measure(visit).get(quantity) ?? size;
      if (grown <= size) break;
      size = grown;
      if (hasOutgrown(from.state, visit.state, CYCLES.values)) {
        this.#unfinished.add(quantity);
        break;
      }
      const waitsForClock = quantity === FIRED_TIMERS && VirtualEnvironment.clockReads > clockReads;
      if (count >= LARGE) this.#quantities.endless.add(quantity);
      if (count >= LARGE && !waitsForClock && this.#quantities.missedAt(quantity, size).length === 0) break;
      for (const step of steps) {
        if (!visit || !isOffered(this.#app, visit.state, step)) visit = undefined;
        else visit = step === adding ? this.#addItem(visit, step, quantity) : this.#take(visit, step);
      }
    }
    if (budget.spent >= end) this.#unfinished.add(quantity);
    this.#cycleWork += budget.spent - begun;
  }

  /** Returns the last step that has added to a collection. */
  #lastAddition(visit: Visit, quantity: Quantity): AppStep | undefined {
    if (!visit.parent || (quantity.unit !== 'item' && quantity.unit !== 'key')) return undefined;
    const hasGrown = this.#sizeIn(visit, quantity) > this.#sizeIn(visit.parent, quantity);
    return hasGrown ? visit.step : this.#lastAddition(visit.parent, quantity);
  }

  /** Repeats a step that has added an item. If that adds no other, it tries the current samples for a new id. */
  #addItem(from: Visit, step: AppStep, quantity: Quantity): Visit | undefined {
    const size = this.#sizeIn(from, quantity);
    const hasGrown = (visit: Visit | undefined) => visit && this.#sizeIn(visit, quantity) > size;
    const repeated = this.#take(from, step);
    if (this.#quantities.missedAt(quantity, size).length === 0 || hasGrown(repeated)) return repeated;
    const others = [...appChoices(this.#app, from.state).values()]
      .flat()
      .filter((each) => kindOf(each) === kindOf(step));
    // The samples with new ids come last.
    for (const other of others.reverse()) {
      const visit = this.#take(from, other);
      if (hasGrown(visit)) return visit;
    }
    return repeated;
  }

  #sizeIn({ state }: Visit, quantity: Quantity): number {
    return this.#quantities.sizesOf(state).get(quantity) ?? 0;
  }

  #measure({ state }: Visit) {
    const sizes = this.#quantities.sizesOf(state);
    for (const [quantity, size] of sizes)
      this.#largest.set(quantity, Math.max(size, this.#largest.get(quantity) ?? size));
    return sizes;
  }
}
