import type { TraceRecord } from '@synod/protocol';
import { NODE_UP, type NodeRecord, type TracedNode } from '../system/state.ts';

/** The events of a run that its log lacks. Without `count` and `hasMore`, it is not known whether there are any. */
export interface EventLoss {
  /** The index of the record that follows the latest loss. */
  readonly index: number;
  /** The number of events that the log itself has dropped. */
  readonly count?: number;
  /** Whether records were dropped before they reached the log. Nobody has counted their events. */
  readonly hasMore?: boolean;
}

export const withLoss = (known: EventLoss | undefined, { index, count = 0, hasMore }: EventLoss): EventLoss => ({
  index: Math.max(index, known?.index ?? 0),
  count: count + (known?.count ?? 0),
  hasMore: hasMore === true || known?.hasMore === true,
});

/** Returns the loss that a record reveals about the latest run of its node. */
export function lossAt(
  index: number,
  record: TraceRecord & NodeRecord,
  { about, startedAt }: { readonly about: TracedNode['about']; readonly startedAt?: number },
): EventLoss | undefined {
  if (record.type === 'note' && record.code === 'TRACE_SKIPPED') return { index, hasMore: true };
  if (about.from !== 'createSynodInspector') return undefined;
  // An app records nothing between two connections.
  if (record.type === 'note' && record.code === NODE_UP) return record.about?.run === about.run ? { index } : undefined;
  // An app numbers its records from 1, so an earlier server has got the first ones.
  return startedAt === undefined && record.seq > 1 ? { index, hasMore: true } : undefined;
}

export function describeLoss({ count = 0, hasMore }: EventLoss): string {
  if (count === 0)
    return hasMore
      ? 'Some earlier events were dropped.'
      : 'Events are missing if the app had any while it was disconnected.';
  const events = `${count.toLocaleString('en')} earlier ${count === 1 ? 'event was' : 'events were'} dropped.`;
  return hasMore ? `At least ${events}` : events;
}
