import type { StateSpace } from './state-space.ts';

/** A field that kept growing during a search. Bounding it may make the model finite. */
export interface GrowingField {
  /** The actor; for messages in flight, their receiver. */
  readonly actor: string;
  /** The context field, or `messages on their way`. */
  readonly field: string;
  /** The largest number or length found. */
  readonly largest: number;
}

/** With fewer states than this, growth is not reported. */
const LEAST = 50;

/**
 * Finds fields that grew several times and reached their maximum only in the last states.
 * They are the usual cause of an infinite search.
 */
export function growingFields(space: StateSpace): readonly GrowingField[] {
  return space.actors.flatMap((actor, index) => {
    const states = [...actor.states].filter(({ up }) => up).map(({ view }) => view.context as object);
    const inboxes = [...(space.inboxes[index] as (typeof space.inboxes)[number])].map(({ all }) => ({
      'messages on their way': all.length,
    }));
    return [...ofRecords(states), ...ofRecords(inboxes)].map((found) => ({ actor: actor.address, ...found }));
  });
}

function ofRecords(records: readonly object[]): Omit<GrowingField, 'actor'>[] {
  if (records.length < LEAST) return [];
  const early = Math.floor(records.length * 0.7);
  const sizes = new Map<string, { before: number; largest: number; values: Set<number> }>();
  for (const [index, record] of records.entries()) {
    for (const [field, value] of Object.entries(record)) {
      const size = sizeOf(value);
      if (size === undefined) continue;
      const known = sizes.get(field) ?? { before: size, largest: size, values: new Set() };
      sizes.set(field, known);
      known.values.add(size);
      known.largest = Math.max(known.largest, size);
      if (index < early) known.before = known.largest;
    }
  }
  return [...sizes]
    .filter(([, { before, largest, values }]) => largest > before && values.size > 3)
    .map(([field, { largest }]) => ({ field, largest }));
}

/** The largest number in a value, or its length. */
function sizeOf(value: unknown): number | undefined {
  if (typeof value === 'number') return value;
  if (typeof value === 'string') return value.length;
  if (typeof value !== 'object' || value === null) return undefined;
  if (Symbol.iterator in value) return [...(value as Iterable<unknown>)].length;
  const sizes = Object.values(value)
    .map(sizeOf)
    .filter((size) => size !== undefined);
  return sizes.length > 0 ? Math.max(...sizes) : undefined;
}
