import * as v from 'valibot';

type Tagged<TKey extends string> = v.GenericSchema & {
  readonly entries: Readonly<Record<TKey, { readonly literal: string }>>;
};

/**
 * The schema of objects whose field `key` tells which of `schemas` applies.
 * It replaces `v.variant`, which would add the code for detailed issues to a bundle for browsers.
 */
export const oneOf = <TKey extends string, TSchema extends Tagged<TKey>>(key: TKey, schemas: readonly TSchema[]) =>
  v.lazy((input) => schemas.find(({ entries }) => entries[key].literal === Object(input)[key]) ?? v.never());
