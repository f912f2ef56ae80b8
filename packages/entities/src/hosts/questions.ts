import * as v from 'valibot';
import { type SentBatch, sentBatchSchema } from '../requests/requests.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { countSchema, textSchema } from '../values/schemas.ts';

// The questions that the actor `NAME.requests` answers. It ignores unknown fields, and a relay passes them on.

/** How long an instance may take for a question that needs no store, in milliseconds. */
export const ANSWER_MS = 2_000;

/** How long an owner may take before a batch is sent again. An app with a slow store has raised both options. */
export const batchAnswerMs = ({ leaseMs, timeoutMs }: EntitySettings): number =>
  Math.max(ANSWER_MS, Math.min(0.4 * leaseMs, timeoutMs / 2));

/** The most batches in a bundle. */
const MAX_BUNDLE_BATCHES = 64;

/** A bundle or an answer is larger than this many bytes only if it holds a single batch. */
const BUNDLE_BYTES = 65_536;

/** Removes the items of one bundle or answer from the front of `items`. */
export function takeBundle<T>(items: T[], bytesOf: (item: T) => number): T[] {
  let count = 0;
  for (let bytes = 0; count < items.length && count < MAX_BUNDLE_BATCHES; count++) {
    bytes += bytesOf(items[count] as T);
    if (bytes > BUNDLE_BYTES && count > 0) break;
  }
  return items.splice(0, count);
}

/** The batches that a caller has for one owner in a turn of the event loop. Each try of a batch is in a new bundle. */
const bundleSchema = v.looseObject({
  type: v.literal('bundle'),
  /** The ids of the two instances. */
  caller: textSchema,
  owner: textSchema,
  /** The version of the caller's machine. */
  version: countSchema,
  /** Numbers the caller's bundles. The caller no longer waits for those below `floor`. */
  number: countSchema,
  floor: countSchema,
  batches: v.pipe(v.array<v.GenericSchema<unknown, SentBatch>>(sentBatchSchema), v.maxLength(MAX_BUNDLE_BATCHES)),
  /** For each batch, the fencing token under which it may be handled. */
  tokens: v.array(countSchema),
  /** Asks for more results of the bundle with this number. */
  continues: v.exactOptional(countSchema),
  /** The caller's node, if another member has relayed the bundle. */
  origin: v.exactOptional(textSchema),
});
export type EntityBundle = v.InferOutput<typeof bundleSchema>;

/** The packed results of the batches that have finished, each with its index in the bundle. */
export type BundleAnswer = [index: number, results: Uint8Array][];

/** The receiver of a `call` sends an `echo` to the caller, and then answers whether that has arrived. */
const probeSchema = v.object({ type: v.picklist(['call', 'echo']), caller: textSchema, receiver: textSchema });
export type ContactProbe = v.InferOutput<typeof probeSchema>;

/** Asks a host for its writes since a cursor. */
const changesSchema = v.object({
  type: v.literal('changes'),
  after: countSchema,
  caller: textSchema,
  receiver: textSchema,
});
export type ChangesQuestion = v.InferOutput<typeof changesSchema>;

export const entityQuestionSchema = v.variant('type', [bundleSchema, probeSchema, changesSchema]);
