import { describeError } from '@synod/statechart/internal';
import fc from 'fast-check';
import { nameOfGuess, nameOfViolation } from '../app/model/finding-names.ts';
import { keyWithoutPayload, possibleInputs } from '../explore/stimuli.ts';
import type { PayloadSource } from '../payloads/create.ts';
import type { MachineViolation } from '../properties/property.ts';
import { RuleFields } from '../properties/rule-fields.ts';
import type { StimulusScript } from '../search/near-misses.ts';
import { stimulusOfStep } from '../steps/step.ts';
import { CoverageTracker } from '../targets/tracker.ts';
import { distinctByValue } from '../values/identity.ts';
import { modelOf } from '../world/subject.ts';
import { runWalkCommands, type WalkCommands, walkArbitrary } from './draw.ts';
import type { ExploreOptions, ExploreProgress, ExploreResult, PropertyFailure } from './explored.ts';
import { defectsIn, guessIn, type RunGuess, withoutGuesses } from './guesses.ts';
import { findOpenings, isGuided, openingOf } from './openings.ts';
import { type FirstViolation, shrinkViolation, violationAfter } from './shrink.ts';
import { PropertyWalk, type PropertyWalkOptions, type ViolatingRun, type WalkRecord } from './walk.ts';

/** How many runs are drawn at once. */
const BATCH_SIZE = 50;

/** These failures are listed last: errors may come from unrealistic values, and few machines are ever persisted. */
const LOW_PRIORITY: readonly MachineViolation['kind'][] = ['error', 'loop', 'real', 'roundTrip'];

const byPriority = (a: PropertyFailure, b: PropertyFailure): number =>
  LOW_PRIORITY.indexOf(a.kind) - LOW_PRIORITY.indexOf(b.kind) || a.steps.length - b.steps.length;

const keyOf = ({ broken: { kind, property, place } }: ViolatingRun): string => JSON.stringify([kind, property, place]);

/** Takes random runs of a machine, and shrinks the first one that violates each property. Yields its progress. */
export function* takeRuns(
  settings: PropertyWalkOptions,
  { runs = 100, seed = 1, length = 50, path = '' }: ExploreOptions,
  signal: AbortSignal | undefined,
): Generator<ExploreProgress, ExploreResult> {
  const arbitrary = walkArbitrary(possibleInputs(settings.subject, settings.payloads), length);
  const from = Number(path.split(':')[0]);
  const taken = new PropertyRuns(settings);
  const progress = () => ({ ...taken.counts, of: runs, broken: taken.broken.size });
  let batch: [unknown, WalkCommands][] = [];
  const search = findOpenings(settings, length, signal);
  let openings: readonly StimulusScript[] | undefined;
  for (let run = from; run < from + runs && !taken.halt && !signal?.aborted; run++) {
    const numRuns = Math.min(BATCH_SIZE, from + runs - run);
    if (batch.length === 0) batch = fc.sample(fc.tuple(...arbitrary), { numRuns, seed, path: String(run) });
    while (!openings && isGuided(run)) {
      const { done, value } = search.next();
      if (done) openings = value;
      else yield progress();
    }
    const drawn = batch.shift() as [unknown, WalkCommands];
    const opening = openings && openingOf(openings, seed, run);
    taken.counts.runs++;
    // A path that Synod 0.4 or earlier has reported names a run without an opening.
    if (opening && run === from) taken.take(run, ...drawn);
    taken.take(run, ...drawn, opening);
    yield progress();
  }
  const failures: PropertyFailure[] = [];
  for (const first of taken.broken.values()) {
    yield { ...progress(), shortening: first.broken.property };
    failures.push(shrinkViolation(first, settings, signal?.aborted ? undefined : { arbitrary, seed }));
  }
  const [failure] = failures.sort(byPriority);
  const complete = taken.halt !== undefined || taken.counts.runs >= runs;
  return { seed, ...taken.counts, ...taken.summary(), complete, ...(failure && { failure }), failures };
}

/** Executes random runs and accumulates their results. */
class PropertyRuns {
  readonly counts = { runs: 0, steps: 0, worlds: 0 };
  readonly broken = new Map<string, FirstViolation>();
  /** Describes the error that prevents further runs. */
  halt: string | undefined;
  readonly #settings: PropertyWalkOptions;
  readonly #record: WalkRecord;
  /** The first run of each violation that rests on a guess. */
  readonly #guessed = new Map<string, ViolatingRun & RunGuess>();
  /** The kinds of steps that the machine has taken without an error. */
  readonly #passed = new Set<string>();
  readonly #worlds = new Set<string>();
  readonly #decided = new Set<string>();
  readonly #undecided = new Map<string, number>();

