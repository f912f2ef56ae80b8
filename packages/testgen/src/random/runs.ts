import { describeError } from '@synod/protocol/internal';
import type { PayloadSource } from '../payloads/create.ts';
import type { MachineViolation } from '../properties/property.ts';
import type { StimulusScript } from '../search/near-misses.ts';
import type { TestStep } from '../steps/test-case.ts';
import { CoverageTracker } from '../targets/tracker.ts';
import { modelOf } from '../world/subject.ts';
import { runWalkCommands, type WalkCommands } from './draw.ts';
import type { ExploreOptions, ExploreProgress, ExploreResult } from './explored.ts';
import { XStateShadowRun } from './shadow-run.ts';
import { PropertyWalk, type PropertyWalkOptions } from './walk.ts';

/** The first run that violated a property, up to the violating step. */
export interface FirstViolation {
  readonly broken: MachineViolation;
  readonly input: unknown;
  readonly steps: readonly TestStep[];
  /** The number of the run. */
  readonly run: number;
  readonly opening: StimulusScript | undefined;
}

/** Executes random runs and accumulates their results. */
export class PropertyWalkRunner {
  readonly #settings: PropertyWalkOptions;
  readonly #options: ExploreOptions;
  /** The number of the first run. */
  readonly #from: number;
  readonly #broken = new Map<string, FirstViolation>();
  readonly #worlds = new Set<string>();
  readonly #decided = new Set<string>();
  readonly #undecided = new Map<string, number>();
  readonly #lost = new Set<string>();
  readonly #tried = new Set<string>();
  readonly #refused = new Set<string>();
  readonly #coverage: CoverageTracker;
  #runs = 0;
  #steps = 0;
  #halt: string | undefined;

  constructor(settings: PropertyWalkOptions, options: ExploreOptions, from: number) {
    this.#coverage = new CoverageTracker(settings.subject, ['states']);
    this.#settings = { ...settings, coverage: this.#coverage, refused: (reason) => void this.#refused.add(reason) };
    this.#options = options;
    this.#from = from;
  }

  /** @throws SynodError if the machine cannot be explored, unless a violation was already found. */
  take(run: number, input: unknown, commands: WalkCommands, opening?: StimulusScript): void {
    this.#runs = run - this.#from + 1;
    const start = opening ?? { input, stimuli: [] };
    const walk = new PropertyWalk(this.#nextSettings());
    try {
      runWalkCommands(walk, start, commands);
    } catch (error) {
      if (this.#broken.size + walk.broken.length === 0) throw error;
      this.#halt = `Run ${this.#runs} was the last one: ${describeError(error)}`;
    }
    this.#count(walk, { input: start.input, run, opening });
  }

  /** Whether an error prevents further runs. */
  get isHalted(): boolean {
    return this.#halt !== undefined;
  }

  get broken(): readonly FirstViolation[] {
    return [...this.#broken.values()];
  }

  summary(of: number): Omit<ExploreResult, 'seed' | 'failures'> {
    const properties = this.#settings.properties.filter(({ kind }) => kind === 'sometimes');
    const { notes: inferred = [] } = this.#settings.payloads as Partial<PayloadSource>;
    const notes = [...this.#refused, ...inferred];
    const missed = this.#coverage.targets.filter(({ id }) => !this.#coverage.isCovered(id)).map(({ title }) => title);
    if (this.#runs > 0 && missed.length > 0)
      notes.push(`No run entered these states, so no property was checked in them: ${missed.join(', ')}.`);
    const sources = [modelOf(this.#settings.subject), this.#settings.payloads.callers];
    const gaps = this.#settings.properties.length > 0 ? sources.flatMap((each) => each?.gaps ?? []) : [];
    const isJudged = (name: string) => gaps.length === 0 || this.broken.some(({ broken }) => broken.property === name);
    return {
      runs: this.#runs,
      steps: this.#steps,
      worlds: this.#worlds.size,
      checked: [...this.#decided].filter(isJudged).sort(),
      ...(gaps.length > 0 && { gaps }),
      unchecked: this.#settings.properties
        .filter(({ kind, name }) => kind !== 'sometimes' && !(this.#decided.has(name) && isJudged(name)))
        .map(({ name }) => name),
      unseen: properties.map(({ name }) => name).filter((name) => !this.#decided.has(name)),
      undecided: Object.fromEntries([...this.#undecided].sort(([a], [b]) => (a < b ? -1 : 1))),
      lostTimers: [...this.#lost].sort(),
      notes: this.#halt === undefined ? notes : [...notes, this.#halt],
      complete: this.#halt !== undefined || this.#runs >= of,
    };
  }

  progress(of: number): ExploreProgress {
    return { runs: this.#runs, of, worlds: this.#worlds.size, steps: this.#steps, broken: this.#broken.size };
  }

  /** Returns the options for the next run. Each comparison with XState is turned off after its first failure. */
  #nextSettings(): PropertyWalkOptions {
    const isKept = (kind: MachineViolation['kind']) => !this.broken.some(({ broken }) => broken.kind === kind);
    const real = this.#options.real === true && isKept('real');
    const roundTrip = this.#options.roundTrip !== false && isKept('roundTrip');
    if (!real && !roundTrip) return this.#settings;
    const options = { real, roundTrip, tried: this.#tried, lost: this.#lost };
    return { ...this.#settings, shadow: () => new XStateShadowRun(this.#settings.subject, options) };
  }

  #count(walk: PropertyWalk, origin: Omit<FirstViolation, 'broken' | 'steps'>): void {
    for (const { broken, steps } of walk.broken) {
      const key = JSON.stringify([broken.kind, broken.property, broken.place]);
      if (this.#broken.has(key)) continue;
      this.#broken.set(key, { ...origin, broken, steps });
    }
    this.#steps += walk.steps.length;
    for (const key of walk.keys) this.#worlds.add(key);
    for (const name of walk.decided) this.#decided.add(name);
    for (const name of walk.undecided) this.#undecided.set(name, (this.#undecided.get(name) ?? 0) + 1);
  }
}
