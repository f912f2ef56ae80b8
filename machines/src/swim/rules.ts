import { nodeOf, type Received, rulesFor } from '@synod/protocol';
import type { MembershipEvent, MembershipRequest } from '@synod/protocol/internal/host';
import { isUp, nextIncarnation, refusalEvent, sameMetadata } from './claims.ts';
import type { SwimContext, SwimInput } from './context.ts';
import { processClaims, processTimeout } from './hearing.ts';
import { CALL, fitsMetadataLimits, MAX_INCARNATION, MAX_METADATA } from './limits.ts';
import type { Refusal, SwimMessage, SwimTimeout } from './messages.ts';
import { queueUpdate } from './rumors.ts';

// Rules for messages that apply in every state.
// The failure detector is in probing.ts; joining and leaving are in exchange.ts.

export type SwimEvent = Received<SwimMessage> | SwimTimeout | (MembershipRequest & { readonly at: number });

/** The events that a member emits to its host. */

export const { types, guard, act, delay } = rulesFor<{
  context: SwimContext;
  event: SwimEvent;
  input: SwimInput;
  message: SwimMessage;
  emitted: MembershipEvent;
}>();

export const PIGGYBACK_MESSAGES = ['Ping', 'Ack', 'PingReq', 'Nack'] as const;
export const PUSH_PULL_MESSAGES = ['PushPull', 'PushPullReply'] as const;

/** Rejects a whole message, and reports the reason to its sender and to the host. */
const refuse = (code: Refusal['code'], why: (name: string, context: SwimContext) => string) =>
  act([...PIGGYBACK_MESSAGES, ...PUSH_PULL_MESSAGES], (context, { from }) => {
    const text = why(nodeOf(from), context);
    return { reply: { type: 'Refusal', code, text }, emit: refusalEvent(code, text) };
  });

/** Tells the host who has called, or who has answered its call. A relay reports nothing. */
function heardIn(event: Received<SwimMessage>): MembershipEvent[] {
  const type = 'memberHeard';
  if (event.type === 'Ping') return [{ type, node: event.onBehalf?.of ?? nodeOf(event.from), isAnswer: false }];
  return event.type === 'Ack' && !event.onBehalf ? [{ type, node: event.node, isAnswer: true }] : [];
}

/**
 * Whether a node that this member does not list is probing it. The news of its join has then missed this member, and
 * the next table from a live member can be minutes away. The ping of a node that leaves is no probe.
 */
function isProbeOfStranger({ members }: SwimContext, event: Received<SwimMessage>): boolean {
  if (event.type !== 'Ping' || event.onBehalf) return false;
  const sender = nodeOf(event.from);
  return !members.has(sender) && !event.updates.some(({ node }) => node === sender);
}

export const guards = {
  isForeign: guard(({ cluster }, event) => 'cluster' in event && event.cluster !== cluster),
  /** A table's first update must be about its sender, whose address the host has verified. */
  isForged: guard(PUSH_PULL_MESSAGES, (_, { from, members }) => members[0]?.node !== nodeOf(from)),
  /**
   * Whether a second process uses the name of a live member: it has another URL, but no higher incarnation.
   * A member that restarts at a new URL usually has its disk, and thus a higher incarnation.
   * Without a disk, it is admitted once the first process stops answering.
   */
  isDuplicate: guard('PushPull', ({ members }, { joining, members: [first] }) => {
    const held = first && members.get(first.node);
    if (!joining || !held || !isUp(held) || first.incarnation > held.incarnation) return false;
    const known = held.metadata.url;
    const given = first.metadata.url;
    return known !== undefined && given !== undefined && known !== given;
  }),
};

export const actions = {
  refuseForeign: refuse(
    'CLUSTER_FOREIGN',
    (name, { cluster }) => `${name} is of another cluster than ${cluster}; give it other seeds.`,
  ),
  refuseForged: refuse(
    'FROM_FORGED',
    (name) => `${name} spoke in the name of another member; look at the program that sent it.`,
  ),
  refuseDuplicate: refuse(
    'NODE_DUPLICATE',
    (name) =>
      `A member ${name} is up and listens elsewhere; rename one of the two, or wait until the old one is found dead.`,
  ),
  /** A refusal counts as an answer from the seed. */
  tellRefusal: act('Refusal', (_, { code, text }) => ({ change: { unanswered: 0 }, emit: refusalEvent(code, text) })),

  learn: act(PIGGYBACK_MESSAGES, (context, event) => {
    const outcome = processClaims(context, event.updates, nodeOf(event.from), event.at);
    const isHeard = event.sequence === CALL || isProbeOfStranger(context, event);
    return isHeard ? { ...outcome, emit: [...outcome.emit, ...heardIn(event)] } : outcome;
  }),
  learnTable: act(PUSH_PULL_MESSAGES, (context, { members, from, at }) =>
    processClaims(context, members, nodeOf(from), at),
  ),
  declareDead: act('suspicion.elapsed', processTimeout),
  forget: act('retention.elapsed', processTimeout),

  /** Publishes new metadata under a new incarnation. */
  describe: act('member.describe', (context, { metadata }) => {
    const { incarnation, members, node, rumors } = context;
    if (sameMetadata(metadata, context.metadata) || members.get(node)?.status === 'left') return {};
    if (incarnation >= MAX_INCARNATION) return { emit: refusalEvent('INCARNATION_OVERFLOW', LAST) };
    if (!fitsMetadataLimits(metadata)) return { emit: refusalEvent('METADATA_INVALID', LONG) };
    const { own, change } = nextIncarnation(context, incarnation + 1, metadata);
    return { change: { ...change, rumors: queueUpdate(rumors, own) } };
  }),
};

const LAST =
  'Metadata were refused: the last incarnation under which they could be told is over; start under another name.';
const LONG = `Metadata were refused: ${MAX_METADATA.facts} facts of ${MAX_METADATA.characters} characters are the most; keep them short.`;
