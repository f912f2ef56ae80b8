import { defineSpecification, type Protocol } from '@synod/protocol';
import { client, keyValue, register } from '../../_shared/replicated/index.ts';
import { progressMachine } from '../progress.ts';
import { figure2, raft } from '../protocol.ts';
import { administrator } from './administrator.ts';
import { figure2Cases, serverCases } from './cases.ts';
import { deploymentModels, rehearsedKeyValue } from './deployment-models.ts';
import { deploymentMutants } from './deployment-mutants.ts';
import { diskModels } from './disk-models.ts';
import { diskMutants } from './disk-mutants.ts';
import { extensionMutants } from './extension-mutants.ts';
import { featureModels } from './feature-models.ts';
import { featureMutants } from './feature-mutants.ts';
import { foundingModels } from './founding-models.ts';
import { foundingMutants } from './founding-mutants.ts';
import { lesson } from './lesson.ts';
import { linkMutants } from './link-mutants.ts';
import { figure2Model, raftModels } from './model.ts';
import { raftMutants } from './mutants.ts';
import { reader } from './reader.ts';
import { raftSimulations } from './simulation.ts';
import { swarm } from './swarm.ts';

/** Raft with a register, for tools that need a protocol without choosing a state machine. */
export const protocol = raft(register);

/** The specification of Raft, with a key-value store as state machine. */
export const specification = defineSpecification({
  name: 'raft',
  title: 'Raft',
  roles: {
    server: raft(rehearsedKeyValue) as unknown as Protocol,
    client: client as unknown as Protocol,
    administrator: administrator as unknown as Protocol,
    reader: reader as unknown as Protocol,
    figure2: figure2(keyValue) as unknown as Protocol,
  },
  // No time passes in a model. The simulations check what depends on it.
  accept: ['time'],
  models: [...raftModels, ...featureModels, ...diskModels, ...deploymentModels, ...foundingModels, figure2Model],
  simulations: [...raftSimulations, swarm],
  lesson,
  mutants: [
    ...raftMutants,
    ...extensionMutants,
    ...featureMutants,
    ...diskMutants,
    ...linkMutants,
    ...deploymentMutants,
    ...foundingMutants,
  ],
  cases: { server: serverCases, figure2: figure2Cases },
  charts: { progress: progressMachine },
});
