/** Maps each context with nondeterministic values to a copy in which `anything` replaces them. */
export const maskedContexts = new WeakMap<object, unknown>();

/** Returns a context with its nondeterministic values masked. */
export const maskedContextOf = <T>(context: T): T =>
  (maskedContexts.get(context as object) as T | undefined) ?? context;
