import * as v from 'valibot';
import { comparisonList, type KvComparison } from '../compare/comparison.ts';
import { type KvMember, memberList } from '../members.ts';
import { Endpoints, type HttpCall } from './endpoints.ts';
import { responseInvalidError, withDefinite } from './errors.ts';
import { withHeaders } from './token.ts';
import type { KvClientOptions } from './types.ts';

/**
 * Shows and changes the nodes of a store. Changes need the right `admin` for all keys. After `KV_TIMEOUT` a change
 * continues; repeat the call to wait for it.
 */
export interface KvAdmin {
  /** The members, and other nodes that run, as one node sees them. */
  members(): Promise<readonly KvMember[]>;
  /**
   * Resolves when the added nodes are voters and the removed nodes are no longer members. The endpoints must be nodes
   * that stay.
   * @throws SynodError `KV_MEMBERS_INVALID`, `KV_NODE_UNKNOWN`, `KV_NO_MAJORITY`, `KV_MEMBERS_MANAGED`.
   */
  changeMembers(change: { readonly add?: readonly string[]; readonly remove?: readonly string[] }): Promise<void>;
  /**
   * Resolves when `to` votes for the shard, and `from` does not.
   * @throws SynodError `KV_MOVE_INVALID`, `KV_NODE_UNKNOWN`.
   */
  moveShard(shard: number, move: { readonly from: string; readonly to: string }): Promise<void>;
  /**
   * Compares the replicas of each shard. A user without the right `admin` gets the last results that the node knows
   * instead.
   */
  compareReplicas(): Promise<readonly KvComparison[]>;
}

/** The timeout of one attempt, in milliseconds. A live node reports a pending change after five seconds. */
const CHANGE_TRY_MS = 15_000;
const READ_TRY_MS = 3_000;

/** @throws SynodError `KV_ENDPOINT_INVALID`. */
export function createKvAdmin(options: Pick<KvClientOptions, 'endpoints' | 'token' | 'fetch' | 'timeoutMs'>): KvAdmin {
  const { endpoints, timeoutMs = 60_000 } = options;
  const fetch = withHeaders(options.fetch ?? globalThis.fetch, options);
  const nodes = new Endpoints({ endpoints, fetch, tryTimeoutMs: timeoutMs });
  const send = async (call: HttpCall) => {
    const outcome = await nodes.send(call, performance.now() + timeoutMs);
    if (outcome.ok) return outcome.body;
    throw outcome.unsettled ? withDefinite(outcome.error, false) : outcome.error;
  };
  const post = async (path: string, content: object) => {
    const headers = { 'content-type': 'application/json' };
    await send({ method: 'POST', path, headers, body: JSON.stringify(content), tryTimeoutMs: CHANGE_TRY_MS });
  };
  const read = async <T>(schema: v.GenericSchema<unknown, T>, call: HttpCall): Promise<T> => {
    const parsed = v.safeParse(schema, await send(call));
    if (!parsed.success) throw responseInvalidError(nodes.current, parsed.issues);
    return parsed.output;
  };
  return {
    members: async () =>
      (await read(memberList, { method: 'GET', path: '/v1/members', tryTimeoutMs: READ_TRY_MS })).members,
    compareReplicas: async () => (await read(comparisonList, { method: 'POST', path: '/v1/comparisons' })).comparisons,
    changeMembers: (change) => post('/v1/members', change),
    moveShard: (shard, { from, to }) => post('/v1/shards/move', { shard, from, to }),
  };
}
