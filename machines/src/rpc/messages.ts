import * as v from 'valibot';

/** The most items of a stream that may be in flight. */
export const MAX_STREAM_WINDOW = 64;

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const name = v.pipe(v.string(), v.minLength(1), v.maxLength(128));

/** The call identifier, which every message has: an activity makes one call at a time, and numbers its calls from 1. */
const id = { activity: name, seq: v.pipe(v.number(), v.safeInteger(), v.minValue(1)) };

const failure = v.object({
  code: name,
  message: v.string(),
  ran: v.picklist(['no', 'maybe', 'yes']),
  details: v.optional(v.record(v.string(), v.unknown())),
});

/** Bind: caller → callee (binding). The caller asks for the identifier under which the callee remembers its calls. */
export const bind = v.object({ type: v.literal('Bind'), ...id });

/** Bound: callee → caller (binding). */
export const bound = v.object({ type: v.literal('Bound'), ...id, binding: v.pipe(name) });

/** Call: caller → callee (simple calls). With `binding` it runs at most once. With `window` it asks for a stream. */
export const call = v.object({
  type: v.literal('Call'),
  ...id,
  procedure: v.pipe(name),
  binding: v.optional(name),
  timeoutMs: v.optional(v.pipe(v.number(), v.finite(), v.minValue(0))),
  repeated: v.optional(v.boolean()),
  window: v.optional(v.pipe(count, v.minValue(1), v.maxValue(MAX_STREAM_WINDOW))),
  value: v.optional(v.unknown()),
});

/**
 * Result: callee → caller (simple calls). It also acknowledges the call.
 * `items`: how many items of a stream come before it.
 */
export const result = v.object({
  type: v.literal('Result'),
  ...id,
  items: v.optional(count),
  error: v.optional(failure),
  value: v.optional(v.unknown()),
});

/** Ack: either side → the other (long calls). The callee has the call, or the caller has the result. */
export const ack = v.object({ type: v.literal('Ack'), ...id });

/** Probe: caller → callee (long calls). The caller still waits, and has `received` items. */
export const probe = v.object({ type: v.literal('Probe'), ...id, received: count });

/** Unknown: callee → caller (binding). The callee does not have this call, or not this binding. */
export const unknown = v.object({ type: v.literal('Unknown'), ...id });

/** Cancel: caller → callee (cancellation). */
export const cancel = v.object({ type: v.literal('Cancel'), ...id });

/** Item: callee → caller (streams). Indexes begin at 0. */
export const item = v.object({ type: v.literal('Item'), ...id, index: count, value: v.optional(v.unknown()) });

/** More: caller → callee (streams). The caller has `received` items, which makes room for more. */
export const more = v.object({ type: v.literal('More'), ...id, received: count });

export type Call = v.InferOutput<typeof call>;
export type Result = v.InferOutput<typeof result>;
export type Item = v.InferOutput<typeof item>;

/** Why a call failed, and whether its procedure ran. */
export type Failure = v.InferOutput<typeof failure>;

export const toCallee = { Bind: bind, Call: call, Ack: ack, Probe: probe, Cancel: cancel, More: more };
export const toCaller = { Bound: bound, Result: result, Ack: ack, Unknown: unknown, Item: item };

export type ToCallee = v.InferOutput<(typeof toCallee)[keyof typeof toCallee]>;
export type ToCaller = v.InferOutput<(typeof toCaller)[keyof typeof toCaller]>;

export interface CallId {
  readonly activity: string;
  readonly seq: number;
}

/** After this many milliseconds without a message, either side considers the other dead. */
export const SILENCE_MS = 30_000;

/** The failure of a call whose deadline has passed. */
export const DEADLINE = {
  code: 'DEADLINE_EXCEEDED',
  message: 'The call did not end before its deadline; check the server, or raise timeoutMs.',
} as const;
