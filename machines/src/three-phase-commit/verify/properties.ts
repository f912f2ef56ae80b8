import type { NodeView, Property } from '@synod/protocol';
import type { StateProperty } from '@synod/protocol/internal/define';
import { describeFirst, describeFirstPair, describeSplitDecision, namesOf } from '../../_shared/evidence.ts';
import { keptWhileNeeded } from '../../two-phase-commit/verify/app-requests.ts';
import type { CoordinatorContext, ParticipantContext } from '../context.ts';

type Process = NodeView<CoordinatorContext | ParticipantContext>;

/** The name of the top-level state, such as `wait` for `{ wait: 'following' }`. */
export const stateName = ({ value }: NodeView): string =>
  typeof value === 'string' ? value : (Object.keys(value)[0] ?? '');

/** Whether a process has crashed before it decided, and waits for the decision of the others. */
export const isRecovering = ({ value }: NodeView): boolean =>
  typeof value === 'object' && Object.values(value).includes('recovering');

/** Whether a process is up and not recovering. */
const isOperational = (process: NodeView): boolean => process.up && !isRecovering(process);

const transactionOf = ({ context }: Process): string => ('coordinator' in context ? context.coordinator : context.self);

/** The processes by transaction: a cluster may run several. A transaction is identified by its coordinator. */
export function processesByTransaction(nodes: readonly NodeView[]): Iterable<readonly Process[]> {
  const found = new Map<string, Process[]>();
  for (const process of nodes as readonly Process[]) {
    const own = found.get(transactionOf(process));
    if (own) own.push(process);
    else found.set(transactionOf(process), [process]);
  }
  return found.values();
}

const inEach = (holds: (processes: readonly Process[]) => boolean) => (nodes: readonly NodeView[]) => {
  for (const processes of processesByTransaction(nodes)) if (!holds(processes)) return false;
  return true;
};

const decisionOf = ({ context }: Process) => context.decision;
const someDecided = (processes: readonly Process[], decision: 'commit' | 'abort') =>
  processes.some((each) => decisionOf(each) === decision);

/** The safety properties of atomic commitment: BHG §7.3. */
export const atomicCommitment: readonly Property[] = [
  {
    name: 'Agreement',
    about: 'No process commits a transaction that another aborts.',
    source: 'AC1: BHG §7.3; Skeen 1981',
    kind: 'always',
    holds: inEach((processes) => !(someDecided(processes, 'commit') && someDecided(processes, 'abort'))),
    evidence: (nodes) =>
      describeFirst(processesByTransaction(nodes), (all) =>
        describeSplitDecision(all.map((each) => ({ actor: each.actor, up: each.up, decision: decisionOf(each) }))),
      ),
  },
  {
    name: 'No Reversal',
    about: 'A process never changes its decision.',
    source: 'AC2: BHG §7.3',
    kind: 'step',
    holds: (before, after) => {
      const was = decisionOf(before as Process);
      const is = decisionOf(after as Process);
      return was === null || was === is;
    },
  },
  {
    name: 'Unanimity',
    about: 'A transaction commits only if every participant has voted yes.',
    source: 'AC3: BHG §7.3: commit only if all voted yes',
    kind: 'always',
    holds: inEach(
      (processes) =>
        !someDecided(processes, 'commit') || processes.every(({ context }) => !('voted' in context) || context.voted),
    ),
    evidence: (nodes) =>
      describeFirst(processesByTransaction(nodes), (all) =>
        describeFirstPair(
          all,
          (one, { actor, context }) =>
            decisionOf(one) === 'commit' &&
            'voted' in context &&
            !context.voted &&
            `${one.actor} has committed, but ${actor} has no record of a yes vote.`,
        ),
      ),
  },
];

/** No operational process is in `state` while another has decided `decision`. */
function never(states: readonly string[], decision: 'commit' | 'abort'): Pick<StateProperty, 'holds' | 'evidence'> {
  const isInState = (process: Process) => isOperational(process) && states.includes(stateName(process));
  const describe = (processes: readonly Process[]) => {
    const all = processes.filter((each) => decisionOf(each) === decision);
    const one = processes.find(isInState);
    const decided = all.find(({ up }) => up) ?? all[0];
    if (!one || !decided) return undefined;
    return {
      summary: `${one.actor} is in ${stateName(one)}, but ${decided.actor} ${decided.up ? 'has decided' : 'would restart with the decision'} to ${decision}.`,
      facts: [
        { actor: one.actor, label: 'state', value: stateName(one), isWrong: true },
        { actor: decided.actor, label: 'decision', value: decision, isWrong: true },
      ],
    };
  };
  return {
    holds: inEach((processes) => !someDecided(processes, decision) || !processes.some(isInState)),
    evidence: (nodes) => describeFirst(processesByTransaction(nodes), describe),
  };
}

