import type { Address } from '@synod/protocol';
import type { MemberChanged } from '@synod/protocol/internal/host';
import type { TraceEvent } from '@synod/protocol/internal/trace';
import type { ClusterHandle } from './cluster.ts';

/**
 * Yields the latest `memberChanged` event of each member, for a late subscriber of the trace. The membership actor's
 * context is too large to include instead.
 */
export function* memberRecords(
  actor: Address,
  { members, gone }: Pick<ClusterHandle, 'members' | 'gone'>,
): Iterable<TraceEvent> {
  for (const member of [...members, ...gone]) {
    const event: MemberChanged = { type: 'memberChanged', member, before: member.status };
    yield { type: 'emit', actor, event };
  }
}
