import { replacing } from '@synod/protocol';
import type { Mutant } from '@synod/protocol/internal/verify';
import * as coordinator from '../coordinator.ts';
import { type CommitRole, stepChart } from '../hosting.ts';
import { ALL_ENDED_GOAL } from './oracles.ts';
import { act, applyAsEntry } from './shard.ts';
import { type ShardLogic, shardLogic } from './shard-entry.ts';

const inCharts: readonly Mutant[] = [
  {
    name: 'commits-any-record',
    mistake:
      'A participant takes a Commit for any redo record, so late copies of Prepare and Commit do its part again.',
    source: 'Gray 1978: redo must not be done twice',
    role: 'participant',
    mutate: replacing({ isForThisRecord: () => true }),
    violates: ['Once Only'],
    check: { model: 'copies', nodes: 2 },
  },
  {
    name: 'forgets-before-acks',
    mistake: 'The coordinator ends a commit at the first acknowledgement.',
    source: 'R*: what is forgotten is presumed to have aborted',
    role: 'coordinator',
    mutate: replacing({ haveAllAcked: coordinator.guard(({ results }) => Object.keys(results).length > 0) }),
    violates: ['All Parts Done', 'Once Only'],
    check: { model: 'loss', nodes: 2 },
  },
  {
    name: 'ignores-late-votes',
    mistake:
      'A coordinator that has aborted does not answer votes, so a participant that missed the Abort keeps its locks.',
    source: 'R*: no record means abort, and the coordinator says so',
    role: 'coordinator',
    mutate: replacing({ replyAbort: coordinator.act(() => ({})) }),
    violates: ['Termination'],
    check: { model: 'loss', nodes: 2 },
  },
  {
    name: 'prepares-all-at-once',
    mistake:
      'The coordinator asks all participants at once, so two transactions can each hold a lock that the other waits for.',
    source: 'Gray 1978: locks are requested in a fixed order',
    role: 'coordinator',
    mutate: replacing({
      askNext: coordinator.act(({ participants, parts, votes }) => {
        const send = participants.map((to, at) => ({
          to,
          message: { type: 'Prepare', part: parts[at] ?? null } as const,
        }));
        return Object.keys(votes).length > 0 ? {} : { send };
      }),
    }),
    violates: ['No Deadlock'],
    check: { model: 'locks', nodes: 2 },
  },
];

const simulate = { simulation: 'swarm', faults: ['all'], seeds: 200, seconds: 10 };

const shardWith = (pieces: Partial<ShardLogic>) =>
  ({ role: 'shard', mutate: replacing({ applyEntry: applyAsEntry({ ...shardLogic, ...pieces }) }), simulate }) as const;

/**
 * The same mistake in a chart that a shard hosts.
 * A mutant changes one role, and the members of the simulation are shards.
 */
const inShard = ({ name, mistake, source, role, mutate, violates }: Mutant): Mutant => ({
  name: `shard-${name}`,
  mistake,
  source,
  violates: violates.map((property) => (property === 'Termination' ? ALL_ENDED_GOAL : property)),
  ...shardWith({ [role]: mutate(shardLogic[role as CommitRole]) }),
});

export const mutants: readonly Mutant[] = [
  ...inCharts,
  ...inCharts.map(inShard),
  {
    name: 'shard-reuses-record-numbers',
    mistake: 'A shard gives each new redo record the number 1, so a late copy of Commit fits a second record.',
    source: 'Gray 1978: redo must not be done twice',
    violates: ['Once Only'],
    ...shardWith({ stepChart: (step) => stepChart({ ...step, index: 0 }) }),
  },
  {
    name: 'shard-locks-only-writes',
    mistake: 'A shard takes no locks for keys that a transaction only reads.',
    source: 'BHG: a read conflicts with a write',
    violates: ['Serializability'],
    ...shardWith({ conflict: (a, b) => a.writes.some((key) => b.writes.includes(key)) }),
  },
  {
    name: 'shard-loses-timers',
    mistake: 'A new leader does not run the timers of the records that it finds.',
    source: 'R*: recovery resumes each transaction that has a record',
    role: 'shard',
    mutate: replacing({ startTimers: act(() => ({})) }),
    violates: [ALL_ENDED_GOAL],
    simulate,
  },
];