  constructor(settings: PropertyWalkOptions) {
    this.#settings = settings;
    const coverage = new CoverageTracker(settings.subject, ['states']);
    this.#record = {
      coverage,
      skipped: new Set(),
      restored: new Set(),
      lostTimers: new Set(),
      fields: new RuleFields(),
    };
  }

  /** @throws SynodError if the machine cannot be explored, unless a violation was already found. */
  take(run: number, input: unknown, commands: WalkCommands, opening?: StimulusScript): void {
    // Each comparison with XState is turned off after its first failure.
    const compares = (kind: 'real' | 'roundTrip') =>
      this.#settings[kind] === true && ![...this.broken.values()].some(({ broken }) => broken.kind === kind);
    const comparisons = { real: compares('real'), roundTrip: compares('roundTrip') };
    const walk = new PropertyWalk({ ...this.#settings, ...comparisons, record: this.#record });
    try {
      runWalkCommands(walk, opening ?? { input, stimuli: [] }, commands);
    } catch (error) {
      if (this.broken.size + walk.broken.length === 0) throw error;
      this.halt = `Run ${this.counts.runs} was the last one: ${describeError(error)}`;
    }
    const open = walk.broken.filter(({ broken }) => !this.#accepts(nameOfViolation(broken)));
    for (const found of distinctByValue(open, ({ broken }) => JSON.stringify(broken))) {
      const sure = !this.broken.has(keyOf(found)) && this.#withoutGuess(found, walk);
      if (sure) this.broken.set(keyOf(found), { ...sure, run, opening });
    }
    this.counts.steps += walk.steps.length;
    for (const step of walk.steps) this.#passed.add(keyWithoutPayload(step));
    for (const key of walk.keys) this.counts.worlds = this.#worlds.add(key).size;
    for (const name of walk.decided) this.#decided.add(name);
    for (const name of walk.undecided) this.#undecided.set(name, (this.#undecided.get(name) ?? 0) + 1);
  }

  summary() {
    const { subject, payloads, properties } = this.#settings;
    const { coverage, skipped, lostTimers, fields } = this.#record;
    const notes = [...skipped, ...((payloads as Partial<PayloadSource>).notes ?? [])];
    const missed = coverage.targets.filter(({ id }) => !coverage.isCovered(id)).map(({ title }) => title);
    if (this.counts.runs > 0 && missed.length > 0)
      notes.push(`No run entered these states, so no property was checked in them: ${missed.join(', ')}.`);
    const guessed = [...this.#guessed].flatMap(([key, each]) =>
      this.broken.has(key) || this.#accepts(nameOfGuess(each.broken)) ? [] : each,
    );
    const defects = this.#settings.errors ? defectsIn(this.#settings).filter(({ name }) => !this.#accepts(name)) : [];
    const unset = fields.gapsOf(properties).filter(({ name }) => !this.#accepts(name));
    const doubts = distinctByValue(guessed, ({ broken, text }) => broken.property + text).map(
      ({ broken, text }) => `"${broken.property}" is violated with ${text}. ${broken.message}`,
    );
    const blocking = guessed.filter(
      ({ mayBlock, steps }) => mayBlock && steps.slice(-1).some((last) => !this.#passed.has(keyWithoutPayload(last))),
    );
    const gaps = [
      ...(properties.length > 0 ? [modelOf(subject), payloads.callers].flatMap((each) => each?.gaps ?? []) : []),
      ...unset.map(({ text }) => text),
      ...new Set(blocking.map(({ text }) => `The machine fails with ${text}.`)),
    ];
    const violated = [...this.broken.values()].map(({ broken }) => broken.property);
    const doubted = guessed.map(({ broken }) => broken.property);
    const isSure = (name: string) => violated.includes(name) || (gaps.length === 0 && !doubted.includes(name));
    const checked = [...this.#decided].filter(isSure).sort();
    const open = properties.filter(({ name, kind }) =>
      kind === 'sometimes' ? !this.#decided.has(name) : !checked.includes(name) && !doubted.includes(name),
    );
    const findingNames = [
      ...[...this.broken.values()].map(({ broken }) => nameOfViolation(broken)),
      ...guessed.map(({ broken }) => nameOfGuess(broken)),
      ...[...defects, ...unset].map(({ name }) => name),
    ];
    return {
      checked,
      ...(defects.length > 0 && { defects: defects.map(({ message }) => message) }),
      ...(findingNames.length > 0 && { findingNames: [...new Set(findingNames)] }),
      ...(gaps.length > 0 && { gaps }),
      ...(doubts.length > 0 && { doubts }),
      unchecked: open.filter(({ kind }) => kind !== 'sometimes').map(({ name }) => name),
      unseen: open.filter(({ kind }) => kind === 'sometimes').map(({ name }) => name),
      undecided: Object.fromEntries([...this.#undecided].sort(([a], [b]) => (a < b ? -1 : 1))),
      lostTimers: [...lostTimers].sort(),
      notes: this.halt === undefined ? notes : [...notes, this.halt],
    };
  }

  #accepts(name: string): boolean {
    return (this.#settings.payloads as Partial<PayloadSource>).options?.accept?.includes(name) === true;
  }

  /**
   * Returns a run that has the violation and no guess.
   * A long run often has an empty id by chance, so it is repeated without.
   */
  #withoutGuess(found: ViolatingRun, walk: PropertyWalk): ViolatingRun | undefined {
    const settings = this.#settings;
    const guess = guessIn(settings, found);
    if (!guess) return found;
    if (!guess.isImpossible && !this.#guessed.has(keyOf(found)))
      this.#guessed.set(keyOf(found), { ...found, ...guess });
    for (const { steps } of [found, walk]) {
      const { input, stimuli } = withoutGuesses(settings, { input: found.input, stimuli: steps.map(stimulusOfStep) });
      const { sure } = violationAfter(settings, found.broken, (again) => again.replay(input, stimuli));
      if (sure) return sure;
    }
    return undefined;
  }
}
