import * as v from 'valibot';
import type { KvOptions } from '../api.ts';
import type { ShardCommand, TransactionDriver } from '../commit/index.ts';
import { isPrefixLocked } from '../commit/locks.ts';
import { askShardHolders, type PeerRequestOf } from '../questions.ts';
import { requestErrors } from '../request-errors.ts';
import type { ShardReads } from '../router.ts';
import type { WatchSources } from '../watch/shard-watch.ts';
import type { StoreGroups } from './copies.ts';

/** How often the shards are read without a barrier. */
const OPTIMISTIC_TRIES = 2;

/** How long a node may take to validate a read before the next one is asked, in milliseconds. */
const VALIDATION_MS = 1_500;

export interface ConsistentReadDeps extends WatchSources {
  readonly groups: StoreGroups;
  readonly driver: TransactionDriver;
}

/**
 * Reads a prefix on all shards as it was at one moment.
 * After the reads, each shard confirms that the prefix has not changed since its own read.
 * All reads were then valid when the last one ended.
 * If the prefix keeps changing, it is read again behind a barrier that blocks its writes.
 * A shard without a majority fails the first read, before anything is blocked.
 */
export async function readPrefixConsistently<T extends { readonly revision: number }>(
  { groups, driver, ask, holdersOf }: ConsistentReadDeps,
  prefix: string,
  read: ShardReads<T>,
  { timeoutMs = groups.timeoutMs }: KvOptions = {},
): Promise<T[]> {
  const countdown = groups.countdown({ timeoutMs });
  const left = () => {
    const ms = countdown();
    if (ms === 0) throw requestErrors.timedOut(timeoutMs, true, undefined);
    return ms;
  };
  const validate = async ({ revision }: T, shard: number) => {
    const question = { type: 'unchanged', shard, prefix, revision } as const;
    const askNode = (node: string) => ask(node, question, v.nullable(v.boolean()), Math.min(left(), VALIDATION_MS));
    return (await askShardHolders(shard, holdersOf(shard), askNode)).answer;
  };
  for (let tries = 0; tries < OPTIMISTIC_TRIES; tries++) {
    const results = await read({ timeoutMs: left() });
    if ((await Promise.all(results.map(validate))).every(Boolean)) return results;
  }
  return driver.atRest(prefix, () => read({ timeoutMs: left() }), { timeoutMs: left() });
}

/**
 * Whether a prefix is certainly as it was at a revision, and no transaction is about to change it.
 * Null: this node does not hold the shard.
 */
export async function isPrefixUnchanged(
  { groups, copies }: Pick<ConsistentReadDeps, 'groups' | 'copies'>,
  { shard, prefix, revision }: PeerRequestOf<'unchanged'>,
): Promise<boolean | null> {
  const replica = groups.voting(shard);
  const feed = copies(shard)?.feed;
  if (!replica || !feed) return null;
  await replica.catchUp({ timeoutMs: VALIDATION_MS });
  // A locked key may belong to a transaction whose other parts the reader has seen.
  if (isPrefixLocked(replica.state, prefix) || feed.mayHaveChanged({ prefix }, revision)) return false;
  // The feed gets an entry only after its step is on disk, so the log is checked for the newest ones.
  const { log, lastApplied } = replica.context;
  const known = Math.max(revision, feed.revision);
  if (known >= lastApplied) return true;
  const mayWrite = (command: ShardCommand) =>
    'key' in command ? command.key.startsWith(prefix) : command.type !== 'lease.renew';
  return (
    known >= log.start &&
    !log.slice(known, lastApplied).some((entry) => entry.kind === 'command' && mayWrite(entry.command as ShardCommand))
  );
}
