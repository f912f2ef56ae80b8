import { defineSpecification } from '@synod/protocol';
import { authenticationServer } from '../authentication-server.ts';
import { client } from '../client.ts';
import { service } from '../service.ts';
import { ticketGrantingServer } from '../ticket-granting-server.ts';
import { cases } from './cases.ts';
import { intruder } from './intruder.ts';
import { lesson } from './lesson.ts';
import { models } from './model.ts';
import { mutants } from './mutants.ts';
import { simulations } from './simulation.ts';

/** The protocol's roles, properties, models and mutants, for the checker and the simulator. */
export const specification = defineSpecification({
  name: 'kerberos',
  title: 'Kerberos',
  roles: { client, authenticationServer, ticketGrantingServer, service, intruder },
  lesson,
  // No time passes in a model. The simulations check what depends on it.
  accept: ['time'],
  models,
  simulations,
  mutants,
  cases,
});
