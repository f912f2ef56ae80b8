import { type Address, inRole, type NodeView, type Oracle, type Property } from '@synod/protocol';
import { describeEvent } from '@synod/protocol/internal/trace';
import type { ObservedStep } from '@synod/protocol/internal/verify';
import { type KeyValueCommand, sameStateAtSameIndex } from '../../_shared/replicated/index.ts';
import { isVoterIn, knownIdentityIn, latestConfiguration, otherServersIn } from '../configuration.ts';
import type { RaftContext } from '../context.ts';
import type { RaftEvent } from '../events.ts';
import { endOfLease } from '../extensions/leases.ts';
import { type DiskIdentity, isSameDisk } from '../identity.ts';
import type { RaftMessage } from '../messages.ts';
import { identityFieldOf, isSenderDiskRecognised } from '../recognition.ts';
import { isMajority } from '../rules.ts';
import { isLeader } from './properties.ts';
import { onlyRepliesCauseCopies } from './traffic-oracle.ts';

// Checks beyond figure 3. They fail at the step that makes a mistake, even if no client would have noticed it in this
// run.

type Server = NodeView<RaftContext>;

/** A read, at the moment when a server first received it. */
interface Question {
  readonly step: number;
  /** The highest commit index that any leader had announced. */
  readonly committed: number;
  /** The highest term that had had a leader. */
  readonly term: number;
  /** Whether the request was received by a leader. */
  readonly atLeader: boolean;
}

/** Follows the reads of a run, and the messages that can confirm a leader. */
class ReadLog {
  readonly #questions = new Map<string, Question>();
  /** When the latest message that can confirm a leader was sent, by receiver, sender and term. */
  readonly #heard = new Map<string, number>();
  /** The latest state of each server. */
  readonly #servers = new Map<Address, RaftContext>();
  #committed = 0;
  #term = 0;

