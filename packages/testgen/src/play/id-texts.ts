import { displayValueOnOneLine } from '../values/literal.ts';
import type { Id } from './id-fields.ts';
import type { Binding } from './id-ties.ts';

/** A message lists at most this many bindings. */
const MAX_DESCRIBED = 12;

export const nameOf = (id: Id, kind = ''): string => `${kind} ${displayValueOnOneLine(id)}`.trimStart();

const shortList = (items: readonly string[]): string =>
  items.slice(0, MAX_DESCRIBED).join(', ') +
  (items.length > MAX_DESCRIBED ? `, and ${items.length - MAX_DESCRIBED} more` : '');

/** Of many bindings, it prefers those that occur in `message`. */
export function describeBindings(bindings: readonly Binding[], message: string): string {
  const words = new Set(message.split(/[^\w-]+/));
  const rank = ({ model }: Binding) => (bindings.length <= MAX_DESCRIBED || words.has(String(model)) ? 0 : 1);
  const pairs = [...bindings]
    .sort((a, b) => rank(a) - rank(b))
    .map(
      ({ kind, model, system, origin }) =>
        `${nameOf(model, kind)} = ${nameOf(system)}${origin === 'invented' ? ' (unknown to the system)' : ''}`,
    );
  return `ids, model = system: ${shortList(pairs)}`;
}

export function describeGuesses(guessed: readonly Binding[]): string[] {
  if (guessed.length === 0) return [];
  const names = shortList(guessed.map(({ model, kind }) => nameOf(model, kind)));
  return [
    `the system may be correct: Synod guessed the ids of ${names}, which appeared without an order. Show them in a list`,
  ];
}

const escaped = (text: Id): string => `${text}`.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');

const anyWordOf = (ids: readonly Id[]): string =>
  `(?<![a-zA-Z\\d])(${ids
    .map(escaped)
    .sort((a, b) => b.length - a.length)
    .join('|')})(?![a-zA-Z\\d])`;

/**
 * Restores `expected` where `actual` contains it with the system's ids.
 * A word such as `1` may be an id or a count, so both fit.
 */
export function withModelIds(expected: string, actual: string, bindings: readonly Binding[]): string {
  if (bindings.length === 0) return actual;
  const systemIds = (word: string) => bindings.filter(({ model }) => `${model}` === word).map(({ system }) => system);
  const parts = expected.split(new RegExp(anyWordOf(bindings.map(({ model }) => model))));
  const pattern = parts.map((part, at) => (at % 2 === 0 ? escaped(part) : anyWordOf([part, ...systemIds(part)])));
  return actual.replace(new RegExp(pattern.join('')), () => expected);
}
