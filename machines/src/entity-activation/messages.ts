import * as v from 'valibot';

// The messages between the actors of the models. The events and commands of the chart are in `rules.ts`.

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const names = v.pipe(v.array(v.string()), v.readonly());

/** An abstract entity, whose state is the list of its steps. `revision` counts steps and undos. */
const entity = v.object({ revision: count, steps: names, receipts: names });

const flag = v.optional(v.boolean());

/** The `revision` of a row counts its writes, and is 0 without a row. `hasResult`: it holds the result of `fromSql`. */
const row = v.object({ revision: count, entity, isMislabelled: v.boolean(), hasResult: flag });

/** Request: clients → owner (requests). `id` is the name of an operation, which a model calls only once. */
export const request = v.object({ type: v.literal('Request'), id: v.string(), isExpired: v.boolean() });

/** Answer: owner → clients (requests). With `done`, it shows the entity's steps. */
export const answer = v.object({
  type: v.literal('Answer'),
  id: v.string(),
  outcome: v.picklist(['done', 'refused', 'retry']),
  steps: v.pipe(v.array(v.string()), v.readonly()),
});

/** Load: owner → store (rows). */
export const load = v.object({ type: v.literal('Load'), call: count, token: count });

/** Commit: owner → store (rows). With `hasSql`, the app's SQL commits in the same transaction. */
export const commit = v.object({ type: v.literal('Commit'), call: count, token: count, row, hasSql: flag });

/** Result: store → owner (rows). Only a load has a `row`. Under an outdated token, it is also `refused`. */
export const result = v.object({
  type: v.literal('Result'),
  call: count,
  isLoad: v.boolean(),
  outcome: v.picklist(['done', 'refused', 'unknown']),
  row: v.nullable(row),
});

/** Assign: owner → store (tokens). Gives the entity's shard to a node, under the next token. */
export const assign = v.object({ type: v.literal('Assign'), node: v.string() });

/** Grant: store → owner (tokens). */
export const grant = v.object({ type: v.literal('Grant'), token: count });

export type ModelRow = v.InferOutput<typeof row>;
export type ModelRequest = v.InferOutput<typeof request>;
export type ModelAnswer = v.InferOutput<typeof answer>;
export type ToRowStore = v.InferOutput<typeof load | typeof commit | typeof assign>;
export type FromRowStore = v.InferOutput<typeof result | typeof grant>;
