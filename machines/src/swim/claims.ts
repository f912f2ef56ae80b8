import type { MemberChanged, MembershipRefused, MemberView, Metadata } from '@synod/protocol/internal/host';
import { canonical } from '@synod/protocol/internal/values';
import type { SwimContext } from './context.ts';
import { MAX_INCARNATION } from './limits.ts';
import type { SuspectUpdate, Update } from './messages.ts';

// Precedence between two claims about a member's status (§4.2). Members that rejoin are handled as in memberlist.

const RANK = { alive: 0, suspect: 1, dead: 2, left: 3 } as const;

/**
 * Compares two claims about one member; the result is positive if `a` takes precedence. The higher incarnation wins,
 * then the worse status (§4.2), then the metadata that sort last. This is a total order, so members with the same
 * claims reach the same view, whatever the order of arrival. The paper's *confirm* is final; here, a death only applies
 * to its incarnation, so that a member can return under its name.
 */
export const compareClaims = (a: Update, b: Update): number =>
  a.incarnation - b.incarnation || RANK[a.status] - RANK[b.status] || compareMetadata(a.metadata, b.metadata);

export const isUp = (update: Update | undefined): update is Update =>
  update?.status === 'alive' || update?.status === 'suspect';

const view = ({ node, status, incarnation, metadata }: Update): MemberView => ({ node, status, incarnation, metadata });

export const memberChanged = (after: Update, before: Update | undefined): MemberChanged => ({
  type: 'memberChanged',
  member: view(after),
  before: before?.status ?? null,
});

export const refusalEvent = (code: string, text: string): MembershipRefused => ({
  type: 'membershipRefused',
  code,
  text,
});

export const sameMetadata = (a: Metadata, b: Metadata): boolean => {
  if (a === b) return true;
  const keys = Object.keys(a);
  return keys.length === Object.keys(b).length && keys.every((key) => a[key] === b[key]);
};

/** Compares metadata in an order that is the same on all members. */
export const compareMetadata = (a: Metadata, b: Metadata): number =>
  sameMetadata(a, b) ? 0 : canonical(a) < canonical(b) ? -1 : 1;

/**
 * Whether the member could refute the claim. This is impossible at the last incarnation, so such claims are only
 * accepted from direct observation. Otherwise one forged number could exclude a member permanently.
 */
export const isRefutable = ({ incarnation, status }: Update): boolean =>
  incarnation < MAX_INCARNATION || status === 'alive';

/**
 * Turns another member's report of a death into a suspicion, because a member that was partitioned considers all others
 * dead.
 */
export const suspicionOf = ({ node, incarnation, metadata }: Update, by: string): SuspectUpdate => ({
  status: 'suspect',
  node,
  incarnation,
  metadata,
  by,
});

/** Raises this member's incarnation. Returns the update about itself and the changes to the context. */
export function nextIncarnation({ node, members }: SwimContext, incarnation: number, metadata: Metadata) {
  const own: Update = { status: 'alive', node, incarnation, metadata };
  return { own, change: { incarnation, metadata, members: members.set(node, own) } };
}
