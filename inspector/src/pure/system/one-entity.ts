import * as v from 'valibot';

// The queries about one entity, and their answers.

/** The maximum length of an id or a state's path in a query. */
export const MAX_ENTITY_QUERY_TEXT = 1_024;

export const ENTITY_STATUSES = ['active', 'done', 'parked'] as const;

export const text = v.pipe(v.string(), v.maxLength(MAX_ENTITY_QUERY_TEXT));
export const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
export const status = v.picklist(ENTITY_STATUSES);

export const ONE_ENTITY_QUERIES = [v.strictObject({ kind: v.literal('entity'), id: text })] as const;

export const ONE_ENTITY_ANSWERS = {
  entity: v.nullable(
    v.object({
      actor: text,
      shard: count,
      state: v.unknown(),
      context: v.optional(v.unknown()),
      status,
      error: v.optional(v.string()),
      revision: count,
    }),
  ),
};
