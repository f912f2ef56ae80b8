import { defineSpecification, type Protocol } from '@synod/protocol';
import { heartProtocol } from '../heart.ts';
import { detectorProtocol } from '../protocol.ts';
import { lesson } from './lesson.ts';
import { detectorModels } from './model.ts';
import { detectorMutants } from './mutants.ts';
import { detectorSimulations } from './simulation.ts';

/** The specification of the heartbeat failure detector. */
export const specification = defineSpecification({
  name: 'heartbeat-detector',
  title: 'Heartbeat detector',
  roles: { detector: detectorProtocol as unknown as Protocol, heart: heartProtocol as unknown as Protocol },
  // No time passes in a model. The simulations check what depends on it.
  accept: ['time'],
  models: detectorModels,
  simulations: detectorSimulations,
  lesson,
  mutants: detectorMutants,
});