/**
 * The conditions of the fundamental nonblocking theorem (Skeen 1981), as far as one state of the whole system shows
 * them. The second condition keeps commit out of the concurrency sets of init and wait. The first keeps abort out of
 * preCommit's set. So no set has both.
 */
export const nonblocking: readonly Property[] = [
  {
    name: 'Nonblocking 1',
    about: 'No running process is prepared to commit while another has aborted.',
    source: 'Skeen 1981: no concurrency set contains both an abort and a commit state',
    kind: 'always',
    ...never(['preCommit'], 'abort'),
  },
  {
    name: 'Nonblocking 2',
    about: 'No running process is still uncertain while another has committed.',
    source: 'Skeen 1981: no noncommittable state is concurrent with a commit state',
    kind: 'always',
    ...never(['init', 'wait'], 'commit'),
  },
];

const describeUndecided = (nodes: readonly NodeView[]): string =>
  `No decision ever reaches ${namesOf((nodes as readonly Process[]).filter((each) => decisionOf(each) === null))}.`;

/** AC5: all running processes decide. Each model specifies the failures. */
export const termination: StateProperty = {
  name: 'Termination',
  about: 'Every running process decides in the end.',
  source: 'AC5: BHG §7.3',
  kind: 'eventually',
  holds: inEach((processes) => processes.every((each) => decisionOf(each) !== null || !each.up)),
  evidence: (nodes) => describeUndecided(nodes.filter(({ up }) => up)),
};

/** All processes decide if all crashed ones restart. */
export const recovery: StateProperty = {
  name: 'Recovery',
  about: 'Every process decides in the end, once all crashed ones have restarted.',
  source: 'AC5: BHG §7.3, with all failures repaired',
  kind: 'eventually',
  holds: inEach((processes) => processes.every((each) => decisionOf(each) !== null)),
  evidence: describeUndecided,
};

const everybody = (name: string, decision: 'commit' | 'abort'): StateProperty => ({
  name,
  about: `In some run, all participants ${decision}.`,
  source: 'BHG §7.3: without failures and with yes of all, commit',
  kind: 'sometimes',
  holds: (nodes) => (nodes as readonly Process[]).every((each) => decisionOf(each) === decision),
});

/** Both commit and abort are reachable. */
export const outcomeProperties: readonly StateProperty[] = [
  everybody('Commit is possible', 'commit'),
  everybody('Abort is possible', 'abort'),
];

export const recordsKept = keptWhileNeeded((nodes) => nodes.filter((each) => decisionOf(each as Process) === null));

/** For a model in which the app always refuses before the transaction starts. */
export const refusalStands: StateProperty = {
  name: 'Refusal Stands',
  about: 'No process commits a transaction that the app has refused at a participant.',
  source: 'AC3: BHG §7.3, seen from the app',
  kind: 'always',
  holds: (nodes) => !someDecided(nodes as readonly Process[], 'commit'),
  evidence: () => 'The transaction has committed, although the app had refused it before the vote.',
};

/** Whether the running processes have no decision, and their states allow neither quorum. */
function lackQuorum(processes: readonly Process[]): boolean {
  const running = processes.filter(({ up }) => up);
  const states = running.filter(({ context }) => 'voted' in context).map(stateName);
  const count = (state: string) => states.filter((each) => each === state).length;
  const { commitQuorum, abortQuorum } = (processes[0] as Process).context.settings;
  const mayCommit = count('preCommit') > 0 && count('preCommit') + count('wait') >= commitQuorum;
  const mayAbort = count('init') > 0 || count('preAbort') + count('wait') >= abortQuorum;
  return !mayCommit && !mayAbort && running.every((each) => decisionOf(each) === null);
}

/** The progress that quorums guarantee when crashed processes stay down. */
export const decidedOrNoQuorum: StateProperty = {
  ...termination,
  name: 'Decided or No Quorum',
  about:
    'Every running process decides in the end, unless none of them knows the decision and they can form neither quorum.',
  source: 'Skeen 1982, termination protocol',
  kind: 'leadsTo',
  when: () => true,
  holds: inEach((processes) => termination.holds(processes) || lackQuorum(processes)),
};

/**
 * Whether the only running node has lost the coordinator, and has heard nothing since its yes votes.
 * Two-phase commit blocks there too.
 */
function isAloneInDoubt(processes: readonly Process[]): boolean {
  const running = processes.filter(({ up }) => up);
  return (
    new Set(running.map(({ node }) => node)).size === 1 &&
    running.every((each) => 'voted' in each.context && stateName(each) === 'wait')
  );
}

/** The progress that `votesByNode` guarantees when one node stays down. */
export const survivorsDecide: StateProperty = {
  ...decidedOrNoQuorum,
  name: 'Survivors Decide',
  about:
    'Every running process decides in the end, unless a single node is left, on which all are uncertain participants.',
  holds: inEach((processes) => termination.holds(processes) || isAloneInDoubt(processes)),
};
