import { expect, it } from 'vitest';
import { wantedOwners } from '../placement.ts';
import { emptyOwnershipTable, type OwnershipMember } from '../table.ts';

const { shards } = emptyOwnershipTable(256);

/** The first letter of the id is the node. */
const member = (id: string): OwnershipMember => ({
  id,
  node: id.charAt(0),
  url: null,
  version: 1,
  leaseMs: 5_000,
  heartbeat: 1,
  isLeaving: false,
});

const nodesFor = (...ids: string[]) => wantedOwners({ members: ids.map(member), shards }).map((id) => id?.charAt(0));

it('a restart moves no shard', () => {
  expect(nodesFor('a2', 'b1')).toEqual(nodesFor('a1', 'b1'));
});

it('a join moves shards only to the new member', () => {
  const before = nodesFor('a1', 'b1');
  expect(new Set(nodesFor('a1', 'b1', 'c1').filter((node, shard) => node !== before[shard]))).toEqual(new Set('c'));
});

it('a second member of a node does not displace the owner', () => {
  expect(wantedOwners({ members: ['a1', 'a2'].map(member), shards: [{ owner: 'a2', token: 1, version: 1 }] })).toEqual([
    'a2',
  ]);
});
