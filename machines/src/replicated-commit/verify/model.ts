import { type Address, address, type CheckConfiguration, inRole, type Member, nodeOf, upTo } from '@synod/protocol';
import type { ExternalRequest, Model } from '@synod/protocol/internal/verify';
import type { ParticipantContext } from '../participant.ts';
import { holdsLocks, noDeadlock, outcomeProperties, safety, termination } from './properties.ts';

// A node of a model is a whole shard. It does not crash: when its leader dies, messages are lost or sent again.

const granted = { type: 'locks.granted', holds: true, success: { reads: 0 }, failure: { reads: 0 } };
const done = { type: 'redo.done', result: 'done' };

/**
 * A transaction over the shards from 1 to `count`. `events`: the events that a shard may send its participant, by the
 * number of the shard.
 */
function transaction(name: string, count: number, events: (shard: number) => readonly Omit<ExternalRequest, 'to'>[]) {
  const coordinator = address(`coordinator-${name}`, 's1');
  const participants = upTo(count).map((shard) => address(`participant-${name}`, `s${shard}`));
  const members: Member[] = [
    { address: coordinator, role: 'coordinator', input: { participants, maxTimeouts: 1 } },
    ...participants.map((each: Address) => ({ address: each, role: 'participant', input: { coordinator } })),
  ];
  const requests: ExternalRequest[] = [
    { to: coordinator, event: { type: 'transaction.begin' } },
    ...participants.flatMap((to, at) => events(at + 1).map((request) => ({ to, ...request }))),
  ];
  return { members, requests };
}

/** Restricts the events that a shard sends to its participants. All transactions want the same key. */
const requestMayCome: CheckConfiguration['requestMayCome'] = ({ to, event }, nodes) => {
  const state = nodes.find(({ actor }) => actor === to)?.value;
  if (event.type === 'redo.done') return state === 'committing';
  if (event.type !== 'locks.granted') return state === 'initial' || state === 'waiting';
  return (
    state === 'waiting' &&
    !nodes.some((each) => each.role === 'participant' && each.node === nodeOf(to) && holdsLocks(each))
  );
};

/** An actor does not retransmit while a message from or to it is in flight. Only the vote timeout may fire early. */
const timerMayFire: CheckConfiguration['timerMayFire'] = ({ actor, id }, _, { inFlight }) =>
  !inFlight.some(({ from, to }) => from === actor || (to === actor && !id.endsWith('preparing')));

const always = (event: ExternalRequest['event']) => ({ event, times: 'always' }) as const;
const once = (event: ExternalRequest['event']) => ({ event });

/** On the last shard, a comparison may fail, a branch may be impossible, and the disk may be full. */
const setbacks = [
  { ...granted, holds: false },
  { ...granted, success: { reads: 0, refusal: 'no such lease' } },
  { type: 'locks.refused', reason: 'busy' },
].map(once);

const nodes = { default: 2, min: 2, max: 3 };

export const models: readonly Model[] = [
  {
    name: 'copies',
    about: 'Each message may arrive any number of times and in any order, also after the transaction is forgotten.',
    nodes,
    configure: (count) => ({
      ...transaction('a', count, (shard) => [always(granted), always(done), ...(shard === count ? setbacks : [])]),
      network: { order: 'duplicating' },
      requestMayCome,
      // Two redo records on the last shard are enough: further records add no new behaviour.
      within: (all) =>
        inRole<ParticipantContext>(all, 'participant').every(
          ({ node, context }) => context.record <= (node === `s${count}` ? 2 : 1),
        ),
      properties: [...safety, ...outcomeProperties],
    }),
    expected: [{ nodes: 2, distinct: 1_247, depth: 23 }],
  },
  {
    name: 'loss',
    about:
      'Any three messages may be lost, as when leaders die. The transaction ends, and leaves neither lock nor record.',
    nodes,
    configure: (count) => ({
      ...transaction('a', count, () => [once(granted), once(done)]),
      network: { order: 'fifo' },
      faults: { drops: 3 },
      requestMayCome,
      timerMayFire,
      properties: [...safety, termination],
    }),
    expected: [{ nodes: 2, distinct: 2_261, depth: 25 }],
  },
  {
    name: 'locks',
    about: 'Two transactions want the same key on each shard. Both commit, without the help of a timeout.',
    nodes,
    configure: (count) => {
      const both = ['a', 'b'].map((name) => transaction(name, count, () => [once(granted), once(done)]));
      return {
        members: both.flatMap(({ members }) => members),
        requests: both.flatMap(({ requests }) => requests),
        requestMayCome,
        timerMayFire: () => false,
        properties: [...safety, noDeadlock],
      };
    },
    expected: [{ nodes: 2, distinct: 444, depth: 31 }],
  },
];
