import { defer, map, merge, type Observable } from 'rxjs';
import type { KvOptions, KvPage, KvReadOptions, OnWatchStart } from './api.ts';
import type { KvChange, KvFilter } from './changes.ts';
import type { KvCommand, ResponseTo, Transaction } from './commands.ts';
import { positionInvalid } from './errors.ts';
import { cursorsIn, joinCursors, type KvPosition } from './position.ts';
import { fillPage } from './prefixes.ts';
import { ShardWatch, type WatchSources } from './watch/shard-watch.ts';

/** Reads all shards, in their order. */
export type ShardReads<T> = (options: Pick<KvOptions, 'timeoutMs'>) => Promise<T[]>;

/** Routes a node's requests to the shards of its store, which are numbered from 0. Most stores have one. */
export interface KvRouter {
  readonly shards: number;
  shardOf(key: string): number;
  /** Applies a command of `kvStore` and returns its answer. */
  execute(shard: number, command: KvCommand, options?: KvReadOptions): Promise<unknown>;
  /** Applies a transaction whose keys are on several shards. */
  transactAcross?(transaction: Transaction, options?: KvOptions): Promise<unknown>;
  /** Reads a prefix on several shards, and retries until the results form a consistent snapshot. */
  atOneMoment?<T extends { readonly revision: number }>(
    prefix: string,
    read: ShardReads<T>,
    options?: KvOptions,
  ): Promise<T[]>;
  readonly sources: WatchSources;
  /** A revision that the shard has reached, as far as this node knows. */
  revision(shard: number): number;
  /** The node that leads a shard, as far as this node knows. */
  leader?(shard: number): string | null;
  remainingMs(lease: number): number | undefined;
}

export const allShards = ({ shards }: KvRouter): number[] => Array.from({ length: shards }, (_, shard) => shard);

const shardsOf = (router: KvRouter, filter: KvFilter): number[] =>
  'key' in filter ? [router.shardOf(filter.key)] : allShards(router);

export const currentWatchPosition = (router: KvRouter, filter: KvFilter): string =>
  joinCursors(shardsOf(router, filter).map((shard) => router.revision(shard)));

/** Merges the changes of all shards that may hold matching keys. Changes are ordered only within a shard. */
export const watchShards = (
  router: KvRouter,
  filter: KvFilter,
  after?: KvPosition,
  onStart?: OnWatchStart,
): Observable<KvChange> =>
  defer(() => {
    const shards = shardsOf(router, filter);
    const given = cursorsIn(after ?? currentWatchPosition(router, filter));
    const isOfAll = given.length === router.shards;
    // Accept a cursor for each watched shard, a cursor for every shard (from a list), or 0 for the start of all
    // shards.
    if (!isOfAll && given.length !== shards.length && String(after) !== '0') throw positionInvalid();
    const watches = shards.map(
      (shard, at) => new ShardWatch(router.sources, shard, filter, given[isOfAll ? shard : at] ?? '0'),
    );
    const position = () => joinCursors(watches.map(({ cursor }) => cursor));
    const state = () => {
      if (watches.some(({ isStalled }) => isStalled)) return 'stalled';
      return watches.some(({ isSearching }) => isSearching) ? 'searching' : 'current';
    };
    onStart?.(position, state, () => watches[0]?.keyRevision);
    const changes$ = merge(...watches.map((watch) => watch.changes$));
    return shards.length === 1 ? changes$ : changes$.pipe(map((change) => ({ ...change, position: position() })));
  });

/**
 * Merges the pages of all shards. The result ends where the first incomplete page ends, since that shard may have the
 * next key.
 */
export function mergePages(pages: readonly ResponseTo<'list'>[], after: string, limit: number): KvPage {
  const [end] = pages.flatMap(({ entries, more }) => (more ? (entries.at(-1)?.key ?? after) : [])).sort();
  const all = pages.flatMap(({ entries }) => entries).sort((a, b) => (a.key < b.key ? -1 : 1));
  const entries = fillPage(all.filter(({ key }) => end === undefined || key <= end).slice(0, limit));
  const isLast = end === undefined && entries.length === all.length;
  return {
    entries,
    next: isLast || limit === 0 ? null : (entries.at(-1)?.key ?? after),
    count: pages.reduce((sum, { count }) => sum + count, 0),
    position: joinCursors(pages.map(({ revision }) => revision)),
  };
}
