import type { TypeShape } from './shape.ts';

const MAX_VALUES = 64;

/** Returns all values of a type, or undefined if there are too many. */
export function allValuesOf(shape: TypeShape): readonly unknown[] | undefined {
  if (shape.kind === 'literal') return [shape.value];
  if (shape.kind === 'boolean') return [true, false];
  if (shape.kind === 'union') {
    const members = shape.members.map(allValuesOf);
    return members.includes(undefined) || members.flat().length > MAX_VALUES ? undefined : members.flat();
  }
  if (shape.kind !== 'object' || shape.others) return undefined;
  let objects: readonly object[] = [{}];
  for (const [name, field] of shape.fields) {
    const values = allValuesOf(field.shape)?.filter((value) => value !== undefined || !field.optional);
    if (!values) return undefined;
    objects = objects.flatMap((each) => [
      ...values.map((value) => ({ ...each, [name]: value })),
      ...(field.optional ? [each] : []),
    ]);
    if (objects.length > MAX_VALUES) return undefined;
  }
  return objects;
}

/** Returns the literals in a type, except those within Sets and Maps. */
export function literalsOfType(shape: TypeShape): readonly unknown[] {
  if (shape.kind === 'union') return shape.members.flatMap(literalsOfType);
  if (shape.kind === 'tuple') return shape.items.flatMap(literalsOfType);
  if (shape.kind === 'list') return literalsOfType(shape.item);
  if (shape.kind !== 'object') return shape.kind === 'literal' ? [shape.value] : [];
  const fields = [...shape.fields.values()].map((field) => field.shape);
  return fields.concat(shape.others ?? []).flatMap(literalsOfType);
}
