/** @module-tag slow */

import { check } from '@synod/checker';
import { address, defineSpecification, inRole, type NodeView } from '@synod/protocol';
import { withMutant } from '@synod/protocol/internal/verify';
import { simulate } from '@synod/simulator';
import { compile } from '@synod/statechart';
import { describe, expect, it } from 'vitest';
import { client, keyValue, keyValueObject, simulatedKvClients } from '../../_shared/replicated/index.ts';
import type { RaftContext } from '../context.ts';
import { figure2 } from '../protocol.ts';
import { figure2Model } from '../verify/model.ts';
import { raftMutants } from '../verify/mutants.ts';
import { serverProperties } from '../verify/properties.ts';
import { specification } from '../verify/specification.ts';

const servers = ['n1', 'n2', 'n3'].map((node) => address('raft', node));

const progress = {
  about: 'clients are answered, and every server has applied ten entries',
  withinMs: 10_000,
  holds: (now: readonly NodeView[], _: readonly NodeView[], operations: number) =>
    operations > 0 && inRole<RaftContext>(now, 'server').every(({ context }) => context.lastApplied >= 10),
};

/** Three servers of figure 2, with clients that read and write. */
const cluster = (settings = {}) =>
  defineSpecification({
    name: 'figure-2',
    roles: { server: figure2(keyValue), client },
    simulations: [
      {
        name: 'store',
        configure: () => ({
          members: [
            ...servers.map((self) => ({
              address: self,
              role: 'server',
              input: { peers: servers.filter((peer) => peer !== self), ...settings },
            })),
            ...simulatedKvClients(servers, 2),
          ],
          properties: serverProperties,
          object: keyValueObject,
          progress,
        }),
      },
    ],
  });

describe('figure 2 without extensions', () => {
  it('elects a leader, replicates commands and commits them with the two RPCs of the figure', () => {
    const { violations, coverage, trace = [] } = simulate(cluster(), { seconds: 2, faults: [], trace: true });
    expect(violations).toEqual([]);
    expect(coverage.operations.returned).toBeGreaterThan(10);
    const betweenServers = trace.flatMap((record) =>
      record.type === 'send' && servers.includes(record.from) && servers.includes(record.to) ? record.message.type : [],
    );
    expect(new Set(betweenServers)).toEqual(
      new Set(['RequestVote', 'RequestVoteReply', 'AppendEntries', 'AppendEntriesReply']),
    );
  });

  it.each([1, 2, 3])('is linearizable and recovers from crashes and network faults, with seed %i', (seed) => {
    const faults = ['crash', 'partition', 'drop', 'reorder', 'duplicate'];
    expect(simulate(cluster(), { seed, seconds: 5, faults }).violations).toEqual([]);
  });

  it('ignores the settings that need extensions', () => {
    const settings = { preVote: true, writesInParallel: true, leases: { clockDriftBound: 2 }, snapshotBytes: 1 };
    expect(simulate(cluster(settings), { seconds: 2, faults: ['crash'] }).violations).toEqual([]);
  });

  it('runs on the compiled engine, as the extended server does', () => {
    for (const { machine } of Object.values(specification.roles)) expect(() => compile(machine)).not.toThrow();
  });

  it.each(['commits-by-half', 'acknowledges-before-durable'])('has a model that finds the mutant %s', (name) => {
    const mutant = raftMutants.find((each) => each.name === name) as (typeof raftMutants)[number];
    const { roles } = withMutant(specification, { ...mutant, role: 'figure2' });
    const { stopped } = check(figure2Model.configure(3), roles, { stopAtFirst: true });
    expect(stopped).toBe('violation');
  });
});
