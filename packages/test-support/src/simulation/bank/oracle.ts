import { Unpackr } from 'msgpackr';
import { unitsPerDollar } from './machines.ts';

// The oracle decodes the database's rows itself, and uses no code of the entities.

interface Content {
  readonly actor: {
    readonly machineVersion?: number;
    readonly snapshot: { readonly context: { readonly amount: number; readonly taken: readonly string[] } };
  } | null;
  readonly outbox: readonly { readonly event: Uint8Array }[];
  readonly kept?: { readonly message: Content['outbox'][number] };
}

const decoder = new Unpackr({ useRecords: true, moreTypes: true });
const decoded = new WeakMap<Uint8Array, unknown>();

function decode<T>(bytes: Uint8Array): T {
  if (!decoded.has(bytes)) decoded.set(bytes, decoder.unpack(new Uint8Array(bytes)));
  return decoded.get(bytes) as T;
}

/** Returns the dollars in each place. Until `isSettled`, a fee counts as paid only once its transfer has booked it. */
export function countMoney(rows: readonly { data: Uint8Array }[], ledger: Map<string, number>, isSettled: boolean) {
  const contents = rows.map(({ data }) => decode<Content>(data));
  const money = { entities: 0, 'waiting messages': 0, 'kept messages': 0, 'the outside bank': 0 };
  // A message stays in its sender's row for a while after it was taken or kept.
  const counted = new Set(contents.flatMap(({ actor }) => actor?.snapshot.context.taken ?? []));
  for (const { actor, outbox, kept } of contents) {
    if (actor) money.entities += actor.snapshot.context.amount / unitsPerDollar(actor.machineVersion ?? 1);
    for (const { event } of kept ? [kept.message] : outbox) {
      const { ref, amount, unit } = decode<{ ref: string; amount?: number; unit: number }>(event);
      if (amount && (isSettled || !counted.has(ref)))
        money[kept ? 'kept messages' : 'waiting messages'] += amount / unit;
      counted.add(ref);
    }
  }
  for (const [id, dollars] of ledger) if (isSettled || counted.has(`${id} fee`)) money['the outside bank'] += dollars;
  return money;
}
