import { describeError, unlessThrown } from '@synod/statechart/internal';

/** The number of nested causes that are described. */
const MAX_CAUSES = 4;

/** An error of Node or a driver may have its code only in a field. Other objects have no useful text. */
function textOfCause(cause: unknown): string {
  if (Object(cause) !== cause) return String(cause);
  const { message, code } = cause as { readonly message?: unknown; readonly code?: unknown };
  if (typeof message !== 'string') return '';
  const text = message || describeError(cause);
  return typeof code === 'string' && !text.includes(code) ? `${code} ${text}` : text;
}

/** Describes the chain of an error's `cause`, outermost first. It skips the causes that an outer text quotes. */
export function describeCauses(error: unknown): string | undefined {
  const texts = [describeError(error)];
  unlessThrown(() => {
    let { cause } = Object(error);
    for (let depth = 0; depth < MAX_CAUSES && cause != null; depth++, { cause } = Object(cause)) {
      const quoted = Object(cause).message || textOfCause(cause);
      if (!texts.some((outer) => outer.includes(quoted))) texts.push(textOfCause(cause));
    }
  });
  return texts.slice(1).join(': ') || undefined;
}

/** Returns a function that replaces the ids and numbers in the errors of the entities `name`. */
export function createErrorPattern(name: string): (error: string, ownId: string) => string {
  const ownName = new RegExp(`\\b${name}(?:[/#][^\\s"]+| "[^"]*")`, 'g');
  return (error, ownId) =>
    error
      .replace(ownName, '#')
      .replace(/[\p{L}\d_@-]+(?:[.,][\p{L}\d_@-]+)*/gu, (word) => (word === ownId || /[\d@]/.test(word) ? '#' : word));
}
