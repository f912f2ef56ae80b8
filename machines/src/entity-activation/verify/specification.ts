import { defineSpecification, type Specification } from '@synod/protocol';
import { activationMachine } from '../activation.ts';
import { entityClients } from './clients.ts';
import { lesson } from './lesson.ts';
import { models } from './model.ts';
import { mutants } from './mutants.ts';
import { modelOwner } from './owner.ts';
import { rowStore } from './store.ts';

/** The protocol's roles, properties, models and mutants, for the checker. */
export const specification: Specification = defineSpecification({
  name: 'entity-activation',
  title: 'Entity activation',
  roles: { owner: modelOwner, store: rowStore, clients: entityClients },
  lesson,
  charts: { activation: activationMachine },
  models,
  simulations: [],
  mutants,
});
