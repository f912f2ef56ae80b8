// Raft keeps two stores with the same node names apart. This file has the store's words for that.

import type { RaftContext } from '@synod/machines/raft';
import { type Address, nodeOf, type SynodError } from '@synod/protocol';
import {
  createErrors,
  describeRivals,
  type GroupFinding,
  RECOVERY_HINT,
  type RequestErrors,
} from '@synod/replicated/internal/replica';
import { localEntitiesError, storeMismatchError } from '../sorted/node-data.ts';

/** The voters and learners of the latest configuration, sorted. */
export function nodesOf({ configurations }: Pick<RaftContext, 'configurations'>): string[] {
  const { voters, learners } = configurations.at(-1) ?? {};
  return (Object.keys({ ...voters, ...learners }) as Address[]).map(nodeOf).sort();
}

function mismatchError(name: string, self: string, { kind, nodes }: GroupFinding): SynodError {
  const [node] = nodes;
  if (kind === 'other data') return localEntitiesError(name, node);
  if (kind === 'rivals') return storeMismatchError(describeRivals(`the entities "${name}"`, self, nodes));
  const texts = {
    'other group': `${self} and ${node} hold different stores of the entities "${name}"; empty the disks of one store.`,
    'other history': `${self} and ${node} hold different histories of the entities "${name}", as after a majority has started from older copies of its disks; keep a copy of the minority's data, and empty its disks.`,
    'lost majority': `The entities "${name}" have no majority without the former disks of ${nodes.join(', ')}; bring those back.`,
    'not added': `${node} holds the entities "${name}", but no leader sends them to ${self}; start the other members, or add this node.`,
    'other founders': `${node} would found the entities "${name}" with other members; correct the option peers.`,
  };
  return storeMismatchError(kind === 'other founders' ? texts[kind] : `${texts[kind]} ${RECOVERY_HINT}`);
}

/** The errors of the replica of the entities `name`. */
export const replicaErrors = (name: string): RequestErrors => ({
  ...createErrors(),
  groupMismatch: (_, self, finding) => mismatchError(name, self, finding),
});
