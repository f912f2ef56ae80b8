import type { TraceRecord } from '@synod/protocol';
import type { ActorRecord, ReplayedActor } from './replay-steps.ts';

const typeOf = ({ record }: ActorRecord): string | undefined =>
  record.type === 'receive' ? record.event.type : undefined;

/**
 * Finds the stimuli that entered a mailbox during an earlier step, ahead of an event that a machine sent in that step.
 * A callback's immediate `sendBack` is one.
 * Each gets `aheadOf`, and joins that step if the event's type tells its place.
 */
export function withMailboxOrder(
  tree: readonly ActorRecord[],
  records: readonly TraceRecord[],
): readonly ActorRecord[] {
  const sentAt = new Map(records.flatMap((record, at) => (record.type === 'send' ? [[record.id, at] as const] : [])));
  const sentToSelfAt = new Map<ReplayedActor, number>();
  const ordered: ActorRecord[] = [];
  for (const each of tree) {
    const { record, actor, index } = each;
    const sendsToSelf =
      record.type === 'transition' &&
      record.targets?.some(({ action, name }) => action === 'sendTo' && name === actor.name);
    if (sendsToSelf || record.type === 'timer.fired') sentToSelfAt.set(actor, index);
    if (record.type === 'receive' && !each.isStimulus) {
      const cause = record.fromSelf ? sentToSelfAt.get(actor) : sentAt.get(record.id ?? '');
      markAhead(ordered, actor, record.event.type, cause ?? index);
    }
    ordered.push(each);
  }
  return ordered;
}

/** Marks the stimuli that `actor` received after the record `cause`, which sent it an event of the type `aheadOf`. */
function markAhead(earlier: ActorRecord[], actor: ReplayedActor, aheadOf: string, cause: number): void {
  const step = earlier.findLastIndex(({ index, isStimulus }) => isStimulus && index <= cause);
  let joins = actor.index < (earlier[step]?.index ?? 0);
  for (let at = Math.max(step, 0); at < earlier.length; at++) {
    const each = earlier[at] as ActorRecord;
    const type = each.actor === actor ? typeOf(each) : undefined;
    if (type === aheadOf && (at === step || !each.isStimulus)) joins = false;
    if (at === step || !each.isStimulus) continue;
    if (type === undefined || each.aheadOf !== undefined) joins = false;
    else earlier[at] = { ...each, aheadOf, isStimulus: !joins };
  }
}
