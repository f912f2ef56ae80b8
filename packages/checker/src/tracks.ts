import { PropertyEvaluator } from './search/evaluator.ts';
import type { ModelPath } from './search/path.ts';
import type { ModelProperty, StateSpace } from './space/state-space.ts';

/** The results of a property along a run. */
export interface PropertyTrack {
  readonly name: string;
  readonly kind: ModelProperty['kind'];
  /** The section of the paper that states the property. */
  readonly source: string;
  /**
   * The initial result, then each change: the number of steps after which the result applies, and the result. The
   * result of `leadsTo` is false from a state with `when` until one with `holds`.
   */
  readonly changes: readonly (readonly [steps: number, holds: boolean])[];
}

/** Evaluates every property along a path: state properties in each state, step properties for the step into it. */
export function propertyTracksOf(space: StateSpace, { rows, actions }: ModelPath): readonly PropertyTrack[] {
  const evaluator = new PropertyEvaluator(space);
  const marks = rows.map((row) => evaluator.of(row));
  return space.properties.map((property) => {
    const { name, kind, source } = property;
    const place = property.kind === 'step' ? -1 : evaluator.properties.indexOf(property);
    const holds = (step: number): boolean =>
      property.kind === 'step'
        ? !(step === 0 ? space.brokenAtStart : actions[step - 1]?.outcome?.broken)?.includes(property)
        : evaluator.holds(marks[step] as number, place);
    const all = rows.map((_, step) => holds(step));
    if (kind === 'leadsTo')
      for (const [step, mark] of marks.entries())
        all[step] ||= (all[step - 1] ?? true) && !evaluator.triggers(mark, place);
    const changes = all.flatMap((now, step) => (now === all[step - 1] ? [] : [[step, now] as const]));
    return { name, kind, source, changes };
  });
}
