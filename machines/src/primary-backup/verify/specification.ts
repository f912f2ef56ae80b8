import { defineSpecification } from '@synod/protocol';
import type { Simulation } from '@synod/protocol/internal/verify';
import { client } from '../../_shared/store/client.ts';
import { storeObject } from '../../_shared/store/object.ts';
import { addressesOnNodes, colocatedClients, invalidRequests, SIMULATION_SIZES } from '../../_shared/store/world.ts';
import type { ServerSettings } from '../context.ts';
import { server } from '../server.ts';
import { viewService } from '../view-service.ts';
import { lesson } from './lesson.ts';
import { models, primaryBackupMembers } from './model.ts';
import { mutants } from './mutants.ts';
import { progressAfterFaults, sameData } from './properties.ts';
import { swarm } from './swarm.ts';

const simulation = (mode: ServerSettings['mode'], about: string): Simulation => ({
  ...{ name: mode, about, ...SIMULATION_SIZES },
  configure: ({ nodes, clients }) => ({
    // With a short log, servers catch up both from the log and by state transfer.
    members: [
      ...primaryBackupMembers(nodes, { mode, keptEntries: 32 }),
      ...colocatedClients(addressesOnNodes('store', nodes), clients),
    ],
    properties: [sameData],
    ...(mode === 'synchronous' && { object: storeObject }),
    progress: progressAfterFaults(clients),
  }),
});

/** The protocol's roles, properties, models and mutants, for the checker and the simulator. */
export const specification = defineSpecification({
  name: 'primary-backup',
  title: 'Primary and backups',
  roles: { server, viewService, client },
  cases: { server: { events: invalidRequests } },
  // No time passes in a model. The simulations check what depends on it.
  accept: ['time'],
  models,
  simulations: [
    simulation(
      'synchronous',
      'Clients read and write two keys, each at the server of its node. Their history must be linearizable.',
    ),
    simulation('asynchronous', 'Like synchronous, but writes may be lost. The servers must agree again in the end.'),
    swarm,
  ],
  lesson,
  mutants,
});
