import { type Address, SynodError } from '@synod/statechart/internal';
import { actorOf, isAddress, isName, nodeOf } from './address.ts';

/** Frozen address lists that are already validated. In a simulation, thousands of actors share one list. */
const validated = new WeakSet<readonly string[]>();

interface PeersOptions {
  /** Whether the list may include the actor itself, so that all nodes can share one list. Default false. */
  readonly withSelf?: boolean;
}

/**
 * The addresses of an actor's peers: the actors of the same name on the nodes that the input `peers` lists.
 * An address, such as `raft@n2`, is taken as it is.
 * @throws SynodError `PEERS_INVALID` for anything but a list of other nodes, each once.
 */
export function peerAddresses(peers: readonly string[], self: Address, options: PeersOptions = {}): readonly Address[] {
  if (!Array.isArray(peers)) throw invalid(self, peers === undefined ? 'is missing' : 'is not a list');
  const all = validated.has(peers) ? (peers as readonly Address[]) : addressesOf(peers, self);
  if (!options.withSelf && all.includes(self)) throw invalid(self, 'names this node itself');
  return all;
}

function addressesOf(peers: readonly string[], self: Address): readonly Address[] {
  const all = peers.map((peer) => addressOf(peer, self));
  if (new Set(all).size < all.length) {
    const twice = all.find((each, index) => all.indexOf(each) < index) as Address;
    throw invalid(self, `names ${nodeOf(twice)} twice`);
  }
  if (!Object.isFrozen(peers) || all.some((each, index) => each !== peers[index])) return all;
  validated.add(peers);
  return peers as readonly Address[];
}

function addressOf(peer: unknown, self: Address): Address {
  if (isAddress(peer)) return peer;
  // The actor's own name is refused: it is probably an address that lacks its node.
  if (typeof peer === 'string' && isName(peer) && peer !== actorOf(self)) return `${actorOf(self)}@${peer}`;
  throw invalid(self, `has ${JSON.stringify(peer)?.slice(0, 200)}, which is not a node name`);
}

const invalid = (self: Address, what: string): SynodError =>
  new SynodError(
    'PEERS_INVALID',
    `The input "peers" of ${self} ${what}; list the names of the other nodes, such as ["n2", "n3"], or [] if there are none.`,
  );
