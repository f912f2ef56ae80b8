import { decodeFieldPath } from '../../code/term.ts';
import { type FieldValues, PLACEHOLDER_ELEMENT } from '../compose.ts';
import { varyIdByIndex } from '../names.ts';

/**
 * Replaces placeholder array elements with copies of the element in `base`. A guard that needs `questions.length === 2` then gets two valid
 * questions.
 */
export function fillPlaceholderElements(chosen: FieldValues, base: unknown): FieldValues {
  return new Map(
    [...chosen].map(([key, value]) => [key, isFilling(value) ? filled(value, elementAt(base, key)) : value]),
  );
}

const isFilling = (value: unknown): value is readonly unknown[] =>
  Array.isArray(value) && value.length > 0 && value.every((item) => item === PLACEHOLDER_ELEMENT);

function elementAt(base: unknown, key: string): unknown {
  const part = (value: unknown, name: string): unknown =>
    (value as Readonly<Record<string, unknown>> | null | undefined)?.[name === '*' ? '0' : name];
  return part(decodeFieldPath(key).reduce(part, base), '*');
}

const filled = (list: readonly unknown[], element: unknown): readonly unknown[] =>
  typeof element === 'object' && element !== null && !Array.isArray(element)
    ? list.map((_, index) =>
        Object.fromEntries(Object.entries(element).map(([name, part]) => [name, varyIdByIndex(name, part, index)])),
      )
    : list;
