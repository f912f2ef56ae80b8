/** @module-tag slow */

import type { TraceRecord } from '@synod/protocol';
import { fakeEmit, fakeMemberReport, fakeSpawn } from '@synod/test-support/inspector';
import { describe, expect, it } from 'vitest';
import {
  abbreviateNodes,
  type MembershipReporter,
  membershipMatrixOf,
  observerNames,
  observersOf,
  summarizeMembers,
} from '../page/state/matrix.ts';
import { MAX_SEEN_MEMBERS, type SeenMembers } from '../src/model/system/members.ts';
import { applyConnection, applyRecord, emptySystem, type SystemState } from '../src/model/system/state.ts';

const reported = (...records: TraceRecord[]): SystemState => records.reduce(applyRecord, emptySystem);
const membersOf = (system: SystemState, node: string) => ({ ...system[node]?.actors[`light@${node}`]?.members });

describe('the membership view of an actor', () => {
  it('is built from its emitted events, for any protocol', () => {
    const system = reported(
      fakeSpawn('n1'),
      fakeMemberReport('n1', 'n2', 'alive'),
      fakeMemberReport('n1', 'n3', 'alive'),
      fakeMemberReport('n1', 'n2', 'dead', 4),
    );
    expect(membersOf(system, 'n1')).toEqual({
      n2: { status: 'dead', incarnation: 4 },
      n3: { status: 'alive', incarnation: 0 },
    });
  });

  it('begins with the members in its context', () => {
    const members = { n2: { node: 'n2', status: 'alive', incarnation: 2 }, other: 'no member' };
    const system = reported({ ...fakeSpawn('n1'), context: { members } } as TraceRecord);
    expect(membersOf(system, 'n1')).toEqual({ n2: { status: 'alive', incarnation: 2 } });
  });

  it('is reset for each incarnation', () => {
    const system = reported(fakeSpawn('n1'), fakeMemberReport('n1', 'n2', 'alive'), fakeSpawn('n1'));
    expect(membersOf(system, 'n1')).toEqual({});
    const gone = applyConnection(reported(fakeSpawn('n1'), fakeMemberReport('n1', 'n2', 'alive')), 'n1', true);
    expect(gone.n1?.actors).toEqual({});
  });

  const member = { node: 'n2', status: 'alive', incarnation: 0, metadata: {} };
  it.each([
    { what: 'another event', event: { type: 'leaderChanged', member } },
    { what: 'no member', event: { type: 'memberChanged' } },
    { what: 'an invalid status', event: { type: 'memberChanged', member: { ...member, status: 'well' } } },
    { what: 'a negative incarnation', event: { type: 'memberChanged', member: { ...member, incarnation: -1 } } },
    {
      what: 'a fractional incarnation',
      event: { type: 'memberChanged', member: { ...member, incarnation: 0.5 } },
    },
    { what: 'a name too long', event: { type: 'memberChanged', member: { ...member, node: 'x'.repeat(129) } } },
    { what: 'no name', event: { type: 'memberChanged', member: { ...member, node: '' } } },
  ])('is unchanged by an invalid report: $what', ({ event }) => {
    const before = reported(fakeSpawn('n1'));
    expect(applyRecord(before, fakeEmit('n1', event))).toBe(before);
  });

  it('stays the same object after a repeated report, to avoid a redraw', () => {
    const before = reported(fakeSpawn('n1'), fakeMemberReport('n1', 'n2', 'alive'));
    expect(applyRecord(before, fakeMemberReport('n1', 'n2', 'alive'))).toBe(before);
  });

  it('is bounded, and handles names such as __proto__', () => {
    const many = Array.from({ length: MAX_SEEN_MEMBERS + 5 }, (_, index) =>
      fakeMemberReport('n1', `m${index}`, 'alive'),
    );
    const system = reported(
      fakeSpawn('n1'),
      fakeMemberReport('n1', '__proto__', 'dead'),
      ...many,
      fakeMemberReport('n1', 'm7', 'dead'),
    );
    const members = system.n1?.actors['light@n1']?.members ?? {};
    expect(Object.keys(members)).toHaveLength(MAX_SEEN_MEMBERS);
    expect(Object.hasOwn(members, '__proto__')).toBe(true);
    expect(members.m7?.status).toBe('dead');
  });
});

