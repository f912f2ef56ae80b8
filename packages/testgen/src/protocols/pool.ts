import { type Address, nodeOf } from '@synod/protocol';
import { canonical, isPlainObject } from '@synod/protocol/internal/values';
import type { EventObject } from 'xstate';
import type { Fields } from '../values/filled.ts';
import { distinctByValue } from '../values/identity.ts';
import { mapTexts } from '../values/map-fields.ts';
import { MAX_RECORDED_EVENTS, type RecordedRoleEvent, type RoleRecording } from './record-role.ts';

/** A recorded event, with the serialised fields of the contexts in which it arrived. */
export interface CandidateEvent extends Omit<RecordedRoleEvent, 'contexts'> {
  readonly contexts: readonly ReadonlyMap<string, string>[];
}

/** Serialises each context field for comparison by value. */
export const serialiseFields = (context: Fields): ReadonlyMap<string, string> =>
  new Map(Object.entries(context).map(([key, value]) => [key, canonical(value)]));

/** Returns the events a member received, plus those of other members of its role with the two addresses swapped. */
export function candidateEventsOf(
  { events }: RoleRecording,
  self: Address | undefined,
  type: string,
): readonly CandidateEvent[] {
  const pool = new Map<string, CandidateEvent>();
  const others = [...events.keys()].filter((other) => other !== self);
  for (const member of self === undefined ? others : [self, ...others]) {
    const names = self === undefined || member === self ? undefined : swapping(member, self);
    for (const recorded of events.get(member)?.get(type)?.values() ?? []) {
      const event = names ? mapTexts(recorded.event, (text) => names.get(text) ?? text) : recorded.event;
      const key = canonical(event);
      if (!pool.has(key) && pool.size < MAX_RECORDED_EVENTS)
        pool.set(key, { event, shape: recorded.shape, contexts: recorded.contexts.map(serialiseFields) });
    }
  }
  return [...pool.values()];
}

const swapping = (a: Address, b: Address): ReadonlyMap<string, string> =>
  new Map<string, string>().set(a, b).set(b, a).set(nodeOf(a), nodeOf(b)).set(nodeOf(b), nodeOf(a));

/**
 * Returns the events recorded in the most similar contexts. To test badly timed messages too, it adds one event for
 * each remaining payload structure. These events take their numeric fields from the best match.
 */
export function eventsFromSimilarContexts(
  candidates: readonly CandidateEvent[],
  context: ReadonlyMap<string, string>,
  limit: number,
): readonly EventObject[] {
  const ranked = candidates
    .map((each) => ({ ...each, distance: Math.min(...each.contexts.map((other) => distance(other, context))) }))
    .sort((a, b) => a.distance - b.distance);
  const near = ranked.slice(0, Math.ceil(limit / 2));
  const shapes = new Set(near.map(({ shape }) => shape));
  const others = ranked.slice(near.length).filter(({ shape }) => shapes.size < shapes.add(shape).size);
  const grafted = others.map(({ event }) => withNumbers(event, near[0]?.event) as EventObject);
  const all = [...near.map(({ event }) => event), ...grafted, ...ranked.map(({ event }) => event)];
  return distinctByValue(all).slice(0, limit);
}

/** Replaces the numbers in `value` with those at the same paths in `numbers`. */
function withNumbers(value: unknown, numbers: unknown): unknown {
  if (typeof value === 'number') return typeof numbers === 'number' ? numbers : value;
  if (!isPlainObject(value)) return value;
  const others = (typeof numbers === 'object' ? numbers : null) as Fields | null;
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, withNumbers(part, others?.[key])]));
}

function distance(a: ReadonlyMap<string, string>, b: ReadonlyMap<string, string>): number {
  let different = 0;
  for (const [key, text] of a) if (b.get(key) !== text) different++;
  return different;
}
