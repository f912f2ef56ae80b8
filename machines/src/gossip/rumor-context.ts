import { type Address, assert, type HostInput, type RandomState } from '@synod/protocol';
import { type GossipPeers, peersOf } from './peers.ts';

/** The variants of Demers et al. (1987) §1.4. */
export interface RumorSettings {
  /** Whether infected sites send the rumour, all sites ask for it, or both. Default `push`. */
  readonly exchange: 'push' | 'pull' | 'pushPull';
  /**
   * Whether a contact counts only if the other site already knew the rumour (`feedback`), or always (`blind`).
   * Default `feedback`.
   */
  readonly response: 'blind' | 'feedback';
  /**
   * Whether a site loses interest after `k` such contacts (`counter`), or at each one with probability 1/k (`coin`).
   * Default `counter`.
   */
  readonly removal: 'counter' | 'coin';
  /** The parameter k of `removal`, an integer from 1. Default 2. */
  readonly k: number;
  /** Length of a cycle, in milliseconds. Default 1,000. */
  readonly cycleMs: number;
}

export interface RumorContext {
  readonly self: Address;
  /** The rumour; null if not heard yet. Each actor handles one rumour. */
  readonly update: string | null;
  /** The number of contacts counted towards losing interest. */
  readonly count: number;
  /** The result of this cycle's contacts. One necessary contact outweighs all unnecessary ones. */
  readonly contacts: 'none' | 'necessary' | 'unnecessary';
  readonly isInterested: boolean;
  readonly peers: GossipPeers;
  readonly random: RandomState;
  readonly settings: RumorSettings;
}

export interface RumorInput extends HostInput, Partial<RumorSettings> {
  /** The names of all nodes. The list may include this one. */
  readonly peers: readonly string[];
}

export function rumorContext(input: RumorInput): RumorContext {
  const { self, seed, peers } = input;
  const { exchange = 'push', response = 'feedback', removal = 'counter', k = 2, cycleMs = 1_000 } = input;
  assert(Number.isInteger(k) && k >= 1, 'k is a whole number from 1');
  assert(cycleMs > 0, 'a cycle takes time');
  return {
    self,
    update: null,
    count: 0,
    contacts: 'none',
    isInterested: true,
    peers: peersOf(peers, self),
    random: seed,
    settings: { exchange, response, removal, k, cycleMs },
  };
}
