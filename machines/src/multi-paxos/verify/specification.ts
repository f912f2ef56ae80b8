import { defineSpecification, type Protocol } from '@synod/protocol';
import { client, keyValue, register, type StateMachine } from '../../_shared/replicated/index.ts';
import { multiPaxos } from '../protocol.ts';
import { replicaCases } from './cases.ts';
import { lesson } from './lesson.ts';
import { models } from './model.ts';
import { mutantsOf } from './mutants.ts';
import { simulations } from './simulation.ts';
import { swarm } from './swarm.ts';

/** Multi-Paxos with a register, for tools that need a protocol without choosing a state machine. */
export const protocol = multiPaxos(register);

/** The specification of multi-Paxos, with the same key-value store and clients as Raft. */
export const specification = defineSpecification({
  name: 'multi-paxos',
  title: 'Multi-Paxos',
  roles: { replica: multiPaxos(keyValue) as unknown as Protocol, client: client as unknown as Protocol },
  models,
  simulations: [...simulations, swarm],
  lesson,
  mutants: mutantsOf(keyValue as unknown as StateMachine),
  cases: { replica: replicaCases },
});
