/** Lets the fields of any value be read as `unknown`. Primitives are boxed, and null and undefined have no fields. */
export const asRecord = (value: unknown): Readonly<Record<PropertyKey, unknown>> => Object(value);
