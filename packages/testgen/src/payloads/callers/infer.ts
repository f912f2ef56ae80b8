import { encodeFieldPath } from '../../code/term.ts';
import { composePayload } from '../compose.ts';
import type { CallerField } from './uses.ts';

/** The most callers to infer for one event. */
const MAX_CALLERS = 64;

/** Combines the values that code can tell apart. `held` has, for each field, its related fields' current values. */
export function inferCallers(
  fields: readonly CallerField[],
  held: readonly (readonly unknown[])[],
): { readonly callers: readonly unknown[]; readonly isComplete: boolean } {
  let isComplete = true;
  const limited = <T>(all: readonly T[]): readonly T[] => {
    if (all.length <= MAX_CALLERS) return all;
    isComplete = false;
    return Array.from(
      { length: MAX_CALLERS },
      (_, at) => all[Math.floor((at * (all.length - 1)) / (MAX_CALLERS - 1))] as T,
    );
  };
  const subsetsOf = (items: readonly unknown[]) =>
    items.reduce<readonly unknown[][]>((all, item) => limited(all.flatMap((each) => [[...each, item], each])), [[]]);
  let rows: readonly (readonly [string, unknown])[][] = [[]];
  for (const [at, field] of fields.entries()) {
    const { path } = field;
    const compared = [...new Set([...field.constants, ...(held[at] ?? [])])];
    // Only numbers have known values between them.
    if (field.isOrdered && held[at]?.some((each) => typeof each !== 'number')) isComplete = false;
    const isList = path.at(-1) === '*';
    const key = encodeFieldPath(isList ? path.slice(0, -1) : path);
    const values = isList ? subsetsOf(compared) : [...new Set(valuesOf(field, compared))];
    rows = limited(rows.flatMap((row) => values.map((value) => [...row, [key, value] as const])));
  }
  return { callers: rows.map((row) => composePayload(new Map(), new Map(row))), isComplete };
}

function valuesOf({ path, related, isOrdered, isTested, isStored }: CallerField, compared: readonly unknown[]) {
  const numbers = compared.filter((each) => typeof each === 'number').sort((a, b) => a - b);
  if (isOrdered) {
    const above = numbers.map((each, at) => Math.min(each + 1, (each + (numbers[at + 1] ?? Infinity)) / 2));
    return [...compared, ...above, (numbers[0] ?? 2) - 1, ...(isTested ? [0] : [])];
  }
  const isFlag = path.length > 0 && related.size === 0 && compared.every((each) => typeof each === 'boolean');
  if (isFlag && (compared.length > 0 || (isTested && !isStored))) return [true, false];
  const nth = (count: number) => (numbers.length > 0 ? count : `${path.at(-1) ?? 'user'}${count}`);
  let unused = 1;
  while (compared.includes(nth(unused))) unused++;
  return [...(isStored ? [nth(1), nth(2)] : []), ...compared, nth(unused), ...(isTested ? [undefined] : [])];
}
