import { defineSpecification } from '@synod/protocol';
import { instance } from '../instance.ts';
import { ownershipStore } from '../store.ts';
import { lesson } from './lesson.ts';
import { models } from './model.ts';
import { mutants } from './mutants.ts';
import { shardServer } from './server.ts';
import { swarm } from './swarm.ts';

/** The protocol's roles, properties, models and mutants, for the checker and the simulator. */
export const specification = defineSpecification({
  name: 'shard-ownership',
  title: 'Shard ownership',
  roles: { instance, server: shardServer, store: ownershipStore },
  lesson,
  cases: {
    instance: {
      events: [
        { type: 'owner.refresh' },
        { type: 'owner.close' },
        { type: 'Table', from: 'store@db', id: 'n1.1', heartbeat: 1, members: [], shards: [] },
        { type: 'Drained', from: 'server@n1', grants: [] },
        { type: 'update.failed', heartbeat: 1 },
        { type: 'owner.demand', demands: [] },
        { type: 'owner.health', isFit: false, contacts: {} },
        { type: 'owner.health', isFit: true, contacts: { 'n1.1': 'cut', 'n2.1': 'cut' } },
      ],
    },
    store: { events: [{ type: 'store.rewind' }] },
  },
  // No time passes in a model. The simulations check what depends on it.
  accept: ['time'],
  models,
  simulations: [swarm],
  mutants,
});
