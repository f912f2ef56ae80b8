import { truncateText } from '@synod/protocol/internal/trace';
import { canonical, firstDifference, isObject, isPlain } from '@synod/protocol/internal/values';
import { describeError } from '@synod/statechart/internal';
import { EFFECTS } from '../play/compare.ts';
import { MachineRun } from '../play/machine-adapter.ts';
import { applyStimulus, startImplementation } from '../play/play.ts';
import type { MachineViolation } from '../properties/property.ts';
import type { SubjectState, TestSubject } from '../steps/subject.ts';
import type { Expectation, Stimulus } from '../steps/test-case.ts';
import { modelOf } from '../world/subject.ts';

interface ShadowOptions {
  readonly subject: TestSubject;
  readonly real?: boolean;
  readonly roundTrip?: boolean;
  readonly record?: { readonly restored: Set<string>; readonly lostTimers: Set<string> };
}

/**
 * Repeats a random run under XState. To check persistence, it restores a second actor (the twin) from each snapshot
 * and compares the next step of both.
 */
export class XStateShadowRun {
  readonly #restored: Set<string>;
  readonly #options: ShadowOptions;
  readonly #run: MachineRun;
  #twin: MachineRun | undefined;

  constructor(options: ShadowOptions) {
    this.#options = options;
    this.#restored = options.record?.restored ?? new Set();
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
    const broken = this.#options.real ? stateMismatch(seen, world) : undefined;
    return broken ?? this.#roundTrip(seen, world);
  }

  #roundTrip(seen: Expectation, world: SubjectState): MachineViolation | undefined {
    const { subject, roundTrip, record } = this.#options;
    if (!roundTrip || this.#restored.has(world.key) || world.status !== 'active') return undefined;
    this.#restored.add(world.key);
    for (const { actor, id } of world.timers) record?.lostTimers.add(actor === '' ? id : `${actor}: ${id}`);
    const stored = persisted(this.#run);
    if ('property' in stored) return stored;
    const twin = runOf(subject, stored.snapshot);
    twin.continue(this.#run);
    try {
      twin.start(undefined);
    } catch (error) {
      return lossOf(`it cannot be restored: ${describeError(error)}`);
    }
    const broken = compare(seen, twin.observe(), STATE_FIELDS);
    const history = differenceOf(historyOf(stored.snapshot), historyOf(persisted(twin)));
    if (broken ?? history) return broken ?? lossOf(`the history ${history?.path} is not restored`);
    this.#twin = twin;
    return undefined;
  }
}

const runOf = (subject: TestSubject, snapshot?: unknown) =>
  new MachineRun(subject.machine, snapshot, modelOf(subject) ?? subject);

/** Compares the restored twin's step with the original's. Waits are skipped, as persisted snapshots have no timers. */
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

const isSame = (a: unknown, b: unknown): boolean => canonical(a) === canonical(b);

/** Throws for a cyclic value. */
const differenceOf = (a: unknown, b: unknown) =>
  isSame(a, b) ? undefined : firstDifference(a, b, { hasFields: isPlain, isSame });

/** Reports the first field that differs after a restore. */
function compare(was: Expectation, is: Expectation, fields: readonly (keyof Expectation)[]) {
  for (const field of fields) {
    const first = field === 'actors' ? differenceOf(pathsOf(was), pathsOf(is)) : differenceOf(was[field], is[field]);
    if (!first) continue;
    return lossOf(`${[field, ...first.path].join('.')} has changed from ${describe(first.a)} to ${describe(first.b)}`);
  }
  return undefined;
}

/** Describes an instance by its class, and other values by their content. */
function describe(value: unknown): string {
  if (!isObject(value)) return typeof value === 'bigint' ? `${value}n` : (JSON.stringify(value) ?? String(value));
  const name = value.constructor?.name ?? 'Object';
  return name === 'Object' || name === 'Array' ? truncateText(canonical(value), 60) : `a ${name}`;
}

const pathsOf = ({ actors = [] }: Expectation): readonly string[] => actors.map(({ path }) => path);

/** Reports a violation if XState and the random run reached different states. */
function stateMismatch(seen: Expectation, world: SubjectState): MachineViolation | undefined {
  const expected = canonical([world.value, world.status]);
  const actual = canonical([seen.state, seen.status]);
  if (expected === actual) return undefined;
  return {
    property: 'Runs under XState as it is explored',
    kind: 'real',
    message: `XState reaches ${actual}, but the exploration reaches ${expected}. This is a bug in Synod; please report it.`,
  };
}
