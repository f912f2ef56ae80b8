import * as v from 'valibot';

const text = v.pipe(v.string(), v.maxLength(1_000));

/** A visitor's command to a played cluster. Faults are sent as control frames instead. */
export const playCommand = v.variant('play', [
  v.strictObject({ play: v.literal('speed'), speed: v.pipe(v.number(), v.minValue(0), v.maxValue(1)) }),
  /** `value` replaces the request's editable field. */
  v.strictObject({ play: v.literal('request'), label: text, node: text, value: v.optional(text) }),
  v.strictObject({ play: v.literal('startOver') }),
  /** Starts over, and plays the steps of an exercise. */
  v.strictObject({ play: v.literal('exercise'), index: v.pipe(v.number(), v.safeInteger()) }),
]);
export type PlayCommand = v.InferOutput<typeof playCommand>;

/** A page's frame with a command. The result echoes `id`. */
export const playFrame = v.strictObject({
  type: v.literal('play'),
  id: v.pipe(v.number(), v.safeInteger()),
  command: playCommand,
});
export type PlayFrame = v.InferOutput<typeof playFrame>;
