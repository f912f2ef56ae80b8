import { stimulusKey } from '../explore/stimuli.ts';
import { NO_WAIT_METHOD } from '../play/optional-wait.ts';
import type { BoundarySide } from './boundaries.ts';
import { BOUNDARY_DISTANCES, offsetFromBoundary } from './comparisons.ts';
import { lastEdgeOf, type ModelEdge, waitOf } from './graph.ts';
import type { ModelSurvey } from './survey.ts';

const NO_WAIT_TAKEN = 'Time was not tested: the model reads the clock, but no run has waited; take more runs.';

/** Records which sides of the model's boundaries the steps on the system have reached. */
export class ReachedBoundaries {
  readonly #survey: ModelSurvey;
  /** The least distance from the boundary, by comparison and outcome. */
  readonly #gaps = new Map<string, number>();
  readonly #timed = new Set<string>();
  #hasWaited = false;

  constructor(survey: ModelSurvey) {
    this.#survey = survey;
  }

  /** Records the steps of one run. */
  add(edges: readonly ModelEdge[]): void {
    let now = 0;
    for (const edge of edges) {
      now += waitOf(edge);
      if (this.#survey.graph.readsClock) this.#timed.add(keyOf(edge, now));
      for (const result of edge.comparisons) {
        const { comparison, outcome } = result;
        const gap = BOUNDARY_DISTANCES[comparison.operator] ? Math.abs(offsetFromBoundary(result, outcome)) : 0;
        const key = `${comparison.id}=${outcome}`;
        this.#gaps.set(key, Math.min(gap, this.#gaps.get(key) ?? Infinity));
      }
    }
    this.#hasWaited ||= now > 0;
  }

  get notes(): readonly string[] {
    const { graph, clock } = this.#survey;
    if (!graph.readsClock || this.#hasWaited) return [];
    return [clock.mayWait ? NO_WAIT_TAKEN : NO_WAIT_METHOD];
  }

  get unreached(): readonly string[] {
    const { boundaries, clock } = this.#survey;
    const times = new Set(clock.runs.map(({ side }) => side));
    for (const { side, path } of clock.runs) {
      const now = path.edges.reduce((sum, edge) => sum + waitOf(edge), 0);
      if (this.#timed.has(keyOf(lastEdgeOf(path), now))) times.delete(side);
    }
    return [...new Set([...boundaries.sides.map((side) => this.#describe(side)), ...times])].flatMap(
      (each) => each ?? [],
    );
  }

  #describe({ comparison: { id, text, title, operator, isOptional }, outcome, witness }: BoundarySide) {
    const gap = this.#gaps.get(`${id}=${outcome}`);
    if (gap === 0 || operator === '' || (isOptional && witness?.offset !== 0)) return undefined;
    const nearest = gap === undefined ? '' : ` (the nearest step was ${Number(gap.toPrecision(13))} away)`;
    return `${text.replaceAll(IMPORTED_CALLEE, '$1')} is ${outcome}${nearest}: ${title}`;
  }
}

/** A compiler writes the call of an import as `(0, _module.name)()`. */
const IMPORTED_CALLEE = /\(0, ?_[\w$]+\.([\w$]+)\)(?=\()/g;

const keyOf = ({ from, stimulus }: ModelEdge, now: number): string => `${now} ${from.key} ${stimulusKey(stimulus)}`;
