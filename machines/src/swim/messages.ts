import { isName } from '@synod/protocol/internal/define';
import * as v from 'valibot';
import { MAX_CLUSTER_NAME_LENGTH, MAX_MEMBERS, MAX_METADATA, MAX_UPDATES } from './limits.ts';

const node = v.pipe(v.string(), v.check(isName));
const cluster = v.pipe(v.string(), v.maxLength(MAX_CLUSTER_NAME_LENGTH));
const sequence = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const incarnation = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const fact = v.pipe(v.string(), v.maxLength(MAX_METADATA.characters));
const metadata = v.pipe(v.record(fact, fact), v.maxEntries(MAX_METADATA.facts));

/** The common fields of claims about a member (§4.2). Metadata belong to an incarnation. */
const claim = { node, incarnation, metadata };

/**
 * One claim about one member.
 * A suspicion names the member that raised it, to distinguish independent ones (Lifeguard §IV-B).
 * The schema accepts an incarnation that is too high.
 * The machine rejects only that claim and processes the rest of the message.
 */
export const update = v.variant('status', [
  v.object({ status: v.literal('alive'), ...claim }),
  v.object({ status: v.literal('suspect'), ...claim, by: node }),
  v.object({ status: v.literal('dead'), ...claim }),
  v.object({ status: v.literal('left'), ...claim }),
]);
export type Update = v.InferOutput<typeof update>;
export type SuspectUpdate = Extract<Update, { status: 'suspect' }>;

/** Updates ride on every message of the failure detector (§4.1, infection-style dissemination). */
const updates = v.pipe(v.array(update), v.maxLength(MAX_UPDATES));

/** The origin of an indirect probe: the member that requested it, and its sequence number. */
const onBehalf = v.object({ of: node, sequence });

/** Ping: prober → target (§3.1); on behalf of another where it is an indirect probe. */
export const ping = v.object({
  type: v.literal('Ping'),
  cluster,
  sequence,
  onBehalf: v.optional(onBehalf),
  updates,
});

/** Ack: target → prober, possibly through a relay (§3.1). `node` is the original sender. */
export const ack = v.object({
  type: v.literal('Ack'),
  cluster,
  sequence,
  node,
  onBehalf: v.optional(onBehalf),
  updates,
});

/** PingReq: prober → k members, when the target did not answer in time (§3.1). */
export const pingReq = v.object({ type: v.literal('PingReq'), cluster, sequence, target: node, updates });

/** Nack: relay → prober (Lifeguard §IV-A): the target did not answer, but this member did. */
export const nack = v.object({ type: v.literal('Nack'), cluster, sequence, updates });

const table = v.pipe(v.array(update), v.maxLength(MAX_MEMBERS));

/**
 * PushPull: member → random member, joining → seed (memberlist): the sender's member table.
 * The first update is about the sender.
 */
export const pushPull = v.object({
  type: v.literal('PushPull'),
  cluster,
  joining: v.boolean(),
  members: v.pipe(table, v.minLength(1)),
});

/** PushPullReply: receiver → sender (memberlist): the receiver's member table. The first update is about itself. */
export const pushPullReply = v.object({
  type: v.literal('PushPullReply'),
  cluster,
  members: v.pipe(table, v.minLength(1)),
});

/** Refusal: member → sender (memberlist): why its message was rejected. */
export const refusal = v.object({
  type: v.literal('Refusal'),
  code: v.picklist(['CLUSTER_FOREIGN', 'NODE_DUPLICATE', 'FROM_FORGED', 'MEMBERS_FULL']),
  text: v.pipe(v.string(), v.maxLength(512)),
});

export type Ping = v.InferOutput<typeof ping>;
export type Ack = v.InferOutput<typeof ack>;
export type PingReq = v.InferOutput<typeof pingReq>;
export type Nack = v.InferOutput<typeof nack>;
export type PushPull = v.InferOutput<typeof pushPull>;
export type PushPullReply = v.InferOutput<typeof pushPullReply>;
export type Refusal = v.InferOutput<typeof refusal>;
export type SwimMessage = Ping | Ack | PingReq | Nack | PushPull | PushPullReply | Refusal;

/** The events of the machine's timers. */
export type SwimTimeout =
  | { readonly type: 'suspicion.elapsed'; readonly node: string; readonly at: number }
  | { readonly type: 'relay.elapsed'; readonly of: string; readonly sequence: number; readonly at: number }
  | { readonly type: 'retention.elapsed'; readonly node: string; readonly at: number };
