import { defineSpecification, type Protocol } from '@synod/protocol';
import { swimProtocol } from '../protocol.ts';
import { statusMachine } from '../status.ts';
import { memberCases } from './cases.ts';
import { lesson } from './lesson.ts';
import { swimModels } from './model.ts';
import { swimMutants } from './mutants.ts';
import { swimSimulations } from './simulation.ts';

/** The specification of SWIM. */
export const specification = defineSpecification({
  name: 'swim',
  title: 'SWIM',
  charts: { status: statusMachine },
  roles: { member: swimProtocol as unknown as Protocol },
  // No time passes in a model. The simulations check what depends on it.
  accept: ['time'],
  models: swimModels,
  simulations: swimSimulations,
  lesson,
  mutants: swimMutants,
  cases: { member: memberCases },
});
