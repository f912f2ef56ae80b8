import { canonical, describeError } from '@synod/protocol/internal';
import { EFFECTS } from '../play/compare.ts';
import { MachineRun } from '../play/machine-adapter.ts';
import { applyStimulus, startImplementation } from '../play/play.ts';
import type { MachineViolation } from '../properties/property.ts';
import type { SubjectState, TestSubject } from '../steps/subject.ts';
import type { Expectation, Stimulus } from '../steps/test-case.ts';
import { findValueDifference } from '../values/difference.ts';
import { modelOf } from '../world/subject.ts';

type ShadowRunOptions = { readonly subject: TestSubject; readonly real?: boolean; readonly roundTrip?: boolean };

export interface ShadowRecord {
  /** Keys of the states whose round trip has been checked, shared between runs. */
  readonly restored: Set<string>;
  /** Collects the timers that a restore would lose. */
  readonly lostTimers: Set<string>;
}

/**
 * Repeats a random run under XState. To check persistence, it restores a second actor (the twin) from each snapshot
 * and compares the next step of both.
 */
export class XStateShadowRun {
  readonly #record: ShadowRecord;
  readonly #options: ShadowRunOptions;
  readonly #run: MachineRun;
  #twin: MachineRun | undefined;

  constructor(options: ShadowRunOptions, record: ShadowRecord = { restored: new Set(), lostTimers: new Set() }) {
    this.#options = options;
    this.#record = record;
    this.#run = runOf(options.subject);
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
    const broken = twin && differenceInStep(twin, stimulus, seen, before);
    twin?.stop();
    return broken ?? this.#look(seen, after);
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
    const { restored, lostTimers } = this.#record;
    if (restored.has(world.key) || world.status !== 'active') return undefined;
    restored.add(world.key);
    for (const { actor, id } of world.timers) lostTimers.add(actor === '' ? id : `${actor}: ${id}`);
    const stored = persisted(this.#run);
    if ('property' in stored) return stored;
    const twin = runOf(this.#options.subject, stored.snapshot);
    twin.continue(this.#run);
    try {
      twin.start(undefined);
    } catch (error) {
      return lossOf(`it cannot be restored: ${describeError(error)}`);
    }
    const broken = compare(seen, twin.observe(), STATE_FIELDS);
    const history = findValueDifference(historyOf(stored.snapshot), historyOf(persisted(twin)));
    if (broken ?? history) return broken ?? lossOf(`the history ${history?.path} is not restored`);
    this.#twin = twin;
    return undefined;
  }
}

const runOf = (subject: TestSubject, snapshot?: unknown) =>
  new MachineRun(subject.machine, snapshot, modelOf(subject) ?? subject);

/** Compares the restored twin's step with the original's. Waits are skipped, because persisted snapshots have no timers. */
function differenceInStep(twin: MachineRun, stimulus: Stimulus, seen: Expectation, before: SubjectState) {
  if ('wait' in stimulus && before.timers.length > 0) return undefined;
  try {
    applyStimulus(twin, stimulus);
  } catch (error) {
    return lossOf(`the restored machine reacts differently: ${describeError(error)}`);
  }
  const broken = compare(seen, twin.observe(), [...STATE_FIELDS, ...EFFECTS]);
  return (
    broken && { ...broken, message: `${broken.message} The difference appears in the first step after restoring.` }
  );
}

const STATE_FIELDS = ['state', 'status', 'output', 'context', 'actors'] as const;

const lossOf = (what: string): MachineViolation => ({
  property: 'Round-trips through its persisted snapshot',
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
