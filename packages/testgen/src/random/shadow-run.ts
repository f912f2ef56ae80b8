import { canonical, describeError } from '@synod/protocol/internal';
import { MachineRun } from '../play/machine-adapter.ts';
import { applyStimulus, startImplementation } from '../play/play.ts';
import type { MachineViolation } from '../properties/property.ts';
import type { SubjectState, TestSubject } from '../steps/subject.ts';
import type { Expectation, Stimulus } from '../steps/test-case.ts';
import { findValueDifference } from '../values/difference.ts';
import { modelOf } from '../world/subject.ts';

export interface ShadowRunOptions {
  /** Whether to check that XState reaches the same states as the random run. */
  readonly real: boolean;
  readonly roundTrip: boolean;
  /** Keys of the states whose round trip has been checked, shared between runs. */
  readonly tried: Set<string>;
  /** Collects the timers that a restore would lose. */
  readonly lost: Set<string>;
}

/**
 * Repeats a random run under XState. To check persistence, it restores a second actor (the twin) from each snapshot
 * and compares the next step of both.
 */
export class XStateShadowRun {
  readonly #subject: TestSubject;
  readonly #options: ShadowRunOptions;
  readonly #run: MachineRun;
  #twin: MachineRun | undefined;

  constructor(subject: TestSubject, options: ShadowRunOptions) {
    this.#subject = subject;
    this.#options = options;
    this.#run = new MachineRun(subject.machine, undefined, modelOf(subject) ?? subject);
  }

  start(input: unknown, world: SubjectState): MachineViolation | undefined {
    void startImplementation(this.#run, input);
    return this.#look(this.#run.observe(), world);
  }

  step(stimulus: Stimulus, before: SubjectState, after: SubjectState): MachineViolation | undefined {
    const twin = this.#twin;
    this.#twin = undefined;
    applyStimulus(this.#run, stimulus);
    const seen = this.#run.observe();
    if (twin) {
      const broken = this.#sameReaction(twin, stimulus, seen, before);
      twin.stop();
      if (broken) return broken;
    }
    return this.#look(seen, after);
  }

  stop(): void {
    this.#twin?.stop();
    this.#run.stop();
  }

  #look(seen: Expectation, world: SubjectState): MachineViolation | undefined {
    return (
      (this.#options.real ? stateMismatch(seen, world) : undefined) ??
      (this.#options.roundTrip ? this.#roundTrip(seen, world) : undefined)
    );
  }

  #roundTrip(seen: Expectation, world: SubjectState): MachineViolation | undefined {
    const { tried, lost } = this.#options;
    if (tried.has(world.key) || world.status !== 'active') return undefined;
    tried.add(world.key);
    for (const { actor, id } of world.timers) lost.add(actor === '' ? id : `${actor}: ${id}`);
    const stored = persisted(this.#run);
    if ('property' in stored) return stored;
    const twin = new MachineRun(this.#subject.machine, stored.snapshot, modelOf(this.#subject) ?? this.#subject);
    twin.continue(this.#run);
    try {
      twin.start(undefined);
    } catch (error) {
      return lossOf(`it cannot be restored: ${describeError(error)}`);
    }
    const broken = compare(seen, twin.observe(), ['state', 'status', 'output', 'context', 'actors']);
    const history = findValueDifference(historyOf(stored.snapshot), historyOf(persisted(twin)));
    if (broken ?? history) return broken ?? lossOf(`the history ${history?.path} is not restored`);
    this.#twin = twin;
    return undefined;
  }

  /** Compares the restored twin's step with the original's. Waits are skipped, because persisted snapshots have no timers. */
  #sameReaction(
    twin: MachineRun,
    stimulus: Stimulus,
    seen: Expectation,
    before: SubjectState,
  ): MachineViolation | undefined {
    if ('wait' in stimulus && before.timers.length > 0) return undefined;
    try {
      applyStimulus(twin, stimulus);
    } catch (error) {
      return lossOf(`the restored machine reacts differently: ${describeError(error)}`);
    }
    const fields = ['state', 'status', 'output', 'context', 'actors', 'emitted', 'told', 'actions'] as const;
    const broken = compare(seen, twin.observe(), fields);
    return (
      broken && { ...broken, message: `${broken.message} The difference appears in the first step after restoring.` }
    );
  }
}

const ROUND_TRIP = 'Round-trips through its persisted snapshot';

const lossOf = (what: string): MachineViolation => ({
  property: ROUND_TRIP,
  kind: 'roundTrip',
  message: `After persisting as JSON and restoring, ${what}.`,
});

function persisted(run: MachineRun): { readonly snapshot: unknown } | MachineViolation {
  try {
    return { snapshot: JSON.parse(JSON.stringify(run.persist())) };
  } catch (error) {
    return lossOf(`nothing is left, because persisting failed: ${describeError(error)}`);
  }
}

function historyOf(stored: unknown): unknown {
  const { snapshot = stored } = stored as { readonly snapshot?: unknown };
  return (snapshot as { readonly historyValue?: unknown } | undefined)?.historyValue;
}

/** Reports the first field that differs after a restore. */
function compare(
  was: Expectation,
  is: Expectation,
  fields: readonly (keyof Expectation)[],
): MachineViolation | undefined {
  for (const field of fields) {
    const [before, after] = field === 'actors' ? [pathsOf(was), pathsOf(is)] : [was[field], is[field]];
    const first = findValueDifference(before, after);
    if (!first) continue;
    const where = [field, ...first.path].join('.');
    return lossOf(`${where} has changed from ${first.before} to ${first.after}`);
  }
  return undefined;
}

const pathsOf = ({ actors = [] }: Expectation): readonly string[] => actors.map(({ path }) => path);

/** Reports a violation if XState and the random run reached different states. */
function stateMismatch(seen: Expectation, world: SubjectState): MachineViolation | undefined {
  const [expected, actual] = [canonical([world.value, world.status]), canonical([seen.state, seen.status])];
  if (expected === actual) return undefined;
  return {
    property: 'Runs under XState as it is explored',
    kind: 'real',
    message: `XState reaches ${actual}, but the exploration reaches ${expected}. This is a bug in Synod; please report it.`,
  };
}
