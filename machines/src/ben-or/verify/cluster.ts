import { address, type Member, upTo } from '@synod/protocol';
import type { ExternalRequest } from '@synod/protocol/internal/verify';
import type { Coin } from '../context.ts';
import type { Bit } from '../messages.ts';

/** The processes of one consensus on n1, n2 and so on, and the requests that start them with these values. */
export function consensusCluster(
  values: readonly Bit[],
  coin: Coin,
  name = 'consensus',
): { readonly members: readonly Member[]; readonly requests: readonly ExternalRequest[] } {
  const all = upTo(values.length).map((node) => address(name, `n${node}`));
  const peersOf = (self: string) => all.filter((peer) => peer !== self);
  return {
    members: all.map((self) => ({ address: self, role: 'process', input: { peers: peersOf(self), coin } })),
    requests: all.map((to, index) => ({ to, event: { type: 'consensus.start', value: values[index] } })),
  };
}

/** Initial values that differ as much as they can: 0, 1, 1 for three processes. */
export const splitInitialValues = (count: number): readonly Bit[] =>
  upTo(count).map((node) => (node <= count / 2 ? 0 : 1));
