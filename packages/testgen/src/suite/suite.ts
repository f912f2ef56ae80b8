import { canonical } from '@synod/protocol/internal/values';
import type { CoverageSearchResult } from '../search/result.ts';
import type { SearchStep } from '../search/run.ts';
import { toMarkedStep } from '../steps/step.ts';
import type { SubjectState, TestSubject } from '../steps/subject.ts';
import type { TestCase } from '../steps/test-case.ts';
import { COVERAGE_KINDS, type CoverageKind, type CoverageTarget } from '../targets/target.ts';
import type { CoverageTracker } from '../targets/tracker.ts';
import { candidateTests } from './candidates.ts';
import { selectTests } from './choose.ts';
import { lastPayloadText, nameOfTest, uniqueTestNames } from './name.ts';

/** A generated test with the targets credited to it. */
export interface GeneratedTest extends TestCase {
  /** The target that the test is named after. */
  readonly target: CoverageTarget;
  /** The other targets credited to this test. */
  readonly also: readonly CoverageTarget[];
}

/** Coverage kinds by priority, for naming a test that covers targets of several kinds. */
const LEADING: readonly CoverageKind[] = [
  'transitions',
  'delays',
  'pairs',
  'guards',
  'effects',
  'sometimes',
  'regions',
  'states',
];

/** Builds a small suite of short tests that covers all reached targets, in document order. */
export function buildTestSuite(
  subject: TestSubject,
  coverage: CoverageTracker,
  { witnesses }: CoverageSearchResult,
): readonly GeneratedTest[] {
  const { targets } = coverage;
  const order = new Map(targets.map(({ id }, at) => [id, at]));
  const split = waitSplitter(subject);
  const drafts = selectTests(candidateTests(coverage, witnesses), order)
    .flatMap(({ plan, fresh }) => {
      const own = fresh.flatMap((id) => targets[order.get(id) ?? -1] ?? []);
      const target = leading(own, plan.steps);
      return target ? { plan, own, target } : [];
    })
    .sort((a, b) => (order.get(a.target.id) ?? 0) - (order.get(b.target.id) ?? 0));
  const names = uniqueTestNames(
    drafts.map(({ plan: { origin, steps } }) => ({
      name: nameOfTest(origin.taken.world, steps, coverage),
      detail: lastPayloadText(steps),
    })),
  );
  return drafts.map(({ plan: { origin, steps }, own, target }, at) => ({
    name: names[at] ?? '',
    ...(origin.input !== undefined && { input: origin.input }),
    start: origin.taken.seen,
    steps: steps
      .flatMap((step, index) => split((steps[index - 1] ?? origin).taken.world, step))
      .map(({ stimulus, taken }) => toMarkedStep(stimulus, taken)),
    target,
    also: own.filter((each) => each !== target).sort(byKind),
  }));
}

const byKind = (a: CoverageTarget, b: CoverageTarget): number =>
  COVERAGE_KINDS.indexOf(a.kind) - COVERAGE_KINDS.indexOf(b.kind);

/** Picks the target to name a test after, preferring one that its last step covers. */
function leading(own: readonly CoverageTarget[], steps: readonly SearchStep[]): CoverageTarget | undefined {
  const last = new Set(steps.at(-1)?.covers);
  const rank = ({ id, kind }: CoverageTarget) => LEADING.indexOf(kind) + (last.has(id) ? 0 : LEADING.length);
  return [...own].sort((a, b) => rank(a) - rank(b))[0];
}

/** The smallest time step, in milliseconds. */
const INSTANT = 1;

/**
 * Splits the suite's first wait for each delayed transition in two,
 * to check that the transition does not fire a millisecond early.
 */
function waitSplitter(subject: TestSubject) {
  const done = new Set<string>();
  return (before: SubjectState, step: SearchStep): readonly SearchStep[] => {
    const { stimulus, taken } = step;
    if (!('wait' in stimulus) || stimulus.late || stimulus.wait <= INSTANT) return [step];
    const fresh = taken.transitions.filter(({ actor, transition }) => !done.has(`${actor}|${transition}`));
    if (fresh.length === 0) return [step];
    const almost = { ...stimulus, wait: stimulus.wait - INSTANT };
    const early = subject.step(before, almost);
    const rest = { ...stimulus, wait: INSTANT };
    const late = subject.step(early.world, rest);
    const same = late.world.key === taken.world.key && canonical(late.transitions) === canonical(taken.transitions);
    if (!same || early.transitions.length > 0) return [step];
    for (const { actor, transition } of fresh) done.add(`${actor}|${transition}`);
    return [
      { stimulus: almost, taken: early, covers: [] },
      { stimulus: rest, taken: late, covers: step.covers },
    ];
  };
}
