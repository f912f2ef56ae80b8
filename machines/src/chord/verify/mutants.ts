import { replacing } from '@synod/protocol';
import type { Mutant } from '@synod/protocol/internal/verify';
import { act, guard } from '../context.ts';
import { foreignEntries, handOver } from '../keys.ts';

const check = { model: 'join-and-crash', nodes: 5 };

export const mutants: readonly Mutant[] = [
  {
    name: 'as-published',
    mistake:
      'A node joins with only one successor. A second flaw, which a run need not show: stabilize adopts a node before it has answered.',
    source: 'join and stabilize in the paper of 2001; Zave 2012 shows that they break the ring',
    role: 'node',
    mutate: replacing({
      join: act('State', (_, { from, id, successors }) => {
        const predecessor = { address: from, id };
        return { change: { predecessor, successors: [successors[0] ?? predecessor] } };
      }),
      askCloserNode: act('State', ({ successors }, { predecessor }) => ({
        change: { successors: [predecessor, ...successors.slice(1)], asked: predecessor.address },
        send: { to: predecessor.address, message: { type: 'GetState' } },
      })),
    }),
    violates: ['One Live Successor', 'Sufficient Principals', 'One Ordered Ring', 'Connected Appendages', 'Ideal'],
    check,
  },
  {
    name: 'keeps-dead-predecessor',
    mistake: 'A node replaces its predecessor only with a closer one, even if it is dead.',
    source: "notify without check_predecessor, or Zave's rectify",
    role: 'node',
    mutate: replacing({ isFartherPredecessor: guard(() => false) }),
    violates: ['Ideal'],
    check,
  },
  {
    name: 'forgets-keys-at-once',
    mistake: 'A node deletes keys when it sends them, before the receiver has them.',
    source: 'Stoica et al.',
    role: 'node',
    mutate: replacing({
      handOverKeys: act((node) => ({
        ...handOver(node),
        change: { entries: node.entries.filter((entry) => !foreignEntries(node).includes(entry)) },
      })),
    }),
    violates: ['No Key Lost', 'Ideal'],
    check: { model: 'join-and-leave', nodes: 4 },
    simulate: { simulation: 'churn', faults: ['drop'], seeds: 3, seconds: 3 },
  },
  {
    name: 'trusts-late-receipt',
    mistake: 'A node deletes a key on a receipt, although the key has come back since.',
    source: 'Stoica et al.',
    role: 'node',
    mutate: replacing({
      releaseKeys: act('Taken', ({ entries }, { receipts }) => ({
        change: { entries: entries.filter((entry) => !receipts.some(({ key }) => key === entry.key)) },
      })),
    }),
    violates: ['No Key Lost'],
    check: { model: 'join-and-leave', nodes: 4 },
  },
];
