import { SynodError } from '@synod/protocol';
import { isBytes } from '@synod/statechart/internal';
import * as v from 'valibot';

const id = v.pipe(v.string(), v.regex(/^[\w-]{1,48}$/));
const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const linked = { life: id, to: id, link: id };

/** `life` is the sender's incarnation id, and `to` is the receiver's. */
const schema = v.variant('kind', [
  // Precedes `claim` and `taken`. Those two are the same in all wire formats, so that a name is never
  // held twice.
  v.object({ kind: v.literal('storage'), life: id, lineage: id }),
  v.object({ kind: v.literal('claim'), life: id }),
  v.object({ kind: v.literal('taken'), life: id, to: id }),
  v.object({ kind: v.literal('here'), life: id }),
  v.object({ kind: v.literal('dial'), life: id, link: id }),
  v.object({ kind: v.literal('open'), ...linked }),
  v.object({
    kind: v.literal('part'),
    ...linked,
    sequence: count,
    bytes: v.custom<Uint8Array>((bytes) => isBytes(bytes) && bytes.length > 0),
    isLast: v.boolean(),
  }),
  v.object({ kind: v.literal('close'), ...linked, number: count }),
]);

/** What one node tells another through a relay. */
export type RelayPayload = v.InferOutput<typeof schema>;

/** A payload before the sender's incarnation id is added. */
export type OutgoingPayload = RelayPayload extends infer Each
  ? Each extends RelayPayload
    ? Omit<Each, 'life'>
    : never
  : never;

/** @throws SynodError `FRAME_MALFORMED`. */
export function readRelayPayload(value: unknown, relay: string): RelayPayload {
  const { success, output } = v.safeParse(schema, value, { abortEarly: true });
  if (success) return output;
  const text = `Received a ${relay} message that no node of this release sends; check the program that sent it.`;
  throw new SynodError('FRAME_MALFORMED', text);
}
