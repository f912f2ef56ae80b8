import { isSynodError } from '@synod/protocol';
import { withPatchedGlobals } from '@synod/statechart/internal';
import { type PreviousTest, readPreviousFile } from '../previous/file.ts';
import { stimulusOfStep } from '../steps/step.ts';
import type { SubjectStep, TestSubject } from '../steps/subject.ts';
import type { TestCase } from '../steps/test-case.ts';
import { withoutInternalIds } from '../targets/titles.ts';
import { runOf } from '../world/try-step.ts';
import { type BehaviourChange, changesOf, type Occurrence } from './change.ts';
import { outermost, parseTitle, recordedSteps, transitionOfHeading, without } from './recorded.ts';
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
 * Compares the generated file `previous` with a machine and its current tests.
 * Returns undefined if the file has no tests that can be read.
 */
export function compareWithFile(
  previous: string,
  subject: TestSubject,
  tests: readonly TestCase[],
  cases?: unknown,
): FileComparison | undefined {
  const old = readPreviousFile(previous, cases).tests;
  if (old.length === 0 || old.some(({ start }) => start?.state === undefined)) return undefined;
  return withPatchedGlobals(() => {
    const versions = new Versions(subject, old);
    const fields = new Set(
      tests.flatMap(({ start, steps }) => [start, ...steps]).flatMap((step) => Object.keys(step?.context ?? {})),
    );
    const isSharedField = (field: string) => fields.has(field) && versions.oldFields.has(field);
    const replays = old.map((test) => ({ test, ...replay(test, versions, isSharedField) }));
    const current = tests.map((test) => {
      const results = [...runOf(subject, test.input, test.steps.map(stimulusOfStep))];
      return { test, taken: results.filter((each): each is SubjectStep => !isSynodError(each)) };
    });
    const changes = changesOf([
      ...replays.flatMap(({ occurrences }) => occurrences),
      ...removedStates(old, versions),
      ...removedTransitions(replays, versions),
      ...additions(previous, replays, current, versions),
    ]);
    return { changes, skippedSteps: replays.reduce((sum, { rest }) => sum + rest.length, 0) };
  });
}

const NOT_IN_CHART = 'no longer in the chart';

function removedStates(old: readonly PreviousTest[], { oldStates, states }: Versions): readonly Occurrence[] {
  const removed = outermost(without(oldStates, states));
  return old.flatMap((test) =>
    removed.flatMap((path): Occurrence[] => {
      const at = recordedSteps(test).findIndex(({ to }) => to.includes(path));
      if (at < 0) return [];
      const run = shownTest(test).lines.slice(0, at + 1);
      return [{ kind: 'lost', place: `the state ${path}`, cause: 'states', detail: NOT_IN_CHART, run }];
    }),
  );
}

/** Finds the removed transitions that no replay shows: those of child machines, and those behind another change. */
function removedTransitions(replays: readonly ReplayedTest[], versions: Versions): readonly Occurrence[] {
  const compared = replays.flatMap(({ test, rest }) => recordedSteps(test).slice(0, -rest.length || undefined));
  const known = new Set(
    [...versions.transitions, ...compared.flatMap((step) => versions.oldTransitionsOf(step))].map(
      ({ unguarded }) => unguarded,
    ),
  );
  return replays.flatMap(({ test, rest }): Occurrence[] => {
    const named = transitionOfHeading(test.heading);
    if (!named || known.has(named.unguarded)) return [];
    const isOfChild = named.source.includes(': ');
    if (!isOfChild && (rest.length === 0 || ![versions.root, ...versions.states].includes(named.source))) return [];
    const { title } = named;
    return [{ kind: 'lost', place: title, cause: title, detail: NOT_IN_CHART, run: shownTest(test).lines }];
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

/** Lists the transitions that only the current tests take, and such guard results and effects of the others. */
function additions(
  previous: string,
  replays: readonly ReplayedTest[],
  current: readonly TakenTest[],
  versions: Versions,
): readonly Occurrence[] {
  const before = coveredBy(replays, versions);
  const now = coveredBy(current, versions);
  const rest = replays.flatMap((each) => each.rest);
  const uncertain = replays.flatMap((each) => each.uncertain);
  const header = previous.split(/^import /m)[0] ?? '';
  const [, total] = /\b(\d+) of \1 transitions\b/.exec(header) ?? [];
  const replayed = [...before.keys()].filter((id) => id.startsWith('transitions|')).length;
  // A transition is certainly new only if the replay has accounted for every transition of the previous chart.
  const isComplete = rest.length === 0 && replayed >= Number(total);
  const changed = replays.flatMap(({ occurrences }) => occurrences.flatMap(({ place }) => place.split(', then ')));
  const listed = new Set(changed);
  return versions.coverage.targets.flatMap((target): Occurrence[] => {
    const found = now.get(target.id);
    if (!found || before.has(target.id) || !('transition' in target)) return [];
    const title = versions.titleOf(target);
    const name = parseTitle(title);
    const isTransition = target.kind === 'transitions';
    // A recorded step does not show the transitions that follow its first, nor those of child machines.
    const [first, second] = found.taken[found.at]?.transitions ?? [];
    // An effect belongs to the whole step, so it cannot be attributed to one of several transitions.
    if (target.kind === 'effects' && second) return [];
    const isHidden = target.actor !== '' || (first !== undefined && first.transition !== target.transition);
    const isSkipped =
      (isTransition && isHidden && rest.length > 0) ||
      (name && uncertain.some((step) => versions.triggers(step, name)));
    const isNamed = isTransition && versions.oldTransitions.some((each) => each.title === title);
    const isRepeated = listed.has(title);
    listed.add(title);
    if (isSkipped || isNamed || isRepeated || !(isTransition || header.includes(target.kind))) return [];
    const kind = isTransition && isComplete ? 'new' : 'newly-tested';
    const run = shownTest(found.test).lines.slice(0, found.at + 1);
    return [{ kind, place: withoutInternalIds(target.title), cause: target.id, detail: '', run }];
  });
}
