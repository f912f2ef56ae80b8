import { type CheckConfiguration, SynodError } from '@synod/protocol';
import {
  checkModelSettings,
  isRefusal,
  NO_WARNINGS,
  nameOfField,
  PropertyFields,
  type Roles,
  withRoles,
} from '@synod/protocol/internal/verify';
import { checkOptions, withPatchedGlobals } from '@synod/statechart/internal';
import { counterexampleOf } from './counterexample.ts';
import { configurationOfSearch, mergeDraws } from './draws.ts';
import type { CheckOptions } from './options.ts';
import type { Normaliser } from './reduce/normaliser.ts';
import { ASSERTIONS, type CheckResult, type PropertyResult, type StopReason, TIME_STANDS_STILL } from './result.ts';
import { judgeEventually } from './search/eventually.ts';
import { ancestorStates, appendViolatingStep, type ModelPath, retracePath } from './search/path.ts';
import { type SearchTarget, StateSearch } from './search/search.ts';
import { RandomWalk } from './search/walk.ts';
import { SoundSearch } from './sound-search.ts';
import type { AuditFindings } from './space/audit.ts';
import { growingFields } from './space/growth.ts';
import type { ModelProperty, StateSpace } from './space/state-space.ts';

const VIOLATION_MESSAGES = {
  always: 'it does not hold in the last state',
  step: 'the last step violates it',
  deadlock: 'the run cannot continue, and may not end in this state',
  linearizable: "no order of the clients' operations that respects real time gives their answers",
};

const SAMPLED = 'only a sample of the orders of keys, Maps and Sets was tested; check without "symmetry" to test all';

const SWAPPED = 'its symmetry was tested only for swaps of two nodes; check without "symmetry" to test all orders';

/** In this many first states, a check sees which fields the properties read. Later, it takes samples. */
const EXAMINED_STATES = 1_000;

const NONE = Number.POSITIVE_INFINITY;

/**
 * Explores every schedule of a configuration.
 * @throws SynodError `MODEL_INVALID` for a wrong setting, `PROPERTY_INVALID` for a property of an unknown
 * kind, `PROPERTY_FAILED` for a property that throws, `PROTOCOL_IMPURE` for a role that invokes or spawns actors,
 * `CHECK_OPTIONS` for invalid options.
 */
export function check(configuration: CheckConfiguration, roles: Roles, options: CheckOptions = {}): CheckResult {
  const checking = new CheckRun(configuration, roles, options);
  while (checking.slice()) {}
  return checking.result();
}

/** Like `check`, but yields to the event loop regularly, so the program can show progress and interrupt the search. */
export async function checkAsync(
  configuration: CheckConfiguration,
  roles: Roles,
  options: CheckOptions = {},
): Promise<CheckResult> {
  return checkUntil(configuration, roles, options, () => false);
}

type IsEnough = (searched: Pick<CheckResult, 'states' | 'depth'>) => boolean;

/** Like `checkAsync`, but also stops once the search has gone far enough. */
export async function checkUntil(
  configuration: CheckConfiguration,
  roles: Roles,
  options: CheckOptions,
  isEnough: IsEnough,
): Promise<CheckResult> {
  const checking = new CheckRun(configuration, roles, options);
  while (checking.slice(isEnough)) await new Promise<void>((resume) => setImmediate(resume));
  return checking.result();
}

const OPTIONS = `describeCause draws engineOf exact maxDepth maxMemoryMb maxSeconds maxStates memo onProgress
  order reduction seed signal stopAtFirst strict symmetry`;

class CheckRun {
  readonly #configuration: CheckConfiguration;
  readonly #options: CheckOptions;
  readonly #searchOf: (draw: number) => SoundSearch;
  readonly #fields = new PropertyFields(EXAMINED_STATES);
  readonly #findings: AuditFindings = { warnings: [], fixed: [], fields: this.#fields };
  readonly #roles: Roles;
  #search: SoundSearch;
  #draw = 0;
  /** The combined result of the draws before the current one. */
  #earlier: CheckResult | undefined;
  readonly #begun = performance.now();
  #reportedAt = performance.now();
  #stopped: StopReason | undefined;

  constructor(configuration: CheckConfiguration, roles: Roles, options: CheckOptions) {
    checkOptions('check', options, OPTIONS);
    this.#configuration = configuration;
    this.#roles = roles;
    this.#options = options;
    const { draws = 1, strict, order } = options;
    if (!Number.isInteger(draws) || draws < 1)
      throw new SynodError('CHECK_OPTIONS', `Invalid number of draws ${draws}; use an integer of at least 1.`);
    if (draws > 1 && order === 'walk')
      throw new SynodError('CHECK_OPTIONS', 'Random walks never reach a second draw; use another search, or one draw.');
    this.#searchOf = (draw) =>
      new SoundSearch(configurationOfSearch(configuration, { draw, strict }), roles, options, this.#findings);
    checkModelSettings(configuration, roles);
    this.#search = withRoles(roles, () => this.#searchOf(0));
  }

  get #space(): StateSpace {
    return this.#search.space;
  }

