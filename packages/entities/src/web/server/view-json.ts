import { isError } from '@synod/statechart/internal';

/** An error may carry the request of the failed call, and its message may quote it. */
function shownError(error: Error): { name: string; code?: string | number } {
  const { code } = error as { code?: unknown };
  return { name: String(error.name), ...((typeof code === 'string' || typeof code === 'number') && { code }) };
}

/**
 * Returns a view as a page gets it. `onNull` is called for a number that JSON turns into null.
 * @throws for an object whose content JSON would lose.
 */
export function viewAsJson(view: unknown, onNull: (value: number, field: string) => void): unknown {
  function convert(this: Record<string, unknown>, field: string, value: unknown): unknown {
    // `value` is the result of `toJSON`, which the errors of HTTP clients have.
    const original = this[field];
    if (isError(original)) return shownError(original);
    if (isError(value)) return shownError(value);
    if (typeof value === 'number' && !Number.isFinite(value)) onNull(value, field);
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
    const tag = Object.prototype.toString.call(value).slice(8, -1);
    // An instance of an app's class may have a tag of its own, and keep its content in fields.
    if (tag === 'Object' || (!(Symbol.iterator in value) && Object.keys(value).length > 0)) return value;
    throw new Error(
      `its field "${field}" is an instance of ${tag}, whose content JSON loses; use an array or an object.`,
    );
  }
  return JSON.parse(JSON.stringify(view, convert));
}
