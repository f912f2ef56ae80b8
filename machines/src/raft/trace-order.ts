// Traces, drawings and generated tests list fields, states and events in the order of their keys. These lists keep that
// order independent of the order of the extensions. They do not affect what a server does. A name that is not listed
// comes last.

const FIELDS = `currentTerm votedFor log commitIndex lastApplied lastIncludedIndex snapshot configurations identity promisedMs
  replicated sinceSnapshot garbage appliesLater incoming installing nextIndex matchIndex written progress shown diskRound
  inheritsIdentity challenge isNeeded checkpoint uncommitted successor isUrged reads round confirmed lease waiting pending batches
  votesGranted self peers leader hasty hearsLeader heardFrom disks electionTimeoutMs random settings`;

const STATES = 'follower preCandidate candidate leader';

const EVENTS: Readonly<Record<string, string>> = {
  root: `InstallSnapshot apply.due lease.over storage.full storage.room PreVote IdentityRefused ChangeMembers ClientRequests
    ReadRequest ReadIndex ReadIndexReply * RequestVote AppendEntries RegisterClient`,
  follower: 'detector.suspected election.due leader.silent TimeoutNow InstallSnapshot * RequestVote',
  candidate: 'InstallSnapshot',
  leader: `quorum.due leadership.transfer LeaseGranted transfer.due ChangeMembers ReadRequest ReadIndex ClientRequests
    InstallSnapshotReply RequestVote RegisterClient ClientRequest AppendEntriesReply`,
};

/** A copy of `record` that begins with the keys in `names`. */
function ordered<T extends object>(record: T, names = ''): T {
  const first = names.split(/\s+/).filter((name) => name in record);
  return { ...Object.fromEntries(first.map((name) => [name, undefined])), ...record };
}

export const orderFields = <Context extends object>(context: Context): Context => ordered(context, FIELDS);

interface State {
  readonly on?: object;
  readonly states?: Readonly<Record<string, State>>;
}

export function orderChart(state: State, name = 'root'): State {
  const children = Object.entries(state.states ?? {}).map(([key, child]) => [key, orderChart(child, key)]);
  return { ...state, on: ordered(state.on ?? {}, EVENTS[name]), states: ordered(Object.fromEntries(children), STATES) };
}
