import { type Address, actorOf, type TraceRecord } from '@synod/protocol';
import type { MemberChanged } from '@synod/protocol/internal/host';
import { MEMBER_NOTE } from '../model/system/members.ts';
import type { TraceSource } from './connection.ts';

/** The key on `system.trace$` under which the runtime lists the names of its membership's actors. */
const MEMBERSHIP_ACTORS = Symbol.for('synod.membershipActors');

const CHANGES = { alive: 'is a member', suspect: 'may have failed', dead: 'has failed', left: 'has left' } as const;

/**
 * Leaves out the records of a system's membership, and the messages with which its nodes renew watches. They would bury
 * those of the app's actors. A change of a member becomes a note.
 */
export function withoutBackground(source: TraceSource, trace$: object): TraceSource {
  const names: readonly string[] = Reflect.get(trace$, MEMBERSHIP_ACTORS) ?? [];
  if (names.length === 0) return source;
  const isOfMembership = (address: Address | undefined) => address !== undefined && names.includes(actorOf(address));
  const shown = (record: TraceRecord): TraceRecord | undefined => {
    const { actor, from, to } = record as Partial<Record<'actor' | 'from' | 'to', Address>>;
    if (record.type === 'emit' && isOfMembership(actor)) return noteOf(record);
    return [actor, from, to].some(isOfMembership) || isBetweenSystems(record) ? undefined : record;
  };
  return {
    subscribe(next) {
      let seq = 0;
      return source.subscribe((given) => {
        const record = shown(given);
        if (record) next({ ...record, seq: ++seq });
      });
    },
  };
}

/** A topic's message also travels between two systems, but it is the app's. */
function isBetweenSystems(record: TraceRecord): boolean {
  if (record.type !== 'send' && record.type !== 'deliver' && record.type !== 'drop') return false;
  const type = typeof record.message === 'object' ? record.message.type : record.message;
  return type !== 'Publish' && [record.from, record.to].every((address) => address && actorOf(address) === 'system');
}

function noteOf({ seq, at, node, clock, event }: Extract<TraceRecord, { type: 'emit' }>): TraceRecord | undefined {
  if (event.type !== 'memberChanged') return undefined;
  const { member, before } = event as MemberChanged;
  if (member.node === node || member.status === before) return undefined;
  const text = `${node} sees that ${member.node} ${CHANGES[member.status]}.`;
  return { seq, at, node, clock, type: 'note', code: MEMBER_NOTE, text };
}
