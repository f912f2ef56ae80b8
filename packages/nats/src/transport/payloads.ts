import { SynodError } from '@synod/protocol';
import { isName } from '@synod/protocol/internal/define';
import { unpackValue } from '@synod/runtime/internal/wire';
import { isBytes } from '@synod/statechart/internal';
import * as v from 'valibot';

/** The receiver name for a broadcast. No node's name begins with "_". */
export const BROADCAST_RECEIVER = '_all';

/** Dots separate the tokens of a subject, and no name has a "~". */
const tokenOf = (name: string): string => name.replaceAll('.', '~');

/** `synod.CLUSTER.SENDER.RECEIVER`. The server's permissions can tie the sender to a user. */
export const nodeSubject = (cluster: string, from: string, to: string): string =>
  ['synod', cluster, from, to].map(tokenOf).join('.');

/** The node that a subject names as the sender; undefined if that is no name. */
export function senderOfSubject(subject: string): string | undefined {
  const name = subject.split('.')[2]?.replaceAll('~', '.');
  return name !== undefined && isName(name) ? name : undefined;
}

const id = v.pipe(v.string(), v.regex(/^[\w-]{1,48}$/));
const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const linked = { life: id, to: id, link: id };

/** `life` is the sender's incarnation id, and `to` is the receiver's. */
const schema = v.variant('kind', [
  v.strictObject({ kind: v.literal('claim'), life: id }),
  v.strictObject({ kind: v.literal('taken'), life: id, to: id }),
  v.strictObject({ kind: v.literal('here'), life: id }),
  v.strictObject({ kind: v.literal('dial'), life: id, link: id }),
  v.strictObject({ kind: v.literal('open'), ...linked }),
  v.strictObject({
    kind: v.literal('part'),
    ...linked,
    sequence: count,
    bytes: v.custom<Uint8Array>((bytes) => isBytes(bytes) && bytes.length > 0),
    isLast: v.boolean(),
  }),
  v.strictObject({ kind: v.literal('close'), ...linked, number: count }),
]);

/** The payload of one NATS message between nodes. */
export type NatsPayload = v.InferOutput<typeof schema>;

/** A payload before the sender's incarnation id is added. */
export type OutgoingPayload = NatsPayload extends infer Each
  ? Each extends NatsPayload
    ? Omit<Each, 'life'>
    : never
  : never;

/** @throws SynodError `FRAME_MALFORMED`. */
export function decodeNatsPayload(bytes: Uint8Array): NatsPayload {
  const { success, output } = v.safeParse(schema, unpackValue(bytes), { abortEarly: true });
  if (success) return output;
  const text = 'Received a NATS message that no node of this release sends; check the program that sent it.';
  throw new SynodError('FRAME_MALFORMED', text);
}
