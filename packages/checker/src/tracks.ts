import type { Property } from '@synod/protocol';
import { Judgement } from './search/judgement.ts';
import type { Path } from './search/path.ts';
import type { World } from './world/world.ts';

/** The results of a property along a run. */
export interface PropertyTrack {
  readonly name: string;
  readonly kind: Property['kind'];
  /** The section of the paper that states the property. */
  readonly source: string;
  /** The initial result, then each change: the number of steps after which the result applies, and the result. */
  readonly changes: readonly (readonly [steps: number, holds: boolean])[];
}

/** Evaluates every property along a path: state properties in each state, step properties for the step that led to it. */
export function tracksOf(world: World, { rows, actions }: Path): readonly PropertyTrack[] {
  const judgement = new Judgement(world);
  const marks = rows.map((row) => judgement.of(row));
  return world.configuration.properties.map((property) => {
    const { name, kind, source } = property;
    const place = property.kind === 'step' ? -1 : judgement.properties.indexOf(property);
    const holds = (step: number): boolean =>
      property.kind === 'step'
        ? !actions[step - 1]?.outcome?.broken.includes(property)
        : judgement.holds(marks[step] as number, place);
    const all = rows.map((_, step) => holds(step));
    const changes = all.flatMap((now, step) => (now === all[step - 1] ? [] : [[step, now] as const]));
    return { name, kind, source, changes };
  });
}
