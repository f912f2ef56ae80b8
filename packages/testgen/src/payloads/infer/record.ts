import { unlessThrown } from '@synod/statechart/internal';
import type { FieldRoot } from '../../code/term.ts';
import { type InferredType, SourceFacts } from './facts.ts';

/** Stops functions that would loop forever over the proxy. */
const MAX_READS = 500;

const TEXT_METHOD = /^(trim|toLowerCase|toUpperCase|startsWith|endsWith|split|charAt|replace|match)$/;
const LIST_METHOD = /^(map|filter|some|every|find|forEach|reduce|join|flatMap|findIndex)$/;
const OTHER_METHOD = /^(toString|valueOf|toJSON|getTime|toISOString|test|includes)$/;

/**
 * Runs `read` on a recording proxy and returns the fields that it accessed. `type` is the event's type, if
 * known. Errors end the recording and are ignored.
 */
export function recordReads(root: FieldRoot, read: (value: unknown) => unknown, type?: string): SourceFacts {
  const facts = new SourceFacts();
  let reads = 0;
  const note = (path: readonly string[], kind?: InferredType): void => {
    if (++reads > MAX_READS) throw new Error('it reads without end');
    if (!path.includes('()') && !isMethod(path.at(-1) ?? '')) facts.read({ root, path }, kind);
  };
  const value = (path: readonly string[]): unknown =>
    new Proxy(() => {}, {
      get: (_, key) => {
        if (key === Symbol.toPrimitive)
          return (hint: string) => {
            note(path, hint === 'number' ? 'number' : undefined);
            return hint === 'number' ? 1 : 'a';
          };
        if (key === Symbol.iterator) {
          note(path, 'list');
          return () => [value([...path, '*'])].values();
        }
        if (typeof key === 'symbol') return undefined;
        if (key === 'type' && path.length === 0 && type !== undefined) return type;
        const kind = TEXT_METHOD.test(key) ? 'string' : LIST_METHOD.test(key) ? 'list' : undefined;
        if (path.length > 0 && (kind || key === 'length')) {
          note(path, kind);
          return key === 'length' ? 1 : value([...path, key]);
        }
        const inner = [...path, /^\d+$/.test(key) ? '*' : key];
        note(inner);
        return value(inner);
      },
      has: (_, key) => {
        if (typeof key === 'string') note([...path, key]);
        return true;
      },
      apply: () => value([...path, '()']),
    });
  unlessThrown(() => read(value([])));
  return facts;
}

/** Method names are not recorded as fields. */
const isMethod = (name: string): boolean => [TEXT_METHOD, LIST_METHOD, OTHER_METHOD].some((each) => each.test(name));
