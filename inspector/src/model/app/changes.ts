import { isOmitted, previewOf, shapeOf } from '../values/shape.ts';
import { childPairs, isJsonEqual, isKnownToDiffer, sizeOf } from '../values/tree.ts';
import { decodeFieldName, isOmittedRest } from './values.ts';

/** The change of a context field. If only one recorded value within the field changed, the path leads to it. */
export interface ContextChange {
  readonly path: readonly string[];
  /** Previews of the values; empty if there is none. */
  readonly before: string;
  readonly after: string;
}

const MAX_PATH = 5;
const MAX_PREVIEW = 40;

function differences(before: unknown, after: unknown) {
  return childPairs(after, before)
    .map(({ name, value, other }) => ({ name: decodeFieldName(name), before: other, after: value }))
    .filter((each) => !isJsonEqual(each.before, each.after));
}

/** Leaves out the omitted parts if the other differences explain the new size. */
function knownDifferences(before: unknown, after: unknown) {
  const all = differences(before, after);
  const known = all.filter(
    (each) => !isOmittedRest(each.after ?? each.before) && isKnownToDiffer(each.before, each.after),
  );
  const growth = known.reduce(
    (sum, each) => sum + Number(each.before === undefined) - Number(each.after === undefined),
    0,
  );
  return known.length < all.length && sizeOf(before) + growth === sizeOf(after) ? known : all;
}

function narrowed(path: readonly string[], before: unknown, after: unknown): ContextChange {
  if ([before, after].some(isOmitted) && !isKnownToDiffer(before, after)) return { path, before: '…', after: '…' };
  const { kind } = shapeOf(after);
  const canNarrow = path.length < MAX_PATH && kind !== undefined && kind !== 'map' && kind === shapeOf(before).kind;
  const [only, ...others] = canNarrow ? knownDifferences(before, after) : [];
  return only && others.length === 0 && !isOmitted(only.after ?? only.before)
    ? narrowed([...path, only.name], only.before, only.after)
    : { path, before: previewOf(before, MAX_PREVIEW), after: previewOf(after, MAX_PREVIEW) };
}

/** The innermost differences within a value at `path`, or those of outer parts if there are more than `most`. */
export function changesWithin(path: readonly string[], before: unknown, after: unknown, most: number): ContextChange[] {
  const { kind } = shapeOf(after);
  const isAlike = kind !== undefined && kind !== 'map' && kind === shapeOf(before).kind;
  const parts = isAlike ? knownDifferences(before, after) : [];
  if (parts.length === 0 || parts.length > most || parts.some((each) => isOmitted(each.after ?? each.before)))
    return [narrowed(path, before, after)];
  const share = Math.floor(most / parts.length);
  return parts.flatMap((each) => changesWithin([...path, each.name], each.before, each.after, share));
}

export const contextChanges = (before: unknown, after: unknown): readonly ContextChange[] =>
  differences(before, after).map((field) => narrowed([field.name], field.before, field.after));

/** A path as in JavaScript: `items[0].price`. */
export const valuePathText = (path: readonly string[]): string =>
  path.map((name, at) => (at === 0 ? name : /^\d+$/.test(name) ? `[${name}]` : `.${name}`)).join('');

export function changeText({ path, before, after }: ContextChange): string {
  const name = valuePathText(path);
  return after === ''
    ? `removes ${name} (${before})`
    : after === before
      ? `changes ${name}`
      : `sets ${name} to ${after}`;
}

export function changeSummary({ path, before, after }: ContextChange): string {
  const name = valuePathText(path);
  if (before === after) return name;
  return before === '' ? `${name} added` : after === '' ? `${name} removed` : `${name} ${before} → ${after}`;
}
