import type { TraceRecord } from '@synod/protocol';
import { topLevelStateText } from '../../../src/model/chart/active.ts';
import { isRecordObject, readTraceList, stringsOf } from '../../../src/model/lists.ts';
import type { SystemState, TracedActor } from '../../../src/model/system/state.ts';
import { nodeName } from '../../state/facts.ts';

// The model of the Ring view. A `place` is a fraction of the identifier circle, clockwise from the top.

export interface StoredKey {
  readonly key: string;
  readonly id: string;
  readonly place: number;
}

export interface RingNode {
  readonly node: string;
  readonly up: boolean;
  readonly actor: TracedActor;
  readonly place: number;
  /** Whether the actor is running and has joined the ring. Only members have pointers. */
  readonly isMember: boolean;
  /** The node's successor. Undefined if it has none, or if the trace truncated the start of its successor list. */
  readonly successor: string | undefined;
  /** The node's successors and fingers. */
  readonly known: readonly string[];
  /** The keys that the node stores. Undefined if the trace truncated their list. */
  readonly keys: readonly StoredKey[] | undefined;
}

export interface RingModel {
  readonly bits: number;
  /** The nodes by address, in clockwise order. */
  readonly nodes: ReadonlyMap<string, RingNode>;
  /** The types of the events that end a lookup. */
  readonly answers: readonly string[];
}

export interface RingLookup {
  readonly key: string;
  readonly place: number;
  /** The node that started the lookup, followed by the hops. */
  readonly way: readonly string[];
  readonly owner: string | undefined;
  readonly silent: readonly string[];
}

function placeOf(holder: unknown, bits: number): number | undefined {
  const place =
    isRecordObject(holder) && typeof holder.id === 'string' ? Number(`0x${holder.id}`) / 2 ** bits : Number.NaN;
  return place <= 1 ? place : undefined;
}

const addressesOf = (peers: unknown): readonly string[] =>
  stringsOf(readTraceList(peers)?.items.map((peer) => isRecordObject(peer) && peer.address));

function keysOf(entries: unknown, bits: number): readonly StoredKey[] | undefined {
  const { hidden = 0, items = [] } = readTraceList(entries) ?? {};
  const keys = items.filter(isRecordObject).flatMap((entry) => {
    const place = placeOf(entry, bits);
    return place === undefined ? [] : { key: String(entry.key), id: String(entry.id), place };
  });
  return keys.length === hidden + items.length ? keys : undefined;
}

const nameOf = ({ address }: TracedActor) => address.split(/@(?!.*@)/)[0];

/** The ring of the `selected` actor, or else the first ring. Actors with the same name form one ring. */
export function ringModelOf(system: SystemState, selected?: string): RingModel | undefined {
  const all = Object.values(system).flatMap(({ node, up, actors }) =>
    Object.values(actors).flatMap((actor) => (actor.chart.view?.ring ? [{ node, up, actor }] : [])),
  );
  const first = (all.find(({ actor }) => actor.address === selected) ?? all[0])?.actor;
  const view = first?.chart.view?.ring;
  if (!first || !view) return undefined;
  const bits = Number(first.context[view.bits]);
  const nodes = all.flatMap(({ node, up, actor }): RingNode[] => {
    const place = placeOf(actor.context[view.self], bits);
    if (place === undefined || nameOf(actor) !== nameOf(first)) return [];
    const isMember = up && actor.phase === 'running' && topLevelStateText(actor.state) === view.state;
    const { [view.successors]: list, [view.fingers ?? '']: fingers } = isMember ? actor.context : {};
    const successors = addressesOf(list);
    const successor = isMember && !readTraceList(list)?.hidden ? (successors[0] ?? actor.address) : undefined;
    const known = [...successors, ...addressesOf(fingers)];
    return [{ node, up, actor, place, isMember, successor, known, keys: keysOf(actor.context[view.keys ?? ''], bits) }];
  });
  nodes.sort((a, b) => a.place - b.place);
  return {
    bits,
    nodes: new Map(nodes.map((each) => [each.actor.address, each])),
    answers: stringsOf(view.answers),
  };
}

/** The members whose successor is not the next member on the circle. */
export function nodesWithWrongSuccessor({ nodes }: RingModel): RingNode[] {
  const members = [...nodes.values()].filter(({ isMember }) => isMember);
  return members.filter(
    ({ successor }, at) => successor && successor !== members[(at + 1) % members.length]?.actor.address,
  );
}

/** The lookup that ends with this record, if one does. */
export function ringLookupOf({ bits, answers, nodes }: RingModel, record: TraceRecord): RingLookup | undefined {
  if (record.type !== 'emit' || !answers.includes(record.event.type) || !nodes.has(record.actor)) return undefined;
  const place = placeOf(record.event, bits);
  if (place === undefined) return undefined;
  const { key, path, owner, silent }: Readonly<Record<string, unknown>> = record.event;
  const way = [record.actor, ...stringsOf(path)];
  return { key: String(key), place, way, owner: stringsOf([owner])[0], silent: stringsOf(silent) };
}

/** Formats a lookup: `n8 → n42 → n51 → owner n56`. */
export function lookupText({ way, owner, silent }: RingLookup): string {
  const words = [...way.map(nodeName), owner === undefined ? 'failed' : `owner ${nodeName(owner)}`].join(' → ');
  return silent.length === 0 ? words : `${words}; no answer from ${silent.map(nodeName).join(', ')}`;
}
