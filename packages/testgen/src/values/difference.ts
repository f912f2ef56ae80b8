import { canonical, firstDifference, isObject, isPlain, truncateText } from '@synod/protocol/internal';

/** The path at which two values differ, with a short description of each side. */
export interface ValueDifference {
  readonly path: readonly string[];
  readonly before: string;
  readonly after: string;
}

const isSame = (a: unknown, b: unknown): boolean => canonical(a) === canonical(b);

/** Finds the first structural difference between two values. It descends only into plain objects and arrays. */
export function findValueDifference(before: unknown, after: unknown): ValueDifference | undefined {
  // `isSame` also throws for a cyclic value.
  if (isSame(before, after)) return undefined;
  const found = firstDifference(before, after, { hasFields: isPlain, isSame });
  return found && { path: found.path, before: describe(found.a), after: describe(found.b) };
}

/** Describes an instance by its class, and other values by their content. */
function describe(value: unknown): string {
  if (!isObject(value)) return typeof value === 'bigint' ? `${value}n` : (JSON.stringify(value) ?? String(value));
  const name = value.constructor?.name ?? 'Object';
  return name === 'Object' || name === 'Array' ? truncateText(canonical(value), 60) : `a ${name}`;
}
