import { defineSpecification, type Protocol } from '@synod/protocol';
import { coordinator } from '../coordinator.ts';
import { participant } from '../participant.ts';
import { lesson } from './lesson.ts';
import { models } from './model.ts';
import { mutants } from './mutants.ts';
import { shard, shardCases } from './shard.ts';
import { swarm } from './swarm.ts';

/** The specification of two-phase commit between replicated shards, as the store runs it. */
export const specification = defineSpecification({
  name: 'replicated-commit',
  title: 'Replicated two-phase commit',
  roles: { coordinator, participant, shard } as Readonly<Record<string, Protocol>>,
  models,
  simulations: [swarm],
  lesson,
  mutants,
  cases: { shard: shardCases },
});
