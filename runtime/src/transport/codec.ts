import { assert, type Envelope, type Message, SynodError } from '@synod/protocol';
import { isAddress, isName } from '@synod/protocol/internal/define';
import { isPlainData, MAX_DEPTH, messageFromPlainData, messageToPlainData } from '@synod/protocol/internal/host';
import { isBytes, isPlainObject } from '@synod/statechart/internal';
import * as v from 'valibot';
import { copyOf, joined } from '#platform';
import { RELEASE } from '../release.ts';
import { pack, type ReplaceBinary } from './pack.ts';
import { unpack } from './unpack.ts';

/**
 * The version of the wire format: the first byte of every frame. A node refuses frames of any other version.
 * It ignores fields that it does not know, so a release can add one without a new version. A field that changes a
 * meaning, and a new kind of frame, may go only to a peer whose hello names a release that knows it.
 */
export const WIRE_VERSION = 4;

/** Maximum length of a token, in characters. */
export const MAX_TOKEN_LENGTH = 8_192;

/** A process that has started on a storage with data (standing.ts). */
export interface ProcessId {
  readonly lineage: string;
  readonly id: string;
}

/** The fields that only the dialling side puts into its hello. */
export interface DialFields {
  /** A secret, which a call-back returns (guarded-transport.ts). */
  readonly ticket?: string | undefined;
  readonly isCallBack?: true | undefined;
  /** Counts the sender's starts on its disk (successors.ts). */
  readonly incarnation?: number | undefined;
  /** The sender, if it may run on a copy of a storage (copies.ts). */
  readonly process?: ProcessId | undefined;
  /** Set if the sender only asks whether this process runs on a copy of the receiver's storage. */
  readonly suspect?: ProcessId | undefined;
}

/** The first frame from each side, which identifies its sender. */
export interface Hello extends DialFields {
  readonly kind: 'hello';
  /** The release of Synod that the sender runs. */
  readonly release: string;
  readonly node: string;
  readonly cluster: string;
  /** The URL at which the sender listens, if its cluster knows it. */
  readonly url?: string | undefined;
  /** Set if the sender wants the connection kept open while idle. */
  readonly keep?: true | undefined;
  /** The token that entitles the sender to the name `node`. */
  readonly token?: string | undefined;
}

/** Sent by the node whose name sorts first, to select this connection. */
export interface WelcomeFrame {
  readonly kind: 'welcome';
}

/** Envelopes, in the order in which they were sent. */
export interface BatchFrame {
  readonly kind: 'batch';
  readonly envelopes: readonly Envelope[];
}

/** A slice of a batch frame (parts.ts). */
export interface PartFrame {
  readonly kind: 'part';
  readonly bytes: Uint8Array;
  readonly isLast: boolean;
}

/** A ping, or the pong that echoes its text. Used on sockets without native pings. */
export interface PingFrame {
  readonly kind: 'ping' | 'pong';
  readonly text: string;
}

/**
 * Announces that the sender has stopped sending envelopes, and requests a new connection. Sent only to nodes with the
 * option `trust`.
 */
interface Renew {
  readonly kind: 'renew';
}

export type Frame = Hello | WelcomeFrame | Renew | BatchFrame | PartFrame | PingFrame;

/** The prefix of a batch frame: the version, `{ kind: 'batch', envelopes: [` and space for the count. */
const BATCH_HEAD = joined([
  Uint8Array.of(WIRE_VERSION, 0x82),
  pack('kind'),
  pack('batch'),
  pack('envelopes'),
  Uint8Array.of(0xdd, 0, 0, 0, 0),
]);

/** The overhead of a batch frame in bytes, excluding its envelopes. */
export const BATCH_OVERHEAD = BATCH_HEAD.length;

/** A message is nested in three more levels: frame, list and envelope. */
const FRAME_DEPTH = MAX_DEPTH + 3;

/** A stored value has up to 400 levels, and the content of a date or a bigint is one more. */
const RICH_DEPTH = 402;

/** Maximum nesting depth for `unpackValue`. */
const VALUE_DEPTH = 1_000;

/** The key of the bytes of an envelope that has been encoded already. Serialisers skip symbols. */
export const ENCODED = Symbol.for('synod.encoded');

export interface EncodedEnvelope extends Envelope {
  readonly [ENCODED]?: Uint8Array;
}

/**
 * Encodes one envelope for `encodeBatch`. Mutating the message afterwards does not affect the bytes.
 * @throws SynodError `NOT_SERIALISABLE` for a value that cannot be stored, `FRAME_TOO_LARGE` for more than
 * `maxBytes` bytes.
 */
