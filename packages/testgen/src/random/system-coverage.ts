import type { ModelEdge } from '../conformance/graph.ts';
import { ReachedBoundaries } from '../conformance/reached.ts';
import type { ModelSurvey } from '../conformance/survey.ts';
import type { TestSubject } from '../steps/subject.ts';
import { CoverageTracker } from '../targets/tracker.ts';

/** The parts of a model that the runs on its system have covered. */
export class SystemCoverage {
  readonly counts = { runs: 0, steps: 0, worlds: 0 };
  readonly boundaries: ReachedBoundaries;
  readonly #transitions: CoverageTracker;
  readonly #worlds = new Set<string>();

  constructor(subject: TestSubject, survey: ModelSurvey) {
    this.boundaries = new ReachedBoundaries(survey);
    this.#transitions = new CoverageTracker(subject, ['transitions']);
  }

  /** Adds one run, with the steps that the system has taken. */
  add(edges: readonly ModelEdge[]): void {
    for (const { stimulus, taken } of edges) {
      this.#transitions.cover(this.#transitions.take(new Map(), stimulus, taken).covers);
      this.counts.worlds = this.#worlds.add(taken.world.key).size;
    }
    this.boundaries.add(edges);
    this.counts.steps += edges.length;
    this.counts.runs++;
  }

  get summary() {
    const transitions = { covered: this.#transitions.coveredCount, total: this.#transitions.targets.length };
    return { ...this.counts, transitions, unreachedBoundaries: this.boundaries.unreached };
  }
}
