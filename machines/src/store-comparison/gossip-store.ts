import { compareLamport } from '@synod/clocks';
import { type Received, rulesFor } from '@synod/protocol';
import type { GossipRequest } from '@synod/protocol/internal/host';
import {
  read,
  type StoreReply,
  type StoreRequest,
  type StoreValue,
  storeSuccessReply,
  write,
} from '../_shared/store/messages.ts';
import type { ReplicaContext } from '../gossip/context.ts';
import { replicaProtocol } from '../gossip/index.ts';
import { extendProtocol } from './extend.ts';

const { act } = rulesFor<{
  context: ReplicaContext;
  event: Received<StoreRequest> | GossipRequest;
  input: unknown;
  message: StoreReply;
  emitted: never;
}>();

function latestOf({ lives }: ReplicaContext, key: string) {
  const writes = [...lives].map(([process, { facts }]) => {
    const [timestamp, value]: [number, StoreValue] = JSON.parse(facts.get(key)?.value ?? '[0,null]');
    return { timestamp, process, value };
  });
  return writes.reduce((a, b) => (compareLamport(a, b) < 0 ? b : a));
}

/**
 * Gossip spreads the facts of each node.
 * As a store, each node publishes its last write to a key with a timestamp, and a read takes the latest.
 */
export const gossipStore = extendProtocol(replicaProtocol, {
  name: 'gossip-store',
  messages: { Read: read, Write: write },
  on: { Read: { actions: 'readLatest' }, Write: { actions: 'publish' } },
  actions: {
    readLatest: act('Read', (replica, request) => ({
      reply: storeSuccessReply(request, latestOf(replica, request.key).value),
    })),
    publish: act('Write', (replica, request) => {
      const { key, value } = request;
      const fact = JSON.stringify([latestOf(replica, key).timestamp + 1, value]);
      return { reply: storeSuccessReply(request, value), raise: { type: 'gossip.put', key, value: fact } };
    }),
  },
});