export function encodeEnvelope(envelope: EncodedEnvelope, maxBytes = Number.POSITIVE_INFINITY): Uint8Array {
  const { message } = envelope;
  const bytes =
    envelope[ENCODED] ??
    pack(knownFields(envelope, isPlainData(message) ? message : pack(messageToPlainData(message))));
  if (bytes.length <= maxBytes) return bytes;
  const text = `The message has ${bytes.length} bytes, but a frame holds at most ${maxBytes}; split the message, or raise maxFrameBytes on all nodes.`;
  throw new SynodError('FRAME_TOO_LARGE', text, { details: { bytes: bytes.length, maxBytes } });
}

/** Reads what `encodeEnvelope` has made in this process. */
export function decodeEnvelope(bytes: Uint8Array): Envelope {
  const envelope = unpack(bytes, FRAME_DEPTH) as { message?: unknown };
  if (isBytes(envelope.message)) decodesMessage(envelope);
  return envelope as Envelope;
}

/** The received messages that hold more than plain data. */
export const richMessages = new WeakSet<Message>();

/** A message that holds more than plain data travels as bytes. Returns undefined if they are no such message. */
function readRichMessage(bytes: Uint8Array): Message | undefined {
  const message = messageFromPlainData(unpack(bytes, RICH_DEPTH));
  if (!isPlainObject(message) || !isMessage(message)) return undefined;
  richMessages.add(message);
  return message;
}

/** Encodes plain data, such as a value that is too large for one message. */
export const packValue = (value: unknown): Uint8Array => copyOf(pack(value));

/**
 * Reads what `packValue` wrote.
 * @throws SynodError `FRAME_MALFORMED`.
 */
export const unpackValue = (bytes: Uint8Array): unknown => unpack(bytes, VALUE_DEPTH);

/**
 * Reads one message.
 * @throws SynodError `FRAME_MALFORMED`.
 */
export const unpackMessage = (bytes: Uint8Array, replace: ReplaceBinary): unknown =>
  unpack(bytes, FRAME_DEPTH, replace);

/** A frame with the envelopes that `encodeEnvelope` made. */
export function encodeBatch(envelopes: readonly Uint8Array[]): Uint8Array {
  const head = copyOf(BATCH_HEAD);
  new DataView(head.buffer, head.byteOffset, head.length).setUint32(head.length - 4, envelopes.length);
  return joined([head, ...envelopes]);
}

export const encodeHello = (hello: Omit<Hello, 'kind' | 'release'>): Uint8Array =>
  encode({ kind: 'hello', release: RELEASE, ...hello });

export const encodeWelcome = (): Uint8Array => encode({ kind: 'welcome' });

export const encodeRenew = (): Uint8Array => encode({ kind: 'renew' });

export const encodePart = (bytes: Uint8Array, isLast: boolean): Uint8Array => encode({ kind: 'part', bytes, isLast });

export const encodePing = (text: string): Uint8Array => encode({ kind: 'ping', text });

export const encodePong = (text: string): Uint8Array => encode({ kind: 'pong', text });

const encode = (frame: Exclude<Frame, BatchFrame>): Uint8Array => joined([Uint8Array.of(WIRE_VERSION), pack(frame)]);

/**
 * Reads a frame from the network.
 * @throws SynodError `FRAME_TOO_LARGE`, `FRAME_VERSION`, `FRAME_UNKNOWN` for a kind of frame that this version does not
 * have, or `FRAME_MALFORMED`.
 */
export function decodeFrame(bytes: Uint8Array, maxBytes: number): Frame {
  if (bytes.length > maxBytes) {
    throw new SynodError(
      'FRAME_TOO_LARGE',
      `Received a frame of ${bytes.length} bytes, but at most ${maxBytes} are allowed; use the same maxFrameBytes on all nodes.`,
    );
  }
  if (bytes.length > 0 && bytes[0] !== WIRE_VERSION) {
    throw new SynodError(
      'FRAME_VERSION',
      `The other side uses wire version ${bytes[0]}, but this node runs Synod ${RELEASE} with version ${WIRE_VERSION}; stop all nodes of the earlier release, and start them with the later one.`,
    );
  }
  return check(unpack(bytes.subarray(1), FRAME_DEPTH));
}

const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value) && !isBytes(value);
const isShortText = (text: unknown): text is string => typeof text === 'string' && text.length > 0 && text.length < 400;
const isMessage = (message: unknown): message is Message => isRecord(message) && isShortText(message.type);
const isCount = (count: unknown) => Number.isSafeInteger(count) && Number(count) >= 0;
const isStamp = (stamp: unknown) => Array.isArray(stamp) && stamp.length === 3 && stamp.every(isCount);
const isClock = (clock: unknown): clock is Envelope['clock'] =>
  isRecord(clock) && Object.keys(clock).every((node) => isName(node) && isCount(clock[node]));

/** Replaces the bytes of a received envelope's message by that message. Returns false if there is none. */
function decodesMessage(received: { message?: unknown }): boolean {
  received.message = isBytes(received.message) ? readRichMessage(received.message) : undefined;
  return received.message !== undefined;
}

