import { type NodeView, nodeOf, type TraceRecord } from '@synod/protocol';
import type { EvidenceWait } from '@synod/protocol/internal';

const MAX_WAITS = 6;

interface Unanswered {
  readonly send: Extract<TraceRecord, { type: 'send' }>;
  /** Whether the sender was answering a message of the receiver. */
  readonly isReply: boolean;
}

/** Infers who waits for whom: a running actor has sent a message, and has heard nothing from its receiver since. */
export function inferWaits(records: readonly TraceRecord[], views: readonly NodeView[]): readonly EvidenceWait[] {
  const open = new Map<string, Unanswered>();
  const lastSender = new Map<string, string | undefined>();
  const fates = new Map<string | undefined, 'deliver' | 'drop'>();
  for (const record of records) {
    if (record.type === 'send' && record.from !== record.to)
      open.set(`${record.from} ${record.to}`, { send: record, isReply: lastSender.get(record.from) === record.to });
    else if (record.type === 'deliver' || record.type === 'drop') fates.set(record.id, record.type);
    else if (record.type === 'receive') {
      lastSender.set(record.actor, record.from);
      open.delete(`${record.actor} ${record.from}`);
    } else if (record.type === 'crash')
      for (const [key, { send }] of open) if (nodeOf(send.from) === record.node) open.delete(key);
  }
  const partition = records.findLast((record) => record.type === 'fault' && record.fault.kind === 'partition');
  const isSplit = partition?.type === 'fault' && partition.phase === 'begin';
  const isUp = (address: string) => views.some(({ actor, up }) => actor === address && up);
  const waits = [...open.values()].flatMap(({ send: { id, from: actor, to: on, message }, isReply }) => {
    if (!isUp(on))
      return { actor, on, reason: `${on} is down${isReply ? '' : `, and has not answered ${message.type}`}` };
    if (fates.get(id) === 'drop') return { actor, on, reason: `its ${message.type} was lost` };
    // The answer was sent, so its own fate is the reason.
    if (fates.has(id) && open.has(`${on} ${actor}`)) return [];
    // Without a partition, a message in flight is about to arrive.
    if (isReply || !(fates.has(id) || isSplit)) return [];
    return {
      actor,
      on,
      reason: `its ${message.type} ${fates.has(id) ? 'arrived, but got no answer' : 'has not arrived'}`,
    };
  });
  return waits.sort((a, b) => Number(isUp(a.on)) - Number(isUp(b.on))).slice(0, MAX_WAITS);
}