describe('the membership matrix', () => {
  it('has a row for each observer and a column for each reported member', () => {
    const system = reported(
      fakeSpawn('n10'),
      fakeSpawn('n2'),
      fakeMemberReport('n2', 'n10', 'alive'),
      fakeMemberReport('n10', 'n3', 'left', 1),
    );
    expect(observerNames(system)).toEqual(['light']);
    const { rows, columns } = membershipMatrixOf(observersOf(system, 'light'));
    expect(rows.map(({ node }) => node)).toEqual(['n2', 'n10']);
    expect(columns).toEqual(['n2', 'n3', 'n10']);
  });

  it('is absent if no actor reports members', () => {
    expect(observerNames(reported(fakeSpawn('n1'), fakeEmit('n1', { type: 'leaderChanged' })))).toEqual([]);
  });
});

/** Builds rows from text such as `n1: 'n2 alive, n3 dead'`. */
const observers = (rows: Readonly<Record<string, string>>, down: readonly string[] = []): MembershipReporter[] =>
  Object.entries(rows).map(([node, text]) => {
    const seen = text
      .split(', ')
      .filter(Boolean)
      .map((part) => part.split(' '));
    const members = seen.map(([name, status]) => [name, { status, incarnation: 0 }]);
    return { node, up: !down.includes(node), seen: Object.fromEntries(members) as SeenMembers };
  });
const agreed = (rows: MembershipReporter[], paused: string[] = []) =>
  Object.fromEntries(
    summarizeMembers(membershipMatrixOf(rows), paused).map((verdict) => [verdict.node, verdict.agreed ?? 'disputed']),
  );

describe('the combined status of a member', () => {
  it('is not disputed just because some observers have not reported it', () => {
    const rows = observers({ n1: 'n3 alive, n2 alive', n2: 'n1 alive', n3: 'n1 alive, n2 alive' });
    const news = summarizeMembers(membershipMatrixOf(rows), []).map(({ node, agreed: status, isNews }) => [
      node,
      status,
      isNews,
    ]);
    expect(news).toEqual([
      ['n1', 'alive', false],
      ['n2', 'alive', false],
      ['n3', 'alive', true],
    ]);
  });

  it('is agreed if all observers report the same', () => {
    const rows = observers({ n1: 'n2 alive, n3 dead', n2: 'n1 alive, n3 dead', n3: 'n1 dead, n2 dead' }, ['n3']);
    expect(agreed(rows)).toEqual({ n1: 'alive', n2: 'alive', n3: 'dead' });
  });

  it('is disputed if observers differ, and lists who reports what', () => {
    const rows = observers({ n1: 'n4 alive', n2: 'n4 suspect', n3: 'n4 alive', n4: '' });
    const verdict = summarizeMembers(membershipMatrixOf(rows), []).find(({ node }) => node === 'n4');
    expect(verdict).toEqual({
      node: 'n4',
      agreed: undefined,
      isNews: false,
      says: [
        ['alive', ['n1', 'n3']],
        ['suspect', ['n2']],
      ],
    });
  });

  it.each([
    {
      what: 'ignores a paused observer',
      rows: { n1: 'n3 dead', n2: 'n3 alive', n3: '' },
      paused: ['n2'],
      n3: 'dead',
    },
    {
      what: 'ignores the view that a member has of itself',
      rows: { n1: 'n3 dead', n2: 'n3 dead', n3: 'n3 alive' },
      paused: [],
      n3: 'dead',
    },
    {
      what: 'with an observer that never knew a departed member',
      rows: { n1: 'n3 dead', n2: '', n3: '' },
      paused: [],
      n3: 'dead',
    },
    {
      what: 'with an observer that does not know a live member',
      rows: { n1: 'n3 alive', n2: '', n3: '' },
      paused: [],
      n3: 'alive',
    },
    {
      what: 'dead and left are not the same',
      rows: { n1: 'n3 dead', n2: 'n3 left', n3: '' },
      paused: [],
      n3: 'disputed',
    },
  ])('$what', ({ rows, paused, n3 }) => {
    const view = observers(rows).map((row) => (row.node === 'n3' ? { ...row, up: false } : row));
    expect(agreed(view, paused).n3).toBe(n3);
  });
});

it.each([
  { nodes: ['n1', 'n2', 'n3', 'n10', 'n11', 'n12'], short: 'n1–n3, n10–n12' },
  { nodes: ['n2', 'n1'], short: 'n1, n2' },
  { nodes: ['a', 'b', 'n9', 'n10', 'n11'], short: 'a, b, n9–n11' },
  { nodes: [], short: '' },
])('$nodes is abbreviated to $short', ({ nodes, short }) => {
  expect(abbreviateNodes(nodes)).toBe(short);
});
