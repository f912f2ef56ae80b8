import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import type { TracedGuard } from '@synod/protocol/internal/trace';
import { stringLiteral } from '@synod/protocol/internal/values';
import type { ActorRecord, ReplayedActor } from './replay-steps.ts';

type Step = readonly ActorRecord[];

export const guardsInStep = (step: Step, owner: ReplayedActor): readonly TracedGuard[] =>
  step.flatMap(({ record, actor }) => (actor === owner && 'guards' in record ? record.guards : []));

/** Detects an inline guard, which is named after its property or its position in a composed guard. */
const INLINE = /^(guard|\(inline\)|[\d.]*)$/;

/**
 * Adds a warning for each guard of an actor that read a hidden value.
 * Returns the names of those whose results a test can set.
 */
export function guardsOnSecrets(
  steps: readonly Step[],
  actor: ReplayedActor,
  warnings: Set<string>,
): readonly string[] {
  const asked = steps.map((step) => guardsInStep(step, actor));
  // A test fixes a guard's result before a step, so the result cannot change within it.
  const canSet = (name: string) =>
    !INLINE.test(name) &&
    asked.every((guards, at) => {
      const results = new Set(guards.filter(({ condition }) => condition === name).map(({ outcome }) => outcome));
      return results.size <= (actor.index < (steps[at]?.[0]?.index ?? 0) ? 1 : 0);
    });
  const names = new Set<string>();
  for (const { condition, transition, reads = [] } of asked.flat())
    for (const { path, value } of reads) {
      if (!JSON.stringify(value ?? null).includes(SECRET_PLACEHOLDER)) continue;
      const guard = INLINE.test(condition) ? `of ${stringLiteral(transition)}` : stringLiteral(condition);
      const read = `The guard ${guard} read ${stringLiteral(path.join('.'))}`;
      const which = typeof value === 'string' ? 'is hidden' : 'contains a hidden value';
      if (names.has(condition) || canSet(condition)) {
        names.add(condition);
        warnings.add(`${read}, which ${which}. The test sets the guard's recorded result.`);
      } else warnings.add(`${read}, which ${which}. Replace it with a value that gives the same result.`);
    }
  return [...names];
}
