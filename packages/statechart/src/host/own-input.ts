import { copyData } from './copy-data.ts';
import { type ContextFactory, contextFor, createPlaceholder } from './placeholder.ts';
import { withWallClock } from './wall-clock.ts';

// Some functions as `context` throw on a placeholder, as `PLANS[input.plan].quota` does. They get an actor's own
// context as their input, so that a field which depends on the input is never compared with that of another actor.

/** So many values of a context are tried for a field of the input that it lacks. */
const MAX_STAND_INS = 32;

/**
 * Inputs that have copies of the fields of a context, but none for a spread.
 * Any other field is a placeholder, undefined, one of the context's values (it may have had another name), or a URL.
 */
export function inputsLike(context: object, onRead?: (key: string) => void): object[] {
  const others = [
    createPlaceholder(),
    undefined,
    ...Object.values(context).slice(0, MAX_STAND_INS),
    'https://a.invalid/',
  ];
  return others.map((other) => {
    const get = (_: object, key: string | symbol): unknown => {
      if (typeof key === 'symbol' || key in {} || key === 'then') return Reflect.get({}, key);
      onRead?.(key);
      return copyData(key in context ? Reflect.get(context, key) : other);
    };
    return new Proxy({}, { get, has: (_, key) => key in context || other !== undefined });
  });
}

/** The top-level fields that a function makes of a context, and those that it reads. Undefined if it always throws. */
export function fieldsForOwnInput(factory: ContextFactory, context: object) {
  const reads = new Set<string>();
  for (const input of inputsLike(context, (key) => reads.add(key))) {
    const made = withWallClock(
      () => 0,
      () => contextFor(factory, input),
    );
    if (made) return { names: Object.keys(made), reads: [...reads] };
  }
  return undefined;
}
