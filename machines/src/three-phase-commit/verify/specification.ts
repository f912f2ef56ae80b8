import { defineSpecification } from '@synod/protocol';
import { coordinator, participant, quorumCoordinator, quorumParticipant } from '../protocol.ts';
import { orderedCases, recoveryCases } from './cases.ts';
import { lesson } from './lesson.ts';
import { commitModels } from './model.ts';
import { commitMutants } from './mutants.ts';
import { nodeModels } from './node-models.ts';
import { commitSimulations } from './simulation.ts';

/** Three-phase commit, for tools. */
export const specification = defineSpecification({
  name: 'three-phase-commit',
  title: 'Three-phase commit',
  roles: { coordinator, participant, quorumCoordinator, quorumParticipant },
  models: [...commitModels, ...nodeModels],
  simulations: commitSimulations,
  mutants: commitMutants,
  lesson,
  cases: { coordinator: recoveryCases, participant: recoveryCases, quorumCoordinator: orderedCases },
});
