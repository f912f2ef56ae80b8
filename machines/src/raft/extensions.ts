// What stands beside figure 2 in the chart: the dissertation's rules, snapshots (§7), membership changes (§6), failure detectors and full disks.
// Each part is spread into the state that it belongs to.

/** In every state. */
export const always = [
  { guard: 'mayRenewIdentity', actions: 'renewIdentity', description: 'This start gets an identity of its own' },
  { guard: 'canAnswerReads', actions: 'answerReads', description: 'It is up to date, and its leader confirmed' },
  {
    guard: 'logIsLong',
    actions: 'takeSnapshot',
    description: 'The log has grown: a snapshot takes the place of what is applied (§7)',
  },
] as const;

export const on = {
  InstallSnapshot: { guard: 'isStale', actions: 'refuseSnapshot' },
  'apply.due': { actions: 'applyMore' },
  'lease.over': { actions: 'endLease' },
  'storage.full': { actions: 'noteFullDisk' },
  'storage.room': { actions: 'noteRoom' },
  PreVote: {
    actions: ['replyPreVote', 'noteCandidate'],
    description: 'Say whether it would get the vote (dissertation §9.6)',
  },
  IdentityRefused: {
    guard: 'hasForgotten',
    target: '.follower',
    actions: ['takeNewIdentity', 'abdicate'],
    description: 'Its disk is older than what others remember of it: it is a server that they do not know',
  },
  ChangeMembers: { actions: 'redirectChange' },
  ClientRequests: { actions: 'refuseBatch' },
  ReadRequest: [
    { guard: 'knowsLeader', actions: 'askReadIndex', description: 'Any server serves reads (dissertation §6.4)' },
    { actions: 'refuseRead' },
  ],
  ReadIndex: { guard: 'seesNoHigherTerm', actions: 'redirectRead' },
  ReadIndexReply: { actions: 'awaitReadIndex' },
} as const;

/** Candidates are disregarded by servers that are in touch with a leader, and by leaders. */
export const disregard = {
  guard: 'disregards',
  description: 'Disregarded: there is a leader (dissertation §4.2.3)',
} as const;

const followLeader = { guard: 'isCurrent', target: 'follower', actions: 'handleAgain' } as const;

const stayFollower = { guard: 'mayNotStand', target: 'follower', actions: 'abdicate' } as const;

export const follower = {
  electionTimeout: [
    { ...stayFollower, reenter: true, description: 'It may not stand for election (§6)' },
    { guard: 'asksFirst', target: 'preCandidate', description: 'Ask first who would vote (dissertation §9.6)' },
  ],
  on: {
    'detector.suspected': {
      guard: 'isItsLeader',
      actions: 'hastenElection',
      description: 'The failure detector suspects the leader: do not wait for the whole election timeout',
    },
    'election.due': [
      { guard: 'mayNotStand' },
      { guard: 'isHastyAndAsksFirst', target: 'preCandidate' },
      { guard: 'isHasty', target: 'candidate', description: 'No word of it meanwhile, and no vote granted' },
    ],
    'leader.silent': { actions: 'missLeader' },
    TimeoutNow: {
      guard: 'mayTakeOver',
      target: 'candidate',
      description: 'The leader lets this server take over (dissertation §3.10)',
    },
    InstallSnapshot: {
      guard: 'isCurrent',
      target: 'follower',
      reenter: true,
      actions: ['followSender', 'grantLease', 'installSnapshot'],
      description: 'The leader has no longer the entries that this server lacks (§7, figure 13)',
    },
  },
} as const;

/** A server that asks whether it would be elected, before it starts an election (dissertation §9.6). */
export const preCandidate = {
  description: 'Asks who would vote for it',
  entry: 'requestPreVotes',
  always: { guard: 'hasMajority', target: 'candidate', description: 'A majority would vote for it' },
  after: { heartbeatInterval: { target: 'preCandidate', reenter: true, description: 'Ask again' } },
  on: {
    PreVoteReply: { guard: 'isPreVote', actions: 'countVote' },
    RequestVote: { guard: 'grantsVote', target: 'follower', actions: 'grantVote' },
    AppendEntries: followLeader,
    InstallSnapshot: followLeader,
  },
} as const;

