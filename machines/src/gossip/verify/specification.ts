import { defineSpecification } from '@synod/protocol';
import { replicaProtocol, rumorProtocol } from '../protocol.ts';
import { replicaCases, rumorCases } from './cases.ts';
import { lesson } from './lesson.ts';
import { gossipModels } from './model.ts';
import { gossipMutants } from './mutants.ts';
import { secondSource } from './second-source.ts';
import { gossipSimulations } from './simulation.ts';

/** The specification of gossip: rumour mongering and anti-entropy. */
export const specification = defineSpecification({
  name: 'gossip',
  title: 'Gossip',
  roles: { rumor: rumorProtocol, replica: replicaProtocol },
  models: [...gossipModels, secondSource],
  simulations: gossipSimulations,
  lesson,
  mutants: gossipMutants,
  cases: { rumor: rumorCases, replica: replicaCases },
});
