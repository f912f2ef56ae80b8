import { defineSpecification, type Protocol } from '@synod/protocol';
import { heartProtocol } from '../../heartbeat-detector/index.ts';
import { phiProtocol } from '../protocol.ts';
import { lesson } from './lesson.ts';
import { phiModels } from './model.ts';
import { phiMutants } from './mutants.ts';
import { phiSimulations } from './simulation.ts';

/** The specification of the φ accrual failure detector. It monitors the same `heart` role as the heartbeat detector. */
export const specification = defineSpecification({
  name: 'phi-accrual',
  title: 'φ accrual detector',
  roles: { detector: phiProtocol as unknown as Protocol, heart: heartProtocol as unknown as Protocol },
  // No time passes in a model. The simulations check what depends on it.
  accept: ['time'],
  models: phiModels,
  simulations: phiSimulations,
  lesson,
  mutants: phiMutants,
});
