import type { SynodError } from '@synod/protocol';
import { stimulusKey } from '../explore/stimuli.ts';
import type { GuardOutcome, SubjectStep } from '../steps/subject.ts';
import type { ActorPath, Stimulus } from '../steps/test-case.ts';
import { entryOf, memoizeWeak } from '../values/memoize.ts';

/** The number of example stimuli kept per guard. */
const SAMPLES = 3;

/** How often a guard or condition was true and false. */
export interface GuardStatistics {
  true: number;
  false: number;
  /** The first few distinct stimuli for which the guard was evaluated. */
  readonly samples: Map<string, Stimulus>;
}

/** An error that the machine threw, with the run that caused it. */
export interface ThrownError {
  readonly error: SynodError;
  readonly input: unknown;
  /** The stimuli of the run. The last one caused the error. */
  readonly stimuli: readonly Stimulus[];
}

/** Observations from the search, used to explain uncovered targets. */
export class SearchObservations {
  readonly #asked = new Map<string, GuardStatistics>();
  /** Caches the counters by outcome object, since steps share these objects. */
  readonly #byOutcome = memoizeWeak(({ actor, transition, condition }: GuardOutcome) =>
    entryOf(this.#asked, `${actor}|${transition}|${condition}`, () => ({ true: 0, false: 0, samples: new Map() })),
  );
  readonly #sent = new Map<string, number>();
  readonly #actors = new Set<ActorPath>();
  readonly #thrown = new Map<string, ThrownError>();

  /** Counts a step's guard outcomes. Returns whether any of them is new. */
  guards({ guards }: SubjectStep, stimulus: Stimulus | undefined): boolean {
    let isNew = false;
    for (const guard of guards) {
      const asked = this.#byOutcome(guard);
      const times = guard.outcome ? ++asked.true : ++asked.false;
      if (times === 1) isNew = true;
      if (stimulus && asked.samples.size < SAMPLES) asked.samples.set(stimulusKey(stimulus), stimulus);
    }
    return isNew;
  }

  /** Whether a guard or condition ever had this outcome. */
  has({ actor, transition, condition }: GuardOutcome, outcome: boolean): boolean {
    return (this.#asked.get(`${actor}|${transition}|${condition}`)?.[`${outcome}`] ?? 0) > 0;
  }

  /** Returns a guard's statistics, or undefined if it was never evaluated. */
  asked(actor: ActorPath, transition: string, condition: string): GuardStatistics | undefined {
    return this.#asked.get(`${actor}|${transition}|${condition}`);
  }

  /** Records how many values were available for an event type. */
  values(type: string, count: number): void {
    this.#sent.set(type, (this.#sent.get(type) ?? 0) + count);
  }

  /** Whether payloads were requested for this key, but none were available. */
  isValueless(key: string): boolean {
    return this.#sent.get(key) === 0;
  }

  saw(world: SubjectStep['world']): void {
    for (const { path } of world.actors) this.#actors.add(path);
  }

  ran(actor: ActorPath): boolean {
    return this.#actors.has(actor);
  }

  threw(error: SynodError, input: unknown, stimuli: readonly Stimulus[]): void {
    const key = `${error.code} ${error.message}`;
    if (!this.#thrown.has(key)) this.#thrown.set(key, { error, input, stimuli });
  }

  get thrown(): readonly ThrownError[] {
    return [...this.#thrown.values()];
  }
}
