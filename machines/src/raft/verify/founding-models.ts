import { type Address, address, type CheckConfiguration, type NodeView } from '@synod/protocol';
import type { Model } from '@synod/protocol/internal/verify';
import { safeguarded } from './deployment-models.ts';
import { always, OTHER_DISK, SECOND_SERVER, type Server, sometimes } from './deployment-properties.ts';
import { FIRST_SERVER, runningServers } from './feature-models.ts';
import { TIMING_FIELDS } from './model-clusters.ts';
import { isLeader } from './properties.ts';

// Models of a new group in a cluster whose nodes have met before, so that their disks vouch for its empty servers.

const THIRD_SERVER = address('raft', 'n3');

/**
 * The disks of `servers` vouch for them before the first election. Heartbeats never fire.
 * `mayStand` says whether an empty server may begin its only election while the messages `moving` are in flight.
 */
const laterGroup = (
  servers: readonly Address[],
  mayStand: (actor: Address, hasNewDisk: boolean, moving: readonly { from: Address; to: Address }[]) => boolean,
) =>
  ({
    network: { order: 'fifo' },
    ignored: TIMING_FIELDS,
    requests: servers.map((to) => ({ to, event: { type: 'disk.vouched', isVouchedFor: true } })),
    requestMayCome: (_, nodes, { inFlight }) => inFlight.length === 0 && !hasElection(nodes),
    timerMayFire({ actor, id }, nodes, { inFlight }) {
      const all = runningServers(nodes).map(({ context }) => context);
      const isNew = all.some(({ self, currentTerm }) => self === actor && currentTerm === 0);
      const areVouchedFor = hasElection(nodes) || all.every(({ group }) => group?.isVouchedFor !== undefined);
      return id.includes('electionTimeout') && isNew && areVouchedFor && mayStand(actor, hasNewDisk(nodes), inFlight);
    },
  }) as const satisfies Partial<CheckConfiguration>;

const hasElection = (nodes: readonly NodeView[]): boolean =>
  runningServers(nodes).some(({ context }) => context.currentTerm > 0);

const hasNewDisk = (nodes: readonly NodeView[]): boolean =>
  runningServers(nodes).some(({ context }) => context.identity?.id === OTHER_DISK.id);

export const majorityFounds = sometimes(
  'A Majority Founds A Later Group',
  'In some run, two of three founders commit an entry.',
  ({ context }) => context.commitIndex > 0,
);

export const noRivalIsFounded = always(
  'No Rival Is Founded',
  'The server that has missed the founding is not elected once the group has committed an entry.',
  (servers) =>
    !servers.some((server) => server.actor === SECOND_SERVER && isLeader(server)) ||
    !servers.some((server) => server.actor === FIRST_SERVER && isLeader(server) && server.context.commitIndex > 0),
);

export const noSecondVote = always(
  'No Node Votes Twice',
  'No term has two leaders, even if their common voter has lost its disk between its votes.',
  (servers) => {
    const terms = servers.filter(isLeader).map(({ context }) => context.currentTerm);
    return new Set(terms).size === terms.length;
  },
);

export const foundingModels: readonly Model[] = [
  {
    name: 'later-group',
    about: 'Two servers open a new group while its third founder is dead. Their disks vouch for them.',
    nodes: { default: 3, min: 3, max: 3 },
    configure: (count) => ({
      ...laterGroup([SECOND_SERVER, THIRD_SERVER], (_actor, _hasNewDisk, moving) => moving.length === 0),
      members: safeguarded(count).slice(1),
      properties: [majorityFounds],
    }),
    expected: [{ nodes: 3, distinct: 45, depth: 19 }],
  },
  {
    name: 'wiped-founder',
    about:
      'Two servers found a later group, which the third misses. One loses its disk at any time, and the third stands.',
    nodes: { default: 3, min: 3, max: 3 },
    configure: (count) => ({
      ...laterGroup([FIRST_SERVER, SECOND_SERVER, THIRD_SERVER], (actor, hasNewDisk, moving) =>
        hasNewDisk
          ? actor === SECOND_SERVER && moving.every(({ from, to }) => [from, to].includes(FIRST_SERVER))
          : actor === FIRST_SERVER && moving.length === 0,
      ),
      members: safeguarded(count).map((member) => ({
        ...member,
        stable: member.address !== THIRD_SERVER,
        inputOnNewDisk: { ...member.input, recovered: { identity: OTHER_DISK } },
      })),
      faults: { lostDisks: 1 },
      within(nodes, { inFlight }) {
        const servers = runningServers(nodes);
        if (!hasElection(nodes)) return servers.length === count && !hasNewDisk(nodes);
        const { context } = servers.find(({ actor }) => actor === SECOND_SERVER) as Server;
        // From the first election on, the first two servers get none of each other's messages.
        const hasHeard = context.currentTerm > 0 && context.votedFor !== SECOND_SERVER;
        const isHeard = inFlight.some(
          ({ from, message }) => from === FIRST_SERVER && message.type === 'RequestVoteReply',
        );
        // A run ends with the second election, or when the new disk has entries.
        const isFilled = servers.some(
          ({ context: { identity, log } }) => identity?.id === OTHER_DISK.id && log.length > 0,
        );
        return !hasHeard && !isHeard && context.leader === null && !isFilled;
      },
      properties: [noRivalIsFounded, noSecondVote, majorityFounds],
    }),
    expected: [{ nodes: 3, distinct: 26_561, depth: 55 }],
  },
];
