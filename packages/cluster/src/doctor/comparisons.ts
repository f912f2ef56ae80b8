import { describeComparison, type KvComparison } from '@synod/kv/internal';

type Result = Omit<KvComparison, 'time'>;

/**
 * Describes comparisons in sentences without a full stop.
 * Shards with the same result share a sentence, which lists their indexes in order.
 */
export function describeComparisons(results: readonly Result[], isSharded: boolean): string[] {
  const alike = new Map<string, Result[]>();
  for (const result of results) {
    const text = describeComparison(result, '');
    alike.set(text, [...(alike.get(text) ?? []), result]);
  }
  return Array.from(alike.values(), (same) => {
    const [shards, indexes] = same.length > 1 ? ['Shards', 'indexes'] : ['Shard', 'index'];
    const text = describeComparison(same[0] as Result, `${indexes} ${same.map(({ index }) => index).join(', ')}`);
    return isSharded ? `${shards} ${same.map(({ shard }) => shard).join(', ')}: ${text}` : text;
  });
}
