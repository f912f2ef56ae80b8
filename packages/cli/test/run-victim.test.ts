/** @module-tag slow */

import type { ProtocolCluster } from '@synod/cluster/launcher/protocol';
import type { RecordedLine } from '@synod/protocol/internal/trace';
import { expect, it } from 'vitest';
import { planRun } from '../src/run/plan.ts';
import { findVictim, mostNeededNode } from '../src/run/victim.ts';

const plan = (protocol: string) => planRun(protocol, { seed: 1, seconds: 10 });

it.for([
  ['phi-accrual', 'p'],
  ['heartbeat-detector', 'p'],
  ['kerberos', 'kdc'],
  ['rpc', 'n1'],
] as const)('the hint for %s names %s, on which the others depend', async ([protocol, node]) => {
  expect(await findVictim({ onStep: undefined }, await plan(protocol))).toBe(node);
});

it.for(['two-phase-commit', 'three-phase-commit'])('the hint for %s names the first coordinator', async (protocol) => {
  const { configuration } = await plan(protocol);
  const first = configuration.requests?.find(({ event }) => event.type === 'coordinator.commit');
  expect(first?.to.split('@')[1]).toBe(mostNeededNode(configuration));
});

it('the hint names the node that meets the health condition', async () => {
  const raft = await plan('raft');
  const cluster: Pick<ProtocolCluster, 'onStep'> = { onStep: undefined };
  const victim = findVictim(cluster, raft);
  for (const [node, state] of Object.entries({ n2: 'candidate', n4: 'leader' })) {
    const actor = raft.configuration.members.find(({ address }) => address.endsWith(`@${node}`))?.address;
    cluster.onStep?.({ type: 'transition', node, actor, state } as RecordedLine);
  }
  expect(await victim).toBe('n4');
});

it('the hint names no stable node, however many depend on it', () => {
  const members = [
    { address: 'store@db', role: 'store', stable: true },
    { address: 'app@a', role: 'app', input: { store: 'store@db' } },
  ] as const;
  expect(mostNeededNode({ members, properties: [] })).toBe('a');
});
