import { canonical } from '@synod/protocol/internal/values';
import { describeError } from '@synod/statechart/internal';
import type { AnyImplementation, ModelStep } from '../steps/implementation.ts';
import type { Expectation } from '../steps/test-case.ts';
import { asRecord } from '../values/as-record.ts';
import { displayCompared } from '../values/literal.ts';
import { realTime } from '../values/real-time.ts';
import { assertionsIn } from './assertions.ts';
import { EFFECTS, ExpectationChecker, type FieldMismatch } from './compare.ts';
import { StepFailed } from './failure.ts';
import { IdBindings } from './ids.ts';
import { Sightings } from './sightings.ts';

const { now, sleep } = realTime;

export const MAX_POLL_INTERVAL_MS = 50;

/**
 * Checks the steps of one test.
 * It observes the system repeatedly until it shows the expected result, or the deadline passes.
 */
export class StepObserver {
  readonly checker = new ExpectationChecker();
  /** The accepted observation of each step. */
  readonly observations: Expectation[] = [];
  /** An observation adds its bindings only if it is accepted. */
  ids: IdBindings;
  sightings = new Sightings();
  /** Where the observations come from. Several observers may share one observation. */
  source: Pick<AnyImplementation, 'observe'>;
  /** The model's state and whole context in the last check. */
  model: ModelStep['before'] = { state: {}, context: {} };
  readonly system: AnyImplementation;
  readonly deadlineMs: number;
  /** How late the system last showed an expected change. All tests of one adapter share it. */
  readonly lag: { ms: number };
  #expectedBefore: string | undefined;

  constructor(system: AnyImplementation, deadlineMs: number, lag = { ms: 0 }) {
    this.system = system;
    this.source = system;
    this.ids = new IdBindings(system);
    this.deadlineMs = deadlineMs;
    this.lag = lag;
  }

  /** @throws StepFailed, or the last error of `observe`. */
  async check(expected: Expectation, step: number, where: () => string, signal?: AbortSignal): Promise<void> {
    const whole = this.checker.withKnownContext(expected);
    this.model = { state: whole.state ?? this.model.state, context: whole.context ?? {} };
    // The old state would pass at once, even if a wrong change is on its way.
    const settleMs = this.system.settleMs ?? Math.min(this.deadlineMs, 2 * this.lag.ms);
    const state = canonical(expected.state);
    if (settleMs > 0 && state === this.#expectedBefore && !this.#changesVisibleContext(expected)) await sleep(settleMs);
    this.#expectedBefore = state;
    const forSystem = this.ids.forSystem(whole);
    const begun = now();
    let observed: Expectation | undefined;
    for (let interval = 1; ; interval = Math.min(2 * interval, MAX_POLL_INTERVAL_MS)) {
      const elapsed = now() - begun;
      let { ids } = this;
      try {
        const latest = this.source.observe ? await this.source.observe(forSystem) : {};
        observed = observed ? accumulate(observed, asRecord(latest)) : latest;
        const matched = ids.matchObservation(whole, asRecord(observed));
        ids = matched.ids;
        const mismatches = [...this.sightings.losses(whole, observed), ...this.checker.judge(expected, matched.actual)];
        if (mismatches.length > 0) throw mismatchError(mismatches, step, where());
        await this.#assertStates(forSystem, step, where);
        if (interval > 1 && step > 0) this.lag.ms = elapsed;
        this.ids = ids;
        this.observations.push(observed);
        this.sightings.add(whole, observed);
        return;
      } catch (error) {
        if (error instanceof StepFailed) error.message += ids.describe(error.message);
        // Use the time before the observation, so that a pause of this process cannot end the wait with an old result.
        if (elapsed >= this.deadlineMs) throw error;
      }
      await sleep(interval);
      signal?.throwIfAborted();
    }
  }

  #changesVisibleContext({ context = {} }: Expectation): boolean {
    return Object.keys(this.observations.at(-1)?.context ?? {}).some((field) => field in context);
  }

  async #assertStates(expected: Expectation, step: number, where: () => string): Promise<void> {
    const { state } = expected;
    if (state === undefined) return;
    for (const [name, assertion] of assertionsIn(state, this.system)) {
      try {
        if ((await assertion(expected)) === false) throw new Error('it returned false');
      } catch (cause) {
        const actual = describeError(cause);
        const message = `${where()}:\n  ${name} failed: ${actual}`;
        throw Object.assign(new StepFailed(message, { step, field: 'state', expected: state, actual }), { cause });
      }
      this.checker.compared++;
    }
  }
}

/**
 * Joins two observations of one step.
 * `observe` reports each action and event only once, and an omitted field keeps its value.
 */
export function accumulate(earlier: Expectation, later: Expectation): Expectation {
  const lists = EFFECTS.flatMap((field) =>
    earlier[field] ? [[field, [...earlier[field], ...(later[field] ?? [])]]] : [],
  );
  const actors = later.actors?.map((actor) => ({
    ...earlier.actors?.find(({ path }) => path === actor.path),
    ...actor,
  }));
  return { ...earlier, ...later, ...Object.fromEntries(lists), ...(actors && { actors }) };
}

const DERIVED_HINT =
  '\n    A secret value differs from its fingerprint. If a credential of the cases has changed, generate the test again.';

const derivedIn = (code: string): number => code.split('credential.derived(').length;

function mismatchError(mismatches: readonly FieldMismatch[], step: number, where: string): StepFailed {
  const lines = mismatches.map(({ field, expected, actual }) => {
    const wanted = displayCompared(expected);
    const got = displayCompared(actual);
    // `actual` has the derived credentials that match.
    const hint = derivedIn(wanted) > derivedIn(got) ? DERIVED_HINT : '';
    return `\n  ${field}: expected ${wanted}, received ${got}${hint}`;
  });
  const side = (which: 'expected' | 'actual'): unknown =>
    mismatches.length === 1
      ? mismatches[0]?.[which]
      : Object.fromEntries(mismatches.map((each) => [each.field, each[which]]));
  return new StepFailed(`${where}:${lines.join('')}`, {
    step,
    field: mismatches.map(({ field }) => field).join(', '),
    expected: side('expected'),
    actual: side('actual'),
  });
}
