import { type Property, replacing } from '@synod/protocol';
import type { Mutant } from '@synod/protocol/internal/verify';
import type { StateMachine } from '../../_shared/replicated/index.ts';
import { clientActions } from '../clients.ts';
import { membershipActions } from '../extensions/members.ts';
import { sendSnapshotPart } from '../extensions/snapshots.ts';
import { cannotApply, isEmptyServer, mustYield, profileOf } from '../group.ts';
import { act, guard } from '../rules.ts';
import { rehearsedKeyValue } from './deployment-models.ts';
import {
  forksStayApart,
  foundersAreHeard,
  groupsDoNotMix,
  hashesConfirmStates,
  hashingLeaderWaits,
  lateRepliesRepeatNothing,
  newGroupYields,
  oldCodeStops,
  outdatedLeaderPassesOn,
  recoveredGroupWaits,
  recoveredGroupYields,
  sameOutcomes,
  silentFoundersAreAsked,
  versionWaitsForVoters,
} from './deployment-properties.ts';
import { featureMutant } from './feature-mutants.ts';

// Mistakes that show after an operator's mistake, or while servers run different code.

export const mutant = (
  name: string,
  mistake: string,
  model: string,
  property: Property,
  rules: Parameters<typeof replacing>[0],
) =>
  featureMutant(name, mistake, property.source ?? '', {
    mutate: replacing(rules),
    violates: [property.name],
    check: { model },
  });

export const deploymentMutants: readonly Mutant[] = [
  mutant(
    'follows-other-group',
    "A server takes any leader's entries, so it merges the logs of two groups.",
    'swapped-disk',
    groupsDoNotMix,
    { isStranger: guard(() => false) },
  ),
  mutant(
    'founds-without-all',
    'An empty server takes a founder that has not answered for an empty one, so a majority founds a second group.',
    'forgotten-join',
    foundersAreHeard,
    {
      watchRival: act((server) => {
        const profiles = Object.fromEntries(server.peers.map((peer) => [peer, profileOf(server)]));
        return server.group && isEmptyServer(server) ? { change: { group: { ...server.group, profiles } } } : {};
      }),
    },
  ),
  mutant(
    'never-asks-silent-founder',
    'Each answer restarts the timer of a server that waits for a founder, so it never asks that one again.',
    'silent-founder',
    silentFoundersAreAsked,
    { showsRival: guard(mustYield) },
  ),
  mutant(
    'leads-beside-earlier-group',
    'A leader goes on serving an empty group after it has heard that one of its founders has data.',
    'overlooked-founder',
    newGroupYields,
    { showsRival: guard(() => false) },
  ),
  mutant(
    'leads-beside-other-recovery',
    'A recovered server goes on leading after it has heard that its peer is the only voter of another group.',
    'two-recoveries',
    recoveredGroupYields,
    { showsRival: guard(() => false) },
  ),
  mutant(
    'serves-before-peers-join',
    'A recovered server serves alone, so two recoveries acknowledge writes until they meet.',
    'recovery-with-peer',
    recoveredGroupWaits,
    { awaitsPeers: guard(() => false) },
  ),
  mutant(
    'shows-no-marks',
    'A profile shows no entries, so logs that have forked are taken for the same.',
    'older-copy',
    forksStayApart,
    {
      showProfile: act('AskProfile', (server) => ({
        reply: { type: 'Profile', ...profileOf(server), hasLeader: false },
      })),
    },
  ),
  featureMutant(
    'outdated-server-keeps-its-log',
    'A server whose code cannot apply its log never leads, so nobody is elected while that log is the longest.',
    '§5.4.1',
    {
      mutate: replacing({ cannotApply: guard(cannotApply) }),
      violates: [outdatedLeaderPassesOn.name, 'The Log Arrives'],
      check: { model: 'outdated-longest-log' },
    },
  ),
  mutant(
    'records-no-outcome',
    'An entry does not say whether the command threw on the leader, so a server with other code takes its own outcome.',
    'old-code',
    sameOutcomes,
    { rehearse: act(() => ({})) },
  ),
  mutant(
    'ignores-late-hash',
    'A follower passes the hash in a no-op without a comparison, so it keeps the results of its own code.',
    'costly-hash',
    hashesConfirmStates,
    { applyCommitted: clientActions({ ...rehearsedKeyValue, hasHash: () => true } as StateMachine).applyCommitted },
  ),
  mutant(
    'takes-commands-while-hashing',
    'A leader changes its state between the slices of a hash, so it stores a hash that no server has.',
    'costly-hash',
    hashingLeaderWaits,
    { refusesRequests: guard(({ rehearsal }) => rehearsal === null) },
  ),
  mutant(
    'raises-version-early',
    'A leader requires a new version without asking whether the other voters have it.',
    'new-version',
    versionWaitsForVoters,
    { raiseVersion: membershipActions(rehearsedKeyValue as StateMachine, undefined, () => []).raiseVersion },
  ),
  mutant(
    'applies-newer-version',
    'A server applies entries that require a newer version than it has.',
    'new-version',
    oldCodeStops,
    { commitIndexIsAhead: guard(({ commitIndex, lastApplied }) => commitIndex > lastApplied) },
  ),
  mutant(
    'believes-late-snapshot-reply',
    'A late reply makes the leader send a part again that the follower has.',
    'late-snapshot-reply',
    lateRepliesRepeatNothing,
    {
      sendNextPart: act('InstallSnapshotReply', (server, { from, offset, at }) =>
        offset === server.installing[from]?.offset ? {} : sendSnapshotPart(server, from, offset, at),
      ),
    },
  ),
];
