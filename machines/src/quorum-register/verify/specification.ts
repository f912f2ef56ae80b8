import { defineSpecification, replacing } from '@synod/protocol';
import type { Simulation } from '@synod/protocol/internal/verify';
import { client } from '../../_shared/store/client.ts';
import { storeObject } from '../../_shared/store/object.ts';
import { addressesOnNodes, colocatedClients, invalidRequests, SIMULATION_SIZES } from '../../_shared/store/world.ts';
import { act, guard, type QuorumSettings } from '../context.ts';
import { coordinator } from '../coordinator.ts';
import { replica } from '../replica.ts';
import { lesson } from './lesson.ts';
import { models, quorumMembers } from './model.ts';
import { versionProperties } from './properties.ts';

const simulation = (name: string, about: string, settings: Partial<QuorumSettings>): Simulation => ({
  ...{ name, about, ...SIMULATION_SIZES },
  configure: ({ nodes, clients }) => {
    const coordinators = addressesOnNodes('coordinator', nodes);
    return {
      members: [
        ...quorumMembers(nodes, coordinators, { timeoutMs: 900, ...settings }),
        ...colocatedClients(coordinators, clients),
      ],
      properties: versionProperties,
      ...(settings.reads === 'writeBack' && { object: storeObject }),
      progress: {
        about: 'clients are answered',
        withinMs: 10_000,
        holds: (_now, _healed, operations) => operations > 3 * clients,
      },
    };
  },
});

/** The protocol's roles, properties, models and mutants, for the checker and the simulator. */
export const specification = defineSpecification({
  name: 'quorum-register',
  title: 'Quorum register',
  roles: { coordinator, replica, client },
  cases: {
    coordinator: {
      events: invalidRequests,
      inputs: [
        { self: 'coordinator@n1', seed: 1, replicas: addressesOnNodes('replica', 3), maxQueued: 1, timeoutMs: 100 },
      ],
    },
  },
  // No time passes in a model. The simulations check what depends on it.
  accept: ['time'],
  models,
  simulations: [
    simulation(
      'abd',
      'Clients read and write two keys, with majorities and write-back. Their history must be linearizable.',
      { reads: 'writeBack' },
    ),
    simulation('read-repair', 'Like abd, but with R = W = 1 and read repair. Reads may be stale.', {
      r: 1,
      w: 1,
      reads: 'repair',
    }),
  ],
  lesson,
  mutants: [
    {
      name: 'no-write-back',
      mistake:
        'A read returns the latest value that it has found, without first copying it to a write quorum. The next read may ask only replicas that lack it.',
      source: 'Attiya, Bar-Noy and Dolev: the second phase of a read',
      role: 'coordinator',
      mutate: replacing({ needsWriteBack: guard(() => false), repair: act(() => ({})) }),
      violates: ['No New-Old Inversion', 'Linearizability'],
      check: { model: 'two-reads' },
      simulate: { simulation: 'abd', nodes: 5, faults: ['drop', 'delay', 'partition'], seeds: 20, seconds: 30 },
    },
    {
      name: 'r-plus-w-is-n',
      mistake: 'A query waits for N − W replicas, so it may miss all W that have the last write.',
      source: 'Gifford: R + W must exceed N',
      role: 'coordinator',
      mutate: replacing({
        hasReadQuorum: guard(({ answered, replicas, w }) => answered.length >= replicas.length - w),
      }),
      violates: ['Fresh Reads', 'Linearizability'],
      check: { model: 'write-then-read' },
      simulate: { simulation: 'abd', faults: ['partition'], seeds: 10, seconds: 20 },
    },
    {
      name: 'last-arrival-wins',
      mistake: 'A replica keeps each row that arrives, whatever its version.',
      source: 'Attiya, Bar-Noy and Dolev: a replica keeps the larger label',
      role: 'replica',
      mutate: replacing({ isNews: guard(() => true) }),
      violates: ['Versions Rise'],
      check: { model: 'two-writes', nodes: 2 },
    },
  ],
});
