import { type Address, type Lesson, upTo } from '@synod/protocol';
import type { PlayedCluster } from '@synod/protocol/internal/verify';
import { LOOK_MS, press } from '../../_shared/steps.ts';
import { ENTITY_CLIENTS } from './clients.ts';
import { activationSafety, answeredCount, storeOf } from './properties.ts';
import { ROW_STORE } from './store.ts';

const owners: readonly Address[] = ['owner@n1', 'owner@n2'];
const depose = { type: 'owner.depose', node: 'n2' };

/** Whether this many calls are answered, and the store has one step for each. */
const hasStored = (count: number) => (cluster: PlayedCluster) =>
  answeredCount(cluster.nodes) === count && storeOf(cluster.nodes).row.entity.steps.length === count;

export const lesson: Lesson = {
  about:
    'The owner of an entity stores each step before it answers. Receipts and fencing tokens make each request count exactly once.',
  members: [
    { address: ENTITY_CLIENTS, role: 'clients', input: { owners } },
    ...owners.map((address, at) => ({
      address,
      role: 'owner',
      input: { token: at === 0 ? 1 : 0, isDiskFull: false, scans: false },
    })),
    { address: ROW_STORE, role: 'store', input: {} },
  ],
  properties: activationSafety,
  requests: [
    ...upTo(20).map((number) => ({
      to: ENTITY_CLIENTS as Address,
      label: 'Call',
      event: { type: 'clients.call', id: `e${number}`, owner: owners[0] },
    })),
    { to: ENTITY_CLIENTS, label: 'Lose the next answer', event: { type: 'clients.lose' }, times: 'always' },
    { to: 'owner@n1', label: 'Make n2 the owner', event: depose },
  ],
  // These roles keep nothing on a disk, and ignore the event.
  crashStop: () => ({ type: 'down' }),
  exercises: [
    {
      title: 'Lose an answer',
      steps: [press('Lose the next answer', 'app'), press('Call', 'app', { afterMs: 20 })],
      outcome: {
        text: 'app repeats its call, first at n2, which is not the owner, and then at n1. n1 finds the receipt of the call, and answers without a second step.',
        when: hasStored(1),
      },
    },
    {
      title: 'Replace the owner behind its back',
      steps: [
        press('Call', 'app'),
        press('Make n2 the owner', 'n1', {
          text: 'When app has its answer, press Make n2 the owner at n1.',
          when: hasStored(1),
        }),
        press('Call', 'app', { afterMs: LOOK_MS }),
      ],
      outcome: {
        text: 'n1 still takes the call, but db refuses its commit under the old token. app repeats the call at n2, which loads the entity and stores the step once.',
        when: (cluster) => hasStored(2)(cluster) && storeOf(cluster.nodes).token === 2,
      },
    },
  ],
};
