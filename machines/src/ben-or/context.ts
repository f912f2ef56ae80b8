import { type Address, type HostInput, peerAddresses, type RandomState } from '@synod/protocol';
import { checkChoiceSetting, checkCountSettings, invalidSettingError } from '../_shared/store/settings.ts';
import type { Bit, Vote } from './messages.ts';

const COINS = ['random', 'zero', 'embedder'] as const;

/**
 * The coin of step 3 (c). `random` is the paper's. `zero` always shows 0, which makes the protocol deterministic.
 * `embedder` asks the app.
 */
export type Coin = (typeof COINS)[number];

/** The values that a process has sent, which it must not contradict after a restart. */
export interface BenOrDurable {
  /** The value of `consensus.start`, if the process began with that. */
  readonly initial: Bit | null;
  /** r; 0 before the first round. */
  readonly round: number;
  /** The value that the process reports in this round. */
  readonly x: Bit;
  /** The process's proposal in this round. */
  readonly proposal: Bit | '?' | null;
  readonly decision: Bit | null;
}

export interface BenOrContext extends BenOrDurable {
  readonly peers: readonly Address[];
  readonly t: number;
  readonly coin: Coin;
  readonly random: RandomState;
  readonly remindMs: number;
  /**
   * The peers' votes for the current and later steps. Only the first N − t − 1 per step are kept, because the
   * process's own vote makes N − t.
   */
  readonly heard: readonly (Vote & { readonly from: Address })[];
}

export interface BenOrInput extends HostInput<BenOrDurable> {
  /** The names of all other nodes. */
  readonly peers: readonly string[];
  /**
   * How many of the N processes may crash; the same for all. Default: the most that N > 2t allows.
   * A smaller t needs fewer rounds.
   */
  readonly t?: number;
  /** Default `random`. */
  readonly coin?: Coin;
  /** How long a process waits before it repeats its messages. Default 500. */
  readonly remindMs?: number;
}

/** @throws SynodError `PEERS_INVALID`, `SETTING_INVALID`. */
export function initialContext(input: BenOrInput): BenOrContext {
  const peers = peerAddresses(input.peers, input.self);
  const most = Math.floor(peers.length / 2);
  const { t = most, coin = 'random', remindMs = 500, seed: random, recovered } = input;
  if (!Number.isInteger(t) || t < 0 || t > most)
    throw invalidSettingError(input.self, 't', t, `a whole number from 0 to ${most}, as fewer than half may crash`);
  checkChoiceSetting(input.self, 'coin', coin, COINS);
  checkCountSettings(input.self, { remindMs });
  const fresh: BenOrDurable = { initial: null, round: 0, x: 0, proposal: null, decision: null };
  return { peers, t, coin, random, remindMs, heard: [], ...fresh, ...recovered };
}
