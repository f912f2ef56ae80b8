import { isUp, suspicionOf } from './claims.ts';
import { memberAddress, type SwimContext } from './context.ts';
import { drawMembers } from './draws.ts';
import { processClaims } from './hearing.ts';
import { CALL } from './limits.ts';
import type { Update } from './messages.ts';
import { act } from './rules.ts';

// A call is a ping that the host requests, outside the protocol periods. The papers have no calls. A host uses them to
// find lost members, and to learn the extent of a partition sooner than one probe in each period can show it.

/** The number of members that pass on an indirect call. */
const RELAYS = 2;

/**
 * A call carries only the claim that its target should refute. Rumors would be used up on targets that cannot answer.
 */
function callFields({ members, cluster }: SwimContext, target: string) {
  const held = members.get(target);
  const updates: Update[] = held && held.status !== 'alive' ? [held] : [];
  return { cluster, sequence: CALL, updates };
}

export const callActions = {
  call: act('member.call', (context, { direct, indirect }) => {
    const pings = direct.map((target) => ({
      to: memberAddress(context, target),
      message: { type: 'Ping', ...callFields(context, target) } as const,
    }));
    const { drawn, random } = drawMembers(context, indirect.length > 0 ? RELAYS : 0, indirect);
    const requests = drawn.flatMap((relay) =>
      indirect.map((target) => ({
        to: memberAddress(context, relay),
        message: { type: 'PingReq', ...callFields(context, target), target } as const,
      })),
    );
    return { change: { random }, send: [...pings, ...requests] };
  }),
  suspectSilent: act('member.suspect', (context, { nodes, at }) => {
    const held = nodes.map((node) => context.members.get(node)).filter(isUp);
    const suspicions = held.map((update) => suspicionOf(update, context.node));
    return processClaims(context, suspicions, context.node, at);
  }),
};
