import { protocol as raft } from '@synod/machines/raft';
import type { Chart } from '@synod/protocol';
import { chartOf } from '@synod/protocol';
import type { ProtocolView } from '@synod/statechart/internal';
import { describe, expect, it } from 'vitest';
import { quorumProgressOf } from '../page/state/quorums.ts';
import { logTables } from '../page/views/logs/logs.ts';
import { readTraceList } from '../src/model/lists.ts';
import { type FaultState, noFaults } from '../src/model/system/controls.ts';
import { noMembers } from '../src/model/system/members.ts';
import type { SystemState } from '../src/model/system/state.ts';

const VIEW: ProtocolView = {
  log: { field: 'log', group: 'term', marks: ['commitIndex'] },
  quorums: [
    { name: 'votes', field: 'votes', members: 'peers', withSelf: true, state: 'candidate' },
    { name: 'copied', field: 'match', members: 'peers', withSelf: true, state: 'leader' },
    { name: 'accepted', field: 'accepted', members: 'peers', needs: 'all' },
  ],
};
const root = chartOf(raft.machine).root;

type Contexts = Readonly<Record<string, Readonly<Record<string, unknown>>>>;

/** A system state with one actor per node, each with the given state and context. */
const system = (contexts: Contexts, state = 'follower', view: unknown = VIEW): SystemState =>
  Object.fromEntries(
    Object.entries(contexts).map(([node, context]) => {
      const chart = { id: 'x', root, view } as Chart;
      const address = `replica@${node}`;
      const shown = { address, protocol: 'replica', chart, state, context, phase: 'running' as const };
      return [
        node,
        {
          node,
          up: node !== 'n9',
          about: {},
          actors: { [address]: { ...shown, lastTransitions: [], members: noMembers } },
        },
      ];
    }),
  ) as unknown as SystemState;

const entries = (...terms: readonly number[]) => terms.map((term, at) => ({ term, command: `c${at + 1}` }));

describe('the tables of replica logs', () => {
  it('have a column per log index, and show the terms, commit index and last index of each replica', () => {
    const [table] = logTables(
      system({
        n2: { log: entries(1, 1), commitIndex: 1 },
        n10: { log: [], commitIndex: 0 },
        n1: { log: entries(1, 1, 2), commitIndex: 2 },
      }),
    );
    expect(table?.indices).toEqual([1, 2, 3]);
    expect(table?.rows.map(({ node, last, marks }) => [node, last, marks[0]?.index])).toEqual([
      ['n1', 3, 2],
      ['n2', 2, 1],
      ['n10', 0, 0],
    ]);
    expect([...(table?.rows[0]?.entries.values() ?? [])].map(({ group }) => group)).toEqual(['1', '1', '2']);
    expect(table?.disputed).toEqual([]);
  });

  it('mark disputed indexes and the replicas in the minority', () => {
    const [table] = logTables(
      system({ n1: { log: entries(1, 2) }, n2: { log: entries(1, 3) }, n3: { log: entries(1, 3, 3) } }),
    );
    expect(table?.disputed).toEqual([2]);
    expect(table?.rows.map(({ entries: row }) => row.get(2)?.agrees)).toEqual([false, true, true]);
  });

  it('compare entries only by the field named in view.log.agreed, if it is set', () => {
    const view = { log: { field: 'log', group: 'ballot', agreed: 'value' } };
    const log = (round: number, value: string) => ({ log: [{ ballot: { round, by: 'a@n1' }, value }, null] });
    const agreeing = logTables(system({ n1: log(1, 'x'), n2: log(2, 'x') }, 's', view))[0];
    expect([agreeing?.disputed, agreeing?.rows[1]?.entries.get(1)?.group]).toEqual([[], '2']);
    expect(logTables(system({ n1: log(1, 'x'), n2: log(2, 'y') }, 's', view))[0]?.disputed).toEqual([1]);
  });

  it('show truncated logs at their true indexes', () => {
    const cut = { log: ['… 100 more', ...entries(4, 4)], commitIndex: 102 };
    const [table] = logTables(system({ n1: cut, n2: { log: ['… 99 more', ...entries(4, 4)] } }));
    expect(table?.indices).toEqual([100, 101, 102]);
    expect(table?.rows.map(({ last, entries: row }) => [last, [...row.keys()]])).toEqual([
      [102, [101, 102]],
      [101, [100, 101]],
    ]);
  });

  it('show the newest columns, and the last index of lagging replicas', () => {
    const [table] = logTables(system({ n1: { log: ['… 500 more', ...entries(4, 4)] }, n2: { log: entries(1) } }));
    expect([table?.indices.length, table?.indices.at(-1), table?.rows[1]?.last, table?.rows[1]?.entries.size]).toEqual([
      40, 502, 1, 0,
    ]);
  });

  it.each([
    null,
    { log: 'log' },
    { log: { field: 7 } },
    { log: { field: '__proto__' } },
    { log: { field: 'nothing' } },
    [],
  ])('are omitted if chart.view declares no valid log: %o', (view) => {
    expect(logTables(system({ n1: { log: entries(1) } }, 's', view))).toEqual([]);
  });

  it.each([
    [[1, 2], { hidden: 0, items: [1, 2] }],
    [['… 3 more', 'x'], { hidden: 3, items: ['x'] }],
    ['no list', undefined],
  ])('use readTraceList to separate the items from a truncation marker: %o', (value, list) => {
    expect(readTraceList(value)).toEqual(list);
  });
});

