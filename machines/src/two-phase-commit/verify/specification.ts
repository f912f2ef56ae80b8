import { defineSpecification, type Protocol } from '@synod/protocol';
import { coordinator, participant } from '../protocol.ts';
import { resource } from '../resource.ts';
import { resourceManager, transactionManager } from './gray-lamport.ts';
import { lesson } from './lesson.ts';
import { commitModels } from './model.ts';
import { commitMutants } from './mutants.ts';
import { commitSimulations } from './simulation.ts';

/** The specification of two-phase commit: the protocol used by databases, and the module of Gray and Lamport. */
export const specification = defineSpecification({
  name: 'two-phase-commit',
  title: 'Two-phase commit',
  roles: { coordinator, participant, resource, transactionManager, resourceManager } as Readonly<
    Record<string, Protocol>
  >,
  models: commitModels,
  simulations: commitSimulations,
  lesson,
  mutants: commitMutants,
});