export const candidate = {
  electionTimeout: [stayFollower, { guard: 'asksFirst', target: 'preCandidate' }],
  on: { InstallSnapshot: followLeader },
} as const;

const unrecognised = { guard: 'isUnrecognised', actions: ['refuseIdentity', 'noteIdentity'] } as const;

export const leader = {
  always: [
    { guard: 'isSuccessorReady', actions: 'urgeSuccessor', description: 'The successor has the whole log' },
    {
      guard: 'mayReconfigure',
      actions: ['reconfigure', 'advanceCommitIndex'],
      description: 'C_old,new is committed, a learner has caught up, or a server has another disk (§6)',
    },
    {
      guard: 'isRemoved',
      target: 'follower',
      actions: ['leaveToOthers', 'abdicate'],
      description: 'The leader is not in C_new, which is committed: step down (§6)',
    },
  ],
  /** Requests that are not appended to the log. */
  registrations: [{ guard: 'refusesRequests', actions: 'refuseRequest' }],
  requests: [
    { guard: 'isPending', actions: 'awaitPending', description: 'A retry of what is in the log already' },
    { guard: 'refusesRequests', actions: 'refuseRequest' },
    { guard: 'hasLease', actions: 'answerRead', description: 'There is no other leader (dissertation §6.4.1)' },
    { guard: 'isRead', actions: 'awaitRead', description: 'A read needs no log entry (§8, dissertation §6.4)' },
    { guard: 'lacksRoom', actions: 'refuseGrowth', description: 'A full disk or the quota allows no more' },
  ],
  /** What a reply tells beside its result, and replies that do not count. */
  heard: ['noteIdentity', 'hearFollower', 'confirmRound'],
  replies: [unrecognised],
  ownReplies: [
    {
      guard: 'isOwnSuccess',
      actions: ['recordOwnMatch', 'advanceCommitIndex'],
      description: 'Its own disk has the entries that it sent early (dissertation §10.2.1)',
    },
  ],
  on: {
    'quorum.due': [
      { guard: 'heardMajority', actions: ['rememberHeard', 'awaitMajority'] },
      {
        target: 'follower',
        actions: 'abdicate',
        description: 'No word from a majority for an election timeout: step down (dissertation §6.2)',
      },
    ],
    'leadership.transfer': {
      actions: 'chooseSuccessor',
      description: 'Another server is to take over (dissertation §3.10)',
    },
    LeaseGranted: { guard: 'isCurrent', actions: 'recordGrant' },
    'transfer.due': { actions: 'endTransfer' },
    ChangeMembers: { actions: ['changeMembers', 'advanceCommitIndex'], description: 'C_old,new first (§6)' },
    ReadRequest: [{ guard: 'hasLease', actions: 'answerRead' }, { actions: 'awaitRead' }],
    ReadIndex: [
      { guard: 'hasLease', actions: 'answerRead' },
      { guard: 'isConfirmedBySender', actions: 'answerRead', description: 'A majority has confirmed it already' },
      { guard: 'seesNoHigherTerm', actions: 'awaitRead' },
    ],
    ClientRequests: [
      { guard: 'refusesRequests', actions: 'refuseBatch' },
      { guard: 'refusesBatch', actions: 'refuseBatch' },
      {
        target: '.idle',
        actions: ['appendRequests', 'renewLease', 'replicate', 'advanceCommitIndex'],
        description: 'Several commands at once',
      },
    ],
    InstallSnapshotReply: [
      { ...unrecognised, actions: [...unrecognised.actions, 'askForIdentity'] },
      { guard: 'hasInstalled', actions: ['hearFollower', 'finishInstallation', 'replicateToSender'] },
      { guard: 'isInstalling', actions: ['hearFollower', 'sendNextPart'] },
    ],
  },
} as const;
