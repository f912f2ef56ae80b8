import { address, inRole, type NodeView, type Property, upTo } from '@synod/protocol';
import type { Model } from '@synod/protocol/internal/verify';

const managers = (nodes: readonly NodeView[]) => inRole(nodes, 'resourceManager').map(({ value }) => value);

const properties: readonly Property[] = [
  {
    name: 'TCConsistent',
    about: 'No resource manager commits while another aborts.',
    source: 'Gray and Lamport, module TCommit',
    kind: 'always',
    holds: (nodes) => {
      const values = managers(nodes);
      return !(values.includes('committed') && values.includes('aborted'));
    },
  },
  {
    name: 'Commit is possible',
    about: 'In some run, all resource managers commit.',
    source: 'Gray and Lamport',
    kind: 'sometimes',
    holds: (nodes) => managers(nodes).every((value) => value === 'committed'),
  },
  {
    name: 'Abort is possible',
    about: 'In some run, all resource managers abort.',
    source: 'Gray and Lamport',
    kind: 'sometimes',
    holds: (nodes) => managers(nodes).every((value) => value === 'aborted'),
  },
];

/** The published numbers of states, from the TLA+ examples and Stateright. */
const DISTINCT = [288, 1_568, 8_832, 50_816, 296_448];

export const grayLamportModel: Model = {
  name: 'gray-lamport',
  about:
    'The TLA+ module TwoPhase of "Consensus on Transaction Commit". No process fails, and messages are never removed from the network.',
  nodes: { default: 3, min: 1, max: 10 },
  configure: (count) => {
    const tm = address('tm', 'tm');
    const rms = upTo(count).map((number) => address('rm', `rm${number}`));
    return {
      members: [
        { address: tm, role: 'transactionManager', input: { resourceManagers: rms } },
        ...rms.map((rm) => ({ address: rm, role: 'resourceManager', input: { transactionManager: tm } })),
      ],
      requests: [
        { to: tm, event: { type: 'transactionManager.commit' }, times: 'always' },
        { to: tm, event: { type: 'transactionManager.abort' }, times: 'always' },
        ...rms.flatMap((to) => [
          { to, event: { type: 'resourceManager.prepare' }, times: 'always' as const },
          { to, event: { type: 'resourceManager.abort' }, times: 'always' as const },
        ]),
      ],
      network: { order: 'duplicating' },
      properties,
    };
  },
  expected: DISTINCT.map((distinct, index) => ({ nodes: index + 3, distinct, depth: 11 + 3 * index })),
};
