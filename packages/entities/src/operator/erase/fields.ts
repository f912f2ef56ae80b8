import { splitPath } from '@synod/protocol/internal/secrets';
import { entityInvalidError } from '../../shared/errors.ts';

/** The level of a list or a Set in a path. */
export const ITEM = Symbol('item');

/** The part of an entity that holds a value, such as `context` or `event`, and the keys that lead from there to it. */
export type Path = readonly unknown[];

/** Any other key may be personal data, such as an address. */
const NAME = /^[\p{L}_$@][\p{L}\d_$-]*$/u;

const NONE: readonly Match[] = [];

interface Match {
  readonly field: string;
  /** The path in the context above the part that the field names. Undefined outside a context. */
  readonly above: Path | undefined;
}

/** Joins the keys of a path, so that paths can be compared. */
export const keyOf = (path: Path): string => path.map((key) => (typeof key === 'object' ? '' : String(key))).join('\0');

/** Writes a path as a field that names it. */
export function fieldOf(above: Path, field: string): string {
  const isName = (key: unknown) => key === undefined || key === ITEM || (typeof key === 'string' && NAME.test(key));
  const parts = above.flatMap((key, at) => {
    if (key === ITEM) return isName(above[at + 1]) ? [] : '*';
    return isName(key) ? String(key) : '*';
  });
  return [...parts, field].join('.');
}

function partsOf(field: string): readonly string[] {
  const parts = splitPath(field.replace(/^\$\.(context\.)?/, 'context.'));
  while (parts.at(-1) === '*') parts.pop();
  return parts;
}

export const isErasable = (field: string): boolean => (partsOf(field).at(-1) ?? 'type') !== 'type';

/**
 * The option `fields` of an erasure. A field names each value whose path ends in it, so `name` matches at any depth,
 * and `context.name` only at the top of a context. A path passes through lists, and `*` stands for any one level.
 *
 * The notation is that of `redact`, which rather hides too much: it matches the ends of words, and skips levels.
 * An erasure cannot be undone, so here each name and each level must match.
 */
export class ErasedFields {
  readonly all: readonly string[];
  readonly #byLastPart: ReadonlyMap<unknown, readonly { field: string; parts: readonly string[] }[]>;

  constructor(fields: Iterable<string>) {
    this.all = [...new Set(fields)];
    const parsed = this.all.map((field) => ({ field, parts: partsOf(field) }));
    this.#byLastPart = Map.groupBy(parsed, ({ parts }) => parts.at(-1));
  }

  /** The fields that name the value at a path. @throws SynodError `ENTITY_INVALID` for a position in a list. */
  at(path: Path): readonly Match[] {
    const key = path.at(-1);
    const last = typeof key === 'string' && /[.[\]]/.test(key) ? splitPath(key).at(-1) : key;
    const matches = this.#byLastPart.get(last)?.flatMap(({ field, parts }) => {
      const isFromTop = parts.length > 1 && parts[0] === 'context';
      // A value moves between contexts, events and inputs. But a single name may mean something else in those.
      const start = startOf(field, parts, isFromTop && parts.length > 2 ? path.with(0, 'context') : path);
      if (start === undefined || (isFromTop && start > 0)) return [];
      return { field, above: path[0] === 'context' ? path.slice(0, start) : undefined };
    });
    return matches ?? NONE;
  }
}

/** If the first `end` keys of a path end in `parts`, returns where these begin. */
function startOf(field: string, parts: readonly string[], path: Path, end = path.length): number | undefined {
  const part = parts.at(-1);
  if (part === undefined) return end;
  if (end === 0) return undefined;
  const key = path[end - 1];
  const before = (count: number) => startOf(field, parts.slice(0, parts.length - count), path, end - 1);
  if (key === ITEM) {
    if (/^\d+$/.test(part) && before(1) !== undefined)
      throw entityInvalidError(
        `field ${JSON.stringify(field)}`,
        'a position in a list has held other items before, so name the field of all items, without the index',
      );
    return (part === '*' ? before(1) : undefined) ?? before(0);
  }
  // In "items.*.name", the wildcard is the level of the list, and no key within its items.
  if (part === '*') return path[end - 2] === ITEM && parts.at(-2) !== '*' ? undefined : before(1);
  // The key of a form's field may be a path itself, such as "user[email]".
  const names = typeof key === 'object' ? [] : splitPath(String(key));
  const isEqual = names.length > 0 && names.every((name, at) => name === parts[parts.length - names.length + at]);
  return isEqual ? before(names.length) : undefined;
}
