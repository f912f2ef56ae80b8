import { defineSpecification } from '@synod/protocol';
import { callee } from '../callee.ts';
import { caller } from '../caller.ts';
import { lesson } from './lesson.ts';
import { models } from './model.ts';
import { mutants } from './mutants.ts';
import { simulations } from './simulation.ts';

/** The protocol's roles, properties, models and mutants, for the checker and the simulator. */
export const specification = defineSpecification({
  name: 'rpc',
  title: 'Remote procedure call',
  roles: { caller, callee },
  lesson,
  // No time passes in a model. The simulations check what depends on it.
  accept: ['time'],
  models,
  simulations,
  mutants,
});
