import { address, isSynodError } from '@synod/protocol';
import { askRequestHandler } from '@synod/replicated/internal/replica';
import type { System } from '@synod/runtime';
import * as v from 'valibot';
import { isPosition } from './position.ts';
import { requestErrors } from './request-errors.ts';
import { countSchema } from './schemas.ts';
import { shard } from './shards/directory.ts';
import { shardUnreachable } from './shards/errors.ts';
import { qualifiedName, type StoreLocation } from './shards/layout.ts';

// Requests between nodes that do not go through a log. The actor `raft.desk` answers them.

export const cursorSchema = v.pipe(v.string(), v.check(isPosition, 'no cursor'));
const filter = v.union([v.object({ key: v.string() }), v.object({ prefix: v.string() })]);

export const changesRequest = v.object({ type: v.literal('changes'), shard, filter, cursor: cursorSchema });

export const peerRequest = v.variant('type', [
  changesRequest,
  v.object({ type: v.literal('unchanged'), shard, prefix: v.string(), revision: countSchema }),
  v.object({ type: v.literal('pin'), shard, id: v.string(), prefix: v.string() }),
  v.object({ type: v.literal('part'), id: v.string(), at: countSchema }),
]);
export type PeerRequest = v.InferOutput<typeof peerRequest>;
export type PeerRequestOf<Type> = Extract<PeerRequest, { type: Type }>;

/** Asks a node, and checks its answer. */
export type AskPeer = <A>(
  node: string,
  question: PeerRequest,
  answer: v.GenericSchema<unknown, A>,
  timeoutMs: number,
) => Promise<A>;

export const createAskPeer =
  (options: { readonly system: System } & StoreLocation): AskPeer =>
  async (node, question, answer, timeoutMs) => {
    const handler = address(qualifiedName(options, 'desk'), node);
    const result = v.safeParse(answer, await askRequestHandler(options.system, handler, question, timeoutMs));
    if (!result.success) throw requestErrors.replyInvalid(node);
    return result.output;
  };

/**
 * Asks one node of a shard after the other, until one has an answer other than null.
 * @throws SynodError `KV_NO_LEADER`.
 */
export async function askShardHolders<A>(
  shard: number,
  nodes: Iterable<string>,
  ask: (node: string) => Promise<A | null>,
) {
  let cause: unknown;
  for (const node of nodes) {
    const answer = await ask(node).catch((error: unknown) => {
      if (!isSynodError(error)) throw error;
      cause = error;
      return null;
    });
    if (answer !== null) return { node, answer };
  }
  throw shardUnreachable(shard, cause);
}

/** The order in which to ask the nodes of a shard: the leader has the newest state. */
export const leaderFirst = (leader: string | null, nodes: readonly string[]): string[] => [
  ...new Set(leader === null ? nodes : [leader, ...nodes]),
];