  get #runner(): StateSearch | RandomWalk {
    return this.#search.runner;
  }

  get #normaliser(): Normaliser {
    return this.#search.normaliser;
  }

  get #seconds(): number {
    return (performance.now() - this.#begun) / 1_000;
  }

  /** Runs one slice of the search. Returns false when the search has ended. */
  slice(isEnough?: IsEnough): boolean {
    const advance = () => withPatchedGlobals(() => this.#search.advance());
    if (!withRoles(this.#roles, advance) && !this.#startNextDraw()) return false;
    const { maxStates = NONE, maxMemoryMb = 2_048, signal, stopAtFirst = false } = this.#options;
    const { maxSeconds = this.#runner instanceof RandomWalk && maxStates === NONE ? 10 : NONE } = this.#options;
    const { isTesting, bytes, violations } = this.#search;
    const distinct = this.#runner.distinct + (this.#earlier?.distinct ?? 0);
    if (signal?.aborted) this.#stopped = 'interrupted';
    else if (!isTesting && (distinct >= maxStates || isEnough?.(this.#runner))) this.#stopped = 'states';
    else if (this.#seconds >= maxSeconds) this.#stopped = 'time';
    else if (!isTesting && bytes >= maxMemoryMb * 2 ** 20) this.#stopped = 'memory';
    else if (!isTesting && stopAtFirst && violations > 0) this.#stopped = 'violation';
    this.#progress();
    return this.#stopped === undefined;
  }

  /** Returns false if no further draw is due. */
  #startNextDraw(): boolean {
    const { draws = 1, stopAtFirst } = this.#options;
    if (this.#draw + 1 >= draws || this.#findings.fixed.length === 0) return false;
    const result = this.result();
    if (stopAtFirst && result.properties.some(({ verdict, trace }) => trace && verdict === 'violated')) {
      this.#stopped = 'violation';
      return false;
    }
    this.#earlier = result;
    this.#search = this.#searchOf(++this.#draw);
    return true;
  }

  #progress(): void {
    const now = performance.now();
    if (now - this.#reportedAt < 1_000) return;
    this.#reportedAt = now;
    const { depth } = this.#runner;
    const states = this.#runner.states + this.#search.abandoned.states + (this.#earlier?.states ?? 0);
    const distinct = this.#runner.distinct + (this.#earlier?.distinct ?? 0);
    const waiting = this.#runner instanceof RandomWalk ? 0 : this.#runner.waiting;
    this.#options.onProgress?.({ states, distinct, depth, waiting, seconds: this.#seconds });
  }

  result(): CheckResult {
    const { warnings, fixed } = this.#findings;
    const last = withRoles(this.#roles, () => withPatchedGlobals(() => this.#resultOfDraw()));
    const merged = this.#earlier ? mergeDraws(this.#earlier, last) : last;
    return {
      ...merged,
      properties: this.#withFindings(merged.properties),
      ...(fixed.length > 0 && { fixed, draws: this.#draw + 1 }),
      ...(warnings.length > 0 && { warnings }),
    };
  }

  /** Lets the warnings, the missing fields and the fixed time decide the verdicts. */
  #withFindings(properties: readonly PropertyResult[]): readonly PropertyResult[] {
    const { warnings, fixed } = this.#findings;
    const { strict } = this.#options;
    const { accept = [] } = this.#configuration;
    const lacksTime = fixed.some(({ value }) => value === 'time') && !accept.includes('time');
    const judged = properties.map((each): PropertyResult => {
      // A run that was found is possible at any time. That none was found may be due to the time.
      if (each.trace || each.verdict === 'unknown') return each;
      const [field] =
        this.#fields.readBy(each).find(([name, isPresent]) => !isPresent && !accept.includes(nameOfField(name))) ?? [];
      if (field === undefined) return lacksTime ? { ...each, verdict: 'unknown', message: TIME_STANDS_STILL } : each;
      const message = `it reads context.${field}, which no node has had; correct the name, give the field an initial value, or add to the specification: accept: ['${nameOfField(field)}']`;
      return { ...each, verdict: 'unknown', message };
    });
    const { name, kind } = NO_WARNINGS;
    const hasRun = judged.some((each) => each.name === name && each.trace);
    if (hasRun || !warnings.some((each) => strict || isRefusal(each))) return judged;
    const message = strict
      ? 'there is a warning'
      : 'the runtime would refuse a message; "strict" finds a run that sends it';
    return [...judged.filter((each) => each.name !== name), { name, kind, verdict: 'violated', message }];
  }

  #resultOfDraw(): CheckResult {
    const { abandoned } = this.#search;
    const { states, distinct, depth, counts } = this.#runner;
    const cut = this.#runner instanceof StateSearch && this.#runner.cutByDepth;
    const stopped = this.#stopped ?? (cut ? 'depth' : undefined);
    const complete = stopped === undefined;
    const growing = stopped === undefined || stopped === 'violation' ? [] : growingFields(this.#space);
    const properties = this.#space.properties.map((property) => this.#verdict(property, complete));
    const gap = this.#gap();
    const sample = this.#space.scope.isSampled ? SAMPLED : this.#search.isSymmetrySampled && SWAPPED;
    const sampled = sample ? { message: sample } : {};
    const caveat: Partial<PropertyResult> = gap ? { verdict: 'unknown', message: gap } : sampled;
    const isBounded = this.#configuration.within !== undefined || this.#configuration.maxInFlight !== undefined;
    return {
      states: states + abandoned.states,
      distinct: complete ? distinct : Math.max(distinct, abandoned.distinct),
      ...(this.#runner instanceof StateSearch && isBounded && { outside: this.#runner.outside }),
      machineSteps: counts.machineSteps + abandoned.machineSteps,
      faults: counts.faults + abandoned.faults,
      depth,
      ...(abandoned.searches > 0 && { restarts: abandoned.searches }),
      seconds: this.#seconds,
      complete,
      ...(stopped && { stopped }),
      ...(growing.length > 0 && { growing }),
      ...(this.#runner instanceof RandomWalk && { walks: this.#runner.walks }),
      properties: [...properties, this.#assertions(complete)].map((each) =>
        each.verdict === 'holds' && each.kind !== 'sometimes' ? { ...each, ...caveat } : each,
      ),
    };
  }

  /** Returns why the search proves nothing although no limit stopped it, or undefined if it is conclusive. */
  #gap(): string | undefined {
    const search = this.#runner;
    if (search instanceof RandomWalk) return undefined;
    if (search.findings.has('assertions')) return 'a step failed, so the states after it were not explored';
    if (search.counts.machineSteps > 0) return undefined;
    return search.outside === search.distinct
      ? "the initial state is outside the model's bounds"
      : "no machine ever changes its state or sends a message; check the model's requests";
  }

  #verdict(property: ModelProperty, complete: boolean): PropertyResult {
    const { name, kind } = property;
    if (kind === 'eventually' || kind === 'leadsTo') {
      if (this.#runner instanceof RandomWalk)
        return {
          name,
          kind,
          verdict: 'unknown',
          message: 'random walks cannot check it; use the breadth-first search',
        };
      return judgeEventually(this.#runner, property, complete, this.#normaliser);
    }
    const path = this.#path(property);
    if (kind === 'sometimes') {
      if (path) return { name, kind, verdict: 'holds', trace: counterexampleOf(this.#space, path, undefined) };
      return complete && !this.#normaliser.isApproximate
        ? { name, kind, verdict: 'violated', message: 'no state of the model satisfies it' }
        : { name, kind, verdict: 'unknown' };
    }
    if (!path && kind === 'linearizable' && !this.#space.histories?.hasResults)
      return { name, kind, verdict: 'unknown', message: 'no client emitted "operation.returned"' };
    if (!path) return { name, kind, verdict: complete && !this.#normaliser.isApproximate ? 'holds' : 'unknown' };
    const message = property === NO_WARNINGS ? 'the run ends with a warning' : VIOLATION_MESSAGES[kind];
    return { name, kind, verdict: 'violated', message, trace: counterexampleOf(this.#space, path, undefined) };
  }

  #assertions(complete: boolean): PropertyResult {
    const name = ASSERTIONS;
    const kind = 'always' as const;
    const path = this.#path('assertions');
    if (!path) return { name, kind, verdict: complete && !this.#normaliser.isApproximate ? 'holds' : 'unknown' };
    const { failure: message = 'an assertion failed', error } = path.actions.at(-1)?.outcome ?? {};
    const cause = this.#options.describeCause?.(error);
    const trace = counterexampleOf(this.#space, path, undefined);
    return { name, kind, verdict: 'violated', message, ...(cause && { cause }), trace };
  }

  /** Returns the run that violates or reaches a property, if one was found. */
  #path(sought: SearchTarget): ModelPath | undefined {
    if (sought === NO_WARNINGS && this.#space.brokenAtStart.length > 0)
      return { rows: [this.#space.initial()], actions: [] };
    if (this.#runner instanceof RandomWalk) return this.#runner.paths.get(sought);
    const finding = this.#runner.findings.get(sought);
    if (!finding) return undefined;
    const path = retracePath(this.#runner, ancestorStates(this.#runner, finding.at), this.#normaliser.normalise);
    return finding.step ? appendViolatingStep(this.#space, path, finding.step) : path;
  }
}
