import type { AnyMachineSnapshot, AnyStateMachine } from 'xstate';
import { type GuardResult, listenToGuards } from './guard-hooks.ts';
import { type GuardExplainer, type GuardOutcome, MAX_OUTCOMES } from './guards.ts';

interface Options {
  /** With `false`, nothing is recorded and the machine is not changed. */
  readonly explain?: GuardExplainer | false | undefined;
  /** Whether to record the step that begins now. Default: true. */
  isWatched?(): boolean;
  /** Receives an error of a postponed report, which must not reach the actor. */
  fail(error: unknown): void;
}

type Report = (outcomes: readonly GuardOutcome[]) => void;

/** Records the calls of guards that XState makes in a live actor's steps, and assigns them to microsteps. */
export class GuardRecorder {
  /** Ends the recording. */
  readonly stop: () => void = () => {};
  readonly #options: Options;
  /** The latest snapshot of the running step. */
  #at: AnyMachineSnapshot | undefined;
  /** The searches since the last microstep, by their result. XState reports that same array with its microstep. */
  readonly #searches = new Map<readonly object[] | undefined, readonly GuardResult[]>();
  readonly #eventless: GuardResult[] = [];
  /** The microstep that waits for the `always` guards after it. */
  #waiting: { readonly results: readonly GuardResult[]; readonly report: Report } | undefined;

  constructor(machine: AnyStateMachine | undefined, actor: object, options: Options) {
    this.#options = options;
    const { explain, isWatched } = options;
    if (!machine || explain === false) return;
    this.stop = listenToGuards(machine, actor, {
      explain,
      begin: (snapshot) => {
        this.rest();
        this.#at = isWatched?.() === false ? undefined : snapshot;
        return this.#at !== undefined;
      },
      selected: (snapshot, results, found) => {
        if (snapshot !== this.#at) return;
        this.#release(true);
        this.#searches.set(found, results);
      },
      eventless: (snapshot, results, outcome) => {
        if (snapshot !== this.#at) return;
        this.#eventless.push(...results);
        if (outcome !== false) this.#release(false);
      },
      end: () => {
        this.#release(true);
        this.#at = undefined;
      },
    });
  }

  /**
   * Reports the guards that selected a microstep, and the `always` guards after it if they are all false.
   * The report may wait for those guards, but it precedes the actor's next action.
   */
  microstep(after: object, transitions: readonly object[], report: Report): void {
    const snapshot = after as AnyMachineSnapshot;
    // An unhandled error event is reported with a new empty array.
    const search = transitions.length > 0 ? this.#searches.get(transitions) : this.#firstSearch();
    const results = [...this.#eventless, ...(search ?? [])];
    this.rest();
    this.#at &&= snapshot;
    if (this.#at && dependsOnEventlessGuards(snapshot)) this.#waiting = { results, report };
    else report(this.#outcomes(results));
  }

  /** Returns the guards of a microstep that threw, which XState does not report. */
  failed(): readonly GuardOutcome[] {
    return this.#outcomes(this.#eventless.length > 0 ? this.#eventless : this.#firstSearch());
  }

  /** Discards the results that no microstep has taken. */
  rest(): void {
    if (this.#searches.size > 0) this.#searches.clear();
    this.#eventless.length = 0;
  }

  #firstSearch(): readonly GuardResult[] {
    return this.#searches.values().next().value ?? [];
  }

  #release(withEventless: boolean): void {
    const waiting = this.#waiting;
    this.#waiting = undefined;
    try {
      waiting?.report(this.#outcomes([...waiting.results, ...(withEventless ? this.#eventless.splice(0) : [])]));
    } catch (error) {
      this.#options.fail(error);
    }
  }

  #outcomes(results: readonly GuardResult[]): readonly GuardOutcome[] {
    return results.slice(0, MAX_OUTCOMES).map(({ transition, condition, outcome, threw, call }) => {
      const plain = { transition, condition, outcome };
      return call && this.#options.explain ? call.explain(plain, threw) : plain;
    });
  }
}

/** Whether the active states have `always` transitions, all of which have guards. */
const dependsOnEventlessGuards = ({ _nodes }: AnyMachineSnapshot): boolean =>
  _nodes.some(({ always }) => always?.length) && _nodes.every(({ always = [] }) => always.every(({ guard }) => guard));
