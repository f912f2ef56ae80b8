import { sourceOf, stringLiteral } from '@synod/protocol/internal/values';
import { looksRandom, mayVary, placesIn } from './generated-values.ts';
import type { ActorRecord, ReplayedActor } from './replay-steps.ts';
import { lostPartOf } from './resend.ts';
import type { TestValues } from './value-code.ts';
import { decodeFieldName, encodeFieldName } from './values.ts';

const transitionsOf = (records: readonly ActorRecord[], owner: ReplayedActor) =>
  records.flatMap(({ record, actor }) => (actor === owner && record.type === 'transition' ? [record] : []));

const changesIn = (records: readonly ActorRecord[], owner: ReplayedActor): Readonly<Record<string, unknown>> =>
  Object.fromEntries(transitionsOf(records, owner).flatMap(({ changed }) => Object.entries(changed)));

/** Adds a warning for each field changed in place in a step. Returns the values of those that a test can set. */
export function changesInPlace(step: readonly ActorRecord[], actor: ReplayedActor, values: TestValues) {
  const fields = transitionsOf(step, actor)
    .flatMap(({ inPlace = [] }) => inPlace)
    .flatMap((name) => {
      values.warnings.add(
        `Code that the test does not run may have changed ${stringLiteral(name)} in place. A check that depends on it may fail.`,
      );
      const field = encodeFieldName(name);
      const value = changesIn(step, actor)[field];
      const isFixed = [...placesIn(value, '', name)].every(([part]) => values.given.has(part));
      return isFixed && !actor.spawn.serialized && !lostPartOf(value) ? [[field, value] as const] : [];
    });
  return fields.length > 0 ? values.input(Object.fromEntries(fields), () => undefined) : undefined;
}

/**
 * Surrounds the lines of the last step with a check of the fields that it left unchanged.
 * `codes` read the actor before and after the step.
 * The fields are compared within the replay, because their values may come from the app's surroundings.
 */
export function withUnchangedCheck(
  lines: readonly string[],
  step: readonly ActorRecord[],
  tree: readonly ActorRecord[],
  { actor, codes }: { readonly actor: ReplayedActor; readonly codes: readonly string[] },
): readonly string[] {
  const start = step[0]?.index ?? 0;
  if (!actor.isMachine || actor.index >= start || step.some(({ record }) => record.type === 'crash')) return lines;
  const earlier = tree.filter(({ index }) => index < start);
  const changed = changesIn(step, actor);
  const hasStandIns = step.some(({ record }) => record.type === 'receive' && lostPartOf(record.event));
  // The step may have assigned the same value again. In a replay, a time or a stand-in would then differ.
  const mayDiffer = (value: unknown, field: string) =>
    (mayVary(value, field) && !looksRandom(value)) || (hasStandIns && lostPartOf(value));
  const names = Object.entries({ ...Object(actor.spawn.context), ...changesIn(earlier, actor) })
    .filter(([field, value]) => !Object.hasOwn(changed, field) && !mayDiffer(value, field))
    .map(([field]) => decodeFieldName(field));
  if (names.length === 0) return lines;
  return [
    `const before = ${codes[0]}.getSnapshot().context;`,
    ...lines,
    `for (const field of ${sourceOf(names, 0, 24)})`,
    `  expect(${codes[1]}.getSnapshot().context[field], field).toEqual(before[field]);`,
  ];
}
