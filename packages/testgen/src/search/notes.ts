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
  /** The number of values that were available for each event type or result of an actor. */
  readonly #sent = new Map<string, number>();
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
    return Boolean(this.asked(actor, transition, condition)?.[`${outcome}`]);
  }

  /** Returns the guards that have never had the other outcome. */
  oneSided(guards: Iterable<GuardOutcome>): readonly GuardOutcome[] {
    return [...guards].filter((guard) => !this.has(guard, !guard.outcome));
  }

  /** Returns a guard's statistics, or undefined if it was never evaluated. */
  asked(actor: ActorPath, transition: string, condition: string): GuardStatistics | undefined {
    return this.#asked.get(`${actor}|${transition}|${condition}`);
  }

  readonly countValues = (key: string, count: number) => void this.#sent.set(key, (this.#sent.get(key) ?? 0) + count);

  /** Whether payloads were requested for this key, but none were available. */
  isValueless(key: string): boolean {
    return this.#sent.get(key) === 0;
  }

  threw(error: SynodError, input: unknown, stimuli: readonly Stimulus[]): void {
    const key = `${error.code} ${error.message}`;
    if (!this.#thrown.has(key)) this.#thrown.set(key, { error, input, stimuli });
  }

  get thrown(): readonly ThrownError[] {
    return [...this.#thrown.values()];
  }
}
