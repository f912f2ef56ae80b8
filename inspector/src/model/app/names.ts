import type { TraceRecord } from '@synod/protocol';
import type { ActorReference } from '@synod/protocol/internal/trace';

/** The name of an actor on the page. */
export const actorName = (address: string): string => address.replace(/@[^@]*$/, '');

/** The name of a referenced actor. Old traces, and actors that are not recorded, have only `otherwise`. */
export const referencedName = (reference: ActorReference | undefined, otherwise: string): string =>
  typeof reference?.name === 'string' ? reference.name : otherwise;

/** Replaces the names by which a copied test finds actors with those of the page, which tell namesakes apart. */
export function withPageNames(record: TraceRecord): TraceRecord {
  if (record.type === 'spawn' && record.identity)
    return { ...record, identity: { ...record.identity, name: actorName(record.actor) } };
  if (record.type === 'timer.set' && record.delayed?.to !== undefined)
    return { ...record, delayed: { ...record.delayed, to: referencedName(record.delayed.actor, record.delayed.to) } };
  if (record.type !== 'transition' || !Array.isArray(record.targets)) return record;
  return {
    ...record,
    targets: record.targets.map((each) => ({ ...each, name: referencedName(each.actor, each.name) })),
  };
}

/** The actor that sent an event, with its id in XState. */
export interface Sender {
  readonly address: string;
  readonly id: string | undefined;
}

/** Replaces the id in XState's event about a child with the child's name, unless another actor forwarded the event. */
export function childEventLabel(type: string, sender: Sender | undefined): string | undefined {
  const [, how, id] = /^xstate\.(done\.actor|error\.actor|snapshot)\.(.+)$/.exec(type) ?? [];
  if (!how || !sender || sender.id !== id) return undefined;
  const name = actorName(sender.address);
  return how === 'snapshot' ? `snapshot.${name}` : `${name} ${how === 'done.actor' ? 'done' : 'failed'}`;
}
