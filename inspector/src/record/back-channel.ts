import type { Address } from '@synod/protocol';
import * as v from 'valibot';
import type { EventObject } from 'xstate';
import { tryParseJson } from '../json.ts';

// Frames from the inspector to a publisher. A watch frame says whether anyone is viewing the trace. An event frame
// carries an event for an app that accepts them.

/** The trace header field that marks an on-demand publisher, which sends records only while someone views them. */
export const ON_DEMAND_FIELD = 'waits';

const watch = v.strictObject({ type: v.literal('watch'), on: v.boolean() });

export const encodeWatchFrame = (on: boolean): string =>
  JSON.stringify({ type: 'watch', on } satisfies v.InferInput<typeof watch>);

/** Returns whether anyone is watching; undefined if the text is not a watch frame. */
export function readWatchFrame(text: string): boolean | undefined {
  const read = v.safeParse(watch, tryParseJson(text));
  return read.success ? read.output.on : undefined;
}

const frame = v.strictObject({
  type: v.literal('event'),
  actor: v.pipe(v.string(), v.maxLength(300)),
  event: v.looseObject({ type: v.pipe(v.string(), v.minLength(1)) }),
});

export const encodeEventFrame = (actor: Address, event: EventObject): string =>
  JSON.stringify({ type: 'event', actor, event } satisfies v.InferInput<typeof frame>);

/** Returns undefined if the text is not an event frame. */
export function readEventFrame(text: string): { readonly actor: string; readonly event: EventObject } | undefined {
  const read = v.safeParse(frame, tryParseJson(text));
  return read.success ? read.output : undefined;
}

/** Asks an app for a value that it omitted from a record. */
export const valueRequestFrame = v.strictObject({ type: v.literal('value'), id: v.string() });

/** The app's answer. It has no `value` if the app no longer has it. */
export const valueAnswerFrame = v.strictObject({ ...valueRequestFrame.entries, value: v.optional(v.unknown()) });
