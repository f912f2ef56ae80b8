import { type Address, assert, type HostInput, nodeOf, type RandomState } from '@synod/protocol';
import { Map as ImmutableMap } from 'immutable';
import { isLaterEpoch, nextEpoch } from './epochs.ts';
import { emptyOwnerFacts } from './facts.ts';
import { MAX_COUNT, MAX_ITEMS_PER_MESSAGE } from './limits.ts';
import type { FactsByOwner } from './merkle.ts';
import type { Exchange } from './messages.ts';
import { type GossipPeers, peersOf } from './peers.ts';

export interface ReplicaDurable {
  /** This node's epoch. It increases with each start, so new facts always override those from before a restart. */
  readonly epoch: number;
}

export interface ReplicaContext extends ReplicaDurable {
  readonly self: Address;
  /** The owner name under which this replica writes facts. It is the node's name. */
  readonly owner: string;
  /** The known facts by owner, including the replica's own. */
  readonly lives: FactsByOwner;
  readonly peers: GossipPeers;
  readonly random: RandomState;
  /** Time until the next exchange, in milliseconds. */
  readonly waitMs: number;
  /** Rounds until the replica may again send all facts of an owner at once. */
  readonly restRounds?: number;
  readonly settings: AntiEntropySettings;
}

export interface AntiEntropySettings {
  /** Direction of an exchange with a peer. Default `pushPull`. */
  readonly exchange: Exchange;
  /**
   * How two replicas find their differences: with version vectors (default), or with a hash tree,
   * which is cheaper for many owners.
   */
  readonly digest: 'versions' | 'merkle';
  /** Interval between the exchanges that a replica starts, in milliseconds. Default 1,000. */
  readonly intervalMs: number;
  /** Random variation of the interval, as a fraction from 0 to 1, so that replicas do not synchronise. Default 0.1. */
  readonly jitter: number;
  /** Number of peers that receive a new fact at once. With 0, facts only spread through exchanges. Default 3. */
  readonly fanout: number;
  /**
   * Maximum number of entries in one message. The rest follows in later rounds.
   * A full fetch that stalls gets messages of eight times the size. Default 256.
   */
  readonly maxEntries: number;
  /** No more entries are added to a message once its keys and values have this many characters. Default 65,536. */
  readonly maxCharacters: number;
  /**
   * Maximum number of version vector items in one message.
   * With more owners, a message covers a random part of the tree. Default 512.
   */
  readonly maxVersions: number;
  /** Parts of the hash tree with at most this many owners are compared by versions instead of hashes. Default 8. */
  readonly leafOwners: number;
  /**
   * Number of rounds for which death certificates are kept and forgotten owners are rejected.
   * Choose it longer than any expected disconnection.
   * A replica that was away for longer fetches everything again, so deleted facts never return.
   * Default 600: ten minutes.
   */
  readonly retentionRounds: number;
}

export interface ReplicaInput extends HostInput<ReplicaDurable>, Partial<AntiEntropySettings> {
  /**
   * The names of the nodes to gossip with; `gossip.peers` replaces them. The list may include this node. Default: none.
   */
  readonly peers?: readonly string[];
  /**
   * Minimum epoch after this start. On a node without a disk, pass a number that increases with each start, such as the
   * wall clock's milliseconds (Cassandra's generation). Default: the next epoch after a recovery, otherwise a random
   * one.
   */
  readonly epoch?: number;
}

function settingsOf(input: ReplicaInput): AntiEntropySettings {
  const { exchange = 'pushPull', digest = 'versions', intervalMs = 1_000, jitter = 0.1, fanout = 3 } = input;
  const { maxEntries = 256, maxCharacters = 65_536, maxVersions = 512, leafOwners = 8, retentionRounds = 600 } = input;
  assert(
    intervalMs > 0 && Number.isFinite(intervalMs) && jitter >= 0 && jitter <= 1,
    'an interval is above 0 and finite, and its jitter a part of it',
  );
  assert(Number.isInteger(fanout) && fanout >= 0, 'a fanout is a whole number');
  for (const most of [maxEntries, maxVersions, leafOwners])
    assert(
      Number.isInteger(most) && most >= 1 && most <= MAX_ITEMS_PER_MESSAGE,
      `a message has 1 to ${MAX_ITEMS_PER_MESSAGE} items`,
    );
  assert(maxCharacters > 0, 'a message has room for characters');
  assert(Number.isInteger(retentionRounds) && retentionRounds >= 1, 'a death certificate is kept for a round at least');
  return {
    exchange,
    digest,
    intervalMs,
    jitter,
    fanout,
    maxEntries,
    maxCharacters,
    maxVersions,
    leafOwners: Math.min(leafOwners, maxVersions),
    retentionRounds,
  };
}

/**
 * Range of the random first epoch. Randomness keeps a node that lost its disk from reusing its old epoch, which peers
 * could not detect. If the new epoch is earlier than the old one, peers report the old one and the replica refutes
 * it.
 */
const FIRST_EPOCHS = 2 ** 20;

/** The later of the host's minimum epoch and the epoch after the previous one. */
function epochOf({ seed, recovered, epoch }: ReplicaInput): number {
  assert(
    epoch === undefined || (Number.isInteger(epoch) && epoch >= 1 && epoch <= MAX_COUNT),
    `an epoch is a whole number from 1 to ${MAX_COUNT}, such as Date.now()`,
  );
  if (recovered?.epoch === undefined) return epoch ?? 1 + (seed % FIRST_EPOCHS);
  const next = nextEpoch(recovered.epoch);
  return epoch !== undefined && isLaterEpoch(epoch, next) ? epoch : next;
}

export function replicaContext(input: ReplicaInput): ReplicaContext {
  const { self, seed, peers = [] } = input;
  const settings = settingsOf(input);
  const epoch = epochOf(input);
  const owner = nodeOf(self);
  return {
    epoch,
    self,
    owner,
    lives: ImmutableMap([[owner, emptyOwnerFacts(epoch)]]),
    peers: peersOf(peers, self),
    random: seed,
    waitMs: settings.intervalMs,
    settings,
  };
}
