import { type ToCallee, type ToCaller, toCallee, toCaller } from '@synod/machines/internal/rpc';
import { type Address, SynodError } from '@synod/protocol';
import { isAddress, isName } from '@synod/protocol/internal/define';
import { MAX_TOKEN_LENGTH } from '@synod/runtime/internal/wire';
import * as v from 'valibot';
import { compileFastCheck } from './accepts.ts';
import type { FailureReason } from './errors.ts';

// The handshake and framing around the machines' messages. See packages/docs/reference/rpc.md.

export const RPC_WIRE_VERSION = 1;

/** The highest `maxValueBytes`, which every client accepts. */
export const MAX_RPC_VALUE_BYTES = 256 * 1024 * 1024;

/** The allowance for the bytes of a frame other than its value. */
export const FRAME_OVERHEAD = 64 * 1024;

const text = v.pipe(v.string(), v.maxLength(128));
const positive = v.pipe(v.number(), v.finite(), v.minValue(1));

const hello = v.object({
  type: v.literal('Hello'),
  version: v.number(),
  interface: text,
  token: v.optional(v.pipe(v.string(), v.maxLength(MAX_TOKEN_LENGTH))),
  client: v.optional(v.pipe(text, v.minLength(16))),
  local: v.optional(v.object({ pid: v.number(), key: text })),
});
const welcome = v.object({ type: v.literal('Welcome'), silenceMs: positive, maxValueBytes: positive });
const refused = v.object({ type: v.literal('Refused'), code: text, message: v.string() });

/** The sender's address and vector clock, which link the traces of client and server. Sent only while tracing is on. */
const stamp = v.strictObject({
  from: v.custom<Address>(isAddress),
  clock: v.record(v.pipe(v.string(), v.check(isName)), v.pipe(v.number(), v.safeInteger(), v.minValue(0))),
});

export type RpcHello = v.InferOutput<typeof hello>;
export type RpcWelcome = v.InferOutput<typeof welcome>;
export type RefusedFrame = v.InferOutput<typeof refused>;
export type TraceStamp = v.InferOutput<typeof stamp>;
export type TracedMessage<M = ToCallee | ToCaller> = M & { readonly trace?: TraceStamp };
export type RpcFrame = RpcHello | RpcWelcome | RefusedFrame | TracedMessage;

export type FrameSchemas = Readonly<Record<string, v.GenericSchema>>;

const stamped = (schemas: Readonly<Record<string, { readonly entries: v.ObjectEntries }>>): FrameSchemas =>
  Object.fromEntries(
    Object.entries(schemas).map(([type, { entries }]) => [
      type,
      v.strictObject({ ...entries, trace: v.optional(stamp) }),
    ]),
  );

export const TO_SERVER_SCHEMAS: FrameSchemas = { ...stamped(toCallee), Hello: hello };
export const TO_CLIENT_SCHEMAS: FrameSchemas = { ...stamped(toCaller), Welcome: welcome, Refused: refused };

const QUICK_TESTS = new Map(
  [TO_SERVER_SCHEMAS, TO_CLIENT_SCHEMAS].flatMap(Object.values).map((each) => [each, compileFastCheck(each)]),
);

const FIRST_ISSUE = { abortEarly: true };

/** @throws SynodError `FRAME_MALFORMED`. */
export function checkFrame(schemas: FrameSchemas, value: unknown): RpcFrame {
  const type = (value as { readonly type?: unknown } | null | undefined)?.type;
  if (typeof type !== 'string' || !Object.hasOwn(schemas, type)) throw malformedFrameError('has no known type');
  const schema = schemas[type] as v.GenericSchema;
  if (QUICK_TESTS.get(schema)?.(value)) return value as RpcFrame;
  const { issues } = v.safeParse(schema, value, FIRST_ISSUE);
  if (!issues) return value as RpcFrame;
  throw malformedFrameError(
    `of type ${type} has an invalid field "${v.getDotPath(issues[0])?.match(/^\w{1,20}/) ?? ''}"`,
  );
}

export const malformedFrameError = (fault: string): SynodError =>
  new SynodError('FRAME_MALFORMED', `A received frame ${fault}; check the program that sent it.`);

export const helloFrame = (name: string): RpcHello => ({ type: 'Hello', version: RPC_WIRE_VERSION, interface: name });

export const refusalFrame = ({ code, message }: FailureReason): RefusedFrame => ({ type: 'Refused', code, message });

/** Hexadecimal digits that nobody can guess. Pages without TLS have no `randomUUID`. */
export const randomName = (bytes: number): string =>
  Array.from(crypto.getRandomValues(new Uint8Array(bytes)), (byte) => byte.toString(16).padStart(2, '0')).join('');
