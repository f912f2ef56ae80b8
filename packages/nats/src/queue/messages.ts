import { isSynodError } from '@synod/protocol';
import { unpackValue } from '@synod/runtime/internal/wire';
import { isBytes } from '@synod/statechart/internal';
import * as v from 'valibot';

/** The subject on which all jobs are offered. */
export const OFFERS_SUBJECT = 'synod-jobs.offers';

/**
 * Builds a job's NATS subject. The job's stream stores the `tasks` subject; the job's owner subscribes to the others.
 */
export const jobSubject = (job: string, what: 'tasks' | 'answers' | 'results' | 'alive'): string =>
  `synod-jobs.${job}.${what}`;

/** Maximum size of a task's result, in bytes. */
export const MAX_RESULT_BYTES = 64 * 1024 * 1024;

const id = v.pipe(v.string(), v.regex(/^[\w-]{1,48}$/));
const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const text = v.pipe(v.string(), v.maxLength(1_000));

// Offers and replies may have unknown fields, so that a worker of any release can report why it refuses a job.
export const JobOffer = v.variant('kind', [
  v.object({
    kind: v.literal('offer'),
    job: id,
    needs: v.unknown(),
    leaseMs: v.pipe(count, v.minValue(100), v.maxValue(3_600_000)),
  }),
  v.object({ kind: v.literal('end'), job: id }),
]);
export const OfferReply = v.object({ worker: text, slots: count, refusal: v.optional(text) });

export const QueuedTask = v.strictObject({ number: count, task: v.unknown() });
export const TaskOutcome = v.union([v.strictObject({ lost: count }), v.strictObject({ result: v.unknown() })]);

/** A part of an outcome. `attempt` keeps apart the parts of workers that ran the same task. */
export const OutcomePart = v.strictObject({
  number: count,
  attempt: id,
  offset: count,
  bytes: v.custom<Uint8Array>((bytes) => isBytes(bytes)),
  isLast: v.boolean(),
});

/** The owner's acknowledgement of a part, which it has stored or does not need. */
export const PART_ACK = 'taken';

/** Scans, decodes and validates a payload. Undefined if it is not what `schema` describes. */
export function decodeQueueMessage<T>(schema: v.GenericSchema<unknown, T>, bytes: Uint8Array): T | undefined {
  try {
    const { success, output } = v.safeParse(schema, unpackValue(bytes));
    return success ? output : undefined;
  } catch (error) {
    if (isSynodError(error)) return undefined;
    throw error;
  }
}
