import { replacing } from '@synod/protocol';
import type { Mutant } from '@synod/protocol/internal/verify';
import { knownIdentityIn, latestConfiguration } from '../configuration.ts';
import type { RaftContext } from '../context.ts';
import { rememberHeard } from '../extensions/full-disks.ts';
import { isOutdatedIdentity } from '../identity.ts';
import { isConflict } from '../leader.ts';
import { act, appendEntries, conflictReply, guard, isCurrentTerm, successReply } from '../rules.ts';
import { votersAreKnown } from './disk-models.ts';
import { featureMutant, LIVENESS_PROPERTIES } from './feature-mutants.ts';

// Mistakes about full, replaced and restored disks, and about their identities.

const hidden = (server: RaftContext): RaftContext =>
  server.settings.identities ? server : { ...server, identity: null };

export const diskMutants: readonly Mutant[] = [
  featureMutant(
    'obeys-any-timeout-now',
    'A server with a new disk obeys a late TimeoutNow, and counts its own vote.',
    'dissertation §3.10, and figure 2: persistent state on all servers',
    {
      mutate: replacing({ mayTakeOver: guard(isCurrentTerm) }),
      violates: ['Lost Disks Do Not Vote'],
      check: { model: 'lost-successor' },
    },
  ),
  featureMutant(
    'counts-starts',
    'Each start has the next identity at once, so an old copy that is started often enough is taken for the real disk.',
    'figure 2: persistent state on all servers',
    {
      mutate: replacing({ mayRenewIdentity: guard(({ inheritsIdentity }) => inheritsIdentity) }),
      violates: ['Old Disks Are Refused'],
    },
  ),
  featureMutant(
    'inherits-votes',
    'An old copy of a disk stands in the same term as the disk that it replaced, and counts the late votes for that disk.',
    '§5.4.1: the voter denies its vote if its own log is more up-to-date',
    {
      mutate: replacing({ mayBeForOtherDisk: guard(() => false) }),
      violates: ['Leader Completeness', 'Log Matching', 'State Machine Safety'],
      check: { model: 'old-copy' },
    },
  ),
  featureMutant(
    'hides-joined-disk',
    'A server that has joined shows no identity while the setting is off, so it becomes a voter whose disk nobody will recognise.',
    'figure 2: persistent state on all servers',
    {
      mutate: replacing({
        appendEntries: act('AppendEntries', (server, event) => ({
          change: appendEntries(server, event),
          reply: successReply(hidden(server), event),
        })),
        replyConflict: act('AppendEntries', (server, event) => ({ reply: conflictReply(hidden(server), event) })),
      }),
      violates: [votersAreKnown.name, ...LIVENESS_PROPERTIES],
      check: { model: 'identities-off' },
    },
  ),
  featureMutant(
    'trusts-match-index',
    'A leader ignores a follower that refuses an entry which it has acknowledged, so a restored copy never catches up.',
    '§5.3: the leader retries until the logs match',
    {
      mutate: replacing({
        isConflict: guard(
          'AppendEntriesReply',
          (server, reply) => isConflict(server, reply) && reply.prevLogIndex !== server.matchIndex[reply.from],
        ),
      }),
      violates: ['Lost Entries Are Noticed', ...LIVENESS_PROPERTIES],
    },
  ),
  featureMutant(
    'believes-late-disks',
    'A late reply of a disk that is gone displaces the disk that has replaced it.',
    'figure 2: persistent state on all servers',
    {
      mutate: replacing({
        noteIdentity: act(
          ['AppendEntriesReply', 'InstallSnapshotReply', 'RequestVoteReply'],
          (server, { from, identity }) => {
            const known = server.shown[from] ?? knownIdentityIn(latestConfiguration(server), from);
            if (!identity || known === undefined || isOutdatedIdentity(identity, known)) return {};
            const isNews = known?.id !== identity.id || known.starts !== identity.starts;
            return isNews ? { change: { shown: { ...server.shown, [from]: identity } } } : {};
          },
        ),
      }),
      violates: ['Old Disks Are Refused'],
    },
  ),
  featureMutant(
    'counts-on-dead-follower',
    'A leader without pre-vote takes every server to be up, so it sends no entries to a full follower that the majority needs.',
    '§2: a majority that can communicate is available',
    {
      mutate: replacing({
        rememberHeard: act('AppendEntriesReply', (server, reply) =>
          server.settings.preVote ? rememberHeard(server, reply) : {},
        ),
      }),
      violates: LIVENESS_PROPERTIES,
    },
  ),
];
