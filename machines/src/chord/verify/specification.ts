import { defineSpecification } from '@synod/protocol';
import { chord } from '../machine.ts';
import { nodeCases } from './cases.ts';
import { lesson } from './lesson.ts';
import { models } from './model.ts';
import { mutants } from './mutants.ts';
import { churn } from './simulation.ts';

/** The protocol's roles, properties, models and mutants, for the checker and the simulator. */
export const specification = defineSpecification({
  name: 'chord',
  title: 'Chord',
  roles: { node: chord },
  models,
  simulations: [churn],
  lesson,
  mutants,
  cases: { node: nodeCases },
});
