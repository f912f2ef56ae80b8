/** @module-tag slow */

import { type Address, inRole, type NodeView, nodeOf } from '@synod/protocol';
import type { MemberChanged } from '@synod/protocol/internal/host';
import type { Simulation } from '@synod/protocol/internal/verify';
import { type Fault, simulate } from '@synod/simulator';
import { describe, expect, it } from 'vitest';
import type { EventObject } from 'xstate';
import type { SwimContext } from '../context.ts';
import { specification } from '../index.ts';
import { initialMembers } from '../members.ts';

describe.each(['group', 'joining', 'returning', 'restarted-seed'])('%s', (simulation) => {
  it.each([1, 2, 3, 4, 5, 6])('seed %i: all properties hold under faults, and afterwards all members agree', (seed) => {
    expect(simulate(specification, { simulation, seed, seconds: 60 }).violations).toEqual([]);
  });
});

describe('a member that hears nobody for minutes', () => {
  const alone = { shape: 'isolate', node: 'n8' } as const;

  /** The deaths that each member declared. */
  function deaths(fault: Fault): string[] {
    const told: string[] = [];
    const onEmit = (by: Address, event: EventObject) => {
      const { type, member } = event as MemberChanged;
      if (type === 'memberChanged' && member.status === 'dead') told.push(`${nodeOf(by)}: ${member.node}`);
    };
    const { violations } = simulate(specification, { seed: 1, seconds: 300, schedule: [fault], onEmit });
    expect(violations).toEqual([]);
    return told;
  }

  it('declares all others dead if it was partitioned, but they do not adopt these claims when it returns', () => {
    const told = deaths({ kind: 'partition', atMs: 5_000, forMs: 120_000, between: alone });
    expect(told.filter((death) => death.startsWith('n8'))).toHaveLength(7);
    expect(told.filter((death) => !death.includes('n8'))).toEqual([]);
  });

  it('declares nobody dead if it was paused', () => {
    const told = deaths({ kind: 'pause', atMs: 5_000, forMs: 250_000, nodes: ['n8'] });
    expect(told.filter((death) => death.endsWith('n8'))).toHaveLength(7);
    expect(told.filter((death) => !death.endsWith('n8'))).toEqual([]);
  });
});

describe('a member that is gone permanently', () => {
  const names = Array.from({ length: 40 }, (_, index) => `n${index + 1}`);
  const gone = 'n40';

  /** The peak number of members that consider it dead, and the number that remember it at the end. */
  function held(seconds: number): { dead: number; remembered: number } {
    let dead = 0;
    let remembered = 0;
    const input = { ...initialMembers(names), pushPullMs: 5_000, retentionMs: 40_000 };
    const simulation: Simulation = {
      name: 'gone',
      about: 'All but one are there.',
      nodes: { default: 40, min: 40, max: 40 },
      clients: { default: 0, min: 0, max: 0 },
      configure: () => ({
        members: names.slice(0, -1).map((node) => ({ address: `swim@${node}` as const, role: 'member', input })),
        properties: [
          {
            name: 'Counted',
            source: 'this test',
            kind: 'always',
            holds: (nodes: readonly NodeView[]) => {
              const claims = inRole<SwimContext>(nodes, 'member').map(({ context }) => context.members.get(gone));
              dead = Math.max(dead, claims.filter((claim) => claim?.status === 'dead').length);
              remembered = claims.filter((claim) => claim !== undefined).length;
              return true;
            },
          },
        ],
      }),
    };
    simulate({ ...specification, simulations: [simulation] }, { simulation: 'gone', seed: 2, seconds, faults: [] });
    return { dead, remembered };
  }

  it('is declared dead by all others (§3.1), and eventually forgotten despite table exchanges', () => {
    expect(held(160)).toEqual({ dead: names.length - 1, remembered: 0 });
  });
});
