import type { Address } from '@synod/protocol';
import { isAddress } from '@synod/protocol/internal/define';
import * as v from 'valibot';

/** An integer from 0: a term, index or count. */
export const countSchema = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const address = v.custom<Address>(isAddress, 'not an address');

/**
 * The schema of an object that a server stores or passes on. It keeps unknown fields, so that those of a later release
 * reach the other servers. Its type has only the known fields.
 */
export const forwardedObject = v.looseObject as unknown as typeof v.object;

// --- Log entries -------------------------------------------------------------------------------------------------

/** An entry without effect, with which a new leader fills gaps in the log. */
export const noop = forwardedObject({ kind: v.literal('noop') });

/** The session's owner. Client ids are easy to guess, so a host with several users checks it. */
const owner = v.exactOptional(v.string());

/** Registers a client session (dissertation §6.3). The index of this entry is the client's id. */
export const session = forwardedObject({ kind: v.literal('session'), owner });

/**
 * A client's command, with the numbers that make retries safe.
 * Its type is `unknown` here; the state machine's schema validates it on receipt.
 */
export const command = forwardedObject({
  kind: v.literal('command'),
  clientId: countSchema,
  sequenceNum: countSchema,
  /** The client has received all responses below this sequence number, so servers may delete them. */
  answeredBelow: countSchema,
  command: v.unknown(),
});

/** The record that a schema has accepted a command. */
export const commandCheck = forwardedObject({
  /** The schema's fingerprint. */
  schema: v.string(),
  /** The version of the schema's state machine. Default 1. */
  version: v.exactOptional(countSchema),
  /** Set if the output differs from the input: the paths at which the schema may refuse its own output. */
  changed: v.exactOptional(v.array(v.array(v.string()))),
  /** Set if the schema may also refuse the objects around those paths. */
  isReshaped: v.exactOptional(v.literal(true)),
});
export type CommandCheck = v.InferOutput<typeof commandCheck>;

/** A log entry without the fields that a protocol adds. */
export const entry = v.variant('kind', [noop, session, command]);
export type Entry = v.InferOutput<typeof entry>;

/** An entry about the protocol itself, such as a change of the members. It has no effect on the state machine. */
export interface InternalEntry {
  readonly kind: 'configuration';
}

// --- Messages between clients and servers ---------------------------------------------------------------------------

/** RegisterClient RPC, arguments: client → leader (dissertation figure 6.1). */
export const registerClient = v.object({ type: v.literal('RegisterClient'), owner });

/** RegisterClient RPC, results: leader → client (dissertation figure 6.1). */
export const registerClientReply = v.variant('status', [
  v.object({ type: v.literal('RegisterClientReply'), status: v.literal('OK'), clientId: countSchema }),
  v.object({
    type: v.literal('RegisterClientReply'),
    status: v.literal('NOT_LEADER'),
    leaderHint: v.nullable(address),
  }),
]);

/** ClientRequest RPC, results: leader → client (dissertation figure 6.1). */
export const clientReply = v.variant('status', [
  v.object({
    type: v.literal('ClientReply'),
    status: v.literal('OK'),
    sequenceNum: countSchema,
    response: v.unknown(),
  }),
  v.object({
    type: v.literal('ClientReply'),
    status: v.literal('NOT_LEADER'),
    sequenceNum: countSchema,
    leaderHint: v.nullable(address),
  }),
  /** The session does not exist or was closed to make room. The command may have been applied before. */
  v.object({ type: v.literal('ClientReply'), status: v.literal('SESSION_EXPIRED'), sequenceNum: countSchema }),
  /** The command did not enter the log: no majority has space on its disks. The reply lists the full disks. */
  v.object({
    type: v.literal('ClientReply'),
    status: v.literal('STORAGE_FULL'),
    sequenceNum: countSchema,
    disks: v.array(v.object({ node: v.string(), where: v.string() })),
  }),
  /** The command did not enter the log: the state has reached its largest size. */
  v.object({
    type: v.literal('ClientReply'),
    status: v.literal('QUOTA_REACHED'),
    sequenceNum: countSchema,
    maxBytes: countSchema,
  }),
]);

/** ClientRequest RPC, arguments: client → leader (dissertation figure 6.1), for commands of one kind. */
export const clientRequest = <C extends v.GenericSchema>(command: C) =>
  v.object({
    type: v.literal('ClientRequest'),
    clientId: countSchema,
    /** Increases by one with each new command. A retry keeps its number. */
    sequenceNum: countSchema,
    answeredBelow: countSchema,
    command,
  });

/** Several commands of one client in one message, numbered consecutively from `sequenceNum`. */
export const clientRequests = <C extends v.GenericSchema>(command: C) =>
  v.object({
    type: v.literal('ClientRequests'),
    clientId: countSchema,
    sequenceNum: countSchema,
    answeredBelow: countSchema,
    commands: v.pipe(v.array(command), v.minLength(1)),
  });

/**
 * The answers to all commands of a `ClientRequests`, in their order. If the reply has no answers, the client sends
 * each command separately.
 */
export const clientReplies = v.variant('status', [
  v.object({
    type: v.literal('ClientReplies'),
    status: v.literal('OK'),
    sequenceNum: countSchema,
    responses: v.array(v.unknown()),
  }),
  /** None of the commands was applied. */
  v.object({ type: v.literal('ClientReplies'), status: v.literal('SESSION_EXPIRED'), sequenceNum: countSchema }),
  /** None of the commands entered the log. */
  v.object({ type: v.literal('ClientReplies'), status: v.literal('NOT_TAKEN'), sequenceNum: countSchema }),
  /** The commands are in the log of a server that is no longer the leader. */
  v.object({ type: v.literal('ClientReplies'), status: v.literal('NOT_LEADER'), sequenceNum: countSchema }),
]);

export type RegisterClient = v.InferOutput<typeof registerClient>;
/** The answer to `RegisterClient`, which opens a client's session. */
export type RegisterClientReply = v.InferOutput<typeof registerClientReply>;
export type ClientReplies = v.InferOutput<typeof clientReplies>;
/** The answer to a `ClientRequest`. */
export type ClientReply = v.InferOutput<typeof clientReply>;
/** A client's command. Its session and sequence number let the servers apply it only once. */
export interface ClientRequest<C = unknown> {
  readonly type: 'ClientRequest';
  readonly clientId: number;
  readonly sequenceNum: number;
  readonly answeredBelow: number;
  readonly command: C;
  /** One record, if the command is the output of a schema. */
  readonly checks?: readonly CommandCheck[];
}
export interface ClientRequests<C = unknown> {
  readonly type: 'ClientRequests';
  readonly clientId: number;
  readonly sequenceNum: number;
  readonly answeredBelow: number;
  readonly commands: readonly C[];
  /** One record for each command, if they are the output of a schema. */
  readonly checks?: readonly CommandCheck[];
}
