import { defineSpecification, type Protocol } from '@synod/protocol';
import { acceptor, learner, proposer } from '../protocol.ts';
import { lesson } from './lesson.ts';
import { paxosModels } from './model.ts';
import { paxosMutants } from './mutants.ts';
import { paxosSimulations } from './simulation.ts';

/** The specification of single-decree Paxos. */
export const specification = defineSpecification({
  name: 'paxos',
  title: 'Paxos',
  roles: { proposer, acceptor, learner } as Readonly<Record<string, Protocol>>,
  models: paxosModels,
  simulations: paxosSimulations,
  lesson,
  mutants: paxosMutants,
});
