import { isSynodError } from '@synod/protocol';
import { withPatchedGlobals } from '@synod/statechart/internal';
import { type PreviousTest, readPreviousFile } from '../previous/file.ts';
import { stimulusOfStep } from '../steps/step.ts';
import type { SubjectStep, TestSubject } from '../steps/subject.ts';
import type { TestCase } from '../steps/test-case.ts';
import { withoutInternalIds } from '../targets/titles.ts';
import { runOf } from '../world/try-step.ts';
import { type BehaviourChange, changesOf, type Occurrence } from './change.ts';
import { type Handler, isNew, statesThatLose } from './handlers.ts';
import type { BehaviourRecord } from './record.ts';
import { outermost, recordedSteps, without } from './recorded.ts';
import { type Replay, replay } from './replay.ts';
import { shownTest } from './shown.ts';
import { Versions } from './versions.ts';

export interface FileComparison {
  readonly changes: readonly BehaviourChange[];
  /** The number of previous steps that follow a change of course, and were therefore not replayed. */
  readonly skippedSteps: number;
}

interface TakenTest {
  readonly test: TestCase;
  readonly taken: readonly SubjectStep[];
}

type ReplayedTest = Replay & { readonly test: PreviousTest };

/**
 * Compares a generated file and its record with a machine, its current tests and their record.
 * Returns undefined if the file has no tests that can be read.
 */
export function compareWithFile(
  previous: { readonly source: string; readonly record: BehaviourRecord },
  subject: TestSubject,
  { tests, record }: { readonly tests: readonly TestCase[]; readonly record: BehaviourRecord },
  cases?: unknown,
): FileComparison | undefined {
  const old = readPreviousFile(previous.source, cases).tests;
  if (old.length === 0 || old.some(({ start }) => start?.state === undefined)) return undefined;
  return withPatchedGlobals(() => {
    const versions = new Versions(subject, old, previous.record, record);
    const fields = new Set(
      tests.flatMap(({ start, steps }) => [start, ...steps]).flatMap((step) => Object.keys(step?.context ?? {})),
    );
    const isSharedField = (field: string) => fields.has(field) && versions.oldFields.has(field);
    const replays = old.map((test) => ({ test, ...replay(test, versions, isSharedField) }));
    const current = tests.map((test) => {
      const results = [...runOf(subject, test.input, test.steps.map(stimulusOfStep))];
      return { test, taken: results.filter((each): each is SubjectStep => !isSynodError(each)) };
    });
    const replayed = replays.flatMap(({ occurrences }) => occurrences);
    const listed = new Set(replayed.flatMap(({ place }) => place.split(', then ')));
    const added = versions.current.handlers.filter((each) => isNew(each, versions.previous, versions.current));
    const changes = changesOf([
      ...replayed,
      ...removedStates(old, versions),
      ...removedTransitions(added, listed, versions),
      ...additions(added, listed, { replays, current, record: previous.record }, versions),
    ]);
    return { changes, skippedSteps: replays.reduce((sum, { rest }) => sum + rest.length, 0) };
  });
}

const NOT_IN_CHART = 'no longer in the chart';

function removedStates(old: readonly PreviousTest[], { oldStates, states }: Versions): readonly Occurrence[] {
  return outermost(without(oldStates, states)).map((path) => {
    const runs = old.flatMap((test) => {
      const at = recordedSteps(test).findIndex(({ to }) => to.includes(path));
      return at < 0 ? [] : [shownTest(test).lines.slice(0, at + 1)];
    });
    const [run = []] = runs.sort((a, b) => a.length - b.length);
    return {
      kind: 'lost',
      place: `the state ${path}`,
      cause: run.length > 0 ? 'states' : path,
      detail: NOT_IN_CHART,
      run,
    };
  });
}

/**
 * Finds the lost transitions that no replay has `listed`: those without a test, those of child machines, and those
 * behind another change. A transition that now leads elsewhere, or to a renamed state, is not lost.
 */
function removedTransitions(added: readonly Handler[], listed: ReadonlySet<string>, versions: Versions) {
  const { previous, current } = versions;
  return previous.handlers.flatMap((old): Occurrence[] => {
    const { actor, title, trigger, targets } = old;
    const isRenamed = targets.some((target) => !current.has(actor, target));
    const isReplacedIn = (state: string) =>
      added.some(
        (each) =>
          each.actor === actor &&
          each.trigger === trigger &&
          each.appliesIn(state) &&
          (isRenamed || listed.has(each.title)),
      );
    if (statesThatLose(old, current).every(isReplacedIn) || listed.has(title)) return [];
    return [{ kind: 'lost', place: title, cause: title, detail: versions.whereLost(old) || NOT_IN_CHART, run: [] }];
  });
}

/** Maps each target that tests cover to the shortest run that covers it. */
function coveredBy(tests: readonly TakenTest[], { coverage }: Versions) {
  const covered = new Map<string, TakenTest & { readonly at: number }>();
  for (const { test, taken } of tests)
    for (const [at, step] of taken.entries())
      for (const id of coverage.take(undefined, test.steps[at - 1], step, taken[at - 1]?.world).covers)
        if (at < (covered.get(id)?.at ?? Infinity)) covered.set(id, { test, taken, at });
  return covered;
}

/** Lists the transitions that are `added`, those that had no test, and guard results and effects that had none. */
function additions(
  added: readonly Handler[],
  changed: ReadonlySet<string>,
  {
    replays,
    current,
    record,
  }: { replays: readonly ReplayedTest[]; current: readonly TakenTest[]; record: BehaviourRecord },
  versions: Versions,
): readonly Occurrence[] {
  const before = coveredBy(replays, versions);
  const now = coveredBy(current, versions);
  const uncertain = replays.flatMap((each) => each.uncertain);
  const listed = new Set(changed);
  return versions.coverage.targets.flatMap((target): Occurrence[] => {
    if (!('transition' in target)) return [];
    const found = now.get(target.id);
    const title = versions.titleOf(target);
    const hasTitle = (each: Handler) => each.title === title;
    const wasUntested = () => versions.previous.handlers.some((each) => hasTitle(each) && !each.isTested);
    const isNewDetail = () => {
      const handler = versions.current.handlers.find(hasTitle);
      // An effect belongs to the whole step, so it cannot be attributed to one of several transitions.
      if (target.kind === 'effects' && found?.taken[found.at]?.transitions[1]) return false;
      if (handler && uncertain.some((step) => versions.triggers(step, handler))) return false;
      return !before.has(target.id) && record.coverage.some(({ kind }) => kind === target.kind);
    };
    const isAdded = target.kind === 'transitions' && added.some(hasTitle);
    if (listed.has(title) || !(isAdded || (found && (target.kind === 'transitions' ? wasUntested() : isNewDetail()))))
      return [];
    listed.add(title);
    const run = found ? shownTest(found.test).lines.slice(0, found.at + 1) : [];
    const place = withoutInternalIds(target.title);
    return [{ kind: isAdded ? 'new' : 'newly-tested', place, cause: target.id, detail: '', run }];
  });
}
