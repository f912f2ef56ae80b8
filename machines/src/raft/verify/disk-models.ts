import { address, type Member, type Property, Sequence, upTo } from '@synod/protocol';
import type { Model } from '@synod/protocol/internal/verify';
import { latestConfiguration } from '../configuration.ts';
import { isSameDisk } from '../identity.ts';
import {
  changeMembersRequest,
  FIRST_SERVER,
  FIRST_TERM,
  featureConfiguration,
  initialServers,
  runningServers,
} from './feature-models.ts';
import { TIMING_FIELDS } from './model-clusters.ts';
import { extensionProperties } from './oracles.ts';
import { isLeader, serverProperties } from './properties.ts';

// Models in which the identities of disks interact with other features.

/**
 * All servers have recorded the second incarnation of n1. Its disk may be replaced by a copy from its first
 * incarnation.
 */
function withOldCopy(count: number): readonly Member[] {
  const members = initialServers(count, { preVote: false });
  const identityOf = (node: number, starts: number) => ({ id: node, starts: node === 0 ? starts : 1, nonce: 0 });
  const diskOf = (node: number, starts: number) => {
    const recorded = upTo(starts).map((start) => ({
      voters: Object.fromEntries(members.map((member, at) => [member.address, identityOf(at, start)])),
      learners: {},
    }));
    return {
      currentTerm: FIRST_TERM,
      identity: identityOf(node, starts),
      log: Sequence.from(recorded.map((each) => ({ kind: 'configuration', term: FIRST_TERM, ...each }))),
      configurations: recorded.map((each, at) => ({ index: at + 1, ...each })),
    };
  };
  return members.map((member, node) => ({
    ...member,
    stable: node > 0,
    input: { ...member.input, recovered: diskOf(node, 2) },
    inputOnNewDisk: { ...member.input, recovered: diskOf(node, 1) },
  }));
}

/** Every voter has the disk identity that its configuration records. Holds only in models that lose no disk. */
export const votersAreKnown: Property = {
  name: 'Voters Are Recognised',
  about: "Every voter has the disk that the cluster's configuration records for it.",
  source: 'figure 2: persistent state on all servers',
  kind: 'always',
  holds: (nodes) =>
    runningServers(nodes).every(({ context }) => {
      const known = latestConfiguration(context).voters[context.self];
      return known === undefined || isSameDisk(known, context.identity);
    }),
};

export const diskModels: readonly Model[] = [
  {
    name: 'lost-successor',
    about: 'The leader hands over to a server that may lose its disk at any time. Messages may be reordered or lost.',
    nodes: { default: 2, min: 2, max: 2 },
    configure: (count) => ({
      members: initialServers(count, { preVote: false, maxEntries: 2 }).map((member) => ({
        ...member,
        stable: member.address === FIRST_SERVER,
        inputOnNewDisk: { ...member.input, join: true },
      })),
      properties: [...serverProperties, ...extensionProperties],
      requests: [{ to: FIRST_SERVER, event: { type: 'leadership.transfer' } }],
      network: { order: 'unordered', lossy: true, capacity: 2 },
      faults: { lostDisks: 1 },
      // Only the first server's timers fire: for its first election, its heartbeats and its transfer timeout.
      timerMayFire: ({ actor }, nodes) =>
        runningServers(nodes).some(
          (own) => own.actor === actor && actor === FIRST_SERVER && (isLeader(own) || own.context.currentTerm === 0),
        ),
      within: (nodes) => runningServers(nodes).every(({ context }) => context.currentTerm <= FIRST_TERM),
      ignored: TIMING_FIELDS,
    }),
    expected: [{ nodes: 2, distinct: 895_594, depth: 47 }],
  },
  {
    name: 'old-copy',
    about: 'The disk of a candidate is replaced by an older copy at any time. Messages may be reordered or lost.',
    nodes: { default: 2, min: 2, max: 2 },
    configure: (count) => ({
      members: withOldCopy(count),
      properties: [...serverProperties, ...extensionProperties],
      network: { order: 'unordered', lossy: true, capacity: 2 },
      faults: { lostDisks: 1, duplicates: 1 },
      // The first server runs for election once with each of its disks.
      timerMayFire: ({ actor }, nodes) =>
        actor === FIRST_SERVER &&
        runningServers(nodes).some((own) => own.actor === FIRST_SERVER && own.context.currentTerm === FIRST_TERM),
      ignored: TIMING_FIELDS,
    }),
    expected: [{ nodes: 2, distinct: 1_039, depth: 20 }],
  },
  {
    name: 'identities-off',
    about:
      'A server that has joined with identities restarts without them, and is made a voter. A later leader must commit.',
    nodes: { default: 2, min: 2, max: 2 },
    configure: () => {
      const second = address('raft', 'n2');
      const identity = { id: 7, starts: 1, nonce: 7, joined: true };
      const recovered = { identity, configurations: [{ index: 0, voters: {}, learners: {} }] };
      const joining = { address: second, role: 'server', input: { peers: [], identities: false, recovered } };
      const all = featureConfiguration([...initialServers(1), joining], [changeMembersRequest([second], [])], {
        drops: 1,
      });
      return { ...all, properties: [...(all.properties ?? []), votersAreKnown] };
    },
    expected: [{ nodes: 2, distinct: 701, depth: 36 }],
  },
];