/** Returns a test for addresses that remembers the last valid one, because most envelopes repeat it. */
function addressTest(): (text: unknown) => boolean {
  let last = 'system@node';
  return (text) => {
    if (text === last) return true;
    if (!isAddress(text)) return false;
    last = text;
    return true;
  };
}

const isSender = addressTest();
const isReceiver = addressTest();

/** Envelopes are checked here, not by a schema: they are most of what arrives, and valibot would copy them. */
const isEnvelope = (value: unknown): value is Envelope =>
  isRecord(value) &&
  isShortText(value.id) &&
  isSender(value.from) &&
  isReceiver(value.to) &&
  (isMessage(value.message) || decodesMessage(value)) &&
  isClock(value.clock) &&
  (value.traceparent === undefined || isShortText(value.traceparent)) &&
  (value.session === undefined || isStamp(value.session)) &&
  (value.nth === undefined || isCount(value.nth)) &&
  (value.via === undefined || (typeof value.via === 'string' && isName(value.via)));

/** The runtime adds fields of its own to an envelope, which a peer must not set. */
const withKnownFields = (sent: Envelope): Envelope =>
  Object.keys(sent).length === (sent.session ? 6 : 5) ? sent : knownFields(sent, sent.message);

/** The fields of an envelope that travel. */
function knownFields<M>(envelope: Envelope, message: M): Omit<Envelope, 'message'> & { message: M } {
  const { id, from, to, clock, session, traceparent, nth, via, isForbidden } = envelope;
  const fields = session ? { id, from, to, message, clock, session } : { id, from, to, message, clock };
  if (traceparent === undefined && nth === undefined && via === undefined) return fields;
  return {
    ...fields,
    ...(traceparent && { traceparent }),
    ...(nth !== undefined && { nth }),
    ...(via && { via }),
    ...(isForbidden && { isForbidden: true }),
  };
}

const notEmpty = <T extends string | unknown[]>() => v.check<T>(({ length }) => length > 0);
const envelope = v.pipe(v.custom<Envelope>(isEnvelope, 'no envelope'), v.transform(withKnownFields));
const name = v.custom<string>((value) => typeof value === 'string' && isName(value), 'no name');
const text = v.custom<string>(isShortText, 'no text of 1 to 399 characters');
const processId = v.object({ lineage: name, id: name });

const schemas = new Map<unknown, v.GenericSchema<unknown, Frame>>([
  [
    'hello',
    v.object({
      kind: v.literal('hello'),
      release: v.custom<string>((value) => typeof value === 'string' && /^[\w.+-]{1,64}$/.test(value), 'no release'),
      node: name,
      cluster: name,
      url: v.optional(text),
      keep: v.optional(v.literal(true)),
      token: v.optional(v.pipe(v.string(), notEmpty(), v.maxLength(MAX_TOKEN_LENGTH))),
      ticket: v.optional(text),
      isCallBack: v.optional(v.literal(true)),
      incarnation: v.optional(v.custom<number>(isCount, 'no count')),
      process: v.optional(processId),
      suspect: v.optional(processId),
    }),
  ],
  ['welcome', v.object({ kind: v.literal('welcome') })],
  ['renew', v.object({ kind: v.literal('renew') })],
  [
    'part',
    v.object({ kind: v.literal('part'), bytes: v.custom<Uint8Array>(isBytes, 'no bytes'), isLast: v.boolean() }),
  ],
  ['ping', v.object({ kind: v.literal('ping'), text })],
  ['pong', v.object({ kind: v.literal('pong'), text })],
  ['batch', v.object({ kind: v.literal('batch'), envelopes: v.pipe(v.array(envelope), notEmpty()) })],
]);

function check(body: unknown): Frame {
  const kind = isRecord(body) ? body.kind : undefined;
  const envelopes = kind === 'batch' && isRecord(body) && body.envelopes;
  // The schema of a batch is slower, and is needed only to name a fault.
  if (Array.isArray(envelopes) && envelopes.length > 0 && envelopes.every(isEnvelope))
    return { kind: 'batch', envelopes: envelopes.map(withKnownFields) };
  const schema = schemas.get(kind);
  if (!schema && typeof kind === 'string') {
    throw new SynodError('FRAME_UNKNOWN', 'Received an unknown kind of frame; run the same release on both nodes.');
  }
  const result = v.safeParse(schema ?? v.never(), body, { abortEarly: true });
  if (result.success) return result.output;
  const [issue] = result.issues;
  assert(issue, 'a failed validation has an issue');
  // Quote only a simple field path, never arbitrary text from the sender.
  const place = (v.getDotPath(issue) ?? '').match(/^[a-z]+(\.\d+)?$/)?.[0] ?? 'its fields';
  throw new SynodError(
    'FRAME_MALFORMED',
    `Received a frame with invalid content at ${place}; check the program that sent it.`,
  );
}
