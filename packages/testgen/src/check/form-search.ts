import type { Decision, DecisionCall } from '@synod/statechart/internal';
import type { App } from '../app/model/app.ts';
import { AppCoverage } from '../app/model/coverage.ts';
import { type AppState, actorsIn } from '../app/model/state.ts';
import { tryAppStep } from '../app/search/search.ts';
import { allChoices } from '../app/steps/choices.ts';
import { decodeFieldPath, tryReadProperty } from '../code/term.ts';
import { type GuardProgress, isCloser, progressOf } from '../payloads/decisions/progress.ts';
import { lastFieldName, stringsForName } from '../payloads/names.ts';
import type { AppStep } from '../steps/app-step.ts';
import { distinctByValue } from '../values/identity.ts';
import { addOverhead, OVERHEAD } from '../world/work.ts';
import { editsOf, valuesFor } from './form-edits.ts';
import { isOffered, kindOf, positionOf } from './position.ts';

/** The most units of work for one search. */
const MAX_WORK = 10_000;
/** How often the fields of one page are gone through. */
const ROUNDS = 2;

interface Edit {
  readonly step: AppStep;
  readonly state: AppState;
}

/**
 * Inserts events into a run until its last step gives a guard the wanted outcome, as a user fills a form.
 * This is a hill climb: an event stays if it brings the guard closer. Each trial takes real steps.
 */
export class FormSearch {
  readonly #app: App;
  readonly #decision: Decision;
  readonly #wanted: boolean;
  readonly #end: number;
  readonly #coverage = new AppCoverage();
  #values: readonly unknown[] | undefined;
  #best: GuardProgress | undefined;

  constructor(app: App, decision: Decision, wanted: boolean) {
    this.#app = app;
    this.#decision = decision;
    this.#wanted = wanted;
    this.#end = app.budget.spent + MAX_WORK;
  }

  /** Returns the steps together with the inserted events, or undefined if the guard has stayed closed. */
  run(start: AppState, steps: readonly AppStep[]): readonly AppStep[] | undefined {
    return this.#app.offRecord(() => {
      const filled: AppStep[] = [];
      let state: AppState | undefined = start;
      this.#best = this.#progressAfter(start, steps);
      for (const [at, step] of steps.entries()) {
        if (!state || this.#isOver) break;
        const leavesPage = at === steps.length - 1 || !this.#edit(state, step);
        const edits: readonly Edit[] = leavesPage ? this.#fillPage(state, steps.slice(at)) : [];
        filled.push(...edits.map((each) => each.step), step);
        if (this.#best?.isOpen) return [...filled, ...steps.slice(at + 1)];
        state = this.#take(edits.at(-1)?.state ?? state, step);
      }
      return undefined;
    }, this.#coverage);
  }

  get #isOver(): boolean {
    const { budget, isStale } = this.#app;
    return this.#best?.isOpen !== false || isStale || budget.spent >= this.#end || budget.exceeded !== undefined;
  }

  #fillPage(start: AppState, rest: readonly AppStep[]): readonly Edit[] {
    const samples = allChoices(this.#app, start).flatMap((step) => ('send' in step && this.#edit(start, step)) || []);
    const kinds = distinctByValue(samples, ({ step }) => kindOf(step));
    const edits: Edit[] = [];
    for (let round = 0; round < ROUNDS && (round === 0 || edits.length > 0); round++) {
      const fields = new Set(this.#best?.reads.keys());
      for (const field of fields) {
        if (this.#isOver) break;
        const state = edits.at(-1)?.state ?? start;
        const aimed = kinds.flatMap(({ step }) => editsOf(this.#app, state, step)?.aimedAt(field) ?? []);
        const changing = samples.filter((each) => changesField(start, each.state, field)).map(({ step }) => step);
        const edit = this.#fillField(state, field, [...aimed, ...changing], rest);
        if (edit) edits.push(edit);
        for (const each of this.#best?.reads.keys() ?? []) fields.add(each);
      }
    }
    return edits;
  }

  /** Tries the events that write a field, with other values in each of their parts. Returns the best, if it helps. */
  #fillField(from: AppState, field: string, writers: readonly AppStep[], rest: readonly AppStep[]): Edit | undefined {
    let best: Edit | undefined;
    const tryStep = (step: AppStep): boolean => {
      const edit = this.#isOver ? undefined : this.#edit(from, step);
      const progress = edit && this.#progressAfter(edit.state, rest);
      if (!progress || !this.#best || !isCloser(progress, this.#best)) return false;
      [best, this.#best] = [edit, progress];
      return true;
    };
    for (let base of distinctByValue(writers, kindOf))
      for (let at = 0; !this.#isOver; at++) {
        const edits = editsOf(this.#app, from, base);
        const part = edits?.parts[at];
        if (!part) break;
        const values = this.#valuesOf(field).filter((each) => part.value == null || typeof each === typeof part.value);
        for (const step of edits.stepsWith(values.map(part.replace))) if (tryStep(step)) base = step;
      }
    for (const step of writers) tryStep(step);
    return best;
  }

  /** Includes the values of the other fields, because a form may ask for a value twice. */
  #valuesOf(field: string): readonly unknown[] {
    const conditions = this.#coverage.decisions.get(this.#decision)?.conditions.keys() ?? [];
    this.#values ??= valuesFor([...conditions].map(({ fn }) => fn));
    const texts = [...(this.#best?.reads.values() ?? [])].filter((each) => typeof each === 'string');
    return [...new Set([...stringsForName(lastFieldName(decodeFieldPath(field))), ...this.#values, ...texts])];
  }

  #progressAfter(start: AppState, steps: readonly AppStep[]): GuardProgress | undefined {
    let last: DecisionCall | undefined;
    let state: AppState | undefined = start;
    for (const step of steps.slice(0, -1)) state &&= this.#take(state, step);
    this.#coverage.onCondition = (_, call) => {
      if (call.decision === this.#decision) last = call;
    };
    if (state) this.#take(state, steps.at(-1) as AppStep);
    this.#coverage.onCondition = undefined;
    addOverhead(OVERHEAD.trial);
    return last && progressOf(last, this.#wanted);
  }

  /** Takes a step, unless it leaves the page. */
  #edit(from: AppState, step: AppStep): Edit | undefined {
    const state = this.#take(from, step);
    return state && positionOf(state) === positionOf(from) ? { step, state } : undefined;
  }

  #take(from: AppState, step: AppStep): AppState | undefined {
    const taken = isOffered(this.#app, from, step) ? tryAppStep(this.#app, from, step).taken : undefined;
    return taken?.isFatal ? undefined : taken?.state;
  }
}

function changesField(before: AppState, after: AppState, field: string): boolean {
  const partsIn = (state: AppState) =>
    actorsIn(state).map(({ snapshot }) => decodeFieldPath(field).reduce<unknown>(tryReadProperty, snapshot.context));
  const old = partsIn(before);
  return partsIn(after).some((part, at) => !Object.is(part, old[at]));
}
