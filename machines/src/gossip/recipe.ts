import { checkNodeOptions, type ServiceRecipe } from '@synod/protocol/internal/host';
import type { AntiEntropySettings, ReplicaInput } from './context.ts';
import { replicaProtocol } from './protocol.ts';

/** Options of a node's gossip replica, with its minimum epoch; see `AntiEntropySettings` and `ReplicaInput`. */
export interface GossipOptions extends Partial<AntiEntropySettings>, Pick<ReplicaInput, 'epoch'> {}

export const GOSSIP_OPTIONS = `digest epoch exchange fanout intervalMs jitter leafOwners maxCharacters maxEntries
  maxVersions retentionRounds`;

/**
 * Describes the actor that spreads a node's facts.
 * On a node without a disk, pass an `epoch` that increases with each start.
 */
export const gossipRecipe = (options: GossipOptions = {}): ServiceRecipe => {
  checkNodeOptions('gossipRecipe', options, GOSSIP_OPTIONS);
  return {
    name: 'gossip',
    protocol: replicaProtocol,
    input: () => options,
  };
};
