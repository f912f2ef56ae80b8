import { isSynodError } from '@synod/protocol';
import type { App } from '../app/model/app.ts';
import { findingName } from '../app/model/finding-names.ts';
import { type AppMember, activeActorsOf, parentIn } from '../app/model/member.ts';
import type { AppState } from '../app/model/state.ts';
import { followSteps, lastOf, stepsOf, type TakenRun, withTimes } from '../app/search/confirm.ts';
import { repeatsUnderXState } from '../app/search/real-run.ts';
import type { ChartPart } from '../load/chart-source.ts';
import { type AppStep, isEventStep, withoutTime } from '../steps/app-step.ts';
import { asRecord } from '../values/as-record.ts';
import { findDroppedEvent } from './dropped-event.ts';
import { invocationOf, listNames, PromiseProbe, type Suspicion } from './probe.ts';
import { findStaleResult } from './stale-result.ts';

const FINDERS = { dropped: findDroppedEvent, stale: findStaleResult };

type WarningKind = keyof typeof FINDERS;

/** A suspicion whose run XState has repeated. */
interface Warning extends Suspicion {
  readonly kind: WarningKind;
  readonly promise: string;
  /** One for each subject, and for each promise that has the same warning. */
  readonly names: readonly string[];
  /** Undefined for a spawned promise. */
  readonly part: ChartPart | undefined;
}

/** The most states to keep for one promise, and the most of them that have the same state value and the same cause. */
const MAX_SAMPLES = 12;
const MAX_SIMILAR = 2;

/** A run at whose end a promise is running. */
interface Sample {
  readonly input: unknown;
  readonly steps: readonly AppStep[];
  readonly member: AppMember;
  /** The index of the promise among the active actors. */
  readonly index: number;
  readonly similarity: string;
}

/**
 * Keeps the first states of a search in which each promise runs.
 * They are probed afterwards, so the search stays the same.
 */
export class PromiseSamples {
  readonly #byPromise = new Map<object, Sample[]>();

  add({ worlds, input }: AppState, stepsTo: () => readonly AppStep[]): void {
    for (const [member, world] of worlds)
      for (const [index, { kind, ref }] of activeActorsOf(world).entries()) {
        if (kind !== 'promise') continue;
        const owner = parentIn(world, ref);
        const key = invocationOf(owner, ref)?.definition ?? ref.logic;
        const samples = this.#byPromise.get(key) ?? [];
        if (samples.length >= MAX_SAMPLES) continue;
        const steps = stepsTo();
        const similarity = JSON.stringify([owner?.snapshot.value, asRecord(asRecord(steps.at(-1)).send).type]);
        if (samples.filter((each) => each.similarity === similarity).length < MAX_SIMILAR)
          this.#byPromise.set(key, [...samples, { input, steps, member, index, similarity }]);
      }
  }

  clear(): void {
    this.#byPromise.clear();
  }

  /** Returns at most one warning of each kind for each promise. Calls `onTry` for each state that it probes. */
  warnings(app: App, onTry?: () => void): readonly Warning[] {
    const kinds = (Object.keys(FINDERS) as WarningKind[]).filter((kind) => !app.options.ignore?.includes(kind));
    const firstOf = (kind: WarningKind, samples: readonly Sample[]) => {
      for (const sample of samples) {
        onTry?.();
        const found = probeSample(app, kind, sample);
        if (found) return found;
      }
      return [];
    };
    return kinds.flatMap((kind) => {
      const all = [...this.#byPromise.values()].flatMap((each) => firstOf(kind, each));
      const accepted = all.filter(({ names }) => names.every((name) => app.accepts(name)));
      return [...accepted, ...mergeRepetitions(all.filter((each) => !accepted.includes(each)))];
    });
  }
}

/** Probes each promise in each state of a run, with the run's next event first. */
export function warningsInRun(app: App, kind: WarningKind, run: TakenRun): readonly Warning[] {
  if (app.options.ignore?.includes(kind)) return [];
  const steps = stepsOf(run).map(withoutTime);
  return run.flatMap(({ state: { worlds, input } }, at) => {
    const next = steps.slice(at, at + 1).filter(isEventStep);
    return [...worlds].flatMap(([member, world]) =>
      activeActorsOf(world).flatMap((actor, index) => {
        const sample = { input, steps: steps.slice(0, at), member, index };
        return (actor.kind === 'promise' && probeSample(app, kind, sample, next)) || [];
      }),
    );
  });
}

/** Merges each warning into the first one that has all of its subjects. */
function mergeRepetitions(warnings: readonly Warning[]): readonly Warning[] {
  const sorted = warnings.toSorted((a, b) => b.subjects.length - a.subjects.length);
  const firstLike = ({ subjects }: Warning) =>
    sorted.find((other) => subjects.every((each) => other.subjects.includes(each)));
  return warnings.flatMap((warning) => {
    const merged = sorted.filter((each) => firstLike(each) === warning);
    const [own, ...others] = new Set(merged.map(({ promise }) => promise));
    const also = others.length > 0 ? ` This also concerns ${listNames(others)}.` : '';
    return own === undefined
      ? []
      : { ...warning, names: merged.flatMap(({ names }) => names), message: warning.message + also };
  });
}

function probeSample(
  app: App,
  kind: WarningKind,
  { input, steps, member, index }: Omit<Sample, 'similarity'>,
  first?: readonly AppStep[],
): Warning | undefined {
  try {
    const start = followSteps(app, input, steps);
    const world = lastOf(start).state.worlds.get(member);
    const promise = world && activeActorsOf(world)[index];
    const probe = promise && new PromiseProbe(app, start, member, promise, first);
    const found = probe && FINDERS[kind](probe);
    if (!found) return undefined;
    const run = withTimes(app, found.run);
    const repeats = run.length === found.run.length && repeatsUnderXState(run);
    const names = found.subjects.map((subject) => findingName(kind, `${subject} during ${probe.title}`));
    return repeats ? { ...found, run, kind, names, promise: probe.title, part: probe.invocation } : undefined;
  } catch (error) {
    // A probe can go beyond the bounds of the search, where a property or a fake may throw.
    // That must not change the verdict.
    if (isSynodError(error)) return undefined;
    throw error;
  }
}
