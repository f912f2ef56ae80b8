import { type Address, inRole, type NodeView, upTo } from '@synod/protocol';
import type { Simulation } from '@synod/protocol/internal/verify';
import type { SwimContext, SwimInput } from '../context.ts';
import { initialMembers } from '../members.ts';
import { swimProperties } from './properties.ts';

/** The property that one member's report must not make the others declare each other dead. */
export const NO_HEARSAY_PROPERTY = 'No Death By Hearsay';

/** The progress required after the faults have healed. */
export const AGREEMENT_GOAL = 'every member holds every other alive';

const addressOf = (node: string): Address => `swim@${node}`;

/** Whether all running members consider each other alive. */
export const allSeeEachOtherAlive = (nodes: readonly NodeView[]): boolean => {
  const views = inRole<SwimContext>(nodes, 'member');
  return views.every(
    ({ context: { members, size } }) =>
      size === views.length && views.every(({ node }) => members.get(node)?.status === 'alive'),
  );
};

const simulation = (
  name: string,
  about: string,
  max: number,
  inputOf: (names: readonly string[]) => Partial<SwimInput>,
): Simulation => ({
  name,
  about,
  nodes: { default: 8, min: 2, max },
  clients: { default: 0, min: 0, max: 0 },
  configure: ({ nodes }) => {
    const names = memberNames(nodes);
    const input = inputOf(names);
    return {
      members: names.map((node) => ({ address: addressOf(node), role: 'member', input })),
      properties: swimProperties,
      progress: { about: AGREEMENT_GOAL, withinMs: 120_000, holds: allSeeEachOtherAlive },
    };
  },
});

export const memberNames = (nodes: number): readonly string[] => upTo(nodes).map((node) => `n${node}`);

/** A member that was cut off for long considers all others dead. Back again, it exchanges tables with each of them. */
const returning: Simulation = {
  name: 'returning',
  about:
    'One member returns from a partition and claims that all others are dead. The others were connected all the time.',
  nodes: { default: 8, min: 4, max: 64 },
  clients: { default: 0, min: 0, max: 0 },
  configure: ({ nodes }) => {
    const names = memberNames(nodes);
    const others = names.slice(1);
    const input = initialMembers(names);
    const claims = names.map((node) => ({
      status: node === 'n1' ? 'alive' : 'dead',
      node,
      incarnation: 0,
      metadata: {},
    }));
    const table = { type: 'PushPull', cluster: 'synod', joining: false, members: claims };
    return {
      members: names.map((node) => ({ address: addressOf(node), role: 'member', input })),
      // Other faults could make a member look dead for good reason.
      faults: ['duplicate', 'skew'],
      maxDrift: 0.1,
      requests: others.map((node, index) => ({
        atMs: 5_000 + 100 * index,
        from: addressOf('n1'),
        to: addressOf(node),
        event: table,
      })),
      properties: [
        ...swimProperties,
        {
          name: NO_HEARSAY_PROPERTY,
          about: 'No healthy member is declared dead only because a slow member says so.',
          source: 'Lifeguard §I: a healthy member is not declared failed because of a slow one',
          kind: 'always',
          holds: (all) =>
            inRole<SwimContext>(all, 'member').every(
              ({ node, context }) =>
                node === 'n1' || others.every((other) => context.members.get(other)?.status !== 'dead'),
            ),
        },
      ],
      progress: { about: AGREEMENT_GOAL, withinMs: 120_000, holds: allSeeEachOtherAlive },
    };
  },
};

const restartedSeed: Simulation = {
  name: 'restarted-seed',
  about: 'A seed has left and restarted. It has no seeds itself, so the others must find it.',
  nodes: { default: 4, min: 3, max: 64 },
  clients: { default: 0, min: 0, max: 0 },
  configure: ({ nodes }) => {
    const names = memberNames(nodes);
    const input = { pushPullMs: 5_000 };
    // The members ask their first seed when they start, which must not be n1.
    const known = { ...input, ...initialMembers(names), seeds: ['n2', 'n3', 'n1'] };
    const left = { status: 'left', node: 'n1', incarnation: 0, metadata: {} };
    const event = { type: 'Nack', cluster: 'synod', sequence: 0, updates: [left] };
    return {
      members: names.map((node) => ({
        address: addressOf(node),
        role: 'member',
        input: node === 'n1' ? input : known,
      })),
      requests: names.slice(1).map((node) => ({ atMs: 0, from: addressOf('n1'), to: addressOf(node), event })),
      properties: swimProperties,
      progress: { about: AGREEMENT_GOAL, withinMs: 120_000, holds: allSeeEachOtherAlive },
    };
  },
};

/** Members under every fault: a member wrongly declared dead must come back. */
export const swimSimulations: readonly Simulation[] = [
  simulation(
    'group',
    'The members know each other from the start, and exchange their member lists every five seconds.',
    10_000,
    (names) => ({ ...initialMembers(names), seeds: names.slice(0, 3), pushPullMs: 5_000 }),
  ),
  simulation('joining', 'The members know only three seeds at the start.', 64, (names) => ({
    seeds: names.slice(0, 3),
    pushPullMs: 5_000,
  })),
  returning,
  restartedSeed,
];