  /** Records a step of a server. Returns whether its lease and its answers to reads are justified. */
  add({ number, before, after, event, sentAfter, sent }: ObservedStep): boolean {
    const old = (before ?? after) as Server;
    const server = after as Server;
    this.#servers.set(server.actor, server.context);
    if (event) this.#note(number, old, event as RaftEvent, sentAfter);
    if (isLeader(server)) this.#term = Math.max(this.#term, server.context.currentTerm);
    // Check the lease at every event, because a read could have arrived at that time.
    const hasLease = isLeader(old) && event && 'at' in event && (event.at as number) < endOfLease(old.context);
    if (hasLease && !this.#isPromised(old.context)) return false;
    return sent.every(({ to, message }) => this.#isJustified(old, server, to, message as RaftMessage));
  }

  #note(step: number, server: Server, event: RaftEvent, sentAfter = 0): void {
    if ('term' in event) {
      const link = `${server.actor} ${event.from} ${event.term}`;
      this.#heard.set(link, Math.max(sentAfter, this.#heard.get(link) ?? 0));
    }
    if (event.type === 'AppendEntries') this.#committed = Math.max(this.#committed, event.leaderCommit);
    const isRead = event.type === 'ClientRequest' && (event.command as KeyValueCommand).type === 'read';
    const id = isRead ? `${event.from} ${event.sequenceNum}` : event.type === 'ReadRequest' ? event.from : undefined;
    if (id === undefined || this.#questions.has(id)) return;
    this.#questions.set(id, { step, committed: this.#committed, term: this.#term, atLeader: isLeader(server) });
  }

  #isJustified(before: Server, after: Server, to: Address, answer: RaftMessage): boolean {
    const isOk = 'status' in answer && answer.status === 'OK';
    const id =
      answer.type === 'ReadIndexReply'
        ? answer.client
        : isOk && answer.type === 'ClientReply'
          ? `${to} ${answer.sequenceNum}`
          : isOk && answer.type === 'ReadReply'
            ? to
            : '';
    const question = this.#questions.get(id);
    if (!question) return true;
    const { self, lastApplied, currentTerm, settings } = after.context;
    if (lastApplied < question.committed) return false;
    // A follower's answer is based on a ReadIndexReply, which was already checked when the leader sent it.
    if (answer.type === 'ReadReply' && !question.atLeader) return true;
    if (currentTerm < question.term) return false;
    const confirms = (each: Address) =>
      each === self || (this.#heard.get(`${self} ${each} ${currentTerm}`) ?? 0) >= question.step;
    return [before, after].some(
      ({ context }) => isMajority(context, confirms) || (settings.leases !== null && this.#isPromised(context)),
    );
  }

  /** Whether a majority cannot vote for another leader. */
  #isPromised(leader: RaftContext): boolean {
    return isMajority(leader, (each) => each === leader.self || this.#cannotVote(each, leader));
  }

  /** Whether a server is bound by a lease grant, or has a disk whose vote does not count. */
  #cannotVote(from: Address, leader: RaftContext): boolean {
    const server = this.#servers.get(from);
    return !!server && (server.promisedMs > 0 || !isSenderDiskRecognised(leader, { from, ...identityFieldOf(server) }));
  }
}

/**
 * A read must see every earlier commit, and a majority must confirm the leader after the read arrives. With a lease,
 * a majority must still be bound by its grant.
 */
const readsAreConfirmed: Oracle = {
  name: 'Reads Are Confirmed',
  about: 'A read is answered only with all earlier commits, and only while a majority still backs the leader.',
  source: 'dissertation §6.4',
  observe: () => {
    const reads = new ReadLog();
    return (step) => step.after.role !== 'server' || reads.add(step);
  },
  evidence: ({ after }, nodes) => ({
    summary: `${after.actor} answers a read, or relies on its lease, without proof that its state is current.`,
    facts: inRole<RaftContext>(nodes, 'server').map(({ actor, context }) => ({
      actor,
      label: `in term ${context.currentTerm} has applied`,
      value: context.lastApplied,
      isWrong: actor === after.actor,
    })),
  }),
};

const keyOf = ({ id, starts, nonce }: DiskIdentity): string => `${id} ${starts} ${nonce}`;

/**
 * A leader accepts a later incarnation of a disk only if it descends from the known incarnation, not from an older
 * copy. It accepts a new disk only if the known disk is gone.
 */
const copiesAreRefused: Oracle = {
  name: 'Old Disks Are Refused',
  about: "A leader never takes an older copy of a server's disk for the current one.",
  source: 'figure 2: persistent state on all servers',
  observe: () => {
    const parents = new Map<string, string>();
    const present = new Map<Address, string>();
    const descends = (identity: string | undefined, ancestor: string): boolean =>
      identity !== undefined && (identity === ancestor || descends(parents.get(identity), ancestor));
    return ({ before, after, recovered }) => {
      if (after.role !== 'server') return true;
      const old = (before?.context ?? recovered) as RaftContext | undefined;
      const now = (after as Server).context;
      if (old?.identity && now.identity && old.identity.starts < now.identity.starts)
        parents.set(keyOf(now.identity), keyOf(old.identity));
      if (now.identity && (!before || now.identity !== old?.identity)) present.set(after.actor, keyOf(now.identity));
      if (!old || !isLeader(after as Server) || old.configurations === now.configurations) return true;
      return otherServersIn(latestConfiguration(now), now.self).every((server) => {
        const was = knownIdentityIn(latestConfiguration(old), server);
        const is = knownIdentityIn(latestConfiguration(now), server);
        if (!was || !is) return true;
        return was.id === is.id ? descends(keyOf(is), keyOf(was)) : !descends(present.get(server), keyOf(was));
      });
    };
  },
  evidence: ({ after }) =>
    `The leader ${after.actor} has recorded a disk that is not the successor of the one it knew.`,
};

/** A snapshot must carry the last configuration among the entries that it replaces. */
const snapshotsHaveConfiguration: Oracle = {
  name: 'Snapshots Have Their Configuration',
  about: 'A snapshot includes the last membership change among the entries that it replaces.',
  source: '§7',
  observe: () => {
    const committed = new Set<number>();
    return ({ before, after }) => {
      if (after.role !== 'server') return true;
      const { configurations, commitIndex, lastIncludedIndex } = after.context as RaftContext;
      // A leader that is its own majority may commit what is not durable yet.
      if (!isLeader(after as Server))
        for (const { index } of configurations) if (index <= commitIndex) committed.add(index);
      if ((before as Server | undefined)?.context.lastIncludedIndex === lastIncludedIndex) return true;
      const own = configurations.findLast(({ index }) => index <= lastIncludedIndex)?.index ?? 0;
      return [...committed].every((index) => index <= own || index > lastIncludedIndex);
    };
  },
  evidence: ({ after }) => {
    const { configurations, lastIncludedIndex } = after.context as RaftContext;
    const own = configurations.findLast(({ index }) => index <= lastIncludedIndex)?.index ?? 0;
    return `The snapshot of ${after.actor} ends at entry ${lastIncludedIndex}, but has the outdated configuration of entry ${own}.`;
  },
};

/** Creates an oracle that checks only the steps in which a server is leader both before and after the event. */
const atLeaders = (
  name: string,
  about: string,
  source: string,
  holds: (before: RaftContext, event: RaftEvent, after: RaftContext) => boolean,
  mistake: string,
): Oracle => ({
  name,
  about,
  source,
  evidence: ({ after, event }) =>
    `On ${describeEvent(event ?? {})} from ${Object(event).from}, the leader ${after.actor} ${mistake}.`,
  observe: () => (step) => {
    const before = step.before as Server | undefined;
    const after = step.after as Server;
    if (after.role !== 'server' || !before || !step.event || !isLeader(before) || !isLeader(after)) return true;
    return holds(before.context, step.event as RaftEvent, after.context);
  },
});

/** A grant extends the lease by no more than its sender has promised. */
const leasesEndInTime = atLeaders(
  'Leases End In Time',
  "A grant extends a leader's lease by no more than its sender has promised.",
  'dissertation §6.4.1',
  (before, event, after) =>
    event.type !== 'LeaseGranted' || endOfLease(after) <= Math.max(endOfLease(before), event.at + event.forMs),
  'extends its lease beyond that time',
);

/** A leader stops counting an acknowledgement when the follower refuses that entry. */
const lostEntriesAreNoticed = atLeaders(
  'Lost Entries Are Noticed',
  "A leader stops counting a follower's copy of an entry once the follower reports that it lacks it.",
  '§5.3',
  (before, event, after) => {
    if (event.type !== 'AppendEntriesReply' || event.success || event.term !== after.currentTerm) return true;
    return (
      !isSenderDiskRecognised(before, event) ||
      event.prevLogIndex === 0 ||
      event.prevLogIndex !== after.matchIndex[event.from]
    );
  },
  'still counts the refused entry',
);

export const raftOracles: readonly Oracle[] = [
  readsAreConfirmed,
  copiesAreRefused,
  snapshotsHaveConfiguration,
  leasesEndInTime,
  lostEntriesAreNoticed,
  onlyRepliesCauseCopies,
];

/** A candidate counts its own vote only if it has the disk that its configuration names. */
const lostDisksDoNotVote: Property = {
  name: 'Lost Disks Do Not Vote',
  about: 'A server that has lost its disk does not stand for election as a voter.',
  source: 'figure 2: persistent state on all servers',
  kind: 'step',
  holds: (_, after) => {
    if (after.role !== 'server' || after.value === 'follower') return true;
    const { self, identity, settings } = after.context as RaftContext;
    const configuration = latestConfiguration(after.context as RaftContext);
    return (
      !settings.identities ||
      !isVoterIn(configuration, self) ||
      isSameDisk(knownIdentityIn(configuration, self), identity)
    );
  },
};

/** The log of a leader does not grow while it lets another server take over. */
const transferFreezesLog: Property = {
  name: 'A Transfer Freezes The Log',
  about: 'A leader appends no entries while it hands over to a successor.',
  source: 'dissertation §3.10',
  kind: 'step',
  holds: (before, after) => {
    const old = before.context as RaftContext;
    const now = after.context as RaftContext;
    return !old.successor || !now.successor || now.log.length === old.log.length;
  },
};

/** The properties beyond figure 3, for clusters that also have actors other than servers. */
export const extensionProperties: readonly Property[] = [
  {
    name: 'Same Index, Same State',
    about: 'Servers that have applied the same number of entries have the same state.',
    source: '§2 and §7',
    kind: 'always',
    holds: (nodes) => sameStateAtSameIndex(inRole<RaftContext>(nodes, 'server')),
  },
  lostDisksDoNotVote,
  transferFreezesLog,
];