describe('quorums', () => {
  const peers = ['replica@n2', 'replica@n3', 'replica@n4', 'replica@n5'];

  it('count the members in a list of replies, and require a majority', () => {
    const tallies = quorumProgressOf(system({ n1: { votes: ['replica@n1', 'replica@n3'], peers } }, 'candidate'));
    expect(tallies).toMatchObject([{ what: 'votes', answered: 2, needed: 3, members: { length: 5 } }]);
    expect(tallies[0]?.members.filter(({ hasAnswered }) => hasAnswered).map(({ address }) => address)).toEqual([
      'replica@n1',
      'replica@n3',
    ]);
  });

  it('count the replicas whose match index covers the whole log, and count each key of a map separately', () => {
    const match = { 'replica@n2': 2, 'replica@n3': 1, 'replica@n4': 2, 'replica@n5': 0 };
    const accepted = { 1: ['replica@n2'], 2: peers };
    const tallies = quorumProgressOf(system({ n1: { match, accepted, peers, log: entries(1, 1) } }, 'leader'));
    expect(tallies.map(({ what, answered, needed }) => [what, answered, needed])).toEqual([
      ['copied up to 2', 3, 3],
      ['accepted 1', 1, 4],
      ['accepted 2', 4, 4],
    ]);
  });

  it('mark members as unreachable if they are down, paused, partitioned or on a dead link', () => {
    const contexts = { n1: { votes: peers, peers }, n2: {}, n3: {}, n4: {}, n5: {} };
    const reached = (faults: Partial<FaultState>) =>
      quorumProgressOf(system(contexts, 'candidate'), { ...noFaults, ...faults }).map(({ reachable }) => reachable);
    expect(reached({})).toEqual([5]);
    expect(reached({ paused: ['n2'], groups: [['n3'], ['n1', 'n2', 'n4', 'n5']] })).toEqual([3]);
    expect(reached({ links: [{ kind: 'drop', from: ['n4'], chance: 1 }] })).toEqual([4]);
    expect(reached({ links: [{ kind: 'drop', chance: 0.9 }] })).toEqual([5]);
  });

  it.each([
    { what: 'in another state', state: 'follower', node: 'n1', context: { votes: peers, peers } },
    { what: 'before any reply', state: 'candidate', node: 'n1', context: { votes: [], peers } },
    { what: 'on a node that is down', state: 'candidate', node: 'n9', context: { votes: peers, peers } },
    { what: 'with odd values', state: 'candidate', node: 'n1', context: { votes: 'all', peers: 7 } },
  ])('are not shown $what', ({ state, node, context }) => {
    expect(quorumProgressOf(system({ [node]: context }, state))).toEqual([]);
  });
});
