import type { MemberStatus } from '@synod/protocol/internal/host';
import * as v from 'valibot';
import { isRecordObject } from '../lists.ts';

// An actor's view of the membership, built from the `MemberChanged` events (@synod/protocol) that it emits.

/** A member as last reported by an actor. */
export interface SeenMember {
  readonly status: MemberStatus;
  readonly incarnation: number;
}

/** Members by name. */
export type SeenMembers = Readonly<Record<string, SeenMember>>;

/** The code of the note that stands for a member's change, in a trace without the membership's actors. */
export const MEMBER_NOTE = 'MEMBER_CHANGED';

/** Maximum number of members kept per actor, to bound memory. */
export const MAX_SEEN_MEMBERS = 1_000;

const memberSchema = v.object({
  node: v.pipe(v.string(), v.minLength(1), v.maxLength(128)),
  status: v.picklist(['alive', 'suspect', 'dead', 'left']),
  incarnation: v.pipe(v.number(), v.safeInteger(), v.minValue(0)),
});

/** Applies an emitted event to a membership view. Returns the same object if nothing changed. */
export const applyMemberEvent = (seen: SeenMembers, event: { readonly type: string }): SeenMembers =>
  event.type === 'memberChanged' && 'member' in event ? withMember(seen, event.member) : seen;

/** An actor's initial members, from `members` in its context. It emits no events for these. */
export const initialSeenMembers = ({ members }: Readonly<Record<string, unknown>>): SeenMembers =>
  isRecordObject(members) ? Object.values(members).reduce(withMember, noMembers) : noMembers;

function withMember(seen: SeenMembers, member: unknown): SeenMembers {
  const read = v.safeParse(memberSchema, member);
  if (!read.success) return seen;
  const { node, status, incarnation } = read.output;
  const known = Object.hasOwn(seen, node) ? seen[node] : undefined;
  if (known?.status === status && known.incarnation === incarnation) return seen;
  if (!known && Object.keys(seen).length >= MAX_SEEN_MEMBERS) return seen;
  return Object.assign(Object.create(null), seen, { [node]: { status, incarnation } });
}

export const noMembers: SeenMembers = Object.create(null) as SeenMembers;
